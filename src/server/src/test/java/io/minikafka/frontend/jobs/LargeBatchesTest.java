package io.minikafka.frontend.jobs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.topics.LogStart;
import io.minikafka.caller.Caller;
import io.minikafka.log.file.LogFiles;
import io.minikafka.net.BufferLeaks;
import io.minikafka.net.memory.NetMemory;
import io.minikafka.partition.Partition;
import io.minikafka.partition.ReadResult;
import io.minikafka.partition.admin.RepairAction;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Workers that take few jobs at a time do not read a large batch for each. */
@Timeout(120)
@ExtendWith(BufferLeaks.class)
@NullMarked
class LargeBatchesTest {
  @TempDir Path directory;
  private EmbeddedBroker broker;
  private JobServer server;
  private HttpWorker worker;
  private UUID topicId;

  @BeforeEach
  void start() {
    broker = EmbeddedBroker.start(directory);
    server = new JobServer(broker, JobServer.DEFAULTS);
    worker = new HttpWorker(server);
    topicId = broker.createTopic("jobs", 1);
  }

  @AfterEach
  void stop() {
    NetMemory memory = broker.server().memory();
    server.close();
    broker.close();
    assertEquals(0, memory.spareBytes());
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "zstd"})
  void batchIsReadOnceForManyJobs(String codec) throws Exception {
    List<String> jobs = jobs(150, 2_000);
    produce(codec, jobs);
    long before = broker.readBytes();

    assertEquals(jobs.stream().map(job -> job + "#1").toList(), worker.drain());

    long passes = (broker.readBytes() - before) / Files.size(segment());
    assertTrue(passes < 60, () -> passes + " passes");
    assertEquals(0, broker.server().memory().spareBytes());
  }

  @Test
  void javaWorkerReadsLittleOfANativeBatch() throws Exception {
    List<String> jobs = jobs(2_000, 200);
    appendNative(jobs);
    var config =
        broker.clientConfig(
            "group.id", "workers", "share.acquire.mode", "record_limit", "max.poll.records", "10");
    List<String> taken = new ArrayList<>();
    long before = broker.readBytes();

    try (var java =
        new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      java.subscribe(List.of("jobs"));
      while (taken.size() < jobs.size()) {
        java.poll(Duration.ofSeconds(1)).forEach(job -> taken.add(job.value()));
      }
    }

    assertEquals(jobs, taken);
    long passes = (broker.readBytes() - before) / Files.size(segment());
    assertTrue(passes < 40, () -> passes + " passes");
  }

  @Test
  void unpackedJobsYieldTheirMemory() {
    takeFirstOf("a", "b", "c");
    NetMemory memory = broker.server().memory();

    memory.addAnswers(memory.limitBytes());
    memory.releaseAnswers(memory.limitBytes());

    assertEquals(0, memory.spareBytes());
    assertEquals(List.of("b#1", "c#1"), worker.drain());
  }

  @Test
  void deletedJobsAreNotServed() throws Exception {
    takeFirstOf("a", "b", "c");
    var start = List.of(new LogStart(0, 2));
    JobError.orThrow(
        broker.controls().topics().deleteRecords(Caller.BROKER, "jobs", start, false).get());

    assertEquals(List.of("c#1"), worker.drain());
  }

  @Test
  void jobsOfADeletedTopicAreNotServed() throws Exception {
    takeFirstOf("a", "b", "c");
    broker.data().topics().delete("jobs", false).get();
    broker.createTopic("jobs", 1);
    produce("none", List.of("x"));
    produce("none", List.of("y", "z"));

    assertEquals(List.of("x#1", "y#1", "z#1"), worker.drain());
  }

  @Test
  void corruptBatchIsServedNeitherBeforeNorAfterItsRepair() throws Exception {
    takeFirstOf("first", "second", "third");
    produce("none", List.of("fourth"));
    try (var file = new RandomAccessFile(segment().toFile(), "rw")) {
      file.seek(Files.readString(segment(), ISO_8859_1).indexOf("second"));
      file.write('X');
    }
    // This read finds the corruption.
    assertTrue(partition().read(0, 1, true) instanceof ReadResult.Damaged);
    assertEquals(503, worker.next("0s").join().statusCode());

    var logs = broker.controls().logs();
    JobError.orThrow(logs.repair(Caller.BROKER, "jobs", 0, RepairAction.SKIP, 0, false).get());
    assertEquals(List.of("fourth#1"), worker.drain());
  }

  private void takeFirstOf(String... jobs) {
    produce("none", List.of(jobs));
    assertEquals(204, worker.settle(worker.take(), "accept"));
  }

  private static List<String> jobs(int count, int bytes) {
    var random = new Random(1);
    return IntStream.range(0, count)
        .mapToObj(_ -> {
          byte[] job = new byte[bytes / 2];
          random.nextBytes(job);
          return HexFormat.of().formatHex(job);
        })
        .toList();
  }

  /** Writes one Kafka batch. */
  private void produce(String codec, List<String> jobs) {
    try (var producer =
        broker.producer("compression.type", codec, "batch.size", "1000000", "linger.ms", "60000")) {
      for (String job : jobs) {
        var _ = producer.send(new ProducerRecord<>("jobs", job.getBytes(UTF_8)));
      }
    }
  }

  private void appendNative(List<String> jobs) {
    List<ByteBuffer> entries = new ArrayList<>();
    for (String job : jobs) {
      var record = new RawRecord(System.currentTimeMillis(), null, UTF_8.encode(job), _ -> {});
      var entry = ByteBuffer.allocate((int) record.entryBytes()).order(ByteOrder.LITTLE_ENDIAN);
      record.writeEntry(entry);
      entries.add(entry.flip());
    }
    try (Arena arena = Arena.ofShared()) {
      partition().appendUnchecked(RawRecord.join(entries, arena)).join();
    }
  }

  private Partition partition() {
    return JobError.orThrow(broker.data().locator().locate("jobs", 0)).partition();
  }

  private Path segment() {
    return LogFiles.log(LogFiles.partition(directory, new PartitionId(topicId, 0)), 0);
  }
}
