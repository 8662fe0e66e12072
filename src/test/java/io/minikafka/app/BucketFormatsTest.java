package io.minikafka.app;

import static io.minikafka.app.EngineBench.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.BucketStatus;
import io.minikafka.bucket.BucketFixture;
import io.minikafka.bucket.MemoryBucket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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

/**
 * Opens what the first build with a bucket stored: topic catalog 4, {@code meta/bucket}, {@code
 * meta/leader-epochs}, and the objects of the owner and of a recovery point. {@code -Dfixture=FILE}
 * writes a fixture for a new version. Never regenerate a released one.
 */
@Timeout(120)
class BucketFormatsTest {
  private static final Path FIXTURE = Path.of("src/test/resources/formats/v4-bucket.zip");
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
    }
    BucketFixture.write(Path.of(System.getProperty("fixture")), scratch.resolve("second"), bucket);
  }

  @Test
  void theDirectoryOpensWholeAndStillOwnsTheBucket() throws Exception {
    BucketFixture.read(FIXTURE, dir, bucket);

    try (var broker = start(dir, bucket, false)) {
      assertWholeAndWritable(broker);
    }
  }

  @Test
  void theRecoveryPointIsRestoredWhole() throws Exception {
    BucketFixture.read(FIXTURE, dir.resolve("lost"), bucket);

    try (var broker = start(dir.resolve("restored"), bucket, true)) {
      assertWholeAndWritable(broker);
    }
  }

  private static void assertWholeAndWritable(EmbeddedBroker broker) throws Exception {
    await(() -> status(broker).problems().isEmpty());
    assertEquals(BucketStatus.Ownership.OWNER, status(broker).ownership());
    assertTrue(status(broker).offload().remoteBytes() > 0);
    produce(broker, RECORDS, RECORDS + 1);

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
    try (var producer = broker.producer()) {
      for (int i = from; i < to; i++) {
        var record = new ProducerRecord<byte[], byte[]>(ORDERS.topic(), value(i).getBytes(UTF_8));
        assertEquals(i, producer.send(record).get().offset());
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
