package io.minikafka.app;

import static io.minikafka.app.EngineBench.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.minikafka.bucket.MemoryBucket;
import io.minikafka.caller.Caller;
import io.minikafka.directory.HeldDeletions;
import io.minikafka.result.Result;
import io.minikafka.suite.Extended;
import io.minikafka.topic.SettingChange;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Extended
class EngineRetentionHoldTest {
  private static final String[] OFTEN = {"storage.retention-check-interval-ms", "50"};

  @TempDir Path root;

  @Test
  void aTopicCanBeExemptedAfterTheDefaultWasLowered() throws Exception {
    try (var broker = EmbeddedBroker.start(root, OFTEN)) {
      fill(broker, "ledger");
      fill(broker, "clicks");
      broker.restart("log.retention-ms", "1");
      awaitRetentionPass(broker);
      broker.awaitGauge("minikafka.retention.held", 1);
      assertEquals(200, held(broker).records());
      assertEquals(List.of("retention.ms"), loweredBy(broker, "retention.ms", "1m"));
      assertEquals(List.of(), loweredBy(broker, "retention.ms", "-1"));
      assertEquals(List.of(), loweredBy(broker, "segment.ms", "1h"));

      try (Admin admin = broker.admin()) {
        var unlimited =
            new AlterConfigOp(new ConfigEntry("retention.ms", "-1"), AlterConfigOp.OpType.SET);
        admin
            .incrementalAlterConfigs(
                Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "ledger"), List.of(unlimited)))
            .all()
            .get();
        assertEquals(List.of("clicks"), held(broker).topics());
        assertFalse(held(broker).naming(_ -> false).summary().contains("clicks"));
        assertEquals(0, start(admin, "clicks"));

        broker.controls().broker().resumeRetention(Caller.BROKER, List.of(), false).join();
        await(() -> start(admin, "clicks") == 100);
        assertEquals(0, start(admin, "ledger"));
        broker.awaitGauge("minikafka.retention.held", 0);
      }
    }
  }

  @Test
  void aConfirmationEndsOnlyTheHoldsThatItsPreviewShowed() throws Exception {
    try (var broker = EmbeddedBroker.start(root, OFTEN)) {
      fill(broker, "ledger");
      broker.restart("log.retention-ms", "1");
      List<String> previewed = held(broker).reasons();
      broker.moveClock(86_400_000);
      List<String> current = held(broker).reasons();
      var administration = broker.controls().broker();

      var outdated = administration.resumeRetention(Caller.BROKER, previewed, false).join();
      assertInstanceOf(Result.Refused.class, outdated);
      assertEquals(current, held(broker).reasons());

      var confirmed = administration.resumeRetention(Caller.BROKER, current, false).join();
      assertInstanceOf(Result.Done.class, confirmed);
      broker.awaitGauge("minikafka.retention.held", 0);
    }
  }

  @Test
  void holdsContinueOnAnEmptyVolume() throws Exception {
    Path data = root.resolve("data");
    try (var broker = EmbeddedBroker.start(data, new MemoryBucket()::newClient, OFTEN)) {
      fill(broker, "ledger");
      broker.restart("log.retention-ms", "1", "bucket.history-ms", "30", "bucket.restore", "true");
      broker.moveClock(86_400_000);
      List<String> reasons = held(broker).reasons();
      assertEquals(3, reasons.size());
      broker.stop();
      EngineBench.delete(data);
      broker.restart();

      awaitRetentionPass(broker);
      assertEquals(reasons, held(broker).reasons());
      assertEquals(100, held(broker).records());
      await(() -> held(broker).recoveryPoints() > 0);
    }
  }

  private static List<String> loweredBy(EmbeddedBroker broker, String key, String value) {
    var topics = broker.controls().topics();
    var changed =
        EmbeddedBroker.value(
            topics
                .updateConfig(Caller.BROKER, "ledger", List.of(SettingChange.set(key, value)), true)
                .join());
    return EmbeddedBroker.value(topics.previews().ofConfigs(changed.entry()).join())
        .loweredConfigs();
  }

  /** A topic's own limit is not held. */
  private static void awaitRetentionPass(EmbeddedBroker broker) throws Exception {
    fill(broker, "scratch", "retention.ms", "1");
    try (Admin admin = broker.admin()) {
      await(() -> start(admin, "scratch") == 100);
    }
  }

  private static void fill(EmbeddedBroker broker, String topic, String... configs) {
    broker.createTopic(topic, 1, configs);
    try (var producer = broker.producer()) {
      for (int i = 0; i < 100; i++) {
        var _ = producer.send(new ProducerRecord<>(topic, new byte[10]));
      }
    }
  }

  private static long start(Admin admin, String topic) throws Exception {
    var partition = new TopicPartition(topic, 0);
    return admin
        .listOffsets(Map.of(partition, OffsetSpec.earliest()))
        .partitionResult(partition)
        .get()
        .offset();
  }

  private static HeldDeletions held(EmbeddedBroker broker) {
    return EmbeddedBroker.value(broker.controls().broker().describe().join())
        .retentionHold()
        .orElseThrow();
  }
}
