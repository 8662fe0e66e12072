package io.minikafka.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.UpgradeAdministration;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.caller.Caller;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.suite.Extended;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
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

/** Data of the first format, which a start raises to format 6 and no further. */
@Timeout(120)
@Extended
class UnfinalizedDataTest {
  private static final TopicPartition JOBS = new TopicPartition("jobs", 0);

  @TempDir Path data;

  @BeforeEach
  void unpack() throws Exception {
    EmbeddedBroker.unpackFixture("v1/clean.tar.gz", data);
  }

  @Test
  void clientsWorkWithoutARaise() throws Exception {
    try (var broker =
        EmbeddedBroker.start(data, "group.defaults", "share.auto.offset.reset=earliest")) {
      assertUnfinalized(broker);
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
      assertUnfinalized(broker);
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
      assertUnfinalized(broker);
    }
  }

  @Test
  void deletingAGroupWarnsThatItIsForgotten() throws Exception {
    try (var broker = EmbeddedBroker.start(data);
        var admin = broker.admin()) {
      broker.createTopic(JOBS.topic(), 1);
      admin.alterShareGroupOffsets("workers", Map.of(JOBS, 0L)).all().get();
      var preview = broker.controls().deletions().group(Caller.BROKER, "workers", "", true).get();
      assertTrue(preview.toString().contains("Until the upgrade is finalized"), preview::toString);
      assertUnfinalized(broker);
    }
  }

  @Test
  void newDataIsFinalized(@TempDir Path empty) {
    try (var broker = EmbeddedBroker.start(empty)) {
      assertTrue(status(broker).isFinalized());
    }
  }

  @Test
  void deletionProtectionAndRetryDelaysNeedNoRaise() throws Exception {
    try (var broker = EmbeddedBroker.start(data);
        var admin = broker.admin()) {
      broker.createTopic(JOBS.topic(), 1, "deletion.protection.enable", "false");

      var group = new ConfigResource(ConfigResource.Type.GROUP, "workers");
      var delay =
          new AlterConfigOp(
              new ConfigEntry("share.retry.backoff.ms", "1000"), AlterConfigOp.OpType.SET);
      admin.incrementalAlterConfigs(Map.of(group, List.of(delay))).all().get();
      assertUnfinalized(broker);
    }
  }

  @Test
  void aDefaultRetryDelayNeedsNoRaise() {
    try (var broker = EmbeddedBroker.start(data, "group.defaults", "share.retry.backoff.ms=1000")) {
      assertUnfinalized(broker);
    }
  }

  @Test
  void aFirstBucketHasAHistory() throws Exception {
    try (var broker = EmbeddedBroker.start(data, new MemoryBucket()::newClient);
        var admin = broker.admin()) {
      EngineBench.await(
          () -> broker.controls().bucket().orElseThrow().status().problems().isEmpty());
      admin.deleteTopics(List.of("orders")).all().get();
      BucketFormatsTest.restore(broker, "orders", OptionalLong.empty(), "orders");
      assertTrue(admin.listTopics().names().get().contains("orders"));
      assertUnfinalized(broker);
    }
  }

  private static UpgradeAdministration.Status status(EmbeddedBroker broker) {
    return EmbeddedBroker.value(broker.controls().upgrade().status().join());
  }

  private static void assertUnfinalized(EmbeddedBroker broker) {
    assertEquals(6, status(broker).format());
    assertEquals("0.6.0", status(broker).oldestRelease());
  }
}
