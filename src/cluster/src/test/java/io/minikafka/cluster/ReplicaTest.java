package io.minikafka.cluster;

import static io.minikafka.TransferLimits.SMALLEST;
import static io.minikafka.cluster.SimBroker.DATA;
import static io.minikafka.cluster.SimBroker.afterCrash;
import static io.minikafka.cluster.SimBroker.bytes;
import static io.minikafka.cluster.SimBroker.contents;
import static io.minikafka.cluster.SimBroker.put;
import static io.minikafka.cluster.SimBroker.read;
import static io.minikafka.cluster.SimBroker.segment;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.cluster.format.Root;
import io.minikafka.cluster.ledger.MemoryStorage;
import io.minikafka.cluster.ledger.StorageProfile;
import io.minikafka.disk.AlreadyLockedException;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.DiskFullException;
import io.minikafka.disk.FileSlice;
import io.minikafka.disk.LocalDisk;
import io.minikafka.sim.PowerOff;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Standbys, the cache, space, and what a replica refuses. */
class ReplicaTest {
  private static final int SEGMENT_BYTES = 100_000;

  private final MemoryStorage storage = new MemoryStorage();
  private SimBroker leader;
  private Disk disk;

  @BeforeEach
  void hideExpectedWarnings() {
    PowerOff.keepOutOfLogs();
  }

  private void lead(ReplicaSettings settings) throws IOException {
    leader = new SimBroker(storage, settings);
    disk = leader.replica.takeOver();
  }

  private void leadWithSegments(int count) throws IOException {
    lead(SimBroker.settings());
    putSegments(0, count);
  }

  private void putSegments(int from, int to) throws IOException {
    for (int i = from; i < to; i++) {
      put(disk, segment("t/0", i), bytes(i, SEGMENT_BYTES));
    }
  }

  private Root root() throws IOException {
    return Root.decode(storage.connect().read().orElseThrow().value());
  }

  private static void assertFatal(SimBroker broker, String reason, Executable call) {
    assertThrows(IOException.class, call);
    assertEquals(1, broker.fatal.size(), broker.fatal::toString);
    assertTrue(broker.fatal.getFirst().contains(reason), broker.fatal::toString);
  }

  @Test
  void aStandbyReachesTheLeadersPositionOnceTheLeaderIsIdle() throws IOException {
    SimBroker standby = new SimBroker(storage);
    assertTrue(standby.replica.catchUp(), "a cluster without a leader");
    leadWithSegments(40);
    assertFalse(standby.replica.catchUp());
    assertTrue(standby.replica.status().lagEntries() > 0);
    leader.clock.advance(400);
    standby.catchUp();
    assertEquals(leader.replica.status().position(), standby.replica.status().position());
    assertEquals(0, standby.replica.status().lagEntries());
    assertFalse(standby.replica.status().leader());
  }

  @Test
  void aStartingStandbyMissesNoLogLedgerWhileSnapshotsReplaceThem() throws IOException {
    lead(SimBroker.settings(0, 600_000));
    // Active segments are part of the snapshot, which therefore takes several polls to load.
    for (int partition = 0; partition < 100; partition++) {
      put(disk, segment("active/" + partition, 0), bytes(partition, SEGMENT_BYTES));
    }
    leader.snapshot();
    SimBroker standby = new SimBroker(storage);
    for (int segment = 0; segment < 3; segment++) {
      assertFalse(standby.replica.catchUp());
      putSegments(segment, segment + 1);
      leader.snapshot();
    }
    standby.catchUp();
    assertEquals(leader.replica.status().position(), standby.replica.status().position());
  }

  @Test
  void aHandoverKeepsWhatWasNotFsyncedAndIsNotFatal() throws IOException {
    leadWithSegments(1);
    disk.open(DATA.resolve("last"), Disk.Mode.CREATE).write(bytes(1, 5), 0);
    leader.replica.close();
    leader.replica.close();
    leader.snapshot();
    assertThrows(IOException.class, () -> disk.delete(DATA.resolve("last")));
    assertEquals(bytes(1, 5), afterCrash(storage).get("last"));
    assertEquals(List.of(), leader.fatal);
  }

  @Test
  void aStandbyRetriesAnyFailedCallWithoutRepeatingAnOperation() throws IOException {
    lead(SimBroker.settings(0, 60_000));
    putSegments(0, 4);
    leader.snapshot();
    disk.rename(segment("t/0", 1), DATA.resolve("moved"));
    disk.open(DATA.resolve("moved"), Disk.Mode.WRITE).write(bytes(9, 10), 5);
    putSegments(4, 6);
    for (int step = 0; step < 40; step++) {
      SimBroker standby = new SimBroker(storage.copy());
      AtomicInteger left = new AtomicInteger(step);
      standby.client.observe(_ -> {
        if (left.getAndDecrement() == 0) {
          throw new IOException("connection loss");
        }
      });
      Disk taken;
      try {
        standby.catchUp();
        taken = standby.replica.takeOver();
      } catch (IOException e) {
        taken = standby.replica.takeOver();
      }
      standby.client.observe(_ -> {});
      assertEquals(contents(disk, DATA), contents(taken, DATA), "step " + step);
    }
  }

  @Test
  void replacedLedgersStayForTheDelaySoThatAStandbyCanFinishThem() throws IOException {
    lead(SimBroker.settings(0, 60_000));
    SimBroker standby = new SimBroker(storage);
    standby.catchUp();
    putSegments(0, 3);
    long firstLog = root().logs().getFirst();
    leader.snapshot();
    leader.advance(50_000);
    standby.catchUp();
    assertTrue(storage.ledgerIds().contains(firstLog));
    leader.advance(10_000);
    assertFalse(storage.ledgerIds().contains(firstLog));
    assertEquals(afterCrash(storage), contents(standby.replica.takeOver(), DATA));
  }

  @Test
  void aStandbyThatMissedAWholeLedgerEnds() throws IOException {
    lead(SimBroker.settings(0, 60_000));
    SimBroker standby = new SimBroker(storage);
    standby.catchUp();
    for (int i = 0; i < 2; i++) {
      putSegments(i, i + 1);
      leader.snapshot();
    }
    assertFatal(standby, "only needs a restart", standby::catchUp);
    assertThrows(IOException.class, standby.replica::takeOver);
  }

  @Test
  void aMissingEntryOrAnUnknownOperationIsNeverSkipped() throws IOException {
    leadWithSegments(3);
    List<byte[]> entries = storage.entries(root().logs().getFirst());
    byte[] removed = entries.remove(1);
    SimBroker gap = new SimBroker(storage);
    assertFatal(gap, "it continues at position", gap.replica::takeOver);
    removed[9] = 99;
    entries.add(1, removed);
    SimBroker newer = new SimBroker(storage);
    assertFatal(newer, "unknown operation 99", newer.replica::takeOver);
  }

  @Test
  void aSnapshotWithoutItsLastEntryIsRefused() throws IOException {
    lead(SimBroker.settings());
    put(disk, DATA.resolve("large"), bytes(1, 600_000));
    leader.snapshot();
    storage.entries(root().snapshot().ledger()).removeLast();
    SimBroker next = new SimBroker(storage);
    assertFatal(next, "it continues at position", next.replica::takeOver);
  }

  @Test
  void aLostRootRecordDoesNotStartAnEmptyCluster() throws IOException {
    leadWithSegments(2);
    SimBroker standby = new SimBroker(storage);
    standby.catchUp();
    Set<Long> ledgers = storage.ledgerIds();
    storage.loseRoot();
    assertFatal(standby, "ZooKeeper has lost data", standby.replica::takeOver);
    SimBroker fresh = new SimBroker(storage);
    String refusal = assertThrows(IOException.class, fresh.replica::takeOver).getMessage();
    assertTrue(refusal.contains("but no root record"), refusal);
    assertEquals(ledgers, storage.ledgerIds());
  }

  @Test
  void leaderAndStandbyHoldTenTimesTheirCache() throws IOException {
    ReplicaSettings settings = SimBroker.settings(3 * SEGMENT_BYTES, 60_000);
    lead(settings);
    SimBroker standby = new SimBroker(storage, settings);
    for (int i = 0; i < 30; i++) {
      putSegments(i, i + 1);
      leader.advance(1_000);
      leader.clock.advance(400);
      standby.catchUp();
      assertTrue(leader.local.usedBytes() <= settings.cacheBytes(), "segment " + i);
      assertTrue(standby.local.usedBytes() <= settings.cacheBytes(), "segment " + i);
    }
    Map<String, ByteBuffer> all = contents(standby.replica.takeOver(), DATA.resolve("t/0"));
    for (int i = 0; i < 30; i++) {
      assertEquals(bytes(i, SEGMENT_BYTES), all.get(segment("t/0", i).getFileName().toString()));
    }
  }

  @Test
  void evictionFreesTheSpaceOfAnOpenFileButNotOfASliceInFlight() throws IOException {
    leadWithSegments(2);
    try (DiskFile file = disk.open(segment("t/0", 0), Disk.Mode.READ)) {
      FileSlice slice = file.slice(0, SEGMENT_BYTES, () -> {});
      assertTrue(file.isLocal());
      leader.snapshot();
      assertFalse(file.isLocal());
      assertEquals(bytes(0, SEGMENT_BYTES), read(slice.file()));
      slice.release();
      assertEquals(SEGMENT_BYTES, leader.local.usedBytes());
      assertEquals(bytes(0, SEGMENT_BYTES), read(file));
    }
  }

  @Test
  void aDeletedFileKeepsItsArchiveWhileItIsOpen() throws IOException {
    leadWithSegments(2);
    leader.snapshot();
    try (DiskFile file = disk.open(segment("t/0", 0), Disk.Mode.READ)) {
      disk.delete(segment("t/0", 0));
      leader.snapshot();
      assertEquals(bytes(0, SEGMENT_BYTES), read(file));
    }
    leader.advance(1_000);
    assertEquals(2, storage.ledgerIds().size(), "the snapshot and the log");
  }

  @Test
  void deletingMostOfASharedArchiveFreesItsSpace() throws IOException {
    leadWithSegments(11);
    leader.snapshot();
    for (int i = 1; i < 10; i++) {
      disk.delete(segment("t/0", i));
    }
    leader.snapshot();
    assertTrue(storage.usedBytes() < 2.1 * SEGMENT_BYTES, "used: " + storage.usedBytes());
    assertEquals(bytes(0, SEGMENT_BYTES), afterCrash(storage).get("t/0/%020d.log".formatted(0)));
  }

  @Test
  void aFailedRemoteReadThrowsAndIsFatalOnlyDuringRecovery() throws IOException {
    leadWithSegments(2);
    leader.snapshot();
    leader.client.observe(_ -> {
      throw new IOException("no storage node responds");
    });
    DiskFile file = disk.open(segment("t/0", 0), Disk.Mode.READ);
    assertThrows(IOException.class, () -> read(file));
    assertEquals(List.of(), leader.fatal);
    try (var _ = disk.replication().orElseThrow().beginRecovery()) {
      assertFatal(leader, "during recovery", () -> read(file));
    }
  }

  @Test
  void corruptionInTheCacheNeverReachesAnArchiveOrSnapshot() throws IOException {
    for (int corrupt = 0; corrupt < 2; corrupt++) {
      MemoryStorage cluster = new MemoryStorage();
      leader = new SimBroker(cluster);
      disk = leader.replica.takeOver();
      putSegments(0, 2);
      Map<String, ByteBuffer> written = contents(disk, DATA);
      leader.local.damage(
          leader.local.filesEnding(".log." + (corrupt + 1)).getFirst(), 7, new byte[4]);
      leader.snapshot();
      assertFatal(leader, "differs from what was written", () -> disk.forceDirectory(DATA));
      assertEquals(written, afterCrash(cluster));
    }
  }

  @Test
  void aTruncatedFileIsStillVerified() throws IOException {
    leadWithSegments(1);
    disk.open(segment("t/0", 0), Disk.Mode.WRITE).truncate(500);
    leader.snapshot();
    assertEquals(List.of(), leader.fatal);
    leader.local.damage(leader.local.filesEnding(".log.1").getFirst(), 7, new byte[4]);
    put(disk, DATA.resolve("other"), bytes(1, 1));
    leader.snapshot();
    assertFatal(leader, "differs from what was written", () -> disk.forceDirectory(DATA));
  }

  @Test
  void aStandbyReadsSmallEntriesInLargeBatchesAndLargeOnesInSmall() throws IOException {
    lead(SimBroker.settings());
    DiskFile file = disk.open(DATA.resolve("f"), Disk.Mode.CREATE);
    for (int i = 0; i < 5_000; i++) {
      file.write(bytes(i, 10), file.size());
      file.force();
    }
    putSegments(0, 200);
    SimBroker standby = new SimBroker(storage);
    int polls = 0;
    for (long position = 0; !standby.replica.catchUp(); polls++) {
      assertTrue(standby.replica.status().position() - position <= 8 << 20);
      position = standby.replica.status().position();
    }
    assertTrue(polls < 60, polls + " polls");
    assertEquals(contents(disk, DATA), contents(standby.replica.takeOver(), DATA));
  }

  @Test
  void aStandbyKeepsFilesOpenOnlyWhileItReplaysAndCopesWithFewDescriptors() throws IOException {
    leadWithSegments(100);
    SimBroker standby = new SimBroker(storage);
    int idleFiles = standby.local.openFiles();
    assertFalse(standby.replica.catchUp());
    assertTrue(standby.local.openFiles() > idleFiles);
    standby.local.limitOpenFiles(standby.local.openFiles() + 5);
    standby.catchUp();
    assertEquals(idleFiles, standby.local.openFiles());
    assertEquals(contents(disk, DATA), contents(standby.replica.takeOver(), DATA));
  }

  @Test
  void aSnapshotThatKeepsFailingLeavesNoCopiesBehind() throws IOException {
    leadWithSegments(1);
    leader.client.observe(step -> {
      if (step.equals("before list")) {
        throw new IOException("connection loss");
      }
    });
    for (int i = 0; i < 10; i++) {
      leader.snapshot();
    }
    assertTrue(storage.usedBytes() < 2 * SEGMENT_BYTES, "used: " + storage.usedBytes());
  }

  @Test
  void whenSpaceIsLowANewLeaderSoonDeletesWhatTheOldOneLeft() throws IOException {
    var patient = new ReplicaSettings(DATA, 0, 1 << 30, 1 << 20, 900_000, 300_000, 16 << 20);
    lead(patient);
    putSegments(0, 20);
    leader.snapshot();
    storage.limitTotalBytes(50L * SEGMENT_BYTES);
    lead(patient);
    for (int second = 0; second < 40; second++) {
      leader.advance(1_000);
    }
    assertTrue(storage.usedBytes() < 21 * SEGMENT_BYTES, "used: " + storage.usedBytes());
  }

  @Test
  void aShortenedCacheFileIsFatalAndNotAShortRead() throws IOException {
    leadWithSegments(1);
    leader.local.replace(leader.local.filesEnding(".log.1").getFirst(), new byte[10]);
    assertFatal(leader, "the cache in", () -> contents(disk, DATA));
  }

  @Test
  void aFullCacheVolumeRefusesAWriteAndChangesNothing() throws IOException {
    leadWithSegments(1);
    DiskFile file = disk.open(segment("t/0", 0), Disk.Mode.WRITE);
    leader.local.limitFreeBytes(100);
    assertThrows(DiskFullException.class, () -> file.write(bytes(1, 500), SEGMENT_BYTES));
    assertTrue(disk.usableBytes(DATA) <= 100);
    file.force();
    assertEquals(bytes(0, SEGMENT_BYTES), read(file));
    assertEquals(contents(disk, DATA), afterCrash(storage));
  }

  @Test
  void withABucketSegmentsAreArchivedOnlyForASnapshotOrTheCache() throws IOException {
    lead(
        new ReplicaSettings(DATA, 30 << 20, 1 << 30, 1 << 30, 60_000, 0, 16 << 20, true, SMALLEST));
    putSegments(0, 200);
    long logBytes = storage.usedBytes();
    leader.advance(2_000);
    assertTrue(storage.usedBytes() < logBytes + SEGMENT_BYTES, "archived early");

    putSegments(200, 400);
    logBytes = storage.usedBytes();
    leader.advance(2_000);
    assertTrue(storage.usedBytes() > logBytes + 300 * SEGMENT_BYTES, "the cache is not limited");
    leader.advance(60_000);
    assertEquals(contents(disk, DATA), afterCrash(storage));
  }

  @Test
  void storageThatWasFilledToItsLimitCanBeEmptiedAndFilledAgain() throws IOException {
    storage.limitTotalBytes(100L * SEGMENT_BYTES);
    lead(new ReplicaSettings(DATA, 1 << 30, 1 << 30, 1 << 30, 900_000, 300_000, 16 << 20));
    int first = 0;
    int next = 0;
    for (int round = 0; round < 2; round++) {
      for (int second = 0; second < 400; second++) {
        leader.advance(1_000);
        if (disk.usableBytes(DATA) > SEGMENT_BYTES) {
          putSegments(next, ++next);
        }
      }
      assertTrue(next - first > 75 && next - first <= 85, "segments: " + (next - first));
      while (first < next - 1) {
        disk.delete(segment("t/0", first++));
      }
    }
    assertEquals(List.of(), leader.fatal);
  }

  @Test
  void deletingOneTopicFreesFullStorageAlthoughItSharesEveryArchive() throws IOException {
    storage.limitTotalBytes(200L * SEGMENT_BYTES);
    lead(new ReplicaSettings(DATA, 0, 1 << 30, 2 << 20, 900_000, 10_000, 16 << 20));
    for (int i = 0; i < 150; i++) {
      put(disk, segment(i % 5 < 3 ? "gone/0" : "kept/0", i), bytes(i, SEGMENT_BYTES));
      leader.advance(i % 5 == 4 ? 20_000 : 0);
    }
    Map<String, ByteBuffer> kept = contents(disk, DATA.resolve("kept"));
    AtomicLong peakBytes = new AtomicLong();
    leader.client.observe(_ -> peakBytes.accumulateAndGet(storage.usedBytes(), Math::max));

    Disk.deleteTree(disk, DATA.resolve("gone"));
    for (int minute = 0; minute < 200; minute++) {
      leader.advance(60_000);
    }

    assertTrue(peakBytes.get() < 190L * SEGMENT_BYTES, "peak: " + peakBytes);
    assertTrue(storage.usedBytes() < 65L * SEGMENT_BYTES, "used: " + storage.usedBytes());
    assertEquals(kept, contents(new SimBroker(storage).replica.takeOver(), DATA.resolve("kept")));
  }

  @Test
  void anIdleClusterTakesNoSnapshots() throws IOException {
    leadWithSegments(1);
    leader.snapshot();
    Root before = root();
    leader.snapshot();
    assertEquals(before, root());
    assertEquals(before.snapshot().timeMs(), leader.replica.status().snapshotTimeMs());
  }

  @Test
  void tooManyFilesAreReportedUntilSomeAreDeleted() throws IOException {
    lead(new ReplicaSettings(DATA, 0, 1 << 30, 1 << 30, 5_000, 0, 10_000));
    long limit = leader.replica.status().maxFiles();
    for (int i = 0; i < limit; i++) {
      assertTrue(disk.replication().orElseThrow().limitError().isEmpty());
      put(disk, DATA.resolve("f" + i), bytes(i, 1));
    }
    assertTrue(disk.replication().orElseThrow().limitError().isPresent());
    disk.delete(DATA.resolve("f0"));
    assertTrue(disk.replication().orElseThrow().limitError().isEmpty());
  }

  @Test
  void aBucketLowersTheFileLimitBecauseRecoveryPointsListEveryFile() {
    var without = new ReplicaSettings(DATA, 0, 1 << 30, 1 << 30, 5_000, 0, 48 << 20);
    var with = new ReplicaSettings(DATA, 0, 1 << 30, 1 << 30, 5_000, 0, 48 << 20, true, SMALLEST);
    assertEquals(
        without.maxFiles(StorageProfile.UNBATCHED) / 3, with.maxFiles(StorageProfile.UNBATCHED));
  }

  @Test
  void onlyAPartOfManySmallFilesStaysCached() throws IOException {
    lead(new ReplicaSettings(DATA, 1 << 30, 1 << 30, 1 << 30, 5_000, 0, 100_000));
    long limit = leader.replica.status().maxFiles();
    for (int i = 0; i < limit; i++) {
      put(disk, segment("t/0", i), bytes(i, 1));
    }

    leader.snapshot();

    assertEquals(limit / 8 + 1, leader.replica.status().cachedBytes());
  }

  @Test
  void theLocalDirectoryIsLockedEmptiedAndKeepsSecretsPrivate(@TempDir Path data)
      throws IOException {
    Path caches = data.resolve(LedgerReplica.CACHE_DIRECTORY);
    Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-xr-x"));
    try (Replica first = openOn(data)) {
      assertEquals(
          PosixFilePermissions.fromString("rwxr-x---"), Files.getPosixFilePermissions(data));
      put(first.takeOver(), data.resolve("meta/security-users"), bytes(1, 10));
      assertThrows(AlreadyLockedException.class, () -> openOn(data));
      var permissions = Files.getPosixFilePermissions(caches.resolve("1/security-users.1"));
      // The umask decides whether the group may write.
      assertTrue(
          PosixFilePermissions.toString(permissions).matches("rw-r.----"), permissions::toString);
    }
    openOn(data).close();
    assertEquals(Set.of("2"), contents(new LocalDisk(), caches).keySet());
  }

  @Test
  void aSingleBrokersDirectoryIsRefusedUntouched(@TempDir Path data) throws IOException {
    Files.createFile(data.resolve("checkpoint"));
    String message = assertThrows(IOException.class, () -> openOn(data)).getMessage();
    assertTrue(message.contains("holds the data of a single broker"), message);
    assertEquals(List.of("checkpoint"), new LocalDisk().list(data));
  }

  private Replica openOn(Path data) throws IOException {
    SimBroker parts = new SimBroker(storage);
    return LedgerReplica.open(
        new ReplicaSettings(data, 0, 0, 1 << 30, 5_000, 0, 1 << 20),
        new Replica.Dependencies(
            parts.client,
            parts.client,
            new LocalDisk(),
            parts.clock,
            parts.clock,
            _ -> {},
            parts.fatal::add));
  }
}
