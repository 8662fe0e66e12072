package io.minikafka.log.journal;

import static io.minikafka.log.journal.JournalFixture.DATA;
import static io.minikafka.log.journal.JournalFixture.LOGS;
import static io.minikafka.log.journal.JournalFixture.id;
import static io.minikafka.log.journal.JournalFixture.segment;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.Utf8Paths;
import io.minikafka.log.LogBench;
import io.minikafka.log.OfflineLog;
import io.minikafka.log.PersianNames;
import io.minikafka.log.file.LogFiles;
import io.minikafka.sim.PowerOff;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Journaled logs whose files an earlier release named with Persian digits. */
class LocalizedFilesTest {
  private static final Path PARTITION = LogFiles.partition(DATA, id(0));

  /** What happened under the earlier release. */
  enum History {
    STOPPED,
    POWER_LOSS,
    RESTARTED_EMPTY,
    RESTARTED_OFFLINE
  }

  @Test
  void newNamesHaveAsciiDigits() {
    Locale before = Locale.getDefault(Locale.Category.FORMAT);
    Locale.setDefault(Locale.Category.FORMAT, Locale.of("fa", "IR"));
    try {
      assertEquals("00000000000000000012.log", LogFiles.logName(12));
    } finally {
      Locale.setDefault(Locale.Category.FORMAT, before);
    }
  }

  @ParameterizedTest
  @EnumSource
  void allRecordsOpenAfterACrashAtAnyStep(History history) throws IOException {
    PowerOff.keepOutOfLogs();
    boolean interrupted = true;
    for (int seed = 0; interrupted; seed++) {
      JournalFixture f = written(history, seed);
      f.disk.stopBefore(f.disk.operations() + seed / 3);
      try {
        f.open();
      } catch (PowerOff | IOException e) {
        assertTrue(f.disk.isOff(), e::toString);
      }
      interrupted = f.disk.isOff();
      if (!interrupted) {
        f.assertHolds(1, 0, 8);
      }
      if (seed % 3 == 0) {
        f.disk.processKill();
      } else {
        f.disk.powerLoss();
      }
      f.open();
      f.rounds(1);
      for (int log = 0; log < LOGS; log++) {
        f.assertHolds(log, 0, 9);
      }
      assertTrue(f.disk.list(PARTITION).stream().allMatch(Utf8Paths::isAscii));
    }
  }

  /** The other file begins at the same offset, or inside the first segment. */
  @ParameterizedTest
  @ValueSource(longs = {0, 1})
  void conflictingFilesAreNamedAndKept(long base) throws IOException {
    JournalFixture f = written(History.POWER_LOSS, 1);
    Path other = LogFiles.log(PARTITION, base);
    f.disk.open(other, Disk.Mode.CREATE).close();
    f.disk.replace(other, new byte[] {7});
    List<String> names = f.disk.list(PARTITION);
    f.open();

    String reason = f.logs.getFirst().snapshot().offline();
    assertTrue(reason.contains(LogFiles.logName(base)), reason);
    assertTrue(reason.contains(PersianNames.of(LogFiles.logName(0))), reason);
    f.assertHolds(1, 0, 8);
    f.close();
    assertEquals(names, f.disk.list(PARTITION));
    assertArrayEquals(new byte[] {7}, f.disk.bytes(other));

    f.disk.delete(other);
    f.open();
    f.assertHolds(0, 0, 8);
  }

  @Test
  void offlineToolsReadThemWithoutRenaming() throws IOException {
    JournalFixture f = written(History.STOPPED, 1);
    List<OfflineLog.Step> steps = new ArrayList<>();
    OfflineLog.walk(f.disk, DATA, id(0), steps::add);
    assertEquals(8, steps.stream().filter(OfflineLog.Step.Batch.class::isInstance).count());
    assertFalse(f.disk.exists(segment(0)));
  }

  /** Each log has eight records, and the first has them in several segments. */
  private static JournalFixture written(History history, int seed) throws IOException {
    JournalFixture f = new JournalFixture(seed, disk -> disk);
    f.logs.getFirst().configure(LogBench.segments(600));
    f.rounds(3);
    if (history == History.RESTARTED_OFFLINE) {
      f.close();
      f.open();
      f.logs.getFirst().configure(LogBench.segments(600));
    }
    f.rounds(4);
    switch (history) {
      case STOPPED -> f.close();
      case POWER_LOSS -> f.disk.powerLoss();
      case RESTARTED_EMPTY, RESTARTED_OFFLINE -> restartWithoutSegments(f, history);
    }
    for (int log = 0; log < LOGS; log++) {
      PersianNames.renameAll(f.disk, LogFiles.partition(DATA, id(log)));
    }
    return f;
  }

  private static void restartWithoutSegments(JournalFixture f, History history) throws IOException {
    f.disk.processKill();
    Journal.delete(f.disk, DATA);
    try (DiskFile torn = f.disk.open(segment(1), Disk.Mode.WRITE)) {
      torn.write(ByteBuffer.wrap(new byte[] {1, 2, 3}), torn.size());
    }
    List<Path> segments = f.disk.filesEnding(LogFiles.LOG);
    for (Path segment : segments) {
      try (DiskFile file = f.disk.open(segment, Disk.Mode.WRITE)) {
        file.force();
      }
      f.disk.rename(segment, Path.of(segment + ".unseen"));
    }
    if (history == History.RESTARTED_EMPTY) {
      // Leaves no checkpoint that knows a record.
      f.disk.delete(LogFiles.checkpoint(DATA));
      f.disk.delete(LogFiles.previousCheckpoint(DATA));
    }
    f.open();
    assertEquals(history == History.RESTARTED_OFFLINE, f.logs.get(1).snapshot().isOffline());
    f.close();
    for (Path segment : segments) {
      f.disk.rename(Path.of(segment + ".unseen"), segment);
    }
  }
}
