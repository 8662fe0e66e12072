package io.minikafka.log.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.api.Feed;
import io.minikafka.broker.append.Destinations;
import io.minikafka.broker.logs.NewRecord;
import io.minikafka.caller.Caller;
import io.minikafka.directory.Backup;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.file.LogFiles;
import io.minikafka.partition.Durability;
import io.minikafka.result.Result;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backs up a real engine and starts another one on the restored directory. */
@Timeout(180)
class BackupTest {
  private static final TopicPartition T0 = new TopicPartition("t", 0);

  @TempDir Path data;
  @TempDir Path restored;
  private EmbeddedBroker broker;
  private final ByteArrayOutputStream archive = new ByteArrayOutputStream();
  private final List<Backup.Problem> problems = new ArrayList<>();

  @BeforeEach
  void start() {
    broker = EmbeddedBroker.start(data);
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  @Test
  void restoresTheStateAtTheCutDespiteLaterChanges() throws Exception {
    broker.createTopic("t", 2, "segment.bytes", "100000");
    produce(0, 50);
    try (var admin = broker.admin()) {
      admin.alterConsumerGroupOffsets("g", Map.of(T0, new OffsetAndMetadata(42))).all().get();
      admin.deleteRecords(Map.of(T0, RecordsToDelete.beforeOffset(7))).all().get();
      Feed<Backup.Chunk> feed = begin();
      assertTrue(readChunk(feed));
      assertInstanceOf(Result.Refused.class, broker.controls().logs().backup(Caller.BROKER));
      produce(0, 5);
      admin.alterConsumerGroupOffsets("g", Map.of(T0, new OffsetAndMetadata(55))).all().get();
      admin.deleteTopics(List.of("t")).all().get();
      broker.createTopic("later", 1);
      finishAndRestore(feed);
    }
    assertEquals(List.of(), problems);
    assertFalse(Files.exists(LogFiles.backupLinks(data)));
    for (String name : List.of("meta/format", "meta/producer-ids")) {
      assertEquals(-1, Files.mismatch(data.resolve(name), restored.resolve(name)));
    }
    try (var admin = broker.admin();
        var consumer =
            broker.consumer("auto.offset.reset", "earliest", "fetch.max.wait.ms", "10")) {
      assertEquals(Set.of("t"), admin.listTopics().names().get());
      assertEquals(
          42,
          admin
              .listConsumerGroupOffsets("g")
              .partitionsToOffsetAndMetadata()
              .get()
              .get(T0)
              .offset());
      var producers =
          admin.describeProducers(List.of(T0)).partitionResult(T0).get().activeProducers();
      assertEquals(List.of(49), producers.stream().map(state -> state.lastSequence()).toList());
      assertEquals(Map.of(T0, 50L), consumer.endOffsets(List.of(T0)));
      consumer.assign(List.of(T0));
      int next = 7;
      while (next < 50) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          assertArrayEquals(payload(next++), record.value());
        }
      }
    }
    produce(0, 1);
    produce(1, 1);
  }

  @Test
  void reportsOfflineAndSilentlyCorruptPartitions() throws Exception {
    UUID id = broker.createTopic("t", 3);
    for (int partition = 0; partition < 3; partition++) {
      produce(partition, 3);
    }
    broker.failToOpen(segment(data, id, 1));
    broker.restart();
    byte[] bytes = Files.readAllBytes(segment(data, id, 2));
    bytes[bytes.length / 2] ^= 1;
    Files.write(segment(data, id, 2), bytes);

    finishAndRestore(begin());

    assertEquals(List.of(1, 2), problems.stream().map(Backup.Problem::partition).toList());
    assertTrue(problems.get(0).message().contains("Input/output error"), problems::toString);
    assertTrue(
        problems.get(1).message().startsWith("offsets 1 to 1 are corrupt"), problems::toString);
    for (int partition = 0; partition < 3; partition++) {
      assertEquals(
          -1, Files.mismatch(segment(data, id, partition), segment(restored, id, partition)));
    }
  }

  @Test
  void unreadableSegmentIsReportedAndRestoresAsOffline() throws Exception {
    UUID id = broker.createTopic("t", 2);
    produce(0, 3);
    produce(1, 3);
    broker.failToOpen(LogFiles.backupLinks(data).resolve(id + "_1_" + LogFiles.logName(0)));

    finishAndRestore(begin());

    assertEquals(List.of(1), problems.stream().map(Backup.Problem::partition).toList());
    assertInstanceOf(Result.Done.class, append("t", 0));
    assertInstanceOf(Result.Refused.class, append("t", 1));
  }

  /** Partitions are written in turn, so at any instant their ends fall by at most one. */
  @Test
  void cutIsOneInstantUnderRetentionAndCompaction() throws Exception {
    broker.createTopic(
        "t",
        16,
        "segment.bytes",
        "4096",
        "retention.bytes",
        "16384",
        "cleanup.policy",
        "compact,delete",
        "flush.policy",
        "none");
    AtomicInteger written = new AtomicInteger();
    AtomicBoolean stop = new AtomicBoolean();
    CountDownLatch warm = new CountDownLatch(800);
    var load =
        CompletableFuture.runAsync(
            () -> {
              while (!stop.get()) {
                value(append("t", written.get() % 16));
                written.incrementAndGet();
                warm.countDown();
              }
            },
            work -> new Thread(work).start());
    warm.await();
    int acknowledged = written.get();
    Feed<Backup.Chunk> feed = begin();
    readChunk(feed);
    stop.set(true);
    load.get();

    finishAndRestore(feed);

    assertEquals(List.of(), problems);
    try (var consumer = broker.consumer()) {
      var ends =
          consumer.endOffsets(
              IntStream.range(0, 16).mapToObj(i -> new TopicPartition("t", i)).toList());
      long total = ends.values().stream().mapToLong(end -> end).sum();
      assertTrue(total >= acknowledged);
      ends.forEach((partition, end) ->
          assertEquals((total + 15 - partition.partition()) / 16, end, ends::toString));
    }
  }

  @Test
  void startupRemovesTheLinksOfAnInterruptedBackup() throws IOException {
    Files.createFile(Files.createDirectory(LogFiles.backupLinks(data)).resolve("link"));
    broker.restart();
    assertFalse(Files.exists(LogFiles.backupLinks(data)));
  }

  @Test
  void brokerRefusesAnIncompleteRestore() throws IOException {
    readChunk(begin());
    ArchiveReader.Listener kill =
        new ArchiveReader.Listener() {
          @Override
          public void onData(ByteBuffer bytes) {
            throw new InternalError();
          }
        };
    assertThrows(InternalError.class, () -> restore(kill));
    var refusal = assertThrows(RuntimeException.class, () -> EmbeddedBroker.start(restored));
    assertTrue(refusal.getMessage().contains("incomplete restore"), refusal::getMessage);
  }

  private Feed<Backup.Chunk> begin() {
    return value(broker.controls().logs().backup(Caller.BROKER));
  }

  private boolean readChunk(Feed<Backup.Chunk> feed) {
    Optional<Backup.Chunk> chunk = value(feed.next().join());
    chunk.ifPresent(read -> archive.writeBytes(read.data().array()));
    return chunk.isPresent();
  }

  private void finishAndRestore(Feed<Backup.Chunk> feed) throws IOException {
    while (readChunk(feed)) {}
    broker.close();
    restore(
        new ArchiveReader.Listener() {
          @Override
          public void onProblem(Backup.Problem problem) {
            problems.add(problem);
          }
        });
    broker = EmbeddedBroker.start(restored);
  }

  private void restore(ArchiveReader.Listener listener) throws IOException {
    new Restore(new LocalDisk(), restored)
        .run(new ByteArrayInputStream(archive.toByteArray()), listener);
  }

  private void produce(int partition, int count) throws Exception {
    try (var producer = broker.producer("linger.ms", "0")) {
      for (int i = 0; i < count; i++) {
        producer.send(new ProducerRecord<>("t", partition, null, payload(i))).get();
      }
    }
  }

  private Result<?> append(String topic, int partition) {
    var record =
        new NewRecord(
            Optional.of(new byte[1]), Optional.of(new byte[300]), List.of(), OptionalLong.empty());
    return broker
        .controls()
        .logs()
        .append(
            Caller.BROKER,
            Destinations.at(broker.controls().security(), topic, partition),
            List.of(record),
            Durability.WRITTEN)
        .join();
  }

  private static byte[] payload(int seed) {
    byte[] bytes = new byte[20_000];
    new Random(seed).nextBytes(bytes);
    return bytes;
  }

  private static Path segment(Path directory, UUID topic, int partition) {
    return LogFiles.log(LogFiles.partition(directory, new PartitionId(topic, partition)), 0);
  }

  private static <T> T value(Result<T> result) {
    if (result instanceof Result.Done<T>(T value)) {
      return value;
    }
    throw new AssertionError(result);
  }
}
