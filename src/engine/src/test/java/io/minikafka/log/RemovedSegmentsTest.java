package io.minikafka.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.EngineObserver;
import io.minikafka.PartitionId;
import io.minikafka.log.file.LogFiles;
import io.minikafka.partition.Cleanup;
import io.minikafka.partition.CleanupPolicy;
import io.minikafka.partition.TimeLookup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The broker's own removal of a segment causes no error and no warning. */
class RemovedSegmentsTest {
  private static final int SEGMENTS = 20;
  private static final long HOUR_MS = 3_600_000;

  @TempDir Path data;
  private final List<String> warnings = new ArrayList<>();
  private LogBench bench;
  private KeyedLog log;
  private List<Long> bases;
  private int compactions;

  /** After the restart, no index is in memory, so each task must read the segments. */
  @BeforeEach
  void open() throws IOException {
    bench = new LogBench(data);
    log = new KeyedLog(bench, LogBench.segments(KeyedLog.SEGMENT)).fill(SEGMENTS, 3);
    bench.observer = new Warnings();
    log.restart();
    bases = bench.bases();
  }

  @AfterEach
  void close() throws IOException {
    log.store.close();
    bench.close();
  }

  @Test
  void aLookupByTimeOutlastsAnyNumberOfRemovals() throws IOException {
    trimAheadOfEachRead();

    assertEquals(TimeLookup.NONE, log.store.offsetForTime(Long.MAX_VALUE, bases.getLast()));
    assertTrue(bench.bases().size() < 5);
  }

  @Test
  void retentionStartsAgainAfterACompaction() throws IOException {
    log.configure(
        LogBench.retention(KeyedLog.SEGMENT, -1, HOUR_MS)
            .withCleanup(new Cleanup(CleanupPolicy.COMPACT_DELETE, HOUR_MS, 0, 0)));
    bench.millis += 2 * HOUR_MS;
    log.append("key0=keeps the active segment from expiring");
    var partition = (PartitionLog) log.store;
    duringFirstRead(partition::compactSoon);

    partition.housekeep(bench.millis);

    assertEquals(1, compactions);
    assertEquals(List.of(), warnings);
  }

  @Test
  void compactionStartsAgainAfterARemoval() throws IOException {
    log.configure(
        LogBench.segments(KeyedLog.SEGMENT)
            .withCleanup(new Cleanup(CleanupPolicy.COMPACT, HOUR_MS, 0, 1)));
    bench.millis += 10;
    duringFirstRead(() -> log.store.trimTo(bases.get(2)));

    ((PartitionLog) log.store).compactSoon();

    assertEquals(List.of(), warnings);
    assertEquals(1, compactions);
  }

  @Test
  void housekeepingIgnoresALogThatClosesMeanwhile() {
    log.configure(LogBench.retention(KeyedLog.SEGMENT, -1, 1));
    duringFirstRead(log.store::close);

    bench.runMs(bench.settings.retentionCheckIntervalMs());

    assertTrue(((PartitionLog) log.store).openLog().isClosed());
    assertEquals(List.of(), warnings);
  }

  @Test
  void aMissingFileIsStillAnError() throws IOException {
    Files.delete(bench.logFile(0));
    log.configure(LogBench.retention(KeyedLog.SEGMENT, -1, 1));

    assertThrows(IOException.class, log::read);
    assertThrows(IOException.class, () -> log.store.offsetForTime(0, bases.getLast()));
    bench.runMs(bench.settings.retentionCheckIntervalMs());
    assertTrue(warnings.getFirst().contains(bench.logFile(0).toString()), warnings::toString);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void anInterruptedDeletionLeavesNothingToSetAside(int deletedFiles) throws IOException {
    var left = new AtomicInteger(deletedFiles);
    bench.disk.fault =
        (action, path) -> {
          if (action.equals("delete")
              && path.startsWith(bench.partition())
              && left.getAndDecrement() <= 0) {
            throw new IOException("killed");
          }
        };
    assertThrows(IOException.class, () -> log.store.trimTo(bases.get(1)));
    bench.disk.fault = (_, _) -> {};

    assertRestartFinishesTheDeletion();
  }

  @Test
  void indexesThatAPowerFailureBringsBackAreDeleted() throws IOException {
    log.store.trimTo(bases.get(1));
    Files.createFile(LogFiles.offsetIndex(bench.partition(), 0));
    Files.createFile(LogFiles.timeIndex(bench.partition(), 0));

    assertRestartFinishesTheDeletion();
  }

  private void assertRestartFinishesTheDeletion() throws IOException {
    log.restart();
    assertEquals(List.of(), warnings);
    assertFalse(log.names().stream().anyMatch(name -> name.startsWith("0".repeat(20))));
    assertEquals(log.written.tailMap(bases.get(1)), log.read());
  }

  /** Deletes the segment that is being read, and the next one. */
  private void trimAheadOfEachRead() {
    bench.disk.readFault =
        (_, path) -> {
          for (int i = 0; i + 2 < bases.size(); i++) {
            if (path.equals(bench.logFile(bases.get(i)))) {
              log.store.trimTo(bases.get(i + 2));
            }
          }
        };
  }

  private interface Event {
    void run() throws IOException;
  }

  private void duringFirstRead(Event event) {
    var happened = new AtomicBoolean();
    bench.disk.readFault =
        (_, path) -> {
          if (path.equals(bench.logFile(0)) && !happened.getAndSet(true)) {
            event.run();
          }
        };
  }

  private final class Warnings implements EngineObserver {
    @Override
    public void onCompacted(PartitionId id, long before, long after, long removed, long nanos) {
      compactions++;
    }

    @Override
    public void onCompactionFailed(PartitionId id, boolean full, String reason) {
      warnings.add(reason);
    }

    @Override
    public void onUpkeepFailed(PartitionId id, String what, String reason) {
      warnings.add(reason);
    }

    @Override
    public void onStranger(String path, String what) {
      warnings.add(path + " " + what);
    }
  }
}
