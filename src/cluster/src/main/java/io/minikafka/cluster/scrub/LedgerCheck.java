package io.minikafka.cluster.scrub;

import io.minikafka.cluster.ledger.CorruptEntryException;
import io.minikafka.cluster.ledger.EntryCopies;
import io.minikafka.cluster.ledger.LedgerReader;
import io.minikafka.cluster.ledger.NoSuchLedgerException;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reads every copy of one ledger, a step at a time, and marks the ledger as soon as a copy is bad.
 * Of an open ledger it reads what was confirmed at the first step. One thread at a time.
 */
final class LedgerCheck {
  private static final System.Logger LOG = System.getLogger(LedgerCheck.class.getName());

  /** More would delay the shared log's entries, which use the same connections. */
  private static final int ENTRIES_PER_READ = 8;

  private static final int STEP_BYTES = 2 << 20;
  private static final int STEP_ENTRIES = 512;

  /** A ledger in a bucket can lose thousands of objects. */
  private static final int MAX_NAMES = 10;

  private final ReplicaLedgers replica;
  private final long ledger;
  private final Set<String> badNodes = new TreeSet<>();
  private long nextEntry;
  private long endEntry = -1;
  private boolean hasLostEntries;
  private String unreadable = "";
  private String marked = "";

  LedgerCheck(ReplicaLedgers replica, long ledger, long firstEntry) {
    this.replica = replica;
    this.ledger = ledger;
    this.nextEntry = firstEntry;
  }

  long ledger() {
    return ledger;
  }

  long nextEntry() {
    return nextEntry;
  }

  boolean isDone() {
    return endEntry >= 0 && nextEntry >= endEntry;
  }

  /** What is wrong with the entries read so far. */
  Optional<String> problem() {
    if (!unreadable.isEmpty()) {
      return Optional.of("it is in use, but " + unreadable);
    }
    if (badNodes.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "corrupt or missing entries on %s%s"
            .formatted(
                String.join(" and ", badNodes), hasLostEntries ? ", with no intact copy" : ""));
  }

  /** Reads to the end at full speed. */
  void run() throws IOException {
    while (!isDone()) {
      step();
    }
  }

  /**
   * Returns the bytes read.
   *
   * @throws IOException if a copy could not be checked; the step may be repeated
   */
  long step() throws IOException {
    replica.lifecycle().check();
    try (LedgerReader reader = replica.ledgers().open(ledger)) {
      if (endEntry < 0) {
        endEntry = reader.end().entries();
      }
      long bytes = 0;
      long until = Math.min(endEntry, nextEntry + STEP_ENTRIES);
      while (nextEntry < until && bytes < STEP_BYTES) {
        bytes += read(reader, (int) Math.min(ENTRIES_PER_READ, until - nextEntry));
      }
      return bytes;
    } catch (NoSuchLedgerException | CorruptEntryException e) {
      if (replica.inUse().contains(ledger)) {
        unreadable =
            e instanceof NoSuchLedgerException missing
                ? missing.evidence()
                : String.valueOf(e.getMessage());
      }
      mark();
      endEntry = nextEntry;
      return 0;
    }
  }

  private long read(LedgerReader reader, int count) throws IOException {
    List<EntryCopies> entries = reader.inspect(nextEntry, count);
    Set<String> unchecked = new TreeSet<>();
    long bytes = 0;
    for (int i = 0; i < count; i++) {
      EntryCopies entry = entries.get(i);
      bytes += (long) entry.bytes().length * (entry.intactCopies() + entry.bad().size());
      if (badNodes.size() < MAX_NAMES) {
        badNodes.addAll(entry.bad());
      }
      unchecked.addAll(entry.unchecked());
      hasLostEntries |= entry.isLost();
      if (!entry.isUnavailable()) {
        replica.lostBytes().setLost(ledger, nextEntry + i, entry.isLost());
      }
    }
    mark();
    if (!unchecked.isEmpty()) {
      throw new IOException(
          "storage node %s is down or refilling".formatted(String.join(" and ", unchecked)));
    }
    nextEntry += count;
    return bytes;
  }

  private void mark() throws IOException {
    String problem = problem().orElse("");
    if (!problem.equals(marked)) {
      replica.scrubStore().markCorrupt(ledger, problem);
      LOG.log(Level.WARNING, () -> "Ledger %d has a bad copy: %s".formatted(ledger, problem));
      marked = problem;
    }
  }
}
