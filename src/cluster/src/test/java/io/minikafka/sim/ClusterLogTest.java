package io.minikafka.sim;

import static io.minikafka.sim.StoreBench.ID;
import static io.minikafka.sim.StoreBench.all;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.EngineObserver;
import io.minikafka.PartitionId;
import io.minikafka.TransferLimits;
import io.minikafka.bucket.BucketFixture;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.cluster.bucket.BucketStorage;
import io.minikafka.cluster.format.Root;
import io.minikafka.cluster.ledger.ScrubStore;
import io.minikafka.directory.Backup;
import io.minikafka.disk.Disk;
import io.minikafka.disk.ForwardingDisk;
import io.minikafka.log.backup.ArchiveReader;
import io.minikafka.log.backup.Restore;
import io.minikafka.log.file.LogFiles;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.PartitionStores;
import io.minikafka.partition.ReadResult;
import io.minikafka.partition.StorageExhaustedException;
import io.minikafka.partition.StoreSettings;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.partition.admin.RepairResult;
import io.minikafka.suite.Extended;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the log does differently on a replicated disk, and backups to and from one. */
@Extended
class ClusterLogTest {
  private static final Path DATA = Path.of("/data");

  private final ClusterStack cluster = new ClusterStack();
  private StoreBench bench;

  @BeforeEach
  void lead() throws IOException {
    PowerOff.keepOutOfLogs();
    bench = new StoreBench(cluster);
  }

  @Test
  void oneEntryMakesAllWaitingPartitionsDurable() throws IOException {
    List<PartitionStore> stores = openPartitions(4);
    appendToEach(stores, 1);
    bench.process.settle();
    int before = cluster.steps.get("after append");
    appendToEach(stores, 1);
    bench.process.forcer.runAll();
    stores.forEach(store -> assertEquals(2, store.snapshot().durable()));
    assertEquals(before + 1, cluster.steps.get("after append"));
    assertFalse(cluster.disk.exists(DATA.resolve("journal")));
  }

  @Test
  void theLargestActiveSegmentsRollUntilTheRestFitTheLimit() throws IOException {
    List<PartitionStore> stores = openPartitions(4);
    List<Integer> records = List.of(2, 9, 7, 8);
    for (int i = 0; i < stores.size(); i++) {
      bench.append(stores.get(i), records.get(i));
    }
    pass(1);
    assertEquals(
        List.of(1, 2, 1, 2),
        stores.stream().map(s -> s.maintenance().stats().orElseThrow().segments()).toList());
  }

  @Test
  void aTakeoverReadsNoMoreWithMoreSegments() throws IOException {
    fill(bench.open(), 10);
    int few = readsOfRecovery();
    fill(bench.open(), 100);
    assertEquals(few, readsOfRecovery());
    assertEquals(offsets(110 * 5), all(bench.open()));
  }

  private int readsOfRecovery() throws IOException {
    pass(10);
    bench.restart();
    int before = cluster.steps.get("after read");
    bench.open().close();
    return cluster.steps.get("after read") - before;
  }

  @Test
  void anEvictedSegmentIsNeverReadOnAnEventLoop() throws IOException {
    PartitionStore store = bench.open();
    fill(store, 20);
    pass(10);
    assertEquals(offsets(5), StoreBench.offsets(store.read(0, 1500, true, 5)));
    assertTrue(store.readMayBlock(0, 100));
    assertFalse(store.readMayBlock(99, 100));
    // It may be evicted between the two calls.
    assertEquals(Optional.empty(), store.readHere(0, 100, true, 5));
  }

  @Test
  void anAppendThatCouldOverfillTheQueueLeavesTheEventLoop() throws IOException {
    PartitionStore store =
        bench.stores.open(
            ID, new StoreSettings(1 << 30, Long.MAX_VALUE, 256, -1, -1, FlushPolicy.COMMIT, 50));
    fill(store, 1);

    assertFalse(store.appendMayBlock(100_000));
    assertTrue(store.appendMayBlock(4 << 20));
  }

  @Test
  void anEvictedActiveSegmentIsNeitherReadNorWrittenOnAnEventLoop() throws IOException {
    PartitionStore store = bench.open();
    appendToEach(List.of(store), 1);
    // A restore may archive it. Here a later name makes it look sealed.
    Path later = LogFiles.log(LogFiles.partition(DATA, ID), 1_000);
    cluster.disk.open(later, Disk.Mode.CREATE).close();
    pass(10);
    cluster.disk.delete(later);

    assertTrue(store.readMayBlock(0, 100));
    assertTrue(store.appendMayBlock(100));
    appendToEach(List.of(store), 1);
    assertFalse(store.appendMayBlock(100));
    assertEquals(offsets(2), all(store));
  }

  @Test
  void theLagOfAConsumerReadsNoEarlierSegmentsAfterATakeover() throws IOException {
    fill(bench.open(), 20);
    pass(10);
    bench.restart();
    PartitionStore store =
        bench.stores.open(
            ID, new StoreSettings(2048, Long.MAX_VALUE, 256, -1, 1L << 40, FlushPolicy.COMMIT, 50));
    cluster.failing = "before read";

    assertTrue(store.maintenance().deletionOutlook(99).atMs().isPresent());
  }

  @Test
  void aRepairKeepsItsCopyWhereAnOperatorCanRemoveIt() throws IOException {
    PartitionStore store = bench.open();
    fill(store, 3);
    try (var file =
        cluster.disk.open(LogFiles.log(LogFiles.partition(DATA, ID), 0), Disk.Mode.WRITE)) {
      file.write(ByteBuffer.allocate(4), file.size() - 10);
    }
    assertInstanceOf(ReadResult.Damaged.class, store.read(4, 1, true, 15));

    RepairResult result = store.repair(RepairAction.SKIP, 4, false);

    List<String> copies = assertInstanceOf(RepairResult.Done.class, result).repair().copies();
    assertFalse(cluster.disk.exists(LogFiles.quarantine(DATA)));
    assertTrue(bench.disk.size(DATA.resolve(copies.getFirst())) >= StoreBench.RECORD_BYTES);
  }

  @Test
  void anUnreadableArchiveDuringRecoveryEndsTheProcess() throws IOException {
    PartitionStore store = bench.open();
    fill(store, 10);
    // An empty active segment makes recovery look for the last append time in a sealed one.
    List<PartitionStore> others = openPartitions(3).subList(1, 3);
    bench.append(store, 9);
    appendToEach(others, 5);
    pass(10);
    bench.restart();
    cluster.failing = "before read";
    bench.open();
    assertTrue(bench.process.fatal().contains("during recovery"), bench.process.fatal());
  }

  @Test
  void corruptionInANewLeadersCacheIsNotTakenForATornWrite() throws IOException {
    fill(bench.open(), 1);
    bench.restart();
    corruptCachedSegment();
    bench.open();
    assertTrue(bench.process.fatal().contains("differs from"), bench.process.fatal());
    bench.restart();
    assertEquals(offsets(5), all(bench.open()));
  }

  @Test
  void corruptionInTheCacheCausesAFailoverAndIsNotRecordedAsCorruptRecords() throws IOException {
    PartitionStore store = bench.open();
    fill(store, 1);
    corruptCachedSegment();
    assertThrows(IOException.class, () -> store.read(4, 1, true, 5));
    assertTrue(bench.process.fatal().contains("differs from"), bench.process.fatal());
    bench.restart();
    assertFalse(cluster.disk.exists(LogFiles.damage(LogFiles.partition(DATA, ID))));
    assertEquals(offsets(5), all(bench.open()));
  }

  private void corruptCachedSegment() throws IOException {
    Path segment =
        bench.disk.filesEnding("").stream()
            .filter(file -> file.toString().contains("0.log."))
            .findFirst()
            .orElseThrow();
    bench.disk.damage(segment, bench.disk.size(segment) - 10, new byte[4]);
  }

  @Test
  void aTornWriteIsTruncatedWithoutACopy() throws IOException {
    fill(bench.open(), 1);
    Path segment = LogFiles.log(LogFiles.partition(DATA, ID), 0);
    try (var file = cluster.disk.open(segment, Disk.Mode.WRITE)) {
      file.write(ByteBuffer.allocate(30), file.size());
      file.force();
    }
    bench.restart();
    assertEquals(offsets(5), all(bench.open()));
    assertFalse(bench.disk.exists(LogFiles.quarantine(DATA)));
    assertEquals("", bench.process.fatal());
  }

  @Test
  void fullStorageRefusesRecordsButNotTheirDeletion() throws IOException {
    fill(bench.open(), 100);
    pass(10);
    long used = cluster.storage.usedBytes();
    // A snapshot needs a second copy of the reserve file, which is most of the data here.
    cluster.storage.limitTotalBytes(used * 5 / 2);
    bench.restart();
    PartitionStore store = bench.open();
    bench.process.settle();
    assertThrows(StorageExhaustedException.class, () -> fill(store, 1));
    store.trimTo(490);
    pass(10);
    assertTrue(cluster.storage.usedBytes() < used - 90 * 5 * StoreBench.RECORD_BYTES);
    assertEquals("", bench.process.fatal());
  }

  @Test
  void aBackupMovesFromASingleBrokerToAClusterAndBack() throws IOException {
    bench = new StoreBench(Stack.local(LinkingDisk::new));
    fill(bench.open(), 20);
    byte[] single = backup();

    ClusterStack target = new ClusterStack();
    bench = new StoreBench(process -> restoreAndOpen(target, process, single));
    pass(10);
    bench = new StoreBench(target);
    PartitionStore store = bench.open();
    assertEquals(offsets(100), all(store));
    fill(store, 20);
    pass(10);
    assertTrue(store.readMayBlock(0, 100), "the backup has to read archives");
    byte[] replicated = backup();

    bench =
        new StoreBench(process -> {
          restore(process.disk, replicated);
          return Stack.local().open(process);
        });
    assertEquals(offsets(200), all(bench.open()));
  }

  @Test
  void anInterruptedRestoreKeepsBrokersOutUntilItIsRepeated() throws IOException {
    fill(bench.open(), 20);
    byte[] archive = backup();
    assertThrows(IOException.class, () -> restore(cluster.disk, archive), "not empty");

    ClusterStack target = new ClusterStack();
    Disk disk =
        target.takeOver(
            new Process(new SimDisk(1), DATA, new SimClock(), EngineObserver.NONE, new Random(1)));
    var cutOff =
        new ByteArrayInputStream(Arrays.copyOf(archive, archive.length / 2)) {
          @Override
          public synchronized int read(byte[] into, int from, int length) {
            target.failing = available() == 0 ? "before append" : "";
            return super.read(into, from, length);
          }
        };
    assertThrows(IOException.class, () -> new Restore(disk, DATA).run(cutOff, new Silent()));
    target.failing = "";
    String refusal = assertThrows(IOException.class, () -> new StoreBench(target)).getMessage();
    assertTrue(refusal.contains("incomplete restore"), refusal);
    bench = new StoreBench(process -> restoreAndOpen(target, process, archive));
    assertEquals(offsets(100), all(bench.open()));
  }

  /** Never regenerate a fixture that a release has written. */
  @Test
  void aClusterOfFormatVersion1OpensWhole() throws IOException {
    Path fixture = Path.of("src/test-data/cluster-formats/v1.zip");
    if ("write".equals(System.getProperty("clusterFixture"))) {
      PartitionStore store = bench.open();
      fill(store, 10);
      pass(10);
      store.trimTo(10);
      fill(store, 2);
      cluster.storage.save(fixture);
    }
    ClusterStack stored = new ClusterStack();
    stored.storage.load(fixture);
    assertTrue(
        Root.decode(stored.storage.connect().read().orElseThrow().value()).snapshot().exists());

    bench = new StoreBench(stored);
    PartitionStore store = bench.open();

    assertEquals(offsets(60).subList(10, 60), all(store));
    assertTrue(store.readMayBlock(10, 100), "it is in an archive");
    fill(store, 1);
    pass(10);
    bench.restart();
    assertEquals(offsets(65).subList(10, 65), all(bench.open()));
  }

  /** It has an open, a sealed and closed ledgers, archives and the scrub's state. */
  @Test
  void aClusterInABucketOfVersion1OpensWhole(@TempDir Path noFiles) throws IOException {
    Path fixture = Path.of("src/test-data/cluster-formats/bucket-v1.zip");
    var progress = new ScrubStore.Progress(1, 2, 3, 4);
    if ("write".equals(System.getProperty("bucketClusterFixture"))) {
      MemoryBucket bucket = new MemoryBucket();
      bench = new StoreBench(ClusterStack.on(bucket));
      PartitionStore store = bench.open();
      fill(store, 10);
      pass(10);
      store.trimTo(10);
      fill(store, 1);
      bench.restart();
      fill(bench.open(), 1);
      scrubStore(bucket).save(progress);
      scrubStore(bucket).markCorrupt(5, "a problem");
      BucketFixture.write(fixture, noFiles, bucket);
    }
    MemoryBucket stored = new MemoryBucket();
    BucketFixture.read(fixture, noFiles, stored);
    assertEquals(progress, scrubStore(stored).progress());
    assertEquals(Map.of(5L, "a problem"), scrubStore(stored).corruptLedgers());

    bench = new StoreBench(ClusterStack.on(stored));
    PartitionStore store = bench.open();

    assertEquals(offsets(60).subList(10, 60), all(store));
    assertTrue(store.readMayBlock(10, 100), "it is in an archive");
    fill(store, 1);
    pass(10);
    bench.restart();
    assertEquals(offsets(65).subList(10, 65), all(bench.open()));
  }

  @Test
  void inABucketNewAndRolledSegmentsShareTheirRequests() throws IOException {
    MemoryBucket bucket = new MemoryBucket();
    bench = new StoreBench(ClusterStack.on(bucket));
    List<PartitionStore> stores = openPartitions(50);
    // The batches are stamped for this partition, so only it can be recovered.
    stores.add(bench.open());
    for (int segment = 1; segment <= 3; segment++) {
      long before = bucket.requests().requests();
      appendToEach(stores, 5);
      bench.process.forcer.runAll();
      long requests = bucket.requests().requests() - before;
      assertTrue(requests < 10, requests + " requests for segment " + segment);
      assertEquals(5L * segment, stores.getLast().snapshot().durable());
    }
    bench.restart();
    assertEquals(offsets(15), all(bench.open()));
  }

  private static ScrubStore scrubStore(MemoryBucket bucket) {
    return new BucketStorage(bucket, 0, TransferLimits.SMALLEST, Runnable::run, System::nanoTime)
        .ledgers()
        .scrubStore();
  }

  private static PartitionStores restoreAndOpen(
      ClusterStack target, Process process, byte[] archive) throws IOException {
    Disk disk = target.takeOver(process);
    restore(disk, archive);
    return Stack.local(_ -> disk).open(process);
  }

  private static final class Silent implements ArchiveReader.Listener {}

  private static void restore(Disk disk, byte[] archive) throws IOException {
    new Restore(disk, DATA).run(new ByteArrayInputStream(archive), new Silent());
  }

  private byte[] backup() throws IOException {
    var out = new ByteArrayOutputStream();
    try (Backup backup = bench.stores.backup(Map.of(ID.topicId(), "t"))) {
      for (var chunk = backup.read(); chunk.isPresent(); chunk = backup.read()) {
        assertEquals(List.of(), chunk.get().problems());
        Channels.newChannel(out).write(chunk.get().data());
      }
    }
    return out.toByteArray();
  }

  /** The simulated disk has no hard links; a copy serves a backup of an idle log as well. */
  private static final class LinkingDisk extends ForwardingDisk {
    LinkingDisk(Disk disk) {
      super(disk);
    }

    @Override
    public void link(Path file, Path link) throws IOException {
      try (var in = open(file, Mode.READ);
          var out = open(link, Mode.CREATE)) {
        in.copyTo(out, 0, (int) in.size(), 0);
      }
    }
  }

  private List<PartitionStore> openPartitions(int count) throws IOException {
    List<PartitionStore> stores = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      PartitionId id = new PartitionId(ID.topicId(), 10 + i);
      stores.add(bench.stores.open(id, StoreBench.settings(FlushPolicy.COMMIT)));
    }
    return stores;
  }

  private void appendToEach(List<PartitionStore> stores, int records) throws IOException {
    for (PartitionStore store : stores) {
      bench.append(store, records);
      store.flush(1);
    }
  }

  /** Each batch of five records fills a segment. */
  private void fill(PartitionStore store, int segments) throws IOException {
    for (int i = 0; i < segments; i++) {
      appendToEach(List.of(store), 5);
      bench.process.settle();
    }
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      bench.clock.advance(1_000);
      bench.process.settle();
    }
  }

  private static List<Long> offsets(long end) {
    return LongStream.range(0, end).boxed().toList();
  }
}
