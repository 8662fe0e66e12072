package io.minikafka.cluster;

import static io.minikafka.cluster.SimBroker.DATA;
import static io.minikafka.cluster.SimBroker.bytes;
import static io.minikafka.cluster.SimBroker.contents;
import static io.minikafka.cluster.SimBroker.put;
import static io.minikafka.cluster.SimBroker.read;
import static io.minikafka.log.LogBench.ID;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.EngineObserver;
import io.minikafka.HandTimers;
import io.minikafka.PartitionId;
import io.minikafka.StoredCopies;
import io.minikafka.StoredCopies.Finding;
import io.minikafka.StoredCopies.Outcome;
import io.minikafka.StoredCopies.Segment;
import io.minikafka.cluster.format.Root;
import io.minikafka.cluster.ledger.TwoCopies;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.log.DirectorySettingsBuilder;
import io.minikafka.log.LogBench;
import io.minikafka.log.LogDirectory;
import io.minikafka.log.file.LogFiles;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.ReadResult;
import io.minikafka.sim.PowerOff;
import io.minikafka.sim.SimExecutor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Bad copies on the storage nodes: finding them, repairing them and serving without them. */
class LedgerScrubTest {
  private static final int SEGMENT_BYTES = 100_000;
  private static final long WEEK_MS = 7 * 24 * 3_600_000L;
  private static final Path PARTITION = LogFiles.partition(DATA, ID);

  private final TwoCopies nodes = new TwoCopies();
  private SimBroker leader;
  private Disk disk;

  @BeforeEach
  void lead() throws IOException {
    PowerOff.keepOutOfLogs();
    takeOver(0);
  }

  /** It takes snapshots only when a test or a repair asks for one. */
  private SimBroker broker(long cacheBytes) throws IOException {
    var settings = new ReplicaSettings(DATA, cacheBytes, 1 << 30, 1 << 30, WEEK_MS, 0, 16 << 20);
    return new SimBroker(nodes.connect(), null, settings);
  }

  private void takeOver(long cacheBytes) throws IOException {
    leader = broker(cacheBytes);
    disk = leader.replica.takeOver();
  }

  private StoredCopies copies() {
    return disk.replication().orElseThrow().storedCopies().orElseThrow();
  }

  private Root root() throws IOException {
    return Root.decode(leader.client.read().orElseThrow().value());
  }

  private Set<Long> marked() throws IOException {
    return leader.client.scrubStore().corruptLedgers().keySet();
  }

  /** Archives all segments but the last in one ledger, which it returns. */
  private long archive(int segments) throws IOException {
    for (int i = 0; i < segments; i++) {
      put(disk, LogFiles.log(PARTITION, i), bytes(i, SEGMENT_BYTES));
    }
    leader.clock.setWall(leader.clock.millis() + WEEK_MS);
    leader.advance(1_000);
    leader.advance(1_000);
    Set<Long> archives = new HashSet<>(nodes.storage.ledgerIds());
    archives.remove(root().snapshot().ledger());
    root().logs().forEach(archives::remove);
    assertEquals(1, archives.size());
    return archives.iterator().next();
  }

  private List<Finding> verify() {
    StoredCopies.Verification verification = copies().verify(Set.of(ID));
    List<Finding> found = new ArrayList<>();
    while (true) {
      CompletableFuture<StoredCopies.Step> step = verification.step();
      leader.advance(0);
      assertTrue(step.isDone());
      found.addAll(step.join().findings());
      if (step.join().isLast()) {
        return found;
      }
    }
  }

  private List<Outcome> outcomes() {
    return verify().stream().map(Finding::outcome).toList();
  }

  private ByteBuffer segment(int baseOffset) throws IOException {
    try (DiskFile file = disk.open(LogFiles.log(PARTITION, baseOffset), Disk.Mode.READ)) {
      return read(file);
    }
  }

  @Test
  void afterARepairOfAnyLedgerTheOtherNodeCanBeLost() throws IOException {
    long archive = archive(4);
    put(disk, DATA.resolve("recent"), bytes(9, 100));
    leader.advance(400);
    Map<String, ByteBuffer> written = contents(disk, DATA);
    assertEquals(List.of(), verify());
    List<Long> all = List.of(archive, root().snapshot().ledger(), root().logs().getLast());
    all.forEach(ledger -> nodes.flip("a", ledger, 0, 3));

    List<Finding> found = verify();

    String detail = "corrupt or missing entries on a";
    assertEquals(
        all.stream().sorted().map(id -> new Finding(id, Outcome.REPAIRED, detail)).toList(), found);
    assertEquals(Set.of(), marked());
    nodes.down.add("b");
    takeOver(0);
    assertEquals(written, contents(disk, DATA));
  }

  @Test
  void aReplacementThatReadsBackWronglyIsNotARepair() throws IOException {
    nodes.drop("a", archive(3), 1);
    nodes.failing.add("a");
    assertEquals(List.of(Outcome.UNREPAIRED), outcomes());
    assertEquals(2, marked().size());

    nodes.failing.clear();
    leader.advance(60_000);
    assertEquals(Set.of(), marked());
    assertEquals(List.of(), verify());
  }

  @Test
  void aNodeThatIsDownIsNeitherVerifiedNorTakenForALoss() throws IOException {
    long archive = archive(3);
    nodes.down.add("b");
    assertEquals(Set.of(Outcome.UNCHECKED), Set.copyOf(outcomes()));
    assertThrows(IOException.class, () -> copies().scrub(WEEK_MS));
    assertEquals(Set.of(), marked());

    nodes.flip("a", archive, 0, 5);
    assertThrows(IOException.class, () -> segment(0));
    assertTrue(outcomes().contains(Outcome.UNREPAIRED));
    assertEquals(Set.of(), copies().lostSegments());

    nodes.down.clear();
    leader.advance(60_000);
    assertEquals(Set.of(), marked());
    assertEquals(bytes(0, SEGMENT_BYTES), segment(0));
  }

  @Test
  void theCacheRepairsAnEntryWithNoIntactCopy() throws IOException {
    takeOver(1 << 30);
    long archive = archive(3);
    nodes.flip("a", archive, 0, 5);
    nodes.drop("b", archive, 0);
    assertEquals(List.of(Outcome.REPAIRED), outcomes());
    takeOver(0);
    assertEquals(bytes(0, SEGMENT_BYTES), segment(0));
  }

  @Test
  void aLossIsNeverCopiedSoADiskThatReturnsUndoesIt() throws IOException {
    long archive = archive(8);
    nodes.drop("a", archive, 0);
    nodes.drop("b", archive, 0);
    assertEquals(bytes(0, SEGMENT_BYTES).put(0, new byte[64 << 10]), segment(0));
    leader.advance(5_000);
    assertEquals(Set.of(archive), marked());
    assertEquals(Set.of(new Segment(ID, 0)), copies().lostSegments());
    // The other segments have moved, so this snapshot would rewrite the sparse archive.
    leader.clock.setWall(leader.clock.millis() + WEEK_MS);
    leader.advance(60_000);
    assertEquals(List.of(Outcome.UNREPAIRED), outcomes());

    nodes.heal("b");
    assertEquals(List.of(Outcome.REPAIRED), outcomes());
    assertEquals(Set.of(), copies().lostSegments());
    assertEquals(bytes(0, SEGMENT_BYTES), segment(0));
  }

  @Test
  void aLostIndexFailsWithoutEndingRecoveryAndIsDeleted() throws IOException {
    Path index = LogFiles.offsetIndex(PARTITION, 0);
    put(disk, index, bytes(7, 64 << 10));
    long archive = archive(2);
    nodes.flip("a", archive, 0, 5);
    nodes.drop("b", archive, 0);
    try (var _ = disk.replication().orElseThrow().beginRecovery();
        DiskFile file = disk.open(index, Disk.Mode.READ)) {
      assertThrows(IOException.class, () -> read(file));
    }
    assertEquals(List.of(), leader.fatal);
    assertEquals(List.of(Outcome.REPAIRED), outcomes());
    assertFalse(disk.exists(index));
  }

  @Test
  void aSegmentWithLostBytesCanBeTruncatedAndThatCanBeReplayed() throws IOException {
    long archive = archive(2);
    nodes.drop("a", archive, 1);
    nodes.drop("b", archive, 1);
    try (DiskFile file = disk.open(LogFiles.log(PARTITION, 0), Disk.Mode.WRITE)) {
      file.truncate(1_000);
      file.force();
    }
    assertEquals(List.of(), leader.fatal);
    takeOver(0);
    assertEquals(bytes(0, SEGMENT_BYTES).limit(1_000), segment(0));
  }

  @Test
  void theBackgroundPassContinuesUnderTheNextLeaderAndThenPauses() throws IOException {
    long archive = archive(60);
    nodes.flip("b", archive, nodes.storage.entries(archive).size() - 1, 0);
    long bytes = 0;
    int leaders = 0;
    for (; copies().scrubCompletedMs() == 0; leaders++) {
      assertTrue(leaders < 30, "the pass never ends");
      takeOver(0);
      bytes += copies().scrub(WEEK_MS).orElseThrow();
    }
    assertTrue(leaders > 5);
    assertEquals(2.0 * 60 * SEGMENT_BYTES, (double) bytes, 20_000);
    assertEquals(Set.of(archive), marked());

    takeOver(0);
    assertEquals(OptionalLong.empty(), copies().scrub(WEEK_MS));
    leader.advance(5_000);
    assertEquals(Set.of(), marked());
    leader.clock.setWall(leader.clock.millis() + WEEK_MS);
    assertTrue(copies().scrub(WEEK_MS).isPresent());
  }

  @Test
  void aStandbyThatReplayedACorruptEntryRestartsOnceTheLeaderHasReplacedIt() throws IOException {
    put(disk, DATA.resolve("file"), ByteBuffer.wrap(latin1("some contents")));
    leader.advance(400);
    loseTheEntryWith("some contents");
    SimBroker standby = broker(0);
    standby.catchUp();
    assertEquals(1, marked().size());

    leader.advance(5_000);

    assertEquals(Set.of(), marked());
    assertThrows(IOException.class, standby.replica::takeOver);
    assertEquals(1, standby.fatal.size());
    takeOver(0);
    assertEquals(ByteBuffer.wrap(latin1("some contents")), contents(disk, DATA).get("file"));
  }

  @Test
  void aLogEntryThatIsGoneIsNeverSkipped() throws IOException {
    put(disk, DATA.resolve("file"), bytes(1, 10));
    long log = root().logs().getLast();
    nodes.drop("a", log, 0);
    nodes.drop("b", log, 0);
    String message = assertThrows(IOException.class, () -> takeOver(0)).getMessage();
    assertTrue(message.startsWith("entry 0 of ledger " + log + " has no intact copy"), message);
  }

  /** No checkpoint and no later batch shows that the record was acknowledged. */
  @Test
  void aLostLastRecordIsReportedInsteadOfTruncated(@TempDir Path unused) throws IOException {
    try (LogBench batches = new LogBench(unused)) {
      SimExecutor threads = new SimExecutor(1);
      PartitionStore log = logs(threads, EngineObserver.NONE).open(ID, LogBench.storeSettings());
      batches.append(log, "first");
      batches.append(log, "the last record");
      disk.forceDirectory(DATA);
    }
    loseTheEntryWith("the last record");

    takeOver(0);
    PartitionStore log =
        logs(new SimExecutor(1), EngineObserver.NONE).open(ID, LogBench.storeSettings());

    assertEquals(2, log.snapshot().end());
    assertInstanceOf(ReadResult.Entries.class, log.read(0, 1 << 20, true, 2));
    assertEquals(new ReadResult.Damaged(1, 2), log.read(1, 1 << 20, true, 2));
  }

  @Test
  void aDeletedCacheDoesNotCountAsADeletedSegment(@TempDir Path unused) throws IOException {
    LogDirectory logs = logs(new SimExecutor(1), EngineObserver.NONE);
    PartitionStore log = logs.open(ID, LogBench.storeSettings());
    try (LogBench batches = new LogBench(unused)) {
      batches.append(log, "first");
    }
    Disk local = disk.replication().orElseThrow().localDisk();
    Path cache = DATA.resolve(LedgerReplica.CACHE_DIRECTORY);
    assertTrue(local.exists(cache));
    Disk.deleteTree(local, cache);

    logs.checkFiles();

    assertEquals("", log.snapshot().offline());
  }

  @Test
  void losingTheStorageNodesIsNotReportedForEachPartition(@TempDir Path unused) throws IOException {
    List<PartitionId> reported = new ArrayList<>();
    SimExecutor threads = new SimExecutor(1);
    LogDirectory logs =
        logs(
            threads,
            new EngineObserver() {
              @Override
              public void onOffline(PartitionId partition, String reason) {
                reported.add(partition);
              }
            });
    PartitionStore log = logs.open(ID, LogBench.storeSettings());
    PartitionStore other = logs.open(new PartitionId(ID.topicId(), 1), LogBench.storeSettings());
    try (LogBench batches = new LogBench(unused)) {
      batches.append(log, "first");
      leader.client.observe(_ -> {
        throw new IOException("no node responds");
      });
      batches.append(log, "second");
    }
    log.flush(1);
    threads.runAll();

    assertTrue(other.snapshot().isOffline());
    assertEquals(1, leader.fatal.size());
    assertEquals(List.of(), reported);
  }

  private LogDirectory logs(SimExecutor threads, EngineObserver observer) throws IOException {
    return LogDirectory.open(
        DATA,
        new DirectorySettingsBuilder().build(),
        new LogDirectory.Dependencies(
            disk, leader.clock, new HandTimers(), threads, threads, observer, _ -> {}));
  }

  private void loseTheEntryWith(String text) throws IOException {
    long log = root().logs().getLast();
    List<byte[]> entries = nodes.storage.entries(log);
    for (int i = 0; i < entries.size(); i++) {
      int at = new String(entries.get(i), StandardCharsets.ISO_8859_1).indexOf(text);
      if (at >= 0) {
        nodes.flip("a", log, i, at);
        nodes.drop("b", log, i);
      }
    }
  }

  private static byte[] latin1(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }
}
