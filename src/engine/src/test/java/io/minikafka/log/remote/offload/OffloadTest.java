package io.minikafka.log.remote.offload;

import static io.minikafka.log.RepairRig.offsets;
import static io.minikafka.log.RepairRig.served;
import static io.minikafka.log.RepairRig.without;
import static io.minikafka.log.remote.offload.OffloadRig.SETTINGS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.bucket.MemoryBucket.Fault;
import io.minikafka.log.KeyedLog;
import io.minikafka.log.LogBench;
import io.minikafka.log.RepairRig;
import io.minikafka.log.file.LogFiles;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.StoreSettings;
import io.minikafka.partition.Tiering;
import io.minikafka.partition.admin.LogCheck.Finding;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.result.BrokerError;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Extended
class OffloadTest {
  @TempDir Path data;
  private OffloadRig rig;

  private void start(StoreSettings settings) throws IOException {
    rig = new OffloadRig(data, settings, 100);
  }

  private void startWithThreeRemoteSegments() throws IOException {
    start(SETTINGS);
    rig.fill(4);
    rig.waitSeconds(1);
    assertEquals("0-30", rig.ranges());
  }

  @AfterEach
  void stop() throws IOException {
    rig.stop();
    assertEquals(List.of(), rig.bench.fatal);
  }

  @Test
  void offloadedSegmentsDoNotCountAsDeleted() throws IOException {
    startWithThreeRemoteSegments();
    rig.bench.directory.checkFiles();
    assertEquals("", rig.store.snapshot().offline());
  }

  @Test
  void sealedSegmentsMergeIntoOneRemoteSegment() throws IOException {
    startWithThreeRemoteSegments();
    UUID id = rig.remote().getFirst().id();
    rig.fill(2);
    long bytes = rig.store.maintenance().stats().orElseThrow().bytes();
    rig.waitSeconds(2);

    assertEquals("0-50", rig.ranges());
    assertEquals(List.of(50L), rig.bench.bases());

    assertEquals(Optional.of(Set.of(id)), rig.bench.directory.remoteSegmentIds());
    OffloadStats stats = rig.stats();
    assertEquals(rig.bench.bytesOnDisk(), stats.localBytes());
    assertEquals(stats.localBytes(), rig.bench.directory.directoryStats().bytes());
    assertEquals(bytes - stats.localBytes(), stats.remoteBytes());
    assertEquals(stats.remoteBytes(), stats.offloadedBytes());
    assertEquals(0, stats.lagBytes());
    rig.restart();
    assertEquals(offsets(0, 60), served(rig.store));
  }

  @Test
  void theUploadsOfOneCheckAreSpreadOverASecond() throws IOException {
    start(SETTINGS);
    rig.fill(2);
    PartitionStore first = rig.store;
    rig.bench.writeAs = new PartitionId(LogBench.ID.topicId(), 1);
    rig.store = rig.bench.directory.open(rig.bench.writeAs, SETTINGS);
    rig.fill(2);

    rig.waitSeconds(1);
    assertEquals(1, rig.stats().remoteSegments());
    rig.bench.advanceMs(500);
    assertEquals(2, rig.stats().remoteSegments());
    first.close();
  }

  @Test
  void onlyTheOwnerOffloads() throws IOException {
    start(SETTINGS.withTiering(Tiering.OFF));
    rig.fill(3);
    rig.waitSeconds(2);
    rig.owned = false;
    rig.configure(SETTINGS);
    rig.waitSeconds(2);
    assertEquals(0, rig.requests);

    rig.owned = true;
    rig.waitSeconds(1);
    assertEquals("0-20", rig.ranges());
  }

  @Test
  void theBucketIsRequiredWhileThereAreRemoteSegments() throws IOException {
    startWithThreeRemoteSegments();
    Optional<BucketSetup> bucket = rig.bench.bucket;
    rig.stop();
    rig.bench.bucket = Optional.empty();
    assertThrows(BucketRequiredException.class, rig.bench::openDirectory);

    rig.bench.bucket = bucket;
    rig.start();
    rig.store.trimTo(30);
    rig.bench.bucket = Optional.empty();
    rig.bench.restart(rig.store);
    rig.store = rig.bench.open(SETTINGS);
    assertEquals(offsets(30, 40), served(rig.store));
  }

  @Test
  void anOutageShowsAsLagAndAffectsNeitherStartupNorAppends() throws IOException {
    startWithThreeRemoteSegments();
    rig.respond(Fault.UNAVAILABLE);
    rig.restart();
    rig.fill(2);
    assertEquals(0, rig.requests);
    rig.waitSeconds(300);

    assertEquals(30, LogBench.readAll(rig.store, 30, 1000).size());
    assertEquals(299_000, rig.stats().lagMs());
    assertEquals(rig.stats().localBytes() / 3 * 2, rig.stats().lagBytes());
    assertTrue(rig.stats().lastError().contains("UNAVAILABLE"), rig.stats().lastError());
    assertTrue(rig.requests < 30, rig.requests + " requests");
    assertEquals(1, rig.warnings.size());

    rig.respond(Fault.NONE);
    rig.waitSeconds(20);
    assertEquals("0-50", rig.ranges());
    assertEquals("", rig.stats().lastError());
    assertEquals(0, rig.stats().lagMs());
  }

  @Test
  void localRetentionDelaysTheOffloadUntilEitherLimitIsReached() throws IOException {
    start(SETTINGS.withTiering(new Tiering(true, 60_000, 4000)));
    rig.fill(5);
    rig.waitSeconds(59);
    assertEquals("0-20", rig.ranges());
    assertEquals(0, rig.stats().lagBytes());
    rig.waitSeconds(1);
    assertEquals("0-40", rig.ranges());
  }

  @Test
  void aLocalRetentionThatIsNotSetDoesNotOverrideTheOther() throws IOException {
    start(SETTINGS.withTiering(new Tiering(true, Tiering.NO_DELAY, 4000)));
    rig.fill(5);
    rig.waitSeconds(60);
    assertEquals("0-20", rig.ranges());
  }

  @Test
  void segmentsAreOffloadedUnderFlushPolicyNone() throws IOException {
    start(SETTINGS.withFlushPolicy(FlushPolicy.NONE));
    for (int i = 0; i < 3; i++) {
      rig.bench.append(rig.store, 5, 100);
    }
    rig.waitSeconds(1);
    assertEquals("0-10", rig.ranges());
  }

  @Test
  void retentionRemovesAnEighthAtATimeWithoutTheBucket() throws IOException {
    start(LogBench.retention(1600, 24_000, -1));
    rig.fill(7);
    rig.waitSeconds(1);
    assertEquals("0-20 20-40 40-60", rig.ranges());

    rig.respond(Fault.UNAVAILABLE);
    rig.configure(LogBench.retention(1600, 4000, -1));
    rig.waitSeconds(60);
    assertEquals("40-60", rig.ranges());
    assertEquals(40, rig.store.snapshot().start());
    assertEquals(0, rig.requests);
    assertEquals(1, rig.bench.directory.remoteSegmentIds().orElseThrow().size());
  }

  @Test
  void aRemoteSegmentSpansAnEighthOfTheRetentionTime() throws IOException {
    start(LogBench.retention(1600, -1, 80_000));
    for (int i = 0; i < 5; i++) {
      rig.fill(1);
      rig.waitSeconds(6);
    }
    assertEquals("0-20 20-40", rig.ranges());
    rig.waitSeconds(120);
    assertEquals("", rig.ranges());
    assertEquals(50, rig.store.snapshot().start());
  }

  @Test
  void offloadingStopsAtTheMemoryLimitUntilSegmentsExpire() throws IOException {
    rig = new OffloadRig(data, LogBench.retention(1600, 24_000, -1), 2);
    rig.fill(7);
    rig.waitSeconds(3);
    assertEquals("0-20 20-40", rig.ranges());
    assertTrue(rig.stats().lastError().contains("allows 2 remote segments"));

    rig.store.trimTo(20);
    rig.waitSeconds(20);
    assertEquals("20-40 40-60", rig.ranges());
    assertEquals("", rig.stats().lastError());
  }

  @Test
  void aMissingFooterBeginsANewSegment() throws IOException {
    startWithThreeRemoteSegments();
    rig.restart();
    rig.bucket.objects().clear();
    rig.fill(1);
    rig.waitSeconds(3);
    assertEquals("0-30 30-40", rig.ranges());
  }

  @Test
  void anUploadInFlightCountsAsInUseAndYieldsToRetention() throws IOException {
    start(SETTINGS);
    rig.fill(2);
    List<Integer> inUse = new ArrayList<>();
    rig.bucket.hook((_, _) -> {
      inUse.add(rig.bench.directory.remoteSegmentIds().orElseThrow().size());
      rig.store.trimTo(10);
      return Fault.NONE;
    });
    rig.waitSeconds(2);
    assertEquals(Set.of(1), Set.copyOf(inUse));
    assertEquals(Optional.of(Set.of()), rig.bench.directory.remoteSegmentIds());
    assertEquals(List.of(), rig.warnings);
  }

  @Test
  void closedAndSetAsidePartitionsKeepTheirSegments() throws IOException {
    startWithThreeRemoteSegments();
    var ids = Optional.of(Set.of(rig.remote().getFirst().id()));
    rig.store.close();
    assertEquals(ids, rig.bench.directory.remoteSegmentIds());
    rig.bench.directory.setAsideUnknown(Set.of());
    assertFalse(Files.exists(rig.bench.partition()));
    assertEquals(ids, rig.bench.directory.remoteSegmentIds());
  }

  @Test
  void aCorruptManifestTakesThePartitionOfflineAndStopsDeletion() throws IOException {
    startWithThreeRemoteSegments();
    RepairRig.flip(LogFiles.remote(rig.bench.partition()), 20);
    rig.restart();
    assertTrue(rig.store.snapshot().offline().contains("remote is corrupt"));
    assertEquals(Optional.empty(), rig.bench.directory.remoteSegmentIds());

    RepairRig.flip(LogFiles.remote(rig.bench.partition()), 20);
    rig.restart();
    assertEquals(offsets(0, 40), served(rig.store));
  }

  @Test
  void aMissingManifestIsReportedAndStopsDeletionUntilItIsPutBack() throws IOException {
    startWithThreeRemoteSegments();
    Path manifest = LogFiles.remote(rig.bench.partition());
    byte[] content = Files.readAllBytes(manifest);
    Files.delete(manifest);
    rig.restart();
    rig.fill(1);
    rig.waitSeconds(2);
    assertEquals(30, rig.store.maintenance().damage().getFirst().to());
    assertEquals(Optional.empty(), rig.bench.directory.remoteSegmentIds());
    assertEquals("", rig.ranges());

    Files.write(manifest, content);
    rig.restart();
    assertEquals(offsets(0, 50), served(rig.store));
  }

  @Test
  void lostCheckpointsLoseNoRemoteSegmentAndReuseNoEpoch() throws IOException {
    start(LogBench.segmentMs(5_000, -1));
    for (int i = 0; i < 3; i++) {
      rig.fill(1);
      rig.restart();
    }
    rig.waitSeconds(60);
    assertEquals("0-30", rig.ranges());
    PartitionStore.Snapshot before = rig.store.snapshot();
    rig.stop();
    Files.delete(LogFiles.checkpoint(data));
    Files.delete(LogFiles.previousCheckpoint(data));
    rig.start();
    assertEquals(before.epoch() + 1, rig.store.snapshot().epoch());
    assertEquals(before.lastAppendTime(), rig.store.snapshot().lastAppendTime());
    assertEquals(offsets(0, 30), served(rig.store));
  }

  @Test
  void aMissingLocalSegmentAfterTheRemoteOnesCanBeSkipped() throws IOException {
    startWithThreeRemoteSegments();
    rig.fill(2);
    rig.stop();
    Files.delete(rig.bench.logFile(30));
    rig.start();
    rig.waitSeconds(2);
    assertEquals("0-30", rig.ranges());
    assertEquals(without(30, 40, 60), served(rig.store));

    RepairRig.repaired(rig.store, RepairAction.SKIP, 30);
    rig.waitSeconds(2);
    assertEquals("0-50", rig.ranges());
    rig.restart();
    assertEquals(without(30, 40, 60), served(rig.store));
  }

  @Test
  void theLogCanBeTruncatedToItsRemoteSegments() throws IOException {
    startWithThreeRemoteSegments();
    rig.stop();
    Files.delete(rig.bench.logFile(30));
    rig.start();
    RepairRig.repaired(rig.store, RepairAction.CUT, 30);
    assertEquals(offsets(0, 30), served(rig.store));
    rig.restart();
    rig.fill(2);
    rig.waitSeconds(1);
    assertEquals("0-40", rig.ranges());
    assertEquals(offsets(0, 50), served(rig.store));
  }

  @Test
  void aCorruptSegmentStaysLocalUntilItIsRepaired() throws IOException {
    start(SETTINGS);
    rig.fill(4);
    RepairRig.flip(rig.bench.logFile(10), 1000);
    rig.waitSeconds(5);
    assertEquals("0-10", rig.ranges());
    assertTrue(rig.stats().lastError().contains("corrupt; repair it"), rig.stats().lastError());

    RepairRig.repaired(rig.store, RepairAction.SKIP, 15);
    rig.waitSeconds(1);
    assertEquals("0-30", rig.ranges());
    assertEquals(without(15, 20, 40), served(rig.store));
  }

  @Test
  void onlyAnExplicitVerifyReadsTheBucket() throws IOException {
    startWithThreeRemoteSegments();
    rig.corrupt(17);
    rig.fill(1);
    rig.respond(Fault.NONE);
    try (var scrub = rig.store.maintenance().scrub(0)) {
      while (!scrub.isDone()) {
        assertEquals(List.of(), scrub.step(1000));
      }
      assertEquals(rig.stats().localBytes() / 2, scrub.checkedBytes());
    }
    assertEquals(0, rig.requests);
    assertInstanceOf(Finding.Damaged.class, RepairRig.verified(rig.store).getFirst());
  }

  @Test
  void corruptionInTheBucketIsSkippedRangeByRangeUnderNewIds() throws IOException {
    startWithThreeRemoteSegments();
    UUID original = rig.remote().getFirst().id();
    rig.corrupt(11);
    rig.corrupt(27);
    assertEquals(2, RepairRig.verified(rig.store).size());
    rig.restart();
    rig.fill(1);
    rig.waitSeconds(1);
    assertEquals("0-30 30-40", rig.ranges());
    assertEquals(
        BrokerError.NOT_POSSIBLE, RepairRig.refused(rig.store, RepairAction.CUT, 11).error());

    assertEquals(1, RepairRig.repaired(rig.store, RepairAction.SKIP, 11).copies().size());
    rig.restart();
    assertEquals(1, rig.store.maintenance().damage().size());
    RepairRig.repaired(rig.store, RepairAction.SKIP, 27);
    rig.restart();

    assertEquals(List.of(), rig.store.maintenance().damage());
    assertEquals(
        offsets(0, 50).stream().filter(at -> at / 5 != 2 && at / 5 != 5).toList(),
        served(rig.store));
    assertFalse(rig.bench.directory.remoteSegmentIds().orElseThrow().contains(original));
  }

  /** After a crash, a broker learns only from its first recovery point that it is the owner. */
  @Test
  void theCompactionOfRemoteSegmentsWaitsSilentlyForOwnership() throws IOException {
    start(SETTINGS);
    rig.store.close();
    var tiering = new Tiering(true, Tiering.UNLIMITED, 0);
    KeyedLog log =
        new KeyedLog(rig.bench, LogBench.segments(KeyedLog.SEGMENT).withTiering(tiering));
    rig.store = log.store;
    log.append("a=" + "x".repeat(700)).append("a=" + "y".repeat(700)).seal();
    rig.waitSeconds(70);
    assertNotEquals("", rig.ranges());

    rig.owned = false;
    log.configure(KeyedLog.compacting(KeyedLog.SEGMENT).withTiering(tiering));
    rig.waitSeconds(70);
    assertEquals(List.of(), rig.warnings);
    assertEquals(0, log.read().firstKey());

    rig.owned = true;
    rig.waitSeconds(70);
    assertEquals(1, log.read().firstKey());
  }

  /** The offload commits after each number of compaction steps in turn. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
  void anOffloadDuringACompactionBringsNoDeletedKeyBack(int steps) throws IOException {
    StoreSettings compacted = KeyedLog.compacting(KeyedLog.SEGMENT);
    start(SETTINGS);
    rig.store.close();
    KeyedLog log =
        new KeyedLog(rig.bench, LogBench.segments(KeyedLog.SEGMENT).withTiering(Tiering.OFF));
    rig.store = log.store;
    log.append("a=" + "x".repeat(700))
        .append("b=" + "x".repeat(700))
        .append("a", "c=" + "x".repeat(700));

    rig.uploads.hold();
    log.configure(compacted.withTiering(new Tiering(true, Tiering.UNLIMITED, Tiering.UNLIMITED)));
    log.seal();
    assertEquals(1, rig.uploads.waiting(), "a compaction has begun");
    for (int i = 1; i < steps; i++) {
      rig.uploads.runNext();
    }
    log.configure(compacted.withTiering(new Tiering(true, Tiering.UNLIMITED, 3500)));
    rig.waitSeconds(1);
    // In turns: after a release, the compaction would run to its end first.
    while (rig.uploads.runNext()) {}
    rig.uploads.release();
    for (int i = 0; i < 3; i++) {
      rig.waitSeconds(70);
      log.seal();
    }

    assertNotEquals("", rig.ranges());
    assertEquals(
        List.of("b", "c"),
        log.read().values().stream()
            .map(KeyedLog::key)
            .filter(key -> !key.equals("seal"))
            .toList());
  }
}
