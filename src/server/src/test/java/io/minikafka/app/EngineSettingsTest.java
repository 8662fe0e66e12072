package io.minikafka.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.LogLines;
import io.minikafka.app.cluster.ClusterSetup;
import io.minikafka.app.process.MemoryBudget;
import io.minikafka.app.process.MemoryBudget.Share;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.suite.Extended;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Extended
class EngineSettingsTest {
  @Test
  void theAdvertisedPortDefaultsToTheDataPort() {
    Path data = Path.of("data");

    assertEquals(4711, EngineSettings.advertisedPort(TestSettings.of(data), () -> 4711).getAsInt());
    assertEquals(
        30_092,
        EngineSettings.advertisedPort(TestSettings.of(data, "advertised-port", "30092"), () -> 4711)
            .getAsInt());
  }

  @Test
  void defaultsAreLoweredToFitASmallHeap() {
    var budget = new MemoryBudget(64 << 20);
    var directory = EngineSettings.directory(TestSettings.of(Path.of("data")), budget);

    assertEquals(budget.bytes(Share.COMPACTION), directory.compactionMemoryBytes().getAsLong());
    assertEquals(budget.bytes(Share.INDEX_CACHE), directory.indexCacheBytes());
  }

  @Test
  void aClusterTakesItsHeapAndDirectMemoryFromTheOtherShares() {
    String[] unlimited = {"net.total-in-flight-bytes", "1000000000000", "cluster.peers", ""};
    var single = TestSettings.of(Path.of("data"), unlimited);
    unlimited[3] = "127.0.0.1";
    var cluster = TestSettings.of(Path.of("data"), unlimited);
    MemoryBudget whole = MemoryBudget.ofEngine(false, false);
    MemoryBudget rest = MemoryBudget.ofEngine(true, false);

    assertEquals(whole.heapBytes(), rest.heapBytes() + ClusterSetup.replica(cluster).memoryBytes());
    assertTrue(
        EngineSettings.netMemoryBytes(cluster, rest)
            < EngineSettings.netMemoryBytes(single, whole));
  }

  @Test
  void aClusterReportsTheFlushPolicyThatItApplies() {
    Path data = Path.of("data");
    var single = TestSettings.of(data, "log.flush-policy", "none");
    var cluster = TestSettings.of(data, "log.flush-policy", "none", "cluster.peers", "127.0.0.1");

    assertEquals(FlushPolicy.NONE, EngineSettings.flushPolicy(single));
    assertEquals(FlushPolicy.COMMIT, EngineSettings.flushPolicy(cluster));
  }

  @Test
  void aValueWithinItsShareIsKept() {
    var settings = TestSettings.of(Path.of("data"), "storage.compaction-memory-bytes", "4096");

    assertEquals(
        4096,
        EngineSettings.directory(settings, new MemoryBudget(64 << 20))
            .compactionMemoryBytes()
            .getAsLong());
  }

  @Test
  void loweredSettingsShareOneLogLine(@TempDir Path data) throws Exception {
    try (LogLines log = new LogLines("io.minikafka.app");
        var _ =
            EmbeddedBroker.start(
                data, "metrics.max-topics", "1000000", "group.max-bytes", "1000000000000")) {
      assertTrue(
          log.lines().stream()
              .anyMatch(line ->
                  line.contains("metrics.max-topics=") && line.contains("group.max-bytes=")),
          log.lines()::toString);
    }
  }
}
