package io.minikafka.frontend.kafka.admin;

import io.minikafka.app.EmbeddedBroker;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** One broker and one Kafka admin client for all tests of a class. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class AdminFixture {
  EmbeddedBroker broker;
  Admin admin;

  @BeforeAll
  void start(@TempDir Path directory) {
    broker =
        EmbeddedBroker.start(
            directory, "kafka.default-partitions", "2", "log.retention-ms", "9000000");
    admin = broker.admin();
  }

  @AfterAll
  void stop() {
    admin.close();
    broker.close();
  }

  static Errors error(KafkaFuture<?> result) throws InterruptedException {
    try {
      result.get();
      return Errors.NONE;
    } catch (ExecutionException e) {
      return Errors.forException(e.getCause());
    }
  }
}
