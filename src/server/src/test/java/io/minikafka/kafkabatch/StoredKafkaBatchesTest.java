package io.minikafka.kafkabatch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.api.Feed;
import io.minikafka.broker.logs.Tail;
import io.minikafka.broker.logs.TailStart;
import io.minikafka.broker.records.scan.TailItem;
import io.minikafka.broker.topics.LogStart;
import io.minikafka.caller.Caller;
import io.minikafka.client.CorruptDataException;
import io.minikafka.client.DamagedRangeException;
import io.minikafka.codec.Bytes;
import io.minikafka.disk.LocalDisk;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.log.OfflineLog;
import io.minikafka.log.file.LogFiles;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.protocol.Fetch;
import io.minikafka.protocol.Produce;
import io.minikafka.record.BatchBuilder;
import io.minikafka.record.Entry;
import io.minikafka.record.RecordReader;
import io.minikafka.record.RecordView;
import io.minikafka.result.Result;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What native readers and the log tools make of batches that arrived over the Kafka protocol. */
@Timeout(180)
class StoredKafkaBatchesTest {
  private static final int MIB = 1 << 20;

  @TempDir static Path directory;
  private static EmbeddedBroker broker;
  private static URLClassLoader released;

  private final String topic = "t-" + UUID.randomUUID();
  private UUID topicId;

  @BeforeAll
  static void start() throws IOException {
    broker = EmbeddedBroker.start(directory);
    URL jar = Path.of("src/test-data/released/minikafka-client.jar").toUri().toURL();
    URL tests = NativeReader.class.getProtectionDomain().getCodeSource().getLocation();
    released = new URLClassLoader(new URL[] {jar, tests}, ClassLoader.getPlatformClassLoader());
  }

  @AfterAll
  static void stop() throws IOException {
    broker.close();
    released.close();
  }

  @Test
  void everyReaderStartsAtEveryOffsetOfEveryCodec() throws Exception {
    topicId = broker.createTopic(topic, 1);
    List<String> all = new ArrayList<>();
    for (Compression codec : Compression.values()) {
      produce(codec, "a=1", "b=2" + " ".repeat(70_000), "c=");
      List.of("a=1", "b=2", "c=").forEach(record -> all.add(all.size() + ":" + record));
    }
    broker.restart();

    for (int from = 0; from < all.size(); from++) {
      assertReads(all.subList(from, all.size()), from, all.size());
    }
    assertEquals(
        List.of(Compression.values()),
        batches().stream().map(batch -> batch.compression().orElseThrow()).toList());
  }

  @Test
  void readersPassTheHolesOfACompactedBatch() throws Exception {
    topicId =
        broker.createTopic(
            topic,
            1,
            "cleanup.policy",
            "compact",
            "segment.bytes",
            "1024",
            "min.cleanable.dirty.ratio",
            "0.01");
    produce(Compression.ZSTD, "x=old", "a=1", "x=old", "b=2", "x=old", "x=old");
    produce(Compression.LZ4, "x=old");
    produce(Compression.GZIP, "x=new");
    produce(Compression.NONE, "roll=1" + " ".repeat(1024));
    while (NativeReader.read(broker.address(), topic, 0, MIB).size() > 4) {
      Thread.sleep(20);
    }

    List<String> left = List.of("1:a=1", "3:b=2", "7:x=new", "8:roll=1");
    assertReads(left, 0, 9);
    assertReads(left.subList(1, 4), 2, 9);
    assertReads(left.subList(2, 4), 5, 9);
    int withoutGaps = (1 << Entry.KIND_MARKER) | (1 << Entry.KIND_ATTRIBUTED);
    var request =
        new Fetch.Request(
            0, 1, MIB, withoutGaps, List.of(new Fetch.Partition(topicId, 0, 5, 0, 140)));
    Bytes entries =
        (Bytes) NativeCall.send(broker.port(), Fetch.V1, request).answers().getFirst().entries();
    assertEquals(7, new RecordReader(entries.buffer(), 5).next().offset());
    assertEquals(Optional.of(Compression.ZSTD), batches().getFirst().compression());
  }

  @Test
  void deletedRecordsOfABatchAreNotServed() throws Exception {
    topicId = broker.createTopic(topic, 1);
    produce(Compression.SNAPPY, "a=1", "b=2", "c=3");
    done(
        broker
            .controls()
            .topics()
            .deleteRecords(Caller.BROKER, topic, List.of(new LogStart(0, 2)), false)
            .join());

    assertEquals(List.of("2:c=3"), readReleased(0, MIB));
    assertEquals(List.of("2:c=3"), tail(new TailStart.Since(0)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"fetch", "converting fetch", "verify", "time lookup"})
  void corruptionIsFoundAndRepaired(String finder) throws Exception {
    topicId = broker.createTopic(topic, 1);
    produce(Compression.NONE, "a=1", "b=2");
    produce(Compression.GZIP, "c=3");
    try (RandomAccessFile file =
        new RandomAccessFile(
            LogFiles.log(LogFiles.partition(directory, new PartitionId(topicId, 0)), 0).toFile(),
            "rw")) {
      file.seek(batches().getFirst().bytes() - 2L);
      file.write('9');
    }

    switch (finder) {
      case "converting fetch" -> assertNotEquals(0, fetchVersion0(1).error());
      case "fetch" -> {
        assertThrows(
            CorruptDataException.class, () -> NativeReader.read(broker.address(), topic, 1, MIB));
        // A client's retry asks for one byte, which makes the broker verify the entry.
        assertThrows(
            DamagedRangeException.class, () -> NativeReader.read(broker.address(), topic, 1, 1));
      }
      case "verify" -> drain(broker.controls().logs().verify(topic, OptionalInt.empty()));
      default -> assertEquals(List.of("2:c=3"), tail(new TailStart.Since(0)));
    }
    done(
        broker
            .controls()
            .logs()
            .repair(Caller.BROKER, topic, 0, RepairAction.SKIP, 0, false)
            .join());

    assertReads(List.of("2:c=3"), 0, 3);
  }

  @Test
  void logAppendTimeAppliesToNativeProducersToo() throws Exception {
    topicId = broker.createTopic(topic, 1, "message.timestamp.type", "LogAppendTime");
    BatchBuilder batch =
        new BatchBuilder(64).append(5, new byte[] {'a'}, new byte[] {'1'}, List.of());
    NativeCall.send(
        broker.port(), Produce.V0, new Produce.RequestV0(topic, 0, 1, Bytes.of(batch.version0())));
    produce(Compression.LZ4, "b=2");

    assertReads(List.of("0:a=1", "1:b=2"), 0, 2);
    assertEquals(2, batches().size());
    long appendTime = batches().getFirst().marker().appendTime();
    assertEquals(List.of("0:a=1", "1:b=2"), tail(new TailStart.Since(appendTime)));
  }

  /** Records are written key=value; an empty value is a tombstone. */
  private void produce(Compression codec, String... records) throws IOException {
    SimpleRecord[] simple =
        Stream.of(records)
            .map(record -> record.split("=", -1))
            .map(parts ->
                new SimpleRecord(
                    1000,
                    parts[0].getBytes(UTF_8),
                    parts[1].isEmpty() ? null : parts[1].getBytes(UTF_8)))
            .toArray(SimpleRecord[]::new);
    var request =
        new DataRequests(topic, Uuid.ZERO_UUID)
            .produce(-1, MemoryRecords.readableRecords(KafkaBatches.wire(codec, simple)));
    try (KafkaWire wire = new KafkaWire(broker.port())) {
      assertEquals(0, DataRequests.produced(wire.call(request, 9), 0).errorCode());
    }
  }

  private void assertReads(List<String> expected, long from, long end) throws Exception {
    assertEquals(expected, readReleased(from, MIB));
    assertEquals(expected, readReleased(from, 140));
    assertEquals(expected, NativeReader.read(broker.address(), topic, from, 200));
    assertEquals(expected, tail(new TailStart.At(from)));
    List<String> version0 = new ArrayList<>();
    for (long next = from; next < end; ) {
      RecordReader reader =
          new RecordReader(((Bytes) fetchVersion0(next).records()).buffer(), next, true);
      for (RecordView record = reader.next(); record != null; record = reader.next()) {
        version0.add(NativeReader.describe(record.offset(), record.key(), record.value()));
      }
      assertTrue(reader.nextOffset() > next);
      next = reader.nextOffset();
    }
    assertEquals(expected, version0);
  }

  private Object readReleased(long from, int maxBytes) throws ReflectiveOperationException {
    return released
        .loadClass(NativeReader.class.getName())
        .getMethod("read", String.class, String.class, long.class, int.class)
        .invoke(null, broker.address(), topic, from, maxBytes);
  }

  private Fetch.AnswerV0 fetchVersion0(long offset) throws IOException {
    var request = new Fetch.RequestV0(0, List.of(new Fetch.PartitionV0(topic, 0, offset, 300)));
    return NativeCall.send(broker.port(), Fetch.V0, request).answers().getFirst();
  }

  private List<String> tail(TailStart start) {
    List<String> records = new ArrayList<>();
    for (TailItem item :
        drain(
            broker
                .controls()
                .logs()
                .tail(Caller.BROKER, topic, 0, new Tail(start, false, 100, Tail.MAX_RATE)))) {
      if (item instanceof TailItem.Record record) {
        records.add(
            NativeReader.describe(
                record.offset(),
                record.key().map(TailItem.Field::prefix),
                record.value().map(TailItem.Field::prefix)));
      }
    }
    return records;
  }

  private List<OfflineLog.Step.Batch> batches() throws IOException {
    List<OfflineLog.Step.Batch> batches = new ArrayList<>();
    OfflineLog.walk(
        new LocalDisk(),
        directory,
        new PartitionId(topicId, 0),
        step -> {
          if (step instanceof OfflineLog.Step.Batch batch) {
            batches.add(batch);
          }
        });
    return batches;
  }

  private static <T> List<T> drain(Result<Feed<T>> opened) {
    Feed<T> feed = done(opened);
    try {
      return Stream.generate(() -> done(feed.next().join()))
          .takeWhile(Optional::isPresent)
          .map(Optional::get)
          .toList();
    } finally {
      feed.close();
    }
  }

  private static <T> T done(Result<T> result) {
    if (result instanceof Result.Done<T>(T value)) {
      return value;
    }
    throw new AssertionError(result);
  }
}
