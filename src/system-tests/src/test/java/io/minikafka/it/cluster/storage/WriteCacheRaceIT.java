package io.minikafka.it.cluster.storage;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.cluster.Node;
import io.minikafka.suite.Chaos;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The storage node's {@code WriteCacheLock}, with its own version of BookKeeper. */
@Chaos
class WriteCacheRaceIT {
  @TempDir Path root;

  @Test
  void anAppendThatStallsDuringAFlushIsStoredIntact() throws Exception {
    assertPrints("entry 1 is intact", true);
  }

  /** If this fails after an upgrade of BookKeeper, the workaround can go. */
  @Test
  void theRaceInBookKeeperIsFound() throws Exception {
    assertPrints("entry 1 is corrupt", false);
  }

  private void assertPrints(String text, boolean workaround) throws Exception {
    Path storage = Path.of(Node.launcher()).resolveSibling("storage");
    Path log = root.resolve("output");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                storage.resolve("minikafka-storage.jar") + File.pathSeparator + storage + "/lib/*",
                "src/test-data/storage/WriteCacheRace.java",
                root.resolve("ledgers").toString(),
                Boolean.toString(workaround))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      Node.await("the program to end", () -> !process.isAlive());
    } finally {
      process.destroyForcibly();
    }
    String output = Files.readString(log);
    assertTrue(output.contains(text), output);
  }
}
