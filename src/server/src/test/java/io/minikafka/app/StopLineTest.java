package io.minikafka.app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.suite.Extended;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

@Extended
class StopLineTest {
  @Test
  void reportsWhetherTheShutdownWasClean() {
    assertEquals(
        "minikafka 1.0 stopped cleanly", new StopLine("1.0", Path.of("/d"), true).toString());
    assertEquals(
        "minikafka 1.0 stopped; /d was not shut down cleanly, so the next start will check "
            + "its logs",
        new StopLine("1.0", Path.of("/d"), false).toString());
  }
}
