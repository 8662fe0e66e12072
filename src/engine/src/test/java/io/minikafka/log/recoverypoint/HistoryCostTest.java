package io.minikafka.log.recoverypoint;

import static io.minikafka.log.recoverypoint.BackupRig.DAY;
import static io.minikafka.log.recoverypoint.BackupRig.HOUR;
import static io.minikafka.log.recoverypoint.BackupRig.MINUTE;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.MemoryBucket;
import io.minikafka.log.LogBench;
import io.minikafka.partition.StoreSettings;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** What a week of history stores and requests. */
@Scaled
@Extended
class HistoryCostTest {
  private static final long INTERVAL_MS = 10 * MINUTE;

  /** Larger than the extents that a point merges, as with any topic whose cost matters. */
  private static final String BATCH = "x".repeat(270_000);

  static Stream<Arguments> topics() {
    return Stream.of(
            Arguments.of(1, 1, -1),
            Arguments.of(8, 1, -1),
            Arguments.of(1, 24, -1),
            Arguments.of(8, 24, -1),
            Arguments.of(8, 48, -1),
            Arguments.of(1, 72, -1),
            Arguments.of(1, -1, 16),
            Arguments.of(8, -1, 16))
        .limit(Scale.of(1, 8));
  }

  @ParameterizedTest
  @MethodSource("topics")
  void aWeekOfHistoryAtMostDoublesATopicAtItsRetention(
      int segmentMib, int retentionHours, int retentionMib) throws IOException {
    StoreSettings topic =
        LogBench.retention(
            segmentMib << 20,
            Math.max(-1, retentionMib << 20),
            Math.max(-1, retentionHours * HOUR));
    double ratio =
        (double) peakBytes(topic, 7 * DAY, 8 * DAY)
            / peakBytes(topic, 0, DAY + 2L * Math.max(0, retentionHours) * HOUR);
    System.out.printf(
        "segments of %d MiB, retention of %d h or %d MiB: %.2f times the bytes%n",
        segmentMib, retentionHours, retentionMib, ratio);
    assertTrue(ratio <= 2, () -> ratio + " times the bytes");
  }

  /** Counts every object, also of a small topic without retention that could keep shared packs. */
  private static long peakBytes(StoreSettings topic, long historyMs, long durationMs)
      throws IOException {
    BackupRig rig = new BackupRig(1, new MemoryBucket());
    rig.settings = new BucketBackup.Settings(INTERVAL_MS, HOUR, historyMs);
    rig.start();
    rig.configure("busy", topic);
    rig.configure("offsets", LogBench.storeSettings());
    long peak = 0;
    for (long ms = 0; ms < durationMs; ms += INTERVAL_MS) {
      rig.append("busy", BATCH);
      if (ms % (6 * HOUR) == 0) {
        rig.append("offsets", "x");
      }
      rig.pass(INTERVAL_MS);
      peak = Math.max(peak, rig.storedBytes());
    }
    return peak;
  }

  @Test
  void anIdleBrokerWithAFullHistoryAveragesAtMostFiveRequestsAMinute() throws IOException {
    BackupRig rig = new BackupRig(1, new MemoryBucket());
    rig.start();
    rig.configure("t", LogBench.segments(2000));
    for (int i = 0; i < 8 * 24 + 60; i++) {
      rig.append("t", "x");
      rig.pass(i < 8 * 24 ? HOUR : MINUTE);
    }
    int points = rig.points().history().entries().size();
    assertTrue(points >= 110 && points <= 116, points + " points");

    // The points of the last busy hour expire first.
    rig.passHours(4);
    for (int hour = 0; hour < Scale.of(3, 48); hour++) {
      long before = rig.bucket.requests().requests();
      for (int minute = 0; minute < 60; minute++) {
        rig.pass(MINUTE);
      }
      double perMinute = (rig.bucket.requests().requests() - before) / 60.0;
      System.out.printf("%.2f requests a minute%n", perMinute);
      assertTrue(perMinute <= 5, () -> perMinute + " requests a minute");
    }
  }
}
