package io.minikafka.cluster.snapshot;

import io.minikafka.cluster.format.LogEntry;
import io.minikafka.cluster.format.Operation;
import io.minikafka.cluster.ledger.LedgerReader;
import io.minikafka.codec.MalformedException;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Shortens the replay of a log on a bucket, and keeps the last snapshot. Light traffic leaves one
 * object for each write. Merging those copies what has changed, and a snapshot every active
 * segment.
 *
 * <ol>
 *   <li>Roll the log.
 *   <li>Wait until standbys have seen that. One whose last ledger leaves the root record must
 *       restart.
 *   <li>Write the operations of the closed ledgers to a new one, in full entries.
 *   <li>Put it in their place by compare-and-set. Until then, a crash leaves only an unused ledger.
 * </ol>
 *
 * <p>The operations keep their positions, so readers need not know of merging. One thread, and
 * never while a snapshot is pending.
 */
final class LogMerger {
  /** A starting broker opens them one after another. */
  private static final int MAX_LEDGERS = 24;

  private static final int ENTRIES_PER_READ = 16;

  private record Roll(long position, long mergeAtNanos) {}

  private final Maintenance.Parts parts;
  private final LedgerOutput.Progress progress;

  // The start of the log, as far as this leader has merged it.
  private int mergedLedgers;
  private long mergedPosition;

  private @Nullable Roll roll;
  private boolean failed;

  LogMerger(Maintenance.Parts parts, LedgerOutput.Progress progress) {
    this.parts = parts;
    this.progress = progress;
    this.mergedPosition = parts.root().current().snapshot().logPosition();
  }

  /** Whether merging may take the place of the next snapshot. */
  boolean isAvailable() {
    return parts.ledgers().profile().isBatched() && !failed && mergedLedgers < MAX_LEDGERS;
  }

  boolean isWaiting() {
    return roll != null;
  }

  /**
   * Whether an earlier leader or unfinished work has left ledgers whose entries are not counted.
   */
  boolean hasLeftovers() {
    return roll == null && !unmerged().isEmpty();
  }

  long unmergedBytes() {
    return parts.log().end() - mergedPosition;
  }

  void begin(long mergeAtNanos) throws IOException {
    roll =
        new Roll(parts.log().roll(parts.ledgers().create(), LongSupplier::getAsLong), mergeAtNanos);
  }

  /** Call before anything else rolls the log. */
  void abandon() {
    roll = null;
  }

  void onSnapshot() {
    mergedLedgers = 0;
    mergedPosition = parts.root().current().snapshot().logPosition();
    failed = false;
    parts.spool().retain(parts.root().current().logs());
  }

  /**
   * Returns the ledgers that have become obsolete. After a failure, a snapshot replaces them.
   *
   * @param nextIsDue ends the wait
   */
  Set<Long> finishIfDue(long nowNanos, boolean nextIsDue) throws IOException {
    Roll rolled = roll;
    if (rolled == null || (nowNanos - rolled.mergeAtNanos < 0 && !nextIsDue)) {
      return new TreeSet<>();
    }
    roll = null;
    List<Long> originals = unmerged();
    try {
      parts.log().replaceLedgers(originals, write(originals, rolled.position));
    } catch (IOException | MalformedException e) {
      failed = true;
      throw new IOException("cannot merge the log's ledgers: " + e.getMessage(), e);
    }
    mergedLedgers++;
    mergedPosition = rolled.position;
    parts.spool().retain(parts.root().current().logs());
    return new TreeSet<>(originals);
  }

  private List<Long> unmerged() {
    List<Long> logs = parts.root().current().logs();
    return logs.subList(mergedLedgers, logs.size() - 1);
  }

  private long write(List<Long> originals, long end) throws IOException {
    try (LedgerOutput out = new LedgerOutput(parts.ledgers(), progress)) {
      LogEntry.Builder merged = new LogEntry.Builder(mergedPosition);
      LogSpool.Sink sink =
          bytes -> {
            LogEntry entry = LogEntry.decode(bytes);
            requirePosition(entry.position(), merged);
            for (Operation operation : entry.operations()) {
              out.add(operation, merged);
            }
          };
      for (long ledger : originals) {
        if (!parts.spool().read(ledger, sink)) {
          download(ledger, sink);
        }
      }
      requirePosition(end, merged);
      out.append(merged.take());
      return out.finish();
    }
  }

  private void download(long ledger, LogSpool.Sink sink) throws IOException {
    try (LedgerReader in = parts.ledgers().open(ledger)) {
      long entries = in.end().entries();
      for (long first = 0; first < entries; first += ENTRIES_PER_READ) {
        for (byte[] entry : in.read(first, (int) Math.min(ENTRIES_PER_READ, entries - first))) {
          sink.accept(entry);
        }
      }
    }
  }

  private static void requirePosition(long position, LogEntry.Builder merged) throws IOException {
    if (merged.end() != position) {
      throw new IOException(
          "the copy ends at position %d instead of %d".formatted(merged.end(), position));
    }
  }
}
