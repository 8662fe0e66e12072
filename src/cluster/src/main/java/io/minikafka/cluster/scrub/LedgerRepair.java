package io.minikafka.cluster.scrub;

import io.minikafka.cluster.disk.FileCopy;
import io.minikafka.cluster.ledger.ScrubStore;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Replaces the ledgers that are marked as corrupt.
 *
 * <ol>
 *   <li>Archive the files of a marked archive again, from the cache or the intact copies.
 *   <li>Take a snapshot if the snapshot or a log ledger is marked.
 *   <li>Read every copy of the new ledgers.
 *   <li>Clear the marks of the ledgers that are no longer in use.
 * </ol>
 *
 * <p>Writing the entry to the bookie again would not last. The bad bytes stay in its entry log, its
 * read-ahead serves them again, and compacting that log points the index back at them.
 *
 * <p>A segment with lost bytes stays where it is, because a disk that has them may still return.
 * Its ledger stays marked until {@code log repair} or retention removes the segment.
 *
 * <p>Runs on the thread that takes snapshots.
 */
public final class LedgerRepair {
  private static final System.Logger LOG = System.getLogger(LedgerRepair.class.getName());

  private static final String LOST =
      "records are lost; log verify lists their offsets, and log repair skips them";

  /** Writes the replacements. */
  public interface Writer {
    /** Archives the files now, and closes them in any case. */
    void archive(List<FileCopy> files) throws IOException;

    void snapshot() throws IOException;
  }

  private final ReplicaLedgers replica;
  private final Writer writer;

  /** The marked archives whose lost entries are known. */
  private final Set<Long> surveyed = new HashSet<>();

  private final NavigableSet<Long> toReadBack = new TreeSet<>();
  private Map<Long, String> lastFailures = Map.of();

  LedgerRepair(ReplicaLedgers replica, Writer writer) {
    this.replica = replica;
    this.writer = writer;
  }

  /** Returns the ledgers that stay marked, and why. */
  Map<Long, String> run() throws IOException {
    replica.lifecycle().check();
    ScrubStore store = replica.scrubStore();
    Set<Long> marked = new TreeSet<>(store.corruptLedgers().keySet());
    for (long ledger : replica.lostBytes().ledgers()) {
      // A consumer's read has found it.
      if (marked.add(ledger)) {
        store.markCorrupt(ledger, "an entry has no intact copy");
      }
    }
    if (marked.isEmpty()) {
      return Map.of();
    }
    Map<Long, String> failures = replace(marked);
    try {
      readBack();
    } catch (IOException e) {
      String reason = "cannot read the replacement back: " + e.getMessage();
      marked.forEach(ledger -> failures.putIfAbsent(ledger, reason));
    }
    replica.lifecycle().check();
    for (long ledger : marked) {
      String failure = failures.get(ledger);
      if (failure == null) {
        store.clearCorrupt(ledger);
        surveyed.remove(ledger);
        replica.lostBytes().forget(ledger);
        LOG.log(Level.INFO, () -> "Repaired ledger %d: no data depends on it".formatted(ledger));
      } else if (!failure.equals(lastFailures.get(ledger))) {
        LOG.log(Level.ERROR, () -> "Cannot repair ledger %d: %s".formatted(ledger, failure));
      }
    }
    lastFailures = failures;
    return failures;
  }

  private Map<Long, String> replace(Set<Long> marked) {
    Map<Long, String> failures = new HashMap<>();
    Set<Long> before = replica.inUse();
    Set<Long> archives = replica.archives().ledgers();
    for (long ledger : marked) {
      try {
        if (archives.contains(ledger)) {
          archiveAgain(ledger);
        }
      } catch (IOException e) {
        failures.put(ledger, String.valueOf(e.getMessage()));
      }
    }
    Set<Long> replayed = replica.replayed();
    try {
      if (!Collections.disjoint(marked, replayed)) {
        writer.snapshot();
      }
    } catch (IOException e) {
      String reason = "cannot take a snapshot: " + e.getMessage();
      marked.stream().filter(replayed::contains).forEach(ledger -> failures.put(ledger, reason));
    }
    for (long ledger : replica.inUse()) {
      if (marked.contains(ledger)) {
        failures.putIfAbsent(ledger, LOST);
      } else if (!before.contains(ledger)) {
        toReadBack.add(ledger);
      }
    }
    return failures;
  }

  private void archiveAgain(long ledger) throws IOException {
    if (!surveyed.contains(ledger)) {
      try {
        new LedgerCheck(replica, ledger, 0).run();
        surveyed.add(ledger);
      } catch (IOException e) {
        LOG.log(Level.DEBUG, "Repairing from the copies that are available", e);
      }
    }
    replica.archives().deleteIncompleteIndexes();
    List<FileCopy> files = replica.archives().completeIn(ledger);
    if (!files.isEmpty()) {
      writer.archive(files);
    }
  }

  /** A replacement with a bad copy is marked in turn, and replaced by the next run. */
  private void readBack() throws IOException {
    while (!toReadBack.isEmpty()) {
      LedgerCheck check = new LedgerCheck(replica, toReadBack.first(), 0);
      check.run();
      toReadBack.removeFirst();
      if (check.problem().isPresent()) {
        throw new IOException(check.problem().get());
      }
    }
  }
}
