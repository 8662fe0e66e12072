package io.minikafka.app;

import static io.minikafka.app.EngineBench.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.BucketStatus;
import io.minikafka.broker.topics.TopicHistory;
import io.minikafka.bucket.BucketFixture;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.caller.Caller;
import io.minikafka.directory.FormatVersion;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.file.LocalMeta;
import io.minikafka.log.file.LogFiles;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens what each format with a bucket stored: the catalog, {@code meta/bucket}, {@code
 * meta/leader-epochs}, and the objects. Format 5 adds a history with a deleted topic, and a
 * restored copy of that. {@code -Dfixture=FILE} writes a fixture for a new version. Never
 * regenerate a released one.
 */
@Timeout(120)
@Extended
class BucketFormatsTest {
  private static final Path FIXTURES = Path.of("src/test-data/formats");
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  /** The fixture's broker was restored from the bucket after the first half. */
  private static final int RECORDS = 8;

  @TempDir Path dir;

  private final MemoryBucket bucket = new MemoryBucket();

  @BeforeAll
  static void writeFixtureIfAsked(@TempDir Path scratch) throws Exception {
    if (System.getProperty("fixture") == null) {
      return;
    }
    MemoryBucket bucket = new MemoryBucket();
    try (var first = start(scratch.resolve("first"), bucket, false)) {
      first.createTopic(
          ORDERS.topic(),
          1,
          "segment.bytes",
          "1024",
          "retention.ms",
          "-1",
          "segment.ms",
          "36500d",
          "local.retention.bytes",
          "1");
      produce(first, 0, RECORDS / 2);
      try (var admin = first.admin()) {
        admin
            .alterConsumerGroupOffsets("audit", Map.of(ORDERS, new OffsetAndMetadata(3)))
            .all()
            .get();
      }
    }
    try (var second = start(scratch.resolve("second"), bucket, true)) {
      produce(second, RECORDS / 2, RECORDS);
      second.createTopic("deleted", 1, "retention.ms", "-1", "segment.ms", "36500d");
      try (var producer = second.producer();
          var admin = second.admin()) {
        producer.send(new ProducerRecord<>("deleted", value(0).getBytes(UTF_8))).get();
        admin.deleteTopics(List.of("deleted")).all().get();
      }
      restore(second, "deleted", OptionalLong.empty(), "copy");
    }
    BucketFixture.write(Path.of(System.getProperty("fixture")), scratch.resolve("second"), bucket);
  }

  @ParameterizedTest
  @ValueSource(strings = {"v4-bucket.zip", "v5-bucket.zip"})
  void theDirectoryOpensWholeAndStillOwnsTheBucket(String fixture) throws Exception {
    BucketFixture.read(FIXTURES.resolve(fixture), dir, bucket);

    try (var broker = start(dir, bucket, false)) {
      assertWholeAndWritable(broker);
    }
    assertRaised(dir);
  }

  @ParameterizedTest
  // Release 0.4.0 left no proof of its clean stop.
  @CsvSource({"v4-bucket.zip,1000000", "v5-bucket.zip,0"})
  void theRecoveryPointIsRestoredWhole(String fixture, int gap) throws Exception {
    BucketFixture.read(FIXTURES.resolve(fixture), dir.resolve("lost"), bucket);

    try (var broker = start(dir.resolve("restored"), bucket, true)) {
      assertWholeAndWritable(broker, gap);
    }
    assertRaised(dir.resolve("restored"));
  }

  @Test
  void format4IsRaisedBackedUpAndRestored() throws Exception {
    BucketFixture.read(FIXTURES.resolve("v4-bucket.zip"), dir.resolve("lost"), bucket);
    try (var broker = start(dir.resolve("lost"), bucket, false)) {
      assertWholeAndWritable(broker);
    }
    assertRaised(dir.resolve("lost"));
    try (var broker = start(dir.resolve("restored"), bucket, true)) {
      assertHolds(broker, ORDERS.topic(), RECORDS + 1);
      await(() -> status(broker).problems().isEmpty());
      try (var admin = broker.admin()) {
        admin.deleteTopics(List.of(ORDERS.topic())).all().get();
      }
      restore(broker, ORDERS.topic(), OptionalLong.empty(), "copy");
      assertHolds(broker, "copy", RECORDS + 1);
    }
    assertRaised(dir.resolve("restored"));
  }

  private static void assertRaised(Path data) throws IOException {
    assertEquals(
        FormatVersion.BASELINE, LocalMeta.storedFormat(new LocalDisk(), LogFiles.meta(data)));
  }

  @Test
  void thePointOfFormat4BeginsTheHistory() throws Exception {
    BucketFixture.read(FIXTURES.resolve("v4-bucket.zip"), dir, bucket);
    try (var broker = start(dir, bucket, false)) {
      await(() -> status(broker).problems().isEmpty());
      broker.restart();
      await(() -> status(broker).history().points() > 0);
      restore(broker, ORDERS.topic(), status(broker).history().oldestMs(), "copy");
      assertHolds(broker, "copy", RECORDS);
    }
  }

  @Test
  void theHistoryAndARestoredTopicOfFormat5AreReadable() throws Exception {
    BucketFixture.read(FIXTURES.resolve("v5-bucket.zip"), dir, bucket);
    try (var broker = start(dir, bucket, false)) {
      await(() -> status(broker).problems().isEmpty());
      restore(broker, "deleted", OptionalLong.empty(), "deleted");
      assertHolds(broker, "deleted", 1);
      assertHolds(broker, "copy", 1);
    }
  }

  static void restore(EmbeddedBroker broker, String topic, OptionalLong atMs, String as) {
    var request = new TopicHistory.Request(topic, atMs, as, false, false, false);
    var feed = EmbeddedBroker.value(broker.controls().topics().restore(Caller.BROKER, request));
    while (EmbeddedBroker.value(feed.next().join()).orElseThrow().outcome().isEmpty()) {}
  }

  private static void assertHolds(EmbeddedBroker broker, String topic, int records) {
    try (var consumer = broker.consumer("auto.offset.reset", "earliest")) {
      consumer.assign(List.of(new TopicPartition(topic, 0)));
      List<String> values = new ArrayList<>();
      while (values.size() < records) {
        consumer
            .poll(Duration.ofSeconds(1))
            .forEach(record -> values.add(new String(record.value(), UTF_8)));
      }
      assertEquals(IntStream.range(0, records).mapToObj(BucketFormatsTest::value).toList(), values);
    }
  }

  private static void assertWholeAndWritable(EmbeddedBroker broker) throws Exception {
    assertWholeAndWritable(broker, 0);
  }

  private static void assertWholeAndWritable(EmbeddedBroker broker, int gap) throws Exception {
    await(() -> status(broker).problems().isEmpty());
    assertEquals(BucketStatus.Ownership.OWNER, status(broker).ownership());
    assertTrue(status(broker).offload().remoteBytes() > 0);
    produce(broker, RECORDS, RECORDS + 1, gap);

    try (var admin = broker.admin();
        var consumer = broker.consumer("group.id", "audit", "enable.auto.commit", "false")) {
      var topic = new ConfigResource(ConfigResource.Type.TOPIC, ORDERS.topic());
      var config = admin.describeConfigs(List.of(topic)).all().get().get(topic);
      assertEquals("1", config.get("local.retention.bytes").value());
      assertEquals(3, consumer.committed(Set.of(ORDERS)).get(ORDERS).offset());

      consumer.assign(List.of(ORDERS));
      consumer.seek(ORDERS, 0);
      List<String> values = new ArrayList<>();
      List<Integer> epochs = new ArrayList<>();
      while (values.size() <= RECORDS) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          values.add(new String(record.value(), UTF_8));
          epochs.add(record.leaderEpoch().orElseThrow());
        }
      }
      assertEquals(
          IntStream.rangeClosed(0, RECORDS).mapToObj(BucketFormatsTest::value).toList(), values);
      assertTrue(epochs.getLast() > 0, epochs::toString);
    }
  }

  private static EmbeddedBroker start(Path data, MemoryBucket bucket, boolean restore) {
    return EmbeddedBroker.start(data, bucket::newClient, "bucket.restore", "" + restore);
  }

  /** Each record fills a segment. Returns when all but the last are in the bucket. */
  private static void produce(EmbeddedBroker broker, int from, int to) throws Exception {
    produce(broker, from, to, 0);
  }

  private static void produce(EmbeddedBroker broker, int from, int to, int gap) throws Exception {
    try (var producer = broker.producer()) {
      for (int i = from; i < to; i++) {
        var record = new ProducerRecord<byte[], byte[]>(ORDERS.topic(), value(i).getBytes(UTF_8));
        assertEquals(i + gap, producer.send(record).get().offset());
      }
    }
    await(() -> status(broker).offload().remoteBytes() > (to - 1L) * value(0).length());
  }

  private static String value(int offset) {
    return "%0900d".formatted(offset);
  }

  private static BucketStatus status(EmbeddedBroker broker) {
    return broker.controls().bucket().orElseThrow().status();
  }
}
