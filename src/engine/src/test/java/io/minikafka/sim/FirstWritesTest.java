package io.minikafka.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.DiskFullException;
import io.minikafka.disk.ForwardingDisk;
import io.minikafka.disk.OpenFileLimitException;
import io.minikafka.log.DirectorySettingsBuilder;
import io.minikafka.log.LogBench;
import io.minikafka.log.WatchedDisk;
import io.minikafka.log.file.LogFiles;
import io.minikafka.partition.Partition;
import io.minikafka.result.BrokerError;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rounds that create new partitions' files: their cost, and each event at each step. */
@Scaled
@Extended
class FirstWritesTest {
  /** The changes of a round with two topics: 8 for directories, 6 files and 8 fsyncs. */
  private static final int ROUND_STEPS = 22;

  private WatchedDisk disk;
  private FirstWrites broker;

  /** The partitions that are still new. */
  private List<Partition> fresh;

  /** One more topic is written first, so that the journal and the format version exist. */
  private void start(int newTopics) throws IOException {
    broker = new FirstWrites(1, Stack.local(below -> disk = new WatchedDisk(below)), newTopics + 1);
    for (int i = 0; i < 2; i++) {
      broker.partitions.subList(0, 2).forEach(broker::append);
      runWorkerThenFlush();
    }
    fresh = List.copyOf(broker.partitions.subList(2, broker.partitions.size()));
    broker.acknowledgedEnds.clear();
    disk.events.clear();
  }

  private void runWorkerThenFlush() {
    broker.process.worker.runAll();
    broker.process.settle();
  }

  /** Runs before one step of the next round, counted from its first directory. */
  private void atStep(int step, WatchedDisk.Fault event) {
    AtomicInteger steps = new AtomicInteger();
    disk.fault =
        (action, path) -> {
          if ((steps.get() > 0 || action.equals("make")) && steps.getAndIncrement() == step) {
            event.before(action, path);
          }
        };
  }

  @Test
  void aCrashAtAnyStepLosesNothing() throws IOException {
    for (int seed = 0; seed < Scale.of(2, 50); seed++) {
      FirstWrites.crashEverywhere(seed, Stack::local);
    }
  }

  /** The depths are those of the data directory, a topic's and a partition's. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void aMissingFsyncIsFound(int depth) {
    var failure =
        assertThrows(
            AssertionError.class,
            () -> FirstWrites.crashEverywhere(0, () -> Stack.local(d -> withoutFsync(d, depth))));
    assertTrue(failure.getMessage().contains("has lost"), failure.getMessage());
  }

  /** Skips the first fsync of a directory above a new segment. */
  private static Disk withoutFsync(Disk below, int depth) {
    Set<Path> skipped = new HashSet<>();
    return new ForwardingDisk(below) {
      @Override
      public DiskFile open(Path file, Mode mode) throws IOException {
        if (mode == Mode.CREATE && file.toString().endsWith(LogFiles.LOG)) {
          skipped.add(file.getRoot().resolve(file.subpath(0, depth)));
        }
        return super.open(file, mode);
      }

      @Override
      public void forceDirectory(Path directory) throws IOException {
        if (!skipped.remove(directory)) {
          super.forceDirectory(directory);
        }
      }
    };
  }

  @Test
  void aRoundSharesOneCheckpointAndOneJournalCommitAndFsyncsAllNamesTogether() throws IOException {
    start(2);
    StringBuilder actions = new StringBuilder();
    disk.fault = (action, path) -> actions.append(action + " " + path.getFileName() + ",");

    fresh.forEach(broker::append);
    runWorkerThenFlush();

    String checkpoint = "(\\w+ checkpoint[^,]*,)+force data,";
    String names = "((make|create) [^,]+,){14}(force [^,.]+,){7}force 0+\\.log,";
    String batches = "(write 0+\\.log,){4}write journal.0,force journal.0,";
    assertTrue(actions.toString().matches(checkpoint + names + batches), actions::toString);
    assertEquals(4, broker.acknowledgedEnds.size());
  }

  @Test
  void aRoundCreatesItsSegmentsInARow() throws IOException {
    start(2);
    StringBuilder actions = new StringBuilder();
    disk.fault = (action, path) -> actions.append(action + " " + path.getFileName() + ",");

    broker.write(fresh);

    assertTrue(actions.toString().matches(".*(create 0+\\.log,){4}.*"), actions::toString);
  }

  @Test
  void aSinglePartitionNeedsFourFsyncsAndNoTimer() throws IOException {
    start(1);
    broker.write(List.of(fresh.getLast()));
    disk.events.clear();

    broker.write(List.of(fresh.getFirst()));

    assertEquals(4, disk.events.size(), disk.events::toString);
    assertEquals(2, broker.acknowledgedEnds.size());
  }

  @Test
  void aSinglePartitionsDirectoriesDoNotWaitForEachOthersFsync() throws IOException {
    start(1);
    List<String> meanwhile = new ArrayList<>();
    disk.fault =
        (action, path) -> {
          if (action.equals("force") && path.equals(directory(fresh.getFirst()))) {
            disk.events.clear();
            broker.process.worker.runAll();
            meanwhile.addAll(disk.events);
          }
        };

    broker.write(List.of(fresh.getFirst()));

    Path topic = directory(fresh.getFirst()).getParent();
    assertEquals(List.of("force " + topic.getFileName(), "force data"), meanwhile);
  }

  @Test
  void waitingPartitionsOccupyOneWorkerForOneRoundAtATime() throws IOException {
    start(70);

    fresh.forEach(broker::append);

    assertEquals(1, broker.process.worker.size());
    broker.process.worker.runOne();
    assertEquals(2 + 64, broker.disk.filesEnding(LogFiles.LOG).size());
    broker.process.settle();
    assertEquals(fresh.size(), broker.acknowledgedEnds.size());
  }

  @Test
  void aStopAtAnyStepFinishesTheWrites() throws IOException {
    for (int step = 0; step < ROUND_STEPS; step++) {
      start(2);
      writeAndCloseAt(step, broker.partitions, BrokerError.SHUTTING_DOWN);
      broker.stores.close();

      assertEquals(0, broker.disk.openFiles());
      broker.crashAndVerify(true);
    }
  }

  @Test
  void aDeletionAtAnyStepLeavesNoFilesAndSparesOtherTopics() throws IOException {
    for (int step = 0; step < ROUND_STEPS; step++) {
      start(2);
      UUID topic = fresh.getFirst().id().topicId();
      writeAndCloseAt(step, fresh.subList(0, 2), BrokerError.UNKNOWN_TOPIC);
      broker.stores.deleteTopic(topic);
      broker.process.clock.advance(1000);
      broker.process.settle();

      broker.acknowledgedEnds.keySet().removeIf(id -> id.topicId().equals(topic));
      broker.crashAndVerify(true);
      assertFalse(disk.exists(LogFiles.topic(FirstWrites.DATA, topic)));
    }
  }

  private void writeAndCloseAt(int step, List<Partition> closing, BrokerError reason) {
    List<CompletableFuture<Void>> closed = new ArrayList<>();
    atStep(
        step,
        (_, _) -> {
          closed.add(FirstWrites.close(closing, reason));
          assertFalse(closed.getFirst().isDone());
        });
    fresh.forEach(broker::append);
    while (closed.isEmpty() || !closed.getFirst().isDone()) {
      assertTrue(broker.process.step());
    }
    closed.getFirst().join();
    assertEquals(List.of(), broker.errors);
  }

  @Test
  void aTransientErrorFailsNoWrite() throws IOException {
    // Any error of the last step, a file's fsync, is fatal.
    for (int step = 0; step < ROUND_STEPS - 1; step++) {
      start(2);
      atStep(
          step,
          (_, _) -> {
            throw new AccessDeniedException("injected");
          });

      broker.verifyWritable();
    }
  }

  @Test
  void aFullDiskFailsOnlyThePartitionsWithoutFiles() throws IOException {
    for (String name : List.of("", "kafka-batches", "0".repeat(20) + LogFiles.LOG)) {
      start(2);
      Path failing = directory(fresh.getFirst()).resolve(name);
      failAlways("make|create", failing, new DiskFullException("injected"));

      broker.write(fresh);

      assertEquals(List.of(BrokerError.DISK_FULL), broker.errors);
      assertEquals(3, broker.acknowledgedEnds.size());
      disk.fault = (_, _) -> {};
      broker.verifyWritable();
    }
  }

  @Test
  void aSegmentWhoseNameCannotBeFsyncedIsDeleted() throws IOException {
    start(1);
    int openFiles = broker.disk.openFiles();
    Path topic = directory(fresh.getFirst()).getParent();
    failAlways("force", topic, new OpenFileLimitException("injected", new IOException()));

    broker.write(fresh);

    assertEquals(2, broker.errors.size());
    assertEquals(2, broker.disk.filesEnding(LogFiles.LOG).size());
    assertEquals(openFiles, broker.disk.openFiles());
    disk.fault = (_, _) -> {};
    broker.verifyWritable();
  }

  @Test
  void aFailedFsyncFailsTheWholeRoundAndIsTheLast() throws IOException {
    for (int step = ROUND_STEPS - 8; step < ROUND_STEPS; step++) {
      start(2);
      atStep(
          step,
          (_, _) -> {
            disk.events.clear();
            throw new DiskFullException("injected");
          });

      broker.write(fresh);

      assertTrue(broker.process.fatal().contains("injected"));
      assertEquals(Collections.nCopies(4, BrokerError.STORAGE_FAILED), broker.errors);
      assertFalse(disk.events.toString().contains("force"), disk.events::toString);
      broker.crashAndVerify(false);
      broker.verifyWritable();
    }
  }

  @Test
  void aRefusedBatchCreatesNoFiles() throws IOException {
    start(1);
    var _ = fresh.getFirst().pauseAppends();

    broker.write(List.of(fresh.getFirst()));

    assertEquals(List.of(BrokerError.NOT_LEADER), broker.errors);
    assertFalse(disk.exists(directory(fresh.getFirst())));
  }

  @Test
  void aDiskAtItsReserveGetsNoDirectories() throws IOException {
    try (var bench = new LogBench(FirstWrites.DATA, new SimDisk(1))) {
      bench.directory.close();
      bench.settings = new DirectorySettingsBuilder().reservedDiskBytes(1 << 20).build();
      bench.directory = bench.openDirectory();
      bench.disk.mostFreeBytes = 1 << 20;
      AtomicInteger calls = new AtomicInteger();

      try (var store = bench.open()) {
        store.prepareFirstAppend(FirstWrites.nativeBatch(), calls::incrementAndGet);
      }

      assertEquals(1, calls.get());
      assertFalse(bench.disk.exists(bench.partition()));
    }
  }

  private void failAlways(String actions, Path failing, IOException failure) {
    disk.fault =
        (action, path) -> {
          if (action.matches(actions) && path.equals(failing)) {
            throw failure;
          }
        };
  }

  private static Path directory(Partition partition) {
    return LogFiles.partition(FirstWrites.DATA, partition.id());
  }
}
