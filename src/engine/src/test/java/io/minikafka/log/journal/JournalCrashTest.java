package io.minikafka.log.journal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.disk.Disk;
import io.minikafka.log.KeyedLog;
import io.minikafka.log.file.Reserve;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.sim.JournalFaults;
import io.minikafka.sim.PowerOff;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Crashes before each disk operation of a change to journaled logs, and again during recovery. */
@Extended
class JournalCrashTest {
  enum Change {
    REUSE,
    COMPACTION,
    SKIP,
    CUT,
    DELETE_RECORDS,
    DELETE_TOPIC,
    SHUTDOWN
  }

  /** The log that is changed. */
  private static final int LAST = JournalFixture.LOGS - 1;

  @ParameterizedTest
  @EnumSource
  void noCrashLosesARecordOrUndoesTheChange(Change change) throws IOException {
    PowerOff.keepOutOfLogs();
    int run = 0;
    while (crash(change, run, run / 3, disk -> disk)) {
      run++;
    }
    assertTrue(run > 15, "too few crash points");
  }

  @ParameterizedTest
  @EnumSource(names = {"COMPACTION", "SKIP", "CUT"})
  void replayWithoutFencesIsFound(Change change) throws IOException {
    crash(change, 1, Integer.MAX_VALUE, disk -> disk);
    assertThrows(
        AssertionError.class,
        () -> crash(change, 1, Integer.MAX_VALUE, JournalFaults::withoutFences));
  }

  /** Returns whether the crash interrupted the change. */
  private static boolean crash(Change change, int seed, int operation, UnaryOperator<Disk> fault)
      throws IOException {
    JournalFixture f = new JournalFixture(seed, fault);
    f.rounds(5);
    assertTrue(f.bench.directory.directoryStats().journalBytes() > 0);
    boolean repair = change == Change.SKIP || change == Change.CUT;
    Path segment = JournalFixture.segment(LAST);
    if (repair) {
      f.disk.damage(segment, f.disk.size(segment) / 2 - 1, new byte[] {-1});
      assertEquals(2, f.verify(LAST).getFirst().from());
    }
    List<PartitionStore> before = List.copyOf(f.logs);
    f.disk.stopBefore(f.disk.operations() + operation);
    untilCrash(f, () -> apply(change, f));
    boolean interrupted = f.disk.isOff();
    byte[] changed = !interrupted && f.disk.exists(segment) ? f.disk.bytes(segment) : null;

    if (seed % 3 == 0) {
      f.disk.processKill();
    } else {
      f.disk.powerLoss();
    }
    f.disk.stopBefore(f.disk.operations() + new Random(seed).nextInt(50));
    untilCrash(f, f::open);
    f.disk.powerLoss();
    f.open();

    for (int log = 0; log < LAST; log++) {
      f.assertHolds(log, 0, before.get(log).snapshot().durable());
    }
    long durable = before.get(LAST).snapshot().durable();
    PartitionStore.Snapshot now = f.logs.get(LAST).snapshot();
    if (repair && interrupted) {
      assertTrue(f.verify(LAST).stream().allMatch(range -> range.from() == 2 && range.to() == 3));
      assertTrue(now.end() >= durable || (change == Change.CUT && durable == 6 && now.end() == 2));
    } else if (change != Change.DELETE_TOPIC) {
      f.assertHolds(
          LAST, change == Change.COMPACTION ? 5 : change == Change.SKIP ? 3 : now.start(), durable);
    }
    if (!interrupted) {
      assertArrayEquals(changed, f.disk.exists(segment) ? f.disk.bytes(segment) : null);
    }
    assertFalse(f.warnings.toString().contains("journal"), f.warnings.toString());
    return interrupted;
  }

  private static void untilCrash(JournalFixture f, Reserve.Task work) throws IOException {
    try {
      work.run();
    } catch (PowerOff | IOException e) {
      if (!f.disk.isOff()) {
        throw e;
      }
    }
  }

  private static void apply(Change change, JournalFixture f) throws IOException {
    PartitionStore log = f.logs.get(LAST);
    switch (change) {
      case REUSE -> {
        for (int i = 0; i < 12; i++) {
          f.rounds(1);
          f.bench.advanceMs(10);
        }
        assertEquals(0, f.fullRounds);
      }
      case COMPACTION -> {
        log.configure(KeyedLog.compacting(800));
        f.rounds(1);
        f.bench.advanceMs(10);
      }
      case SKIP -> log.repair(RepairAction.SKIP, 2, false);
      case CUT -> log.repair(RepairAction.CUT, 2, false);
      case DELETE_RECORDS -> log.trimTo(6);
      case DELETE_TOPIC -> {
        f.logs.removeLast().close();
        f.bench.directory.deleteTopic(JournalFixture.id(LAST).topicId());
      }
      case SHUTDOWN -> {
        f.close();
        return;
      }
    }
    f.rounds(2);
  }
}
