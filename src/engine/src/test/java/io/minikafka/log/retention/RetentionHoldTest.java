package io.minikafka.log.retention;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.Counted;
import io.minikafka.directory.MetaStore;
import io.minikafka.golden.HexText;
import io.minikafka.log.LogBench;
import io.minikafka.log.file.AppendMark;
import io.minikafka.log.file.Hold;
import io.minikafka.partition.Cleanup;
import io.minikafka.partition.CleanupPolicy;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.ReadResult;
import io.minikafka.partition.StoreSettings;
import io.minikafka.record.BatchBuilder;
import io.minikafka.record.RecordReader;
import io.minikafka.record.RecordView;
import io.minikafka.sim.SimDisk;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Extended
class RetentionHoldTest {
  private static final long MINUTE = 60_000;
  private static final long HOUR = 60 * MINUTE;
  private static final long DAY = 24 * HOUR;
  private static final long YEAR = 365 * DAY;
  private static final Cleanup COMPACT = Cleanup.DEFAULT.withPolicy(CleanupPolicy.COMPACT);
  private static final Path FILE = Path.of("/data/meta/retention-hold");

  private final SimDisk disk = new SimDisk(1);
  private LogBench bench;
  private PartitionStore store;
  private Cleanup cleanup = Cleanup.DEFAULT;
  private long retentionBytes = -1;

  @BeforeEach
  void open() throws IOException {
    bench = new LogBench(Path.of("/data"), disk);
    bench.millis = 1_800_000_000_000L;
  }

  /** Starts as release 0.5.0 does, which has no holds. */
  private void startOldRelease(long retentionMs) throws IOException {
    stop();
    store = bench.open(LogBench.retention(2000, retentionBytes, retentionMs));
  }

  private void start(long retentionMs) throws IOException {
    stop();
    StoreSettings defaults =
        LogBench.retention(2000, retentionBytes, retentionMs).withCleanup(cleanup);
    monitor().awaitStart();
    store = bench.open(defaults);
    // The housekeeper runs while other logs are still being recovered.
    bench.runMs(2_000);
    monitor()
        .start(
            new RetentionMonitor.Settings(defaults, OptionalLong.empty()),
            (_, change) -> Optional.of(change.apply(defaults)),
            _ -> Optional.of("ledger"));
    bench.runMs(2_000);
  }

  private void stop() throws IOException {
    if (store != null) {
      bench.restart(store);
      store = null;
    }
  }

  private RetentionMonitor monitor() {
    return bench.directory.retention();
  }

  /** Ten segments. */
  private void write100() throws IOException {
    for (int i = 0; i < 10; i++) {
      bench.append(store, 10, 100);
      store.flush(1);
    }
  }

  private long recordsAfter(long ms) {
    bench.runMs(ms);
    return store.snapshot().end() - store.snapshot().start();
  }

  private void fill(long retentionMs) throws IOException {
    start(retentionMs);
    write100();
    bench.runMs(MINUTE);
  }

  @Test
  void aLowerDefaultWaitsForAnHourOfRunningTime() throws IOException {
    fill(-1);
    start(1_000);
    assertTrue(monitor().isAlerting());
    assertEquals(
        "about 100 records (%s) of ledger will be deleted in 60 min, because minikafka.log.retention-ms was lowered from unlimited to 1000 ms"
            .formatted(Counted.grouped(bench.bytesOnDisk(), "byte")),
        monitor().held().orElseThrow().summary());
    for (int i = 0; i < 5; i++) {
      assertEquals(100, recordsAfter(11 * MINUTE));
      bench.millis += 4 * MINUTE;
      start(1_000);
    }
    assertEquals(100, recordsAfter(4 * MINUTE));
    assertEquals(0, recordsAfter(7 * MINUTE));
    assertFalse(monitor().isAlerting());
  }

  @Test
  void aLowerDefaultIsHeldAlsoAfterAnIdleDay() throws IOException {
    fill(-1);
    bench.runMs(DAY);
    start(1_000);
    assertEquals(100, recordsAfter(MINUTE));
  }

  /** Ten versions of one key in sealed segments, and one more in the active segment. */
  private void writeVersions(boolean endsWithTombstone) throws IOException {
    for (int i = 0; i < 11; i++) {
      byte[] value = i == 9 && endsWithTombstone ? null : new byte[1500];
      byte[] key = (i < 10 ? "key" : "active" + "-".repeat(500)).getBytes(UTF_8);
      var batch = new BatchBuilder(64);
      batch.append(bench.millis, key, value, List.of());
      store.append(List.of(bench.stamped(store, store.snapshot().end(), batch)));
      store.flush(1);
    }
    bench.runMs(10 * MINUTE);
  }

  private int versionsAfter(long ms) throws IOException {
    bench.runMs(ms);
    int versions = 0;
    long end = store.snapshot().end();
    for (long next = store.snapshot().start(); next < end; ) {
      var entries = (ReadResult.Entries) store.read(next, LogBench.MIB, true, end);
      var reader = new RecordReader(LogBench.bytes(entries), next);
      for (RecordView record = reader.next(); record != null; record = reader.next()) {
        versions += record.offset() < 10 ? 1 : 0;
      }
      next = entries.nextOffset();
    }
    return versions;
  }

  /** Stops, and leaves the state as release 0.11.0 stores it. */
  private void stopAsLastRelease() throws IOException {
    stop();
    MetaStore meta = bench.directory.meta();
    HoldState state = HoldState.load(meta).orElseThrow();
    RetentionLimits limits = state.limits();
    var known =
        new RetentionLimits(limits.retentionMs(), limits.retentionBytes(), 0, Optional.empty());
    meta.replace(
        HoldState.NAME,
        new HoldState(state.wallMs(), known, state.holds(), state.marks()).encode(),
        meta.read(HoldState.NAME).orElseThrow().version());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDefaultPolicyThatBeginsToCompactIsHeld(boolean upgrades) throws IOException {
    start(-1);
    writeVersions(false);
    if (upgrades) {
      stopAsLastRelease();
    }
    cleanup = COMPACT;
    start(-1);
    assertEquals(10, versionsAfter(30 * MINUTE));
    start(-1);
    assertEquals(10, versionsAfter(29 * MINUTE));
    assertTrue(monitor().isAlerting());
    assertTrue(monitor().held().orElseThrow().summary().endsWith("changed to include compact"));
    assertEquals(1, versionsAfter(4 * MINUTE));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDefaultPolicyThatBeginsToDeleteIsHeld(boolean upgrades) throws IOException {
    cleanup = COMPACT;
    start(1_000);
    writeVersions(false);
    bench.runMs(HOUR);
    if (upgrades) {
      stopAsLastRelease();
    }
    cleanup = Cleanup.DEFAULT;
    start(1_000);
    assertEquals(1, versionsAfter(59 * MINUTE));
    assertTrue(monitor().isAlerting());
    assertEquals(0, recordsAfter(4 * MINUTE));
  }

  @ParameterizedTest
  @CsvSource({
    "DELETE,false",
    "DELETE,true",
    "COMPACT,false",
    "COMPACT,true",
    "COMPACT_DELETE,true"
  })
  void anUnchangedPolicyHoldsNothing(CleanupPolicy policy, boolean upgrades) throws IOException {
    cleanup = Cleanup.DEFAULT.withPolicy(policy);
    start(30 * MINUTE);
    writeVersions(false);
    if (upgrades) {
      stopAsLastRelease();
    }
    // The records expire during the stop.
    bench.millis += 40 * MINUTE;
    start(30 * MINUTE);
    assertEquals(Optional.empty(), monitor().held());
  }

  @Test
  void puttingThePolicyBackEndsTheHold() throws IOException {
    start(-1);
    writeVersions(false);
    cleanup = COMPACT;
    start(-1);
    cleanup = Cleanup.DEFAULT;
    start(-1);
    assertEquals(Optional.empty(), monitor().held());
    assertEquals(10, versionsAfter(2 * HOUR));
  }

  @Test
  void aFillingDiskEndsTheHoldOfAPolicy() throws IOException {
    start(-1);
    writeVersions(false);
    cleanup = COMPACT;
    start(-1);
    assertTrue(monitor().held().isPresent());
    disk.limitFreeBytes(disk.usedBytes() / 20);
    bench.runMs(3_000);
    assertEquals(Optional.empty(), monitor().held());
  }

  @Test
  void aLowerDefaultCompactionLagIsHeld() throws IOException {
    cleanup = COMPACT.keepingAtLeast(DAY, 0);
    start(-1);
    writeVersions(false);
    cleanup = COMPACT;
    start(-1);
    assertEquals(10, versionsAfter(59 * MINUTE));
    assertTrue(monitor().isAlerting());
    assertEquals(1, versionsAfter(4 * MINUTE));
  }

  @Test
  void aLowerDefaultRetentionOfTombstonesIsHeld() throws IOException {
    cleanup = COMPACT;
    start(-1);
    writeVersions(true);
    cleanup = new Cleanup(CleanupPolicy.COMPACT, 1, 0.5, 0);
    start(-1);
    assertEquals(1, versionsAfter(59 * MINUTE));
    assertTrue(monitor().isAlerting());
    assertEquals(0, versionsAfter(4 * MINUTE));
  }

  @ParameterizedTest
  @CsvSource({"-1,1000,0,60", "600000,1000,0,9", "604800000,604800000,365,60"})
  void theTimeUntilDeletionIncludesTheHold(long beforeMs, long afterMs, int jumpDays, long minutes)
      throws IOException {
    fill(beforeMs);
    bench.millis += jumpDays * DAY;
    start(afterMs);
    long leftMs = store.maintenance().deletionOutlook(0).atMs().orElseThrow() - bench.millis;
    assertEquals(minutes, Math.ceilDiv(leftMs, MINUTE));
    assertEquals(100, recordsAfter(leftMs - 1_000));
    assertTrue(recordsAfter(MINUTE) < 100);
  }

  @Test
  void theEarlierLimitStillApplies() throws IOException {
    fill(10 * MINUTE);
    start(1_000);
    assertEquals(100, recordsAfter(8 * MINUTE));
    assertEquals(0, recordsAfter(3 * MINUTE));
  }

  @Test
  void aSecondChangeGetsItsOwnHour() throws IOException {
    fill(-1);
    start(DAY);
    bench.runMs(50 * MINUTE);
    assertFalse(monitor().isAlerting(), "nothing is a day old");
    start(1_000);
    assertEquals(100, recordsAfter(59 * MINUTE));
    assertEquals(0, recordsAfter(2 * MINUTE));
  }

  @Test
  void puttingTheSettingBackEndsTheHold() throws IOException {
    fill(DAY);
    start(1_000);
    start(DAY);
    assertEquals(Optional.empty(), monitor().held());
    assertEquals(100, recordsAfter(2 * HOUR));
  }

  @Test
  void aLowerSizeLimitIsHeldUnderWritesUntilItIsResumed() throws IOException {
    fill(-1);
    retentionBytes = 1_000;
    start(-1);
    write100();
    assertEquals(200, recordsAfter(MINUTE));
    assertEquals(190, monitor().resume("test").orElseThrow().records());
    start(-1);
    assertEquals(10, recordsAfter(0));
  }

  @Test
  void aFillingDiskEndsTheHold() throws IOException {
    fill(-1);
    start(1_000);
    assertEquals(100, recordsAfter(MINUTE));
    disk.limitFreeBytes(disk.usedBytes() / 20);
    assertEquals(0, recordsAfter(3_000));
  }

  @Test
  void anUpgradeThatLowersTheDefaultIsHeld() throws IOException {
    startOldRelease(-1);
    write100();
    bench.runMs(3 * HOUR);
    write100();
    start(2 * HOUR);
    assertEquals(100, monitor().held().orElseThrow().records());
    assertEquals(200, recordsAfter(59 * MINUTE));
    assertEquals(100, recordsAfter(2 * MINUTE));
  }

  @Test
  void anUpgradeThatKeepsTheDefaultRaisesNoAlert() throws IOException {
    startOldRelease(2 * HOUR);
    write100();
    bench.runMs(110 * MINUTE);
    write100();
    start(2 * HOUR);
    assertEquals(200, recordsAfter(30 * MINUTE));
    assertFalse(monitor().isAlerting());
  }

  @ParameterizedTest
  @CsvSource({"6000,false", "1000,true"})
  void anUpgradeAlertsOnlyIfItLowersTheSizeLimit(long bytes, boolean alerts) throws IOException {
    retentionBytes = 6000;
    startOldRelease(-1);
    write100();
    bench.runMs(MINUTE);
    retentionBytes = bytes;
    for (int starts = 0; starts < 2; starts++) {
      start(-1);
      long before = recordsAfter(0);
      write100();
      assertEquals(before + 100, recordsAfter(MINUTE));
      assertEquals(alerts, monitor().isAlerting());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "14,12,false,false",
    "71,12,false,false",
    "14,12,true,false",
    "73,12,false,true",
    "14,2,false,true",
    "14,2,true,true"
  })
  void aStopAlertsOnlyIfItIsLongOrLowersTheDefault(
      int stopHours, int retentionHours, boolean upgrades, boolean alerts) throws IOException {
    if (upgrades) {
      startOldRelease(12 * HOUR);
    } else {
      start(12 * HOUR);
    }
    write100();
    bench.runMs(3 * HOUR);
    write100();
    bench.millis += stopHours * HOUR;
    start(retentionHours * HOUR);
    assertEquals(200, recordsAfter(MINUTE));
    assertEquals(200, monitor().held().orElseThrow().records());
    assertEquals(alerts, monitor().isAlerting());
  }

  @Test
  void aSecondUpgradeDoesNotTrustTheStoredDefault() throws IOException {
    start(1_000);
    startOldRelease(-1);
    bench.runMs(40 * MINUTE);
    write100();
    start(1_000);
    assertEquals(100, recordsAfter(59 * MINUTE));
  }

  @Test
  void anUpgradeAfterAShortRollbackDuringAHoldGetsAFullHour() throws IOException {
    fill(-1);
    start(1_000);
    bench.runMs(58 * MINUTE);
    startOldRelease(-1);
    bench.runMs(5 * MINUTE);
    write100();
    start(1_000);
    assertEquals(200, recordsAfter(59 * MINUTE));
    assertEquals(0, recordsAfter(2 * MINUTE));
  }

  @Test
  void corruptStateHoldsOnceAndIsReplaced() throws IOException {
    fill(-1);
    disk.damage(FILE, 24, "corrupt".getBytes(UTF_8));
    start(1_000);
    assertEquals(100, recordsAfter(40 * MINUTE));
    start(1_000);
    assertEquals(0, recordsAfter(23 * MINUTE));
  }

  private void moveClock(long ms, boolean stopped) throws IOException {
    bench.millis += ms;
    if (stopped) {
      start(DAY);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aJumpIsHeldForAnHour(boolean stopped) throws IOException {
    fill(DAY);
    moveClock(YEAR, stopped);
    assertEquals(100, recordsAfter(30 * MINUTE));
    start(DAY);
    assertEquals(100, recordsAfter(29 * MINUTE));
    assertTrue(monitor().isAlerting());
    assertEquals(0, recordsAfter(4 * MINUTE));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void retentionWorksAgainAfterTheClockIsCorrected(boolean stopped) throws IOException {
    fill(DAY);
    moveClock(YEAR, stopped);
    bench.runMs(MINUTE);
    write100();
    moveClock(-YEAR, stopped);
    assertEquals(Optional.empty(), monitor().held());

    assertEquals(200, recordsAfter(12 * HOUR));
    write100();
    assertEquals(300, recordsAfter(11 * HOUR));
    start(DAY);
    assertEquals(100, recordsAfter(2 * HOUR));
    assertEquals(100, recordsAfter(10 * HOUR));
    assertEquals(0, recordsAfter(2 * HOUR));
    assertEquals(0, bench.bytesOnDisk());
  }

  @Test
  void aClockThatWasBehindExpiresNothing() throws IOException {
    fill(DAY);
    moveClock(-YEAR, true);
    write100();
    bench.runMs(10 * MINUTE);
    moveClock(YEAR, false);
    assertEquals(200, recordsAfter(3 * HOUR));
  }

  @Test
  void afterASleepNewRecordsExpireOnTimeWithoutAnAlert() throws IOException {
    start(MINUTE);
    moveClock(8 * HOUR, false);
    bench.runMs(MINUTE);
    write100();
    assertEquals(100, recordsAfter(30_000));
    assertFalse(monitor().isAlerting());
    assertEquals(0, recordsAfter(2 * MINUTE));
  }

  @Test
  void anOrdinaryRestartHoldsNothing() throws IOException {
    fill(5 * MINUTE);
    bench.millis += 20 * MINUTE;
    start(5 * MINUTE);
    assertEquals(Optional.empty(), monitor().held());
    assertEquals(0, recordsAfter(MINUTE));
  }

  @Test
  void holdStateMatchesTheGoldenBytes() throws IOException {
    var state =
        new HoldState(
            1,
            new RetentionLimits(2, Hold.UNLIMITED, 3, Optional.empty()),
            List.of(new Hold(Hold.Cause.HISTORY, Hold.UNKNOWN, 4, 5)),
            List.of(new AppendMark(LogBench.ID, 9, 10)));
    ByteBuffer golden = ByteBuffer.wrap(HexText.golden("retention-hold"));
    assertEquals(golden, state.encode());
    assertEquals(state, HoldState.decode(golden));
  }

  @Test
  void cleanupDefaultsFollowTheFieldsThatTheLastReleaseReads() throws IOException {
    var state =
        new HoldState(
            1,
            new RetentionLimits(
                2, Hold.UNLIMITED, 3, Optional.of(new CleanupLimits(false, true, 6, 7))),
            List.of(new Hold(Hold.Cause.COMPACT_POLICY, Hold.UNLIMITED, 4, 5)),
            List.of());
    ByteBuffer golden = ByteBuffer.wrap(HexText.golden("retention-hold-cleanup"));
    assertEquals(golden, state.encode());
    assertEquals(state, HoldState.decode(golden));
  }
}
