package io.minikafka.log.recoverypoint;

import static io.minikafka.log.recoverypoint.BackupRig.DAY;
import static io.minikafka.log.recoverypoint.BackupRig.HOUR;
import static io.minikafka.log.recoverypoint.BackupRig.MINUTE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.MemoryBucket;
import io.minikafka.log.LogBench;
import io.minikafka.log.retention.RetentionMonitor;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Extended
class HistoryHoldTest {
  private final BackupRig rig = new BackupRig(1, new MemoryBucket());

  /** Returns a point that a week's history keeps. */
  private UUID writeHistory(boolean upgraded) throws IOException {
    rig.holds = !upgraded;
    rig.start();
    rig.bench.directory.meta().raiseToLatestFormat();
    rig.configure("orders", LogBench.storeSettings());
    rig.append("orders", "a");
    pass(1);
    UUID point = rig.status().history().latest().point();
    rig.delete("orders");
    pass(3);
    return point;
  }

  private void restart(long historyMs) throws IOException {
    rig.rounds.finish();
    rig.bench.close();
    rig.holds = true;
    rig.settings = new BucketBackup.Settings(MINUTE, HOUR, historyMs);
    rig.start();
  }

  private void pass(int minutes) throws IOException {
    for (int i = 0; i < minutes; i++) {
      rig.pass(MINUTE);
    }
  }

  private boolean keeps(UUID point) {
    return rig.status().history().entries().stream().anyMatch(one -> one.point().equals(point));
  }

  private RetentionMonitor monitor() {
    return rig.bench.directory.retention();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aShorterHistoryWaitsForAnHour(boolean upgraded) throws IOException {
    UUID point = writeHistory(upgraded);
    restart(30);
    pass(30);
    assertTrue(monitor().isAlerting());
    assertEquals(
        rig.status().history().entries().size() - 1,
        monitor().held().orElseThrow().recoveryPoints());
    restart(30);
    pass(29);
    assertTrue(keeps(point));
    pass(5);
    assertFalse(keeps(point));
    restart(30);
    pass(1);
    assertEquals(Optional.empty(), monitor().held());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void puttingTheSettingBackKeepsThePoints(boolean upgraded) throws IOException {
    UUID point = writeHistory(upgraded);
    restart(30);
    pass(2);
    restart(7 * DAY);
    pass(1);
    assertEquals(Optional.empty(), monitor().held());
    assertTrue(keeps(point));
  }

  @Test
  void theHourBeginsWhenTheBucketResponds() throws IOException {
    UUID point = writeHistory(false);
    restart(30);
    rig.bench.runMs(2 * HOUR);
    pass(59);
    assertTrue(keeps(point));
  }

  @Test
  void theCommandAlsoWorksBeforeTheFirstRound() throws IOException {
    UUID point = writeHistory(false);
    restart(30);
    monitor().resume("test");
    pass(1);
    assertFalse(keeps(point));
  }
}
