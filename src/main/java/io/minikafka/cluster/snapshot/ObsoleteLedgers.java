package io.minikafka.cluster.snapshot;

import io.minikafka.cluster.ledger.Ledgers;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Ledgers that a snapshot has replaced, kept for a while because standbys may still read them. The
 * list is not stored: after a failover, the next snapshot finds them again.
 */
final class ObsoleteLedgers {
  private static final System.Logger LOG = System.getLogger(ObsoleteLedgers.class.getName());

  private final Ledgers ledgers;

  /** When each became obsolete, oldest first. */
  private final Map<Long, Long> sinceNanos = new LinkedHashMap<>();

  ObsoleteLedgers(Ledgers ledgers) {
    this.ledgers = ledgers;
  }

  void add(Set<Long> obsolete, long nowNanos) {
    obsolete.forEach(ledger -> sinceNanos.putIfAbsent(ledger, nowNanos));
  }

  /** Whether any ledger outside {@code inUse} waits to be deleted. */
  boolean hasDeletable(Set<Long> inUse) {
    return !inUse.containsAll(sinceNanos.keySet());
  }

  /** Deletes those that were obsolete at {@code cutoffNanos} and are not in use. */
  void delete(long cutoffNanos, Set<Long> inUse, LedgerOutput.Progress progress)
      throws IOException {
    for (Iterator<Map.Entry<Long, Long>> all = sinceNanos.entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<Long, Long> next = all.next();
      if (next.getValue() - cutoffNanos > 0) {
        return;
      }
      if (!inUse.contains(next.getKey())) {
        progress.advance();
        LOG.log(Level.DEBUG, () -> "Deleting ledger " + next.getKey());
        ledgers.delete(next.getKey());
        LOG.log(Level.DEBUG, () -> "Deleted ledger " + next.getKey());
        all.remove();
      }
    }
  }
}
