package io.minikafka.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.UpgradeAdministration;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.frontend.kafka.KafkaWire;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Data at a low format, as every release up to 0.5.0 may have left it. */
@Timeout(120)
class UnfinalizedDataTest {
  private static final TopicPartition JOBS = new TopicPartition("jobs", 0);

  @TempDir Path data;

  @BeforeEach
  void unpack() throws Exception {
    EmbeddedBroker.unpackFixture("v1/clean.tar.gz", data);
  }

  @Test
  void clientsWorkAndLeaveTheOldestReleaseAlone() throws Exception {
    try (var broker =
        EmbeddedBroker.start(data, "group.defaults", "share.auto.offset.reset=earliest")) {
      assertStatus(broker, 1, "0.3.0");
      broker.createTopic(JOBS.topic(), 1);
      try (var producer = broker.producer("transactional.id", "t");
          var worker =
              new KafkaShareConsumer<>(
                  broker.clientConfig("group.id", "workers"),
                  new ByteArrayDeserializer(),
                  new ByteArrayDeserializer())) {
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(JOBS.topic(), new byte[1])).get();
        producer.commitTransaction();
        worker.subscribe(List.of(JOBS.topic()));
        while (worker.poll(Duration.ofMillis(100)).isEmpty()) {}
      }
      assertStatus(broker, 3, "0.3.0");
    }
  }

  @Test
  void aNegativeCommitIsKeptWithoutARaise() throws Exception {
    try (var broker = EmbeddedBroker.start(data)) {
      broker.createTopic(JOBS.topic(), 1);
      var offset =
          new OffsetCommitRequestPartition().setCommittedOffset(-2).setCommittedMetadata("a:b");
      var topic =
          new OffsetCommitRequestTopic().setName(JOBS.topic()).setPartitions(List.of(offset));
      try (var wire = new KafkaWire(broker.port())) {
        wire.call(new OffsetCommitRequestData().setGroupId("g").setTopics(List.of(topic)), 5);
      }
      broker.restart();
      try (var wire = new KafkaWire(broker.port())) {
        OffsetFetchResponseData fetched =
            wire.call(new OffsetFetchRequestData().setGroupId("g").setTopics(null), 5);
        var stored = fetched.topics().getFirst().partitions().getFirst();
        assertEquals("-2 a:b", stored.committedOffset() + " " + stored.metadata());
      }
      assertStatus(broker, 2, "0.3.0");
    }
  }

  @Test
  void newDataIsFinalized(@TempDir Path empty) {
    try (var broker = EmbeddedBroker.start(empty)) {
      assertTrue(status(broker).isFinalized());
    }
  }

  @Test
  void aTopicConfigCountsUntilItIsRemovedAndARetryDelayForGood() throws Exception {
    try (var broker = EmbeddedBroker.start(data);
        var admin = broker.admin()) {
      broker.createTopic(JOBS.topic(), 1, "deletion.protection.enable", "false");
      assertStatus(broker, 2, "0.5.0");
      admin.deleteTopics(List.of(JOBS.topic())).all().get();
      assertStatus(broker, 2, "0.3.0");

      var group = new ConfigResource(ConfigResource.Type.GROUP, "workers");
      var delay =
          new AlterConfigOp(
              new ConfigEntry("share.retry.backoff.ms", "1000"), AlterConfigOp.OpType.SET);
      admin.incrementalAlterConfigs(Map.of(group, List.of(delay))).all().get();
      assertStatus(broker, 5, "0.5.0");
    }
  }

  @Test
  void aDefaultRetryDelayRaisesAtTheStartAndNotAtTheFirstRetry() {
    try (var broker = EmbeddedBroker.start(data, "group.defaults", "share.retry.backoff.ms=1000")) {
      assertStatus(broker, 5, "0.5.0");
    }
  }

  @Test
  void aFirstBucketHasAHistory() throws Exception {
    try (var broker = EmbeddedBroker.start(data, new MemoryBucket()::newClient)) {
      EngineBench.await(
          () -> broker.controls().bucket().orElseThrow().status().problems().isEmpty());
      assertStatus(broker, 5, "0.5.0");
    }
  }

  private static UpgradeAdministration.Status status(EmbeddedBroker broker) {
    return EmbeddedBroker.value(broker.controls().upgrade().status().join());
  }

  private static void assertStatus(EmbeddedBroker broker, int format, String oldestRelease) {
    assertEquals(format, status(broker).format());
    assertEquals(oldestRelease, status(broker).oldestRelease());
  }
}
