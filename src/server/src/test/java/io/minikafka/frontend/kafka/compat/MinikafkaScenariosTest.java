package io.minikafka.frontend.kafka.compat;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.suite.Extended;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

@Extended
class MinikafkaScenariosTest extends ScenarioSuite {
  private EmbeddedBroker broker;

  @BeforeAll
  void start(@TempDir Path directory) {
    broker =
        EmbeddedBroker.start(
            directory,
            "kafka.default-partitions",
            "" + Target.DEFAULT_PARTITIONS,
            "storage.retention-check-interval-ms",
            "100",
            "group.defaults",
            "share.auto.offset.reset=latest,share.isolation.level=read_uncommitted,share.retry.backoff.ms=0");
    target = Target.connect(broker.port(), false);
  }

  @AfterAll
  void stop() {
    target.admin().close(Duration.ZERO);
    broker.close();
  }
}
