package io.minikafka.frontend.kafka.compat;

import io.minikafka.interop.KafkaNode;
import io.minikafka.suite.Interop;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the scenarios describe Kafka. While writing one, {@code -Dinterop.kafka.port=N}
 * reuses a local node that already runs with {@link #CONFIG}.
 */
@Interop
class ApacheKafkaScenariosIT extends ScenarioSuite {
  /** Held so that the level is not garbage collected. */
  private static final Logger KAFKA_LOG = Logger.getLogger("org.apache.kafka");

  private static final Map<String, String> CONFIG =
      Map.ofEntries(
          Map.entry("num.partitions", "" + Target.DEFAULT_PARTITIONS),
          Map.entry("transaction.state.log.num.partitions", "1"),
          Map.entry("offsets.topic.num.partitions", "1"),
          Map.entry("group.min.session.timeout.ms", "100"),
          Map.entry("group.consumer.min.heartbeat.interval.ms", "50"),
          Map.entry("log.initial.task.delay.ms", "0"),
          Map.entry("log.retention.check.interval.ms", "500"),
          Map.entry("log.cleaner.backoff.ms", "500"),
          Map.entry("share.coordinator.state.topic.num.partitions", "1"),
          Map.entry("share.coordinator.state.topic.replication.factor", "1"),
          Map.entry("share.coordinator.state.topic.min.isr", "1"),
          Map.entry("group.share.min.heartbeat.interval.ms", "50"),
          Map.entry("group.share.min.record.lock.duration.ms", "1000"));

  private KafkaNode node;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    KAFKA_LOG.setLevel(Level.SEVERE);
    Integer port = Integer.getInteger("interop.kafka.port");
    if (port == null) {
      node = KafkaNode.start(directory, CONFIG);
      port = Integer.valueOf(node.bootstrap().replaceFirst(".*:", ""));
    }
    target = Target.connect(port, true);
    // Kafka loads its coordinators on first use, and raw requests do not retry.
    target.admin().listConsumerGroupOffsets("warm-up").all().get();
    target.admin().fenceProducers(List.of("warm-up")).all().get();
  }

  @AfterAll
  void stop() {
    target.admin().close(Duration.ZERO);
    if (node != null) {
      node.close();
    }
  }
}
