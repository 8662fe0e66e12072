package io.minikafka.log.compact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.log.KeyedLog;
import io.minikafka.log.LogBench;
import io.minikafka.log.RepairRig;
import io.minikafka.log.file.LogFiles;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.ReadResult;
import io.minikafka.record.RecordReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A key whose tombstone is gone has no older record left, whatever a compaction had to leave. */
class DeletedKeysTest {
  private static final String LONG = "v".repeat(300);

  @TempDir Path data;

  /** Compacts until every tombstone may be gone. */
  private static void compactForLong(KeyedLog log) throws IOException {
    for (int i = 0; i < 2; i++) {
      log.bench.advanceMs(KeyedLog.DELETE_RETENTION_MS + 30_000);
      log.compact();
    }
  }

  /** What the log holds of the key {@code a}, from the log's start on. */
  private static List<String> ofKeyA(PartitionStore store) throws IOException {
    List<String> found = new ArrayList<>();
    long end = store.snapshot().end();
    for (long at = store.snapshot().start(); at < end; ) {
      switch (store.read(at, 700, true, end)) {
        case ReadResult.Damaged damaged -> at = damaged.to();
        case ReadResult.Entries entries -> {
          RecordReader reader = new RecordReader(LogBench.bytes(entries), at, true);
          for (var view = reader.next(); view != null; view = reader.next()) {
            String text = KeyedLog.text(view);
            if (text.equals("a") || text.startsWith("a=")) {
              found.add(text);
            }
          }
          at = entries.nextOffset();
        }
        case ReadResult other -> throw new AssertionError(other);
      }
    }
    return found;
  }

  private static void staysDeleted(KeyedLog log) throws IOException {
    List<String> left = ofKeyA(log.store);
    assertTrue(left.isEmpty() || left.getLast().equals("a"), left::toString);
  }

  @Test
  void aKeyStaysDeletedIfRecordsAreDeletedDuringCompaction() throws IOException {
    KeyedLog log = new KeyedLog(data, KeyedLog.compacting(400));
    log.append("f=" + LONG).append("a=" + LONG).append("g=" + LONG).append("a").append("h=" + LONG);
    AtomicBoolean met = new AtomicBoolean();
    log.bench.disk.fault =
        (action, path) -> {
          boolean written = action.equals("force") && path.toString().endsWith(LogFiles.CLEANED);
          if (written && met.compareAndSet(false, true)) {
            log.store.trimTo(1);
          }
        };
    log.configure(KeyedLog.compacting(4096));
    log.compact();
    assertTrue(met.get());
    compactForLong(log);
    staysDeleted(log);
  }

  @Test
  void aKeyStaysDeletedIfTheLogStartPassesCorruptionInItsSegment() throws IOException {
    KeyedLog log = new KeyedLog(data);
    log.append("x=1").append("a=1").append("keep=" + "k".repeat(900));
    log.seal();
    RepairRig.flip(log.bench.logFile(0), 96 + 28 + 1);
    log.append("a").compact();
    log.store.trimTo(1);
    assertEquals(List.of(), log.store.maintenance().damage(), "nobody can read there");
    compactForLong(log);
    staysDeleted(log);
  }

  @Test
  void aKeyStaysDeletedIfACorruptSegmentIsRestoredFromACopy() throws IOException {
    KeyedLog log = new KeyedLog(data.resolve("one"));
    log.append("a=1", "b=1").append("c=1");
    log.seal();
    int last = (int) log.bench.disk.size(log.bench.logFile(0)) - 5;
    RepairRig.flip(log.bench.logFile(0), last);
    log.append("a").compact();
    RepairRig.flip(log.bench.logFile(0), last);
    // As the process is killed.
    Path copy = data.resolve("two");
    try (Stream<Path> files = Files.walk(log.bench.data)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(log.bench.data.relativize(file).toString()));
      }
    }
    KeyedLog again = new KeyedLog(copy);
    again.bench.millis = log.bench.millis;
    assertEquals(List.of(), again.store.maintenance().damage());
    compactForLong(again);
    staysDeleted(again);
  }
}
