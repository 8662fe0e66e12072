package io.minikafka.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.ForwardingDisk;
import io.minikafka.disk.LocalDisk;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.StoreOfflineException;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.partition.admin.RepairResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Another program deletes the segments of a running broker. */
class DeletedSegmentsTest {
  private static final int SEGMENT_BYTES = 1024;

  @TempDir Path data;
  private final List<Path> measured = new ArrayList<>();
  private WatchedDisk.Fault beforeStat = (_, _) -> {};
  private boolean inodesChange;
  private LogBench bench;
  private PartitionStore store;

  @BeforeEach
  void open() throws IOException {
    bench =
        new LogBench(
            data,
            new ForwardingDisk(new LocalDisk()) {
              @Override
              public long size(Path file) throws IOException {
                measured.add(file);
                beforeStat.before("stat", file);
                return super.size(file);
              }

              @Override
              public DiskFile open(Path path, Mode mode) throws IOException {
                return new ForwardingFile(super.open(path, mode)) {
                  @Override
                  public boolean isReplacedAt(Path current) throws IOException {
                    return inodesChange || super.isReplacedAt(current);
                  }
                };
              }
            });
    store = bench.open(LogBench.segments(SEGMENT_BYTES));
  }

  @AfterEach
  void close() throws IOException {
    store.close();
    bench.close();
  }

  @Test
  void onlyThatPartitionStopsAndARepairReopensIt() throws IOException {
    bench.append(store, "before");
    bench.directory.checkFiles();
    Files.delete(bench.logFile(0));
    bench.append(store, "after");
    store.flush(2);

    bench.directory.checkFiles();

    assertOffline(0);
    assertEquals(List.of("before", "after"), LogBench.readAll(store, 0, LogBench.MIB));
    bench.writeAs = new PartitionId(LogBench.ID.topicId(), 1);
    PartitionStore other = bench.directory.open(bench.writeAs, LogBench.storeSettings());
    bench.append(other, "served");
    bench.directory.checkFiles();
    assertEquals("", other.snapshot().offline());
    other.close();

    bench.writeAs = LogBench.ID;
    bench.restart(store);
    store = bench.open();
    assertFalse(store.snapshot().offline().isEmpty());
    assertInstanceOf(RepairResult.Done.class, store.repair(RepairAction.SKIP, 0, false));
    bench.append(store, "repaired");
    bench.directory.checkFiles();
    assertEquals("", store.snapshot().offline());
    assertEquals(List.of("repaired"), LogBench.readAll(store, 2, LogBench.MIB));
  }

  @Test
  void aSegmentThatHasRolledSinceItsLastWriteIsChecked() throws IOException {
    bench.append(store, "before");
    bench.directory.checkFiles();
    Files.delete(bench.logFile(0));
    fillSegments(3);

    bench.directory.checkFiles();

    assertOffline(0);
  }

  @Test
  void aSegmentThatLogRotationHasReplacedCountsAsDeleted() throws IOException {
    bench.append(store, "before");
    Files.move(bench.logFile(0), data.resolve("rotated"));
    Files.createFile(bench.logFile(0));

    bench.directory.checkFiles();

    assertOffline(0);
  }

  /** A copy can be as long as the log for many further writes, because of its padding. */
  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void aSegmentThatItsCopyHasReplacedCountsAsDeletedAfterItsNextWrite(int laterSegments)
      throws IOException {
    bench.append(store, "before");
    byte[] copy = Arrays.copyOf(Files.readAllBytes(bench.logFile(0)), SEGMENT_BYTES);
    Files.move(
        Files.write(data.resolve("copy"), copy), bench.logFile(0), StandardCopyOption.ATOMIC_MOVE);
    bench.directory.checkFiles();
    assertEquals("", store.snapshot().offline());

    bench.append(store, "only in the old file");
    fillSegments(laterSegments);
    bench.directory.checkFiles();

    assertOffline(0);
  }

  @Test
  void changingInodeNumbersStopNothing() throws IOException {
    inodesChange = true;
    for (int batches = 1; batches < 8; batches++) {
      for (int i = 0; i < batches; i++) {
        bench.append(store, 1, 200);
      }
      bench.directory.checkFiles();
      assertEquals("", store.snapshot().offline());
    }
    bench.append(store, "before an empty segment");
    store.flush(1);
    store.trimTo(store.snapshot().end());
    bench.directory.checkFiles();
    assertEquals("", store.snapshot().offline());
  }

  @Test
  void anUnchangedInodeNeedsNoRead() throws IOException {
    fillSegments(3);
    bench.disk.bytesRead.set(0);
    bench.directory.checkFiles();
    assertEquals(0, bench.disk.bytesRead.get());
  }

  @Test
  void onlySegmentsWrittenSinceTheLastCheckAreChecked() throws IOException {
    fillSegments(3);
    bench.directory.checkFiles();
    measured.clear();
    bench.directory.checkFiles();
    assertEquals(List.of(), measured);

    bench.append(store, "small");
    bench.directory.checkFiles();
    assertEquals(List.of(bench.logFile(2)), measured);
  }

  @Test
  void manyWrittenLogsAreCheckedInStepsThatFillOneInterval() throws IOException {
    int step = FileChecks.WRITTEN_LOGS_PER_STEP;
    bench.append(store, "a");
    List<PartitionStore> others = new ArrayList<>();
    for (int partition = 1; partition < 4 * step; partition++) {
      bench.writeAs = new PartitionId(LogBench.ID.topicId(), partition);
      others.add(bench.directory.open(bench.writeAs, LogBench.storeSettings()));
      bench.append(others.getLast(), "a");
    }
    measured.clear();

    for (int steps = 1; steps <= 4; steps++) {
      assertEquals(FileChecks.INTERVAL.dividedBy(4), bench.directory.checkFiles());
      assertEquals(steps * step, Set.copyOf(measured).size());
    }

    assertEquals(FileChecks.INTERVAL, bench.directory.checkFiles(), "idle logs take one step");
    for (PartitionStore other : others) {
      other.close();
    }
  }

  @Test
  void aFailedStatIsRepeatedAndStopsNothing() throws IOException {
    bench.append(store, "a");
    Files.delete(bench.logFile(0));
    beforeStat =
        (_, _) -> {
          throw new IOException("Input/output error");
        };
    bench.directory.checkFiles();
    assertEquals("", store.snapshot().offline());

    beforeStat = (_, _) -> {};
    bench.directory.checkFiles();
    assertOffline(0);
  }

  @Test
  void retentionDuringTheCheckStopsNothing() throws IOException {
    fillSegments(3);
    checkDuring((_, _) -> store.trimTo(2));
    assertEquals(List.of(2L), bench.bases());
  }

  @Test
  void aRepairDuringTheCheckStopsNothing() throws IOException {
    fillSegments(3);
    RepairRig.flip(bench.logFile(1), 300);
    RepairRig.verified(store);
    checkDuring((_, _) -> store.repair(RepairAction.CUT, 1, false));
    assertFalse(Files.exists(bench.logFile(2)));
  }

  @Test
  void deletingTheTopicDuringTheCheckReportsNothing() throws IOException {
    fillSegments(1);
    checkDuring((_, _) -> {
      store.close();
      bench.directory.deleteTopic(LogBench.ID.topicId());
    });
    assertFalse(Files.exists(bench.partition()));
  }

  /** Runs a change after the check has chosen its segments, and before it looks at them. */
  private void checkDuring(WatchedDisk.Fault change) {
    beforeStat =
        (action, file) -> {
          beforeStat = (_, _) -> {};
          change.before(action, file);
        };
    bench.directory.checkFiles();
    assertEquals("", store.snapshot().offline());
  }

  /** One record in each. */
  private void fillSegments(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      bench.append(store, 1, SEGMENT_BYTES * 2 / 3);
    }
    store.flush(count);
  }

  private void assertOffline(long baseOffset) {
    String reason =
        assertThrows(StoreOfflineException.class, () -> bench.append(store, "refused"))
            .getMessage();
    assertTrue(reason.contains(bench.logFile(baseOffset).getFileName() + " was deleted"), reason);
    assertEquals(List.of(), bench.fatal);
  }
}
