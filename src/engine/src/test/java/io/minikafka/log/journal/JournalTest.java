package io.minikafka.log.journal;

import static io.minikafka.log.journal.JournalFixture.DATA;
import static io.minikafka.log.journal.JournalFixture.segment;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.log.DirectorySettingsBuilder;
import io.minikafka.log.LogBench;
import io.minikafka.log.OfflineLog;
import io.minikafka.log.WatchedDisk.WriteBack;
import io.minikafka.log.file.JournalManifest;
import io.minikafka.log.file.JournalManifest.Fence;
import io.minikafka.log.file.LogFiles;
import io.minikafka.partition.PartitionStore;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JournalTest {
  private final JournalFixture f;

  JournalTest() throws IOException {
    f = new JournalFixture(1, disk -> disk);
    f.rounds(1);
    f.bench.disk.events.clear();
  }

  private long fsyncs(String suffix) {
    return f.bench.disk.events.stream()
        .filter(event -> event.startsWith("force") && event.endsWith(suffix))
        .count();
  }

  /** A power failure that leaves only the first batch of log 0. */
  private void loseUnsyncedBatches() throws IOException {
    byte[] all = f.disk.bytes(segment(0));
    f.disk.powerLoss();
    f.disk.replace(
        segment(0), Arrays.copyOf(all, all.length / (int) f.logs.getFirst().snapshot().end()));
  }

  @Test
  void oneFsyncCoversAllPartitions() throws IOException {
    f.rounds(1);
    assertEquals(1, fsyncs(""));
    f.logs.forEach(log -> assertEquals(3, log.snapshot().durable()));
    assertEquals(0, f.bench.directory.directoryStats().unflushedBytes());
  }

  @Test
  void bulkTrafficBypassesTheJournalButALonePartitionUsesIt() throws IOException {
    f.append(1, "x".repeat(3000));
    assertEquals(1, fsyncs(".log"));
    for (int i = 0; i < 20; i++) {
      f.append(0, "");
    }
    assertEquals(1, fsyncs(".log"));
  }

  private void reopenWithLargeFiles(int logs) throws IOException {
    f.close();
    f.bench.settings = new DirectorySettingsBuilder().journalBytes(16 << 20).build();
    f.bench.directory = f.bench.openDirectory();
    f.logs.clear();
    for (int i = 0; i < logs; i++) {
      f.logs.add(f.bench.directory.open(JournalFixture.id(i), LogBench.segments(8 << 20)));
    }
    f.rounds(2);
    f.bench.disk.events.clear();
  }

  @ParameterizedTest
  @CsvSource({"30000, 0", "40000, 4", "60000, 14", "140000, 20"})
  void largerWritesUseTheJournalWhileManyFsyncsWait(int bytes, int ownFsyncs) throws IOException {
    reopenWithLargeFiles(20);
    f.bench.forcers.hold();
    for (int i = 0; i < Math.min(40, f.logs.size()); i++) {
      f.append(i, "x".repeat(bytes));
    }
    f.bench.forcers.release();
    f.bench.advanceMs(1);

    assertEquals(ownFsyncs, fsyncs(".log"));
    f.logs.forEach(log -> assertEquals(log.snapshot().end(), log.snapshot().durable()));
  }

  private void appendToAll(int bytes) throws IOException {
    for (int i = 0; i < Math.min(40, f.logs.size()); i++) {
      f.append(i, "x".repeat(bytes));
    }
  }

  /** The traffic goes to further logs than the 40 of {@link #appendToAll}. */
  private void reopenAfterHeavyTraffic() throws IOException {
    reopenWithLargeFiles(50);
    for (int i = 0; i < 180; i++) {
      f.append(40 + i % 10, "x".repeat(30_000));
    }
    commitAfterMs(1000);
    f.bench.disk.writeBacks.clear();
  }

  private void commitAfterMs(long ms) throws IOException {
    f.bench.advanceMs(ms);
    f.append(0, "small");
    f.bench.advanceMs(0);
  }

  @Test
  void segmentsThatGrowTogetherAreWrittenBackInTurnAndWithoutFsyncs() throws IOException {
    reopenAfterHeavyTraffic();
    appendToAll(10_000);
    commitAfterMs(1000);
    assertEquals(List.of(), f.bench.disk.writeBacks, "no block is complete");

    List<WriteBack> wholeBlocks =
        IntStream.range(0, 40).mapToObj(log -> new WriteBack(segment(log), 16 << 10)).toList();
    appendToAll(10_000);
    commitAfterMs(0);
    assertEquals(wholeBlocks.subList(0, 16), f.bench.disk.writeBacks, "the longest burst");
    commitAfterMs(10);
    assertEquals(wholeBlocks.subList(0, 19), f.bench.disk.writeBacks, "300 a second");
    commitAfterMs(1000);
    assertEquals(wholeBlocks.subList(0, 35), f.bench.disk.writeBacks);
    commitAfterMs(1000);
    assertEquals(wholeBlocks, f.bench.disk.writeBacks);
    assertEquals(0, fsyncs(".log"));
  }

  @Test
  void aSlowDiskGetsOneWriteBackForFourCommits() throws IOException {
    reopenAfterHeavyTraffic();
    f.bench.disk.fault =
        (action, path) -> {
          if (action.equals("force") && path.equals(LogFiles.journal(DATA, 0))) {
            f.bench.timers.stallMs(10);
          }
        };
    appendToAll(10_000);
    appendToAll(10_000);
    commitAfterMs(0);
    f.bench.disk.writeBacks.clear();

    for (int i = 0; i < 20; i++) {
      commitAfterMs(0);
    }
    assertEquals(5, f.bench.disk.writeBacks.size());
  }

  @Test
  void aFullJournalFallsBackToSegments() throws IOException {
    f.rounds(20);
    assertTrue(f.fullRounds > 0);
    assertEquals(
        JournalFixture.JOURNAL_BYTES,
        f.disk.size(LogFiles.journal(DATA, 0)) + f.disk.size(LogFiles.journal(DATA, 1)));
    f.disk.powerLoss();
    f.open();
    f.assertHolds(0, 0, 22);
  }

  @Test
  void anIdleJournalIsEmptiedAtASteadyPace() throws IOException {
    reopenWithLargeFiles(24);
    f.bench.advanceMs(300_000);
    for (int i = 1; i <= 3; i++) {
      f.bench.advanceMs(40_000);
      assertEquals(8L * i, fsyncs(".log"));
    }
    assertEquals(0, f.bench.directory.directoryStats().journalBytes());
  }

  @Test
  void lightTrafficWritesNoSegmentAndFewCheckpoints() throws IOException {
    reopenWithLargeFiles(4);
    commitAfterMs(10_000);
    f.bench.disk.events.clear();
    for (int second = 0; second < 60; second++) {
      appendToAll(1_000);
      f.bench.advanceMs(1_000);
    }

    assertEquals(240, fsyncs("journal.0"));
    assertEquals(6, fsyncs("checkpoint.tmp"));
    assertEquals(0, fsyncs(".log"));
    assertEquals(List.of(), f.bench.disk.writeBacks);
  }

  @Test
  void writeBackBeginsAsSoonAsTrafficIsHeavy() throws IOException {
    reopenWithLargeFiles(40);
    appendToAll(30_000);
    commitAfterMs(1000);
    assertEquals(List.of(), f.bench.disk.writeBacks, "a start with light traffic");
    for (int i = 0; i < 4; i++) {
      appendToAll(30_000);
    }
    commitAfterMs(0);

    assertEquals(16, f.bench.disk.writeBacks.size());
  }

  @ParameterizedTest
  @ValueSource(strings = {"kept", "trimmed", "lost"})
  void aLostSegmentIsReportedWhetherTheJournalIs(String journal) throws IOException {
    f.bench.advanceMs(journal.equals("trimmed") ? 299_000 : 20_000);
    f.rounds(2);
    f.bench.advanceMs(journal.equals("lost") ? 10_000 : 2_000);
    assertEquals(journal.equals("trimmed"), f.bench.directory.directoryStats().journalBytes() == 0);
    f.disk.processKill();
    f.disk.delete(segment(0));
    if (journal.equals("lost")) {
      Journal.delete(f.disk, DATA);
    }
    f.open();

    assertEquals(4, f.logs.getFirst().maintenance().damage().getLast().to());
  }

  @Test
  void theJournalIsTrimmedOnlyAfterTheLastConcurrentFsync() throws IOException {
    while (f.disk.size(LogFiles.journal(DATA, 1)) == 0) {
      f.rounds(1);
    }
    f.rounds(5);
    long used = f.bench.directory.directoryStats().journalBytes();
    f.bench.disk.fault =
        (action, path) -> {
          if (action.equals("force") && path.equals(segment(0))) {
            // The other tasks finish while this fsync is in flight.
            while (f.bench.worker.runNext()) {}
            assertEquals(2, fsyncs(".log"));
            assertEquals(used, f.bench.directory.directoryStats().journalBytes());
          }
        };
    f.bench.worker.hold();
    f.bench.advanceMs(10);
    while (f.bench.worker.runNext()) {}
    assertEquals(3, fsyncs(".log"));
    assertTrue(f.bench.directory.directoryStats().journalBytes() < used);
  }

  @Test
  void aFailedJournalFsyncIsFatal() throws IOException {
    f.disk.failNextForce("journal.0");
    f.rounds(1);
    assertEquals(1, f.bench.fatal.size());
    f.logs.forEach(log -> assertEquals(2, log.snapshot().durable()));
  }

  /** That is why the check for dead file handles covers only segments. */
  @Test
  void aFailedJournalWriteIsFatal() throws IOException {
    f.bench.disk.fault =
        (action, path) -> {
          if (action.equals("write") && path.endsWith("journal.0")) {
            throw new IOException("Stale file handle");
          }
        };
    f.rounds(1);
    assertEquals(1, f.bench.fatal.size());
  }

  @Test
  void aFailedBackgroundFsyncIsFatalAndKeepsTheJournal() throws IOException {
    f.disk.failNextForce(".log");
    f.bench.advanceMs(300_000);
    f.bench.advanceMs(30_000);
    assertEquals(1, f.bench.fatal.size());
    f.close();
    loseUnsyncedBatches();
    f.open();
    f.assertHolds(0, 0, 2);
  }

  @Test
  void aCleanShutdownDeletesTheJournal() throws IOException {
    f.disk.processKill();
    f.open();
    f.close();
    f.open();
    f.rounds(1);
    assertTrue(f.disk.list(DATA).contains("journal"));
    f.close();
    assertFalse(f.disk.list(DATA).toString().contains("journal"));
  }

  @Test
  void aCorruptFrameIsReportedAndLaterFramesAreReplayed() throws IOException {
    f.rounds(2);
    loseUnsyncedBatches();
    f.disk.damage(LogFiles.journal(DATA, 0), JournalFrame.LENGTH, new byte[] {-1, -1});
    assertEquals(
        Optional.of(List.of("journal frames 1 to 1 are corrupt")),
        OfflineLog.checkJournal(f.disk, DATA));
    f.open();
    assertTrue(f.warnings.getFirst().startsWith("journal frames 1 to 1"));
    assertEquals(1, f.logs.getFirst().maintenance().damage().getFirst().from());
    assertEquals(List.of("value 2", "value 3"), LogBench.readAll(f.logs.getFirst(), 2, 4096));
  }

  @Test
  void aFenceReplacesOnlyThoseThatItCovers() {
    PartitionId id = JournalFixture.id(0);
    var higher = new Fence(id, 4, 11);
    var later = new Fence(id, 6, 9);
    var other = new Fence(JournalFixture.id(1), 4, 9);
    var added = new Fence(id, 5, 10);
    var manifest =
        new JournalManifest(1, 1, 0, List.of(new Fence(id, 4, 10), higher, later, other));

    assertEquals(
        List.of(higher, later, other, added), manifest.withFences(List.of(added)).fences());
  }

  @Test
  void aCorruptManifestStopsStartup() throws IOException {
    f.disk.processKill();
    f.disk.damage(LogFiles.journalManifest(DATA), 20, new byte[] {-1});
    assertTrue(assertThrows(IOException.class, f::open).toString().contains("journal is corrupt"));
  }

  @Test
  void aFailedReplayTakesOnePartitionOfflineUntilTheNextStart() throws IOException {
    loseUnsyncedBatches();
    byte[] lacking = f.disk.bytes(segment(0));
    f.disk.failNextForce(segment(0).toString());
    f.open();
    assertTrue(f.logs.getFirst().snapshot().offline().contains("journal replay failed"));
    f.append(1, "value 2");
    f.close();
    assertTrue(f.disk.list(DATA).contains("journal"));
    f.disk.replace(segment(0), lacking);
    f.open();
    f.assertHolds(0, 0, 2);
    f.assertHolds(1, 0, 3);
  }

  @Test
  void firstWritesToATopicShareOneCheckpoint() throws IOException {
    List<PartitionId> ids = List.of(LogBench.ID, new PartitionId(LogBench.ID.topicId(), 1));
    List<PartitionStore> logs =
        List.of(f.bench.open(), f.bench.directory.open(ids.get(1), LogBench.storeSettings()));
    for (int i = 0; i < 2; i++) {
      f.bench.writeAs = ids.get(i);
      f.bench.append(logs.get(i), "first");
    }
    assertEquals(1, fsyncs("checkpoint.tmp"));
  }
}
