package io.minikafka.log.remote.offload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.MemoryBucket.Fault;
import io.minikafka.log.LogBench;
import io.minikafka.log.PartitionLog;
import io.minikafka.partition.StoreSettings;
import io.minikafka.partition.Tiering;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Retention that is set after nine segments have merged into one remote segment. */
@Extended
class RemoteRetentionTest {
  private static final long STEP_MS = 600_000;
  private static final StoreSettings SMALL = LogBench.retention(1600, 4000, -1);

  @TempDir Path data;
  private final List<OffloadRig> rigs = new ArrayList<>();

  private OffloadRig filled(StoreSettings settings) throws IOException {
    var rig = new OffloadRig(data.resolve("data" + rigs.size()), settings, 100);
    rigs.add(rig);
    for (int i = 0; i < 10; i++) {
      rig.bench.millis += STEP_MS;
      rig.fill(1);
    }
    rig.waitSeconds(1);
    assertEquals(settings.remoteStorage() ? "0-90" : "", rig.ranges());
    rig.restart();
    return rig;
  }

  @AfterEach
  void stop() throws IOException {
    for (OffloadRig rig : rigs) {
      rig.stop();
    }
  }

  @ParameterizedTest
  @CsvSource({"9000,-1,false", "-1,3300000,false", "9000,2100000,false", "-1,3300000,true"})
  void deletesTheSameRecordsAsLocalRetention(long bytes, long ms, boolean rollsByTime)
      throws IOException {
    StoreSettings before = rollsByTime ? LogBench.segmentMs(STEP_MS, -1) : OffloadRig.SETTINGS;
    StoreSettings after =
        rollsByTime ? LogBench.segmentMs(STEP_MS, ms) : LogBench.retention(1600, bytes, ms);
    OffloadRig local = filled(before.withTiering(Tiering.OFF));
    OffloadRig remote = filled(before);
    local.configure(after.withTiering(Tiering.OFF));
    remote.configure(after);

    for (int step = 0; step < 7; step++) {
      for (OffloadRig rig : rigs) {
        if (step == 2) {
          rig.restart();
        }
        rig.waitSeconds(60);
      }
      long start = local.store.snapshot().start();
      assertTrue(start > 0);
      assertEquals(start, remote.store.snapshot().start(), "step " + step);
      assertEquals(size(local), size(remote), "step " + step);
      assertEquals(
          LogBench.readAll(local.store, start, 1000), LogBench.readAll(remote.store, start, 1000));
      for (OffloadRig rig : rigs) {
        rig.bench.millis += STEP_MS - 60_000;
        rig.fill(1);
      }
    }
    assertTrue(remote.remote().getFirst().baseOffset() >= 90);
    assertEquals(List.of(), remote.warnings);
  }

  private static long size(OffloadRig rig) {
    return rig.store.maintenance().stats().orElseThrow().bytes();
  }

  @Test
  void waitsForTheBucketAndKeepsTheObjects() throws IOException {
    OffloadRig rig = filled(OffloadRig.SETTINGS);
    int objects = rig.bucket.objects().size();
    rig.respond(Fault.UNAVAILABLE);
    rig.configure(SMALL);
    rig.waitSeconds(180);
    assertEquals(0, rig.store.snapshot().start());
    assertEquals(1, rig.warnings.size());

    rig.respond(Fault.NONE);
    rig.waitSeconds(60);
    assertEquals(70, rig.store.snapshot().start());
    assertEquals(1, rig.requests, "only the footer");
    assertEquals(objects, rig.bucket.objects().size());

    rig.uploads.hold();
    rig.waitSeconds(180);
    assertEquals(0, rig.uploads.waiting(), "nothing is read until more is due");
  }

  @Test
  void aJumpOfTheClockIsHeldInsideARemoteSegment() throws IOException {
    OffloadRig rig = filled(OffloadRig.SETTINGS);
    rig.bench.startHolds(OptionalLong.empty());
    rig.configure(OffloadRig.SETTINGS.withRetention(86_400_000, -1));
    rig.bench.millis += 1L << 35;
    rig.waitSeconds(120);
    assertEquals(0, rig.store.snapshot().start());

    long announced = rig.bench.directory.retention().resume("test").orElseThrow().records();
    rig.waitSeconds(60);
    assertEquals(rig.store.snapshot().end(), announced);
    assertEquals(announced, rig.store.snapshot().start());
  }

  @Test
  void deletesNothingWhileRetentionIsPaused() throws IOException {
    OffloadRig rig = filled(OffloadRig.SETTINGS);
    var pause = ((PartitionLog) rig.store).openLog().context().retentionPause();
    pause.set(true);
    rig.configure(SMALL);
    rig.waitSeconds(120);
    assertEquals(0, rig.store.snapshot().start());

    pause.set(false);
    rig.waitSeconds(60);
    assertEquals(70, rig.store.snapshot().start());
  }

  @Test
  void aLimitThatIsRemovedDuringTheDownloadDeletesNothing() throws IOException {
    OffloadRig rig = filled(OffloadRig.SETTINGS);
    rig.bucket.hook((_, _) -> {
      rig.requests++;
      rig.configure(OffloadRig.SETTINGS);
      return Fault.NONE;
    });
    rig.requests = 0;
    rig.configure(SMALL);
    rig.waitSeconds(120);
    assertEquals(1, rig.requests);
    assertEquals(0, rig.store.snapshot().start());
  }

  @Test
  void theOutlookOfAnOffsetIsNotThatOfTheWholeRemoteSegment() throws IOException {
    OffloadRig rig = filled(OffloadRig.SETTINGS);
    long bytes = size(rig);
    rig.configure(LogBench.retention(1600, bytes, 10 * STEP_MS));
    var outlook = rig.store.maintenance().deletionOutlook(9);
    assertTrue(outlook.afterBytes().orElseThrow() <= bytes / 10, outlook.toString());
    assertTrue(outlook.atMs().orElseThrow() < rig.bench.millis + 2 * STEP_MS, outlook.toString());
  }
}
