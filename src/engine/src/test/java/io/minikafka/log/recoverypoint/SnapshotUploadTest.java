package io.minikafka.log.recoverypoint;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.bucket.MemoryBucket.Fault;
import io.minikafka.disk.Disk;
import io.minikafka.log.LogBench;
import io.minikafka.log.recoverypoint.store.Prefix;
import io.minikafka.log.recoverypoint.store.RecoveryPoint;
import io.minikafka.partition.PartitionStore;
import io.minikafka.sim.SimDisk;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Extended
class SnapshotUploadTest {
  private final SimDisk disk = new SimDisk(1);
  private final LogBench bench = new LogBench(PointRig.DATA, disk);
  private final PartitionStore log = bench.open(LogBench.segments(64 << 20));
  private final PointRig rig = new PointRig(new MemoryBucket(), Map.of(LogBench.ID.topicId(), "t"));

  SnapshotUploadTest() throws IOException {}

  @ParameterizedTest
  @ValueSource(ints = {0, 7, 70, 150})
  void corruptionAfterTheStoredBytesIsAProblemOfEveryLaterPoint(int distance) throws IOException {
    bench.append(log, 1, 100);
    long stored = segments(store()).getFirst().bytes();
    bench.append(log, 1, 100);
    bench.append(log, 1, 100);
    corrupt(stored + distance);
    for (int round = 0; round < 3; round++) {
      assertProblem("offsets 1 to 1 are corrupt", store());
      bench.append(log, 1, 100);
    }
  }

  @Test
  void aLostPartitionDirectoryKeepsItsStoredRecords() throws IOException {
    bench.append(log, "stored");
    RecoveryPoint before = store();
    bench.append(log, 5, 100);
    Disk.deleteTree(disk, bench.partition());
    RecoveryPoint point = store();
    assertEquals(1, point.problems().size());
    assertEquals(segments(before), segments(point));
  }

  @Test
  void mergingSmallExtentsDoesNotReplaceThemWithCorruptBytes() throws IOException {
    bench.append(log, 1, 100);
    store();
    bench.append(log, 5, 100);
    List<String> records = LogBench.readAll(log, 0, 1 << 20);
    corrupt(150);
    assertEquals(records, restored(store(), 0));
  }

  @Test
  void bytesThatChangeAfterTheirVerificationFailThePoint() throws IOException {
    bench.append(log, 1, 100);
    try (var snapshot =
            bench.directory.recoverySnapshot(Map.of(LogBench.ID.topicId(), "t"), rig.uploaded);
        var packs =
            new PackWriter(
                new Prefix(rig.bucket),
                snapshot,
                put -> {
                  assertDoesNotThrow(() -> corrupt(150));
                  put.run();
                },
                4)) {
      var failure =
          assertThrows(IOException.class, new SnapshotUpload(snapshot, rig.uploaded, packs)::run);
      assertTrue(failure.getMessage().contains("changed during its upload"), failure::getMessage);
    }
  }

  @Test
  void aLargeSegmentGetsThroughALinkThatKeepsFailing() throws IOException {
    bench.append(log, 18, 512 << 10);
    AtomicInteger allowed = new AtomicInteger(2);
    rig.bucket.hook((_, _) -> allowed.getAndDecrement() > 0 ? Fault.NONE : Fault.UNAVAILABLE);
    assertThrows(BucketException.class, this::store);
    allowed.set(2);
    RecoveryPoint point = store();
    allowed.set(Integer.MAX_VALUE);
    assertEquals(18, restored(point, 0).size());
  }

  @Test
  void withLittleMemoryAPointOmitsIndexesAndThenReportsTheOldestSegments() throws IOException {
    log.configure(LogBench.segments(1024));
    for (int i = 0; i < 11; i++) {
      bench.append(log, 1, 600);
    }
    log.flush(1);
    int files = store().files().size();

    rig.heapBytes = bench.directory.recoverySnapshotBytes();
    assertEquals(files, store().files().size());
    rig.heapBytes--;
    assertEquals(files - 20, store().files().size());

    rig.heapBytes = 4000;
    RecoveryPoint point = store();
    assertEquals(List.of(), point.problems());
    assertEquals(files - 20, point.files().size());
    assertEquals(11, restored(point, 0).size());

    rig.heapBytes = 2000;
    assertProblem("offsets 0 to 4 are not backed up", store());
    assertEquals(6, restored(store(), 5).size());

    rig.heapBytes = Long.MAX_VALUE;
    assertEquals(11, restored(store(), 0).size());
  }

  private RecoveryPoint store() throws IOException {
    return rig.store(bench.directory);
  }

  private void corrupt(long position) throws IOException {
    disk.damage(bench.logFile(0), position, new byte[] {0x55});
  }

  private List<String> restored(RecoveryPoint point, long from) throws IOException {
    return LogBench.readAll(new LogBench(PointRig.DATA, rig.restore(point)).open(), from, 1 << 20);
  }

  private static List<RecoveryPoint.File> segments(RecoveryPoint point) {
    return point.files().stream().filter(file -> file.path().endsWith(".log")).toList();
  }

  private static void assertProblem(String start, RecoveryPoint point) {
    assertEquals(1, point.problems().size(), point.problems()::toString);
    assertTrue(point.problems().getFirst().message().startsWith(start), point.problems()::toString);
  }
}
