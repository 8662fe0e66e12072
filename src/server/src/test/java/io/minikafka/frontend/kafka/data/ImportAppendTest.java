package io.minikafka.frontend.kafka.data;

import static io.minikafka.kafkabatch.SourceBatches.concat;
import static io.minikafka.kafkabatch.SourceBatches.sparse;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.kafkabatch.ImportRange;
import io.minikafka.kafkabatch.NativeReader;
import io.minikafka.log.OfflineLog;
import io.minikafka.log.backup.ArchiveSource;
import io.minikafka.log.backup.Restore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ImportAppendTest {
  private static final long FAR = 2L * ImportRange.MAX_SPAN;

  @TempDir static Path dir;
  private static EmbeddedBroker broker;

  private DataRequests topic;

  @BeforeAll
  static void start() {
    broker = EmbeddedBroker.start(dir, "storage.retention-check-interval-ms", "50");
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private void create(String... configs) {
    topic = DataRequests.create(broker, "t-" + UUID.randomUUID(), 1, configs);
  }

  private Errors append(long from, long to, long logStart, MemoryRecords... batches)
      throws IOException {
    var request = topic.produce(ImportRange.ACKS, concat(batches));
    request
        .topicData()
        .iterator()
        .next()
        .partitionData()
        .getFirst()
        .unknownTaggedFields()
        .add(new RawTaggedField(ImportRange.TAG, new ImportRange(from, to, logStart, 99).encode()));
    try (KafkaWire wire = new KafkaWire(broker.port())) {
      return DataRequests.error(wire.call(request, 13));
    }
  }

  private long offsetAt(long timestamp) throws IOException {
    try (KafkaWire wire = new KafkaWire(broker.port())) {
      return DataRequests.listed(wire.call(topic.listOffsets(timestamp), 10)).offset();
    }
  }

  /** With Kafka's consumer, and the current and first native ones. */
  private void assertReads(long from, long... offsets) throws Exception {
    var partition = new TopicPartition(topic.name(), 0);
    long end = offsetAt(-1);
    List<Long> found = new ArrayList<>();
    try (var consumer =
        broker.consumer("isolation.level", "read_committed", "fetch.max.wait.ms", "10")) {
      consumer.assign(List.of(partition));
      consumer.seek(partition, from);
      while (consumer.position(partition) < end) {
        for (var record : consumer.poll(Duration.ofMillis(20))) {
          assertEquals(record.offset(), record.timestamp());
          found.add(record.offset());
        }
      }
    }
    assertEquals(LongStream.of(offsets).boxed().toList(), found);
    var expected = LongStream.of(offsets).mapToObj(o -> o + ":k" + o + "=v").toList();
    assertEquals(expected, NativeReader.read(broker.address(), topic.name(), from, 1));
    URL jar = Path.of("src/test-data/released/minikafka-client.jar").toUri().toURL();
    URL tests = NativeReader.class.getProtectionDomain().getCodeSource().getLocation();
    try (var released =
        new URLClassLoader(new URL[] {jar, tests}, ClassLoader.getPlatformClassLoader())) {
      assertEquals(
          expected,
          released
              .loadClass(NativeReader.class.getName())
              .getMethod("read", String.class, String.class, long.class, int.class)
              .invoke(null, broker.address(), topic.name(), from, 1 << 20));
    }
  }

  @Test
  void anImportResumesAfterARestoreWithoutAGap() throws Exception {
    create();
    assertEquals(Errors.NONE, append(0, 5, 0));
    byte[] archive = broker.archive();
    broker.stop();
    Disk.deleteTree(new LocalDisk(), dir);
    new Restore(new LocalDisk(), dir)
        .run(new ArchiveSource(new ByteArrayInputStream(archive), Instant.EPOCH));
    broker.restart();

    assertEquals(Errors.NONE, append(5, 7, 0, sparse("none", 5, 6, 5, 6)));
    assertEquals(7, offsetAt(-1));
    assertReads(0, 5, 6);
  }

  @Test
  void readersAndLookupsPassGapsOfAnyLength() throws Exception {
    create("message.timestamp.type", "LogAppendTime");
    assertEquals(
        Errors.NONE, append(0, 20, 0, sparse("zstd", 3, 9, 4, 7), sparse("none", 12, 12, 12)));
    assertEquals(Errors.NONE, append(20, 20 + (long) ImportRange.MAX_SPAN, 0));
    assertEquals(Errors.NONE, append(20 + (long) ImportRange.MAX_SPAN, FAR, 0));
    assertEquals(Errors.NONE, append(FAR, FAR + 9, 0, sparse("gzip", FAR, FAR + 2, FAR + 2)));
    broker.restart();

    assertEquals(FAR + 9, offsetAt(-1));
    assertReads(0, 4, 7, 12, FAR + 2);
    assertReads(5, 7, 12, FAR + 2);
    assertReads(FAR - 5, FAR + 2);
    assertReads(FAR + 4);
    assertEquals(
        List.of(4L, 7L, FAR + 2, -1L),
        List.of(offsetAt(0), offsetAt(5), offsetAt(13), offsetAt(FAR + 3)));
    assertEquals(FAR + 2, offsetAt(-3));
    UUID id = new UUID(topic.id().getMostSignificantBits(), topic.id().getLeastSignificantBits());
    OfflineLog.walk(
        new LocalDisk(),
        dir,
        new PartitionId(id, 0),
        step -> assertTrue(step instanceof OfflineLog.Step.Batch, step::toString));
  }

  @Test
  void compactionAndRetentionWorkOnImportedBatches() throws Exception {
    create("max.compaction.lag.ms", "1");
    assertEquals(
        Errors.NONE, append(0, 20, 5, sparse("lz4", 3, 9, 4, 7), sparse("none", 12, 13, 13)));
    assertEquals(5, offsetAt(-2));
    // Enabled only now: a compaction that ran before the log start moved would keep offset 4.
    try (var admin = broker.admin()) {
      var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
      var compact =
          new AlterConfigOp(new ConfigEntry("cleanup.policy", "compact"), AlterConfigOp.OpType.SET);
      admin.incrementalAlterConfigs(Map.of(resource, List.of(compact))).all().get();
    }
    try (KafkaWire wire = new KafkaWire(broker.port())) {
      // Compaction removes the record below the log start.
      while (DataRequests.records(wire.call(topic.fetch(5), 13), 0).size() > 2) {
        Thread.sleep(20);
      }
    }
    assertReads(5, 7, 13);

    create("retention.ms", "1");
    assertEquals(Errors.NONE, append(0, 20, 0, sparse("none", 3, 9, 4, 7)));
    while (offsetAt(-2) < 20) {
      Thread.sleep(20);
    }
    assertEquals(20, offsetAt(-1));
  }

  @Test
  void anAppendNeedsTheLogEndThatItExpects() throws Exception {
    create();
    assertEquals(Errors.OFFSET_OUT_OF_RANGE, append(1, 2, 0, sparse("none", 1, 1, 1)));
    assertEquals(Errors.NONE, append(0, 2, 0, sparse("none", 1, 1, 1)));
    assertEquals(Errors.OFFSET_OUT_OF_RANGE, append(0, 2, 0, sparse("none", 1, 1, 1)));
    assertEquals(Errors.OFFSET_OUT_OF_RANGE, append(1, 1, 1));
    assertEquals(List.of(0L, 2L), List.of(offsetAt(-2), offsetAt(-1)));
    assertEquals(Errors.NONE, append(2, 2, 2));
    assertEquals(List.of(2L, 2L), List.of(offsetAt(-2), offsetAt(-1)));
  }

  @Test
  void theSourcesProducerAndTransactionAreRemoved() throws Exception {
    create();
    assertEquals(Errors.NONE, append(0, 1, 0, sparse("none", 0, 0, 0)));
    try (KafkaWire wire = new KafkaWire(broker.port())) {
      FetchResponseData response = wire.call(topic.fetch(0), 13);
      var batch = ((MemoryRecords) DataRequests.fetched(response, 0).records()).firstBatch();
      batch.ensureValid();
      assertFalse(batch.hasProducerId() || batch.isTransactional());
      assertEquals(99, batch.baseSequence());
    }
  }

  @Test
  void invalidAppendsWriteNothing() throws Exception {
    create();
    MemoryRecords good = sparse("none", 2, 4, 3);
    ByteBuffer flipped = concat(good).buffer().put(good.sizeInBytes() - 2, (byte) 'w');
    var marker = new EndTransactionMarker(ControlRecordType.COMMIT, 0);
    for (MemoryRecords bad :
        List.of(
            concat(good, good),
            concat(good, sparse("none", 9, 10, 9)),
            concat(good, sparse("none", 5, 5, 6)),
            MemoryRecords.readableRecords(flipped),
            good.slice(0, good.sizeInBytes() - 1),
            MemoryRecords.withEndTransactionMarker(7, (short) 0, marker))) {
      assertEquals(Errors.CORRUPT_MESSAGE, append(0, 10, 0, bad));
    }
    var tooMany =
        LongStream.rangeClosed(0, ImportRange.MAX_BATCHES).mapToObj(o -> sparse("none", o, o, o));
    assertEquals(Errors.CORRUPT_MESSAGE, append(0, 5000, 0, tooMany.toArray(MemoryRecords[]::new)));
    assertEquals(Errors.INVALID_REQUEST, append(0, 1L << 31, 0));
    assertEquals(Errors.INVALID_REQUEST, append(0, -1, -1));
    assertEquals(Errors.INVALID_REQUEST, append(0, 5, 6));
    try (KafkaWire wire = new KafkaWire(broker.port())) {
      var withoutRange = topic.produce(ImportRange.ACKS, good);
      assertEquals(Errors.INVALID_REQUEST, DataRequests.error(wire.call(withoutRange, 13)));
    }
    assertEquals(0, offsetAt(-1));
  }
}
