package io.minikafka.log;

import static io.minikafka.log.LogBench.MIB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.minikafka.EngineObserver;
import io.minikafka.PartitionId;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.segment.SealedSegment;
import io.minikafka.log.segment.SegmentIndexes;
import io.minikafka.log.segment.Window;
import io.minikafka.log.state.LogState;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.StoreSettings;
import io.minikafka.partition.TimeLookup;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The memory of the storage engine does not grow with the data. */
class LogMemoryTest {
  private static final int INDEX_BYTES = 16 << 10;

  @TempDir Path data;

  private static StoreSettings denseIndex(int segmentBytes, long retentionMs) {
    return new StoreSettings(
        segmentBytes, Long.MAX_VALUE, 1, -1, retentionMs, FlushPolicy.NONE, 1000);
  }

  private static void assertIndexesFit(List<PartitionStore> stores, long limit) {
    long bytes = 0;
    for (PartitionStore store : stores) {
      LogState.Content content = ((PartitionLog) store).openLog().state().content();
      bytes += content.sealed().stream().mapToLong(SealedSegment::memoryBytes).sum();
      bytes += Objects.requireNonNull(content.active()).indexes().memoryBytes();
    }
    assertTrue(bytes <= limit, bytes + " bytes of indexes");
  }

  @Test
  void activeIndexesShareTheBudgetAndStillFindEveryRecord() throws IOException {
    LogBench bench = new LogBench(data).limited(INDEX_BYTES, MIB, 0);
    List<PartitionStore> stores = new ArrayList<>();
    for (int p = 0; p < 4; p++) {
      bench.writeAs = new PartitionId(LogBench.ID.topicId(), p);
      stores.add(bench.directory.open(bench.writeAs, denseIndex(MIB, -1)));
      for (int i = 0; i < 1000; i++) {
        bench.millis = i;
        bench.append(stores.getLast(), 2, 10);
      }
    }
    assertIndexesFit(stores, INDEX_BYTES);
    assertFindsEveryRecord(stores.getFirst());

    for (PartitionStore store : stores) {
      store.close();
    }
    bench.limited(INDEX_BYTES, MIB, 0);
    PartitionStore reopened = bench.open(denseIndex(MIB, -1));
    assertIndexesFit(List.of(reopened), INDEX_BYTES);
    assertFindsEveryRecord(reopened);
  }

  private static void assertFindsEveryRecord(PartitionStore store) throws IOException {
    assertEquals(2000, LogBench.readAll(store, 0, 150).size());
    for (long i = 0; i < 1000; i++) {
      assertEquals(new TimeLookup(2 * i, i), store.offsetForTime(i, 2000));
    }
  }

  @Test
  void sealedIndexesStayWithinTheBudgetBeforeTheFsyncAndAfterAnyLoad() throws IOException {
    LogBench bench = new LogBench(data).limited(INDEX_BYTES, MIB, 0);
    PartitionStore store = bench.open(denseIndex(16 << 10, -1));
    for (int i = 0; i < 2000; i++) {
      bench.append(store, 1, 10);
    }
    assertIndexesFit(List.of(store), INDEX_BYTES);

    bench.restart(store);
    store = bench.open(denseIndex(16 << 10, 1_000_000));
    assertTrue(store.maintenance().deletionOutlook(1800).atMs().isPresent());
    assertIndexesFit(List.of(store), INDEX_BYTES);
    assertEquals(2000, LogBench.readAll(store, 0, MIB).size());
    assertIndexesFit(List.of(store), INDEX_BYTES);
  }

  @Test
  void theIndexesOfOneSegmentAreLimitedWhileTheyAreBuilt() {
    SegmentIndexes indexes = new SegmentIndexes(0, 1);
    for (int i = 0; i < 500_000; i++) {
      indexes.addMarker(i, i * 200, i, i);
    }
    assertTrue(indexes.memoryBytes() <= MIB, indexes.memoryBytes() + " bytes");
    for (int i = 0; i < 500_000; i += 997) {
      assertTrue(
          i * 200 - indexes.offsets().positionOrZero(indexes.offsets().floorByOffset(i)) < 16_384);
    }
  }

  @Test
  void theCompactionTableIsNotSizedByTheRecordCount() throws IOException {
    KeyedLog log =
        new KeyedLog(new LogBench(data).limited(MIB, 64 * MIB, 0), KeyedLog.compacting(MIB));
    String[] batch = Collections.nCopies(1000, "k=v").toArray(String[]::new);
    for (int i = 0; i < 100; i++) {
      log.append(batch);
    }
    log.bench.worker.hold();
    log.store.flush(1);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    long before = threads.getCurrentThreadAllocatedBytes();
    assertTrue(log.bench.worker.runNext());
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;

    assertTrue(allocated < MIB, allocated + " bytes to begin a compaction");
    log.bench.worker.release();
    assertEquals(log.newestBelow(log.activeBase()), log.read());
  }

  @Test
  void keysSurviveTableGrowthAndSeveralPasses() throws IOException {
    KeyedLog log = new KeyedLog(data, KeyedLog.compacting(MIB));
    Random random = new Random(1);
    for (int i = 0; i < 80; i++) {
      log.append(random.ints(1000, 0, 60_000).mapToObj(key -> key + "=v").toArray(String[]::new));
    }
    log.compact();
    assertEquals(log.newestBelow(log.activeBase()), log.read());
  }

  @Test
  void otherLogsAreCompactedBetweenPasses() throws IOException {
    LogBench bench = new LogBench(data);
    List<Integer> finished = new ArrayList<>();
    bench.observer =
        new EngineObserver() {
          @Override
          public void onCompacted(
              PartitionId id, long before, long after, long removed, long nanos) {
            finished.add(id.partition());
          }
        };
    KeyedLog large =
        new KeyedLog(bench.limited(MIB, 320, 0), KeyedLog.compacting(1024)).fill(10, 40);
    bench.writeAs = new PartitionId(LogBench.ID.topicId(), 1);
    PartitionStore small = bench.directory.open(bench.writeAs, KeyedLog.compacting(1024));
    bench.append(small, 1, 1000);
    bench.append(small, 1, 1000);

    bench.worker.hold();
    large.store.flush(1);
    small.flush(1);
    bench.worker.release();

    assertEquals(List.of(1, 0), finished);
    assertEquals(large.newestBelow(large.activeBase()), large.read());
  }

  @Test
  void aWindowGrowsOnlyToTheEntryItReads() throws IOException {
    Path path = Files.write(data.resolve("file"), new byte[2 * MIB]);
    try (DiskFile file = new LocalDisk().open(path, Disk.Mode.READ);
        Window window = new Window()) {
      window.open(file, 2 * MIB);
      window.index(0, MIB + 1);
      assertEquals(2 * MIB, window.buffer().capacity());
    }
  }
}
