package io.minikafka.log.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.MemoryBucket;
import io.minikafka.bucket.MemoryBucket.Fault;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.log.LogBench;
import io.minikafka.log.recoverypoint.BucketBackup;
import io.minikafka.log.recoverypoint.ListedSegments;
import io.minikafka.log.recoverypoint.restore.BucketRestore;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.StorageExhaustedException;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.sim.SimClock;
import io.minikafka.sim.SimDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Recovery points of a real log. */
class IncrementalSnapshotTest {
  private static final Path DATA = Path.of("/data");
  private static final long MINUTE = 60_000;

  private final SimClock clock = new SimClock();
  private final SimDisk disk = new SimDisk(1);
  private final MemoryBucket bucket = new MemoryBucket();
  private LogBench bench;
  private PartitionStore store;
  private BucketBackup backup;
  private IncrementalSnapshot last;

  @BeforeEach
  void start() throws IOException {
    bench = new LogBench(DATA, disk);
    // As a broker does with new data, before its first recovery point.
    bench.directory.meta().raiseToLatestFormat();
    store = bench.open(LogBench.segments(2000));
    append(10);
    backup =
        new BucketBackup(
            bucket,
            bench.directory.meta(),
            baseline -> CompletableFuture.completedFuture(snapshot(baseline)),
            new ListedSegments(Set::of),
            new BucketBackup.Settings(MINUTE, 60 * MINUTE),
            new BucketBackup.Dependencies(clock, clock, Runnable::run));
    backup.start();
    clock.advance(0);
  }

  private Result<IncrementalSnapshot> snapshot(IncrementalSnapshot.Baseline baseline) {
    try {
      last = bench.directory.recoverySnapshot(Map.of(LogBench.ID.topicId(), "t"), baseline);
      return Result.done(last);
    } catch (IOException e) {
      return Result.refused(BrokerError.STORAGE_FAILED, e.getMessage());
    }
  }

  @Test
  void onlyChangedFilesAreLinked() throws IOException {
    clock.advance(MINUTE);
    assertEquals(List.of(), linked());

    bench.append(store, "small");
    clock.advance(MINUTE);

    assertEquals(
        List.of(DATA.relativize(bench.logFile(bench.bases().getLast())).toString()), linked());
    assertFalse(disk.exists(ChangedFiles.links(DATA)));
    assertEquals(records(store), restoredRecords());
  }

  @Test
  void appendsAndRetentionContinueDuringAnUploadAndDoNotChangeThePoint() throws IOException {
    append(10);
    List<String> atTheCut = records(store);
    bucket.hook((operation, key) -> {
      if (operation == Operation.PUT) {
        append(5);
        disk.delete(bench.logFile(bench.bases().getFirst()));
      }
      return Fault.NONE;
    });

    clock.advance(MINUTE);

    assertEquals(atTheCut, restoredRecords());
  }

  @Test
  void aFullDiskStillGetsRecoveryPoints() throws IOException {
    append(3);
    disk.limitFreeBytes(0);
    assertThrows(StorageExhaustedException.class, () -> append(1));

    clock.advance(MINUTE);

    assertEquals("", backup.status().error());
    assertEquals(records(store), restoredRecords());
  }

  @Test
  void aLostOrUnreadableSegmentIsNamedInTheStatusAndFailsARestore() throws IOException {
    append(1);
    disk.failReads(".log", 0, Long.MAX_VALUE);
    clock.advance(MINUTE);
    assertTrue(backup.status().firstProblem().orElseThrow().message().contains("cannot be read"));

    disk.delete(bench.logFile(bench.bases().getLast()));
    clock.advance(MINUTE);
    assertTrue(backup.status().firstProblem().orElseThrow().message().contains(".log is missing"));
    assertThrows(BucketRestore.IncompletePointException.class, this::restoredRecords);
  }

  @Test
  void everyRestoreOfOnePointStartsAHigherLogEpoch() throws IOException {
    int previous = store.snapshot().epoch() + 100;
    for (int i = 0; i < 3; i++) {
      try (LogBench restored = restore(true);
          PartitionStore log = restored.open(LogBench.segments(2000))) {
        var epochs = restored.directory.restoreState().leaderEpochs().orElseThrow();
        assertTrue(log.snapshot().epoch() > previous);
        assertEquals(epochs.current(), log.snapshot().epoch());
        assertEquals(10, epochs.endOf(LogBench.ID, previous).orElseThrow().offset());
        assertTrue(restored.directory.restoreState().hasNewLeaderEpoch());
        restored.append(log, "lost again");
        previous = log.snapshot().epoch() + 100;
      }
    }
  }

  private void append(int batches) throws IOException {
    for (int i = 0; i < batches; i++) {
      bench.append(store, "%d %s".formatted(store.snapshot().end(), "x".repeat(500)));
    }
  }

  private List<String> linked() {
    return last.files().stream()
        .filter(file -> file.links() != null)
        .map(IncrementalSnapshot.File::path)
        .toList();
  }

  private static List<String> records(PartitionStore log) throws IOException {
    return LogBench.readAll(log, 0, 1 << 20);
  }

  private LogBench restore(boolean claim) throws IOException {
    SimDisk target = new SimDisk(2);
    new Restore(target, DATA)
        .run(new BucketRestore(bucket.newClient(), Runnable::run, clock).open(claim));
    return new LogBench(DATA, target);
  }

  private List<String> restoredRecords() throws IOException {
    try (LogBench restored = restore(false);
        PartitionStore log = restored.open(LogBench.segments(2000))) {
      return records(log);
    }
  }
}
