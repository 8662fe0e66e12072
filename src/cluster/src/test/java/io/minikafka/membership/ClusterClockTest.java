package io.minikafka.membership;

import static io.minikafka.membership.ClusterClock.TOLERANCE_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.membership.node.ClockSample;
import io.minikafka.membership.node.NodeReport;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterClockTest {
  private static final long HOUR_MS = 3_600_000;
  private static final long START_MS = 1_800_000_000_000L;

  private long trueMs = START_MS;
  private long ownErrorMs;
  private long zooKeeperErrorMs;
  private final ClusterClock clock =
      new ClusterClock(() -> Instant.ofEpochMilli(trueMs + ownErrorMs), () -> trueMs - START_MS);

  private ClockSample sample(long errorMs) {
    return new ClockSample(trueMs + zooKeeperErrorMs, trueMs + errorMs, trueMs - START_MS);
  }

  private Map<String, NodeReport> reports(String kind, long... errorsMs) {
    Map<String, NodeReport> reports = new HashMap<>();
    for (long errorMs : errorsMs) {
      var report = new NodeReport(0, "", Optional.of(sample(errorMs)), Map.of());
      reports.put(kind + (reports.size() + 1), report);
    }
    return reports;
  }

  /** The other broker's clock is right. */
  private Map<String, Long> update(Map<String, NodeReport> storageNodes) {
    trueMs += 3_000;
    var offsets = clock.update(sample(ownErrorMs), storageNodes, reports("b", ownErrorMs, 0));
    return offsets.isPresent() ? offsets.get() : Map.of();
  }

  private long errorMs() {
    return clock.millis() - trueMs;
  }

  @Test
  void aClockThatIsNearlyRightIsUsedAsItIs() {
    ownErrorMs = 300;
    assertEquals(300, errorMs());
    update(reports("s", -20, 0, 50));
    assertEquals(300, errorMs());
  }

  @ParameterizedTest
  @ValueSource(longs = {HOUR_MS, -HOUR_MS})
  void aMachineWithABrokerAndZooKeepersLeaderIsOutvoted(long wrongMs) {
    ownErrorMs = wrongMs;
    zooKeeperErrorMs = wrongMs;
    assertEquals(
        Map.of("b1", wrongMs, "b2", 0L, "s1", wrongMs, "s2", 0L, "s3", 0L),
        update(reports("s", wrongMs, 0, 0)));
    assertEquals(Long.signum(wrongMs) * TOLERANCE_MS, errorMs());

    // The other storage nodes stop, one after the other.
    update(reports("s", wrongMs, 0));
    update(reports("s", wrongMs));
    assertEquals(Long.signum(wrongMs) * TOLERANCE_MS, errorMs());
  }

  @Test
  void aJumpBetweenTwoUpdatesDoesNotGetThrough() {
    update(reports("s", 0, 0, 0));
    ownErrorMs = HOUR_MS;
    trueMs += 60_000;
    assertEquals(TOLERANCE_MS, errorMs());
  }

  @Test
  void samplesFromBeforeAJumpOfZooKeepersClockAreIgnored() {
    var before = reports("s", 0, 0, 0);
    update(before);
    zooKeeperErrorMs = HOUR_MS;
    assertEquals(Map.of(), update(before));
    assertEquals(0, errorMs());
  }

  @Test
  void aCorrectionOfAllClocksIsFollowed() {
    ownErrorMs = -HOUR_MS;
    update(reports("s", -HOUR_MS, -HOUR_MS, -HOUR_MS));
    ownErrorMs = 0;
    update(reports("s", 0, 0, 0));
    assertEquals(0, errorMs());
  }

  @Test
  void brokersAndZooKeeperDecideUntilStorageNodesReport() {
    ownErrorMs = HOUR_MS;
    assertEquals(Map.of("b1", HOUR_MS, "b2", 0L, "ZooKeeper's leader", 0L), update(Map.of()));
    assertEquals(TOLERANCE_MS, errorMs());
    assertFalse(clock.isSetByStorageNodes());
    update(reports("s", 0, 0));
    assertTrue(clock.isSetByStorageNodes());
  }
}
