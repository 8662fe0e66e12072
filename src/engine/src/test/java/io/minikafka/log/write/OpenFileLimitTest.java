package io.minikafka.log.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.disk.DiskFullException;
import io.minikafka.disk.OpenFileLimitException;
import io.minikafka.log.DirectorySettingsBuilder;
import io.minikafka.log.LogBench;
import io.minikafka.partition.PartitionStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A directory that cannot be opened for its fsync has not failed that fsync. */
class OpenFileLimitTest {
  @TempDir Path data;
  private LogBench bench;
  private PartitionStore store;

  @BeforeEach
  void open() throws IOException {
    bench = new LogBench(data);
    store = bench.open();
    bench.append(store, "durable");
    store.flush(1);
  }

  @Test
  void deletingATopicStopsNothing() throws IOException {
    closeAtTheLimit();
    bench.directory.deleteTopic(LogBench.ID.topicId());
    bench.close();

    assertEquals(List.of(), bench.fatal);
    assertTrue(bench.directory.hasEndedClean());
  }

  @Test
  void aLogThatWasClosedWithoutItsFsyncIsRecovered() throws IOException {
    closeAtTheLimit();
    bench.close();

    assertEquals(List.of(), bench.fatal);
    assertFalse(bench.directory.hasEndedClean());
    bench.directory = bench.openDirectory();
    store = bench.open();
    assertEquals(2, LogBench.readAll(store, 0, LogBench.MIB).size());
    store.close();
    bench.close();
  }

  @Test
  void aJournaledSegmentIsFsyncedAllTheSame() throws IOException {
    bench.settings = new DirectorySettingsBuilder().journalBytes(8 * LogBench.MIB).build();
    bench.restart(store);
    store = bench.open();
    bench.append(store, "only the journal has fsynced this");
    bench.disk.events.clear();
    // Two waiting logs start the journal.
    try (var other =
        bench.directory.open(new PartitionId(LogBench.ID.topicId(), 1), LogBench.storeSettings())) {
      bench.forcers.hold();
      other.flush(1);
      store.flush(1);
      bench.forcers.release();
    }
    assertEquals(2, store.snapshot().durable());
    assertFalse(bench.disk.events.contains("force " + bench.logFile(0).getFileName()));
    // The failed roll changes the directory, whose fsync precedes that of the segment.
    bench.disk.fault = (_, path) -> failIf(path.equals(bench.logFile(2)));
    assertThrows(IOException.class, () -> bench.append(store, 1, LogBench.MIB));
    bench.append(store, "pending");
    bench.disk.fault = (_, path) -> failIf(path.equals(bench.partition()));

    assertThrows(OpenFileLimitException.class, store::close);

    assertTrue(bench.disk.events.contains("force " + bench.logFile(0).getFileName()));
    bench.close();
  }

  /** The reserved descriptor allows a second attempt. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aRollbackStopsNoOtherLog(int failedAttempts) throws IOException {
    var left = new AtomicInteger(failedAttempts);
    bench.disk.fault =
        (action, path) -> {
          if (action.equals("write") && path.equals(bench.logFile(1))) {
            throw new DiskFullException("full", new IOException());
          }
          failIf(path.equals(bench.partition()) && left.getAndDecrement() > 0);
        };

    assertThrows(IOException.class, () -> bench.append(store, 1, LogBench.MIB));

    assertEquals(List.of(), bench.fatal);
    assertEquals(failedAttempts == 2, store.snapshot().isOffline());
    store.close();
    bench.close();
  }

  /** The roll makes the close fsync the directory. */
  private void closeAtTheLimit() throws IOException {
    bench.append(store, 1, LogBench.MIB);
    bench.disk.fault = (_, path) -> failIf(path.equals(bench.partition()));
    assertThrows(OpenFileLimitException.class, store::close);
    bench.disk.fault = (_, _) -> {};
  }

  private static void failIf(boolean atLimit) throws IOException {
    if (atLimit) {
      throw new OpenFileLimitException("Too many open files", new IOException());
    }
  }
}
