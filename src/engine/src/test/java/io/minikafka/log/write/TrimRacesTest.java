package io.minikafka.log.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.minikafka.log.LogBench;
import io.minikafka.log.PartitionLog;
import io.minikafka.log.RepairRig;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.segment.SealedSegment;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.ReadResult;
import io.minikafka.partition.StoreOfflineException;
import io.minikafka.partition.StoreSettings;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.partition.admin.RepairResult;
import io.minikafka.suite.Racing;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** DeleteRecords and retention beside whoever else changes a log. */
@Racing
class TrimRacesTest {
  @TempDir Path data;

  /** Why the work beside a cut failed. */
  private final List<Exception> failures = new CopyOnWriteArrayList<>();

  private interface Work {
    void run(PartitionStore store) throws IOException;
  }

  /**
   * Cuts a log of 20 records at 8; meanwhile somebody comes who has seen it whole. One more record
   * is appended then.
   */
  private PartitionStore cutBeside(LogBench bench, StoreSettings settings, Work work)
      throws Exception {
    PartitionStore store = bench.open(settings);
    for (int i = 0; i < 10; i++) {
      bench.append(store, 2, 300);
    }
    store.flush(1);
    RepairRig.flip(bench.logFile(8), 200);
    RepairRig.verified(store);
    bench.millis += 20_000;
    CompletableFuture<Thread> beside = new CompletableFuture<>();
    bench.disk.fault =
        (action, path) -> {
          if (action.equals("create") && path.toString().endsWith(LogFiles.CLEANED)) {
            bench.disk.fault = (other, name) -> {};
            Thread thread =
                Thread.ofPlatform()
                    .start(() -> {
                      try {
                        work.run(store);
                      } catch (IOException | RuntimeException e) {
                        failures.add(e);
                      }
                    });
            while (thread.getState() != Thread.State.WAITING && thread.isAlive()) {
              Thread.onSpinWait();
            }
            beside.complete(thread);
          }
        };
    assertInstanceOf(RepairResult.Done.class, store.repair(RepairAction.CUT, 8, false));
    beside.join().join();
    bench.append(store, 1, 100);
    store.flush(1);
    return store;
  }

  @Test
  void deletingRecordsThatAConcurrentTruncationRemovesIsRefused() throws Exception {
    LogBench bench = new LogBench(data);
    PartitionStore store = cutBeside(bench, LogBench.segments(1000), log -> log.trimTo(16));
    assertEquals("offset 16 is above the durable offset 8", failures.getFirst().getMessage());
    assertEquals(0, store.snapshot().start());
    assertInstanceOf(ReadResult.Entries.class, store.read(8, 1000, true, 9));
  }

  @Test
  void retentionNeverMovesTheStartBeyondTheEndOfATruncation() throws Exception {
    LogBench bench = new LogBench(data);
    PartitionStore store =
        cutBeside(
            bench,
            LogBench.retention(1000, -1, 10_000),
            log -> ((PartitionLog) log).housekeep(bench.millis));
    assertInstanceOf(ReadResult.Entries.class, store.read(8, 1000, true, 9));
    bench.advanceMs(31_000);
    assertEquals(9, store.snapshot().start(), "all records expired, and the log ends at 9");
  }

  @Test
  void deletingASegmentDuringItsFsyncIsNotAFailedFsync() throws Exception {
    LogBench bench = new LogBench(data);
    PartitionStore store = bench.open(LogBench.segments(500));
    bench.append(store, 1, 300);
    store.flush(1);
    bench.forcers.hold();
    bench.append(store, 1, 300);
    store.flush(1);
    SealedSegment first = ((PartitionLog) store).openLog().state().content().sealed().getFirst();
    Thread forcer = new Thread(() -> bench.forcers.runNext());
    // As if it had lost the processor right there.
    synchronized (first.file()) {
      forcer.start();
      while (forcer.getState() != Thread.State.BLOCKED) {
        Thread.onSpinWait();
      }
      store.trimTo(1);
    }
    forcer.join();
    assertEquals(List.of(), bench.fatal);
    assertEquals(2, store.snapshot().durable());
  }

  @Test
  void trimmingAClosedLogThrows() throws IOException {
    LogBench bench = new LogBench(data);
    PartitionStore store = bench.open();
    bench.append(store, 5, 100);
    store.close();
    assertThrows(StoreOfflineException.class, () -> store.trimTo(2));
  }
}
