package io.minikafka.it.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.suite.Slow;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands that succeed, but probably not as their user meant. */
@Timeout(180)
class WarningsIT {
  @TempDir Path dir;

  @Test
  @Slow
  void serveWarnsOfABatchLimitThatDoesNotFitItsMemory() throws Exception {
    try (var broker =
        BrokerProcess.startBy(
            List.of("env", "JAVA_OPTS=-XX:MaxDirectMemorySize=64m"),
            dir.resolve("data"),
            "-Dminikafka.log.max-message-bytes=50000000")) {
      assertTrue(
          broker.output().contains("is 50000000, but the memory limits a batch to 8384512 bytes"),
          broker.output());
    }
  }
}
