package io.minikafka.cluster.ledger;

import java.io.IOException;
import java.util.SortedMap;

/**
 * Stores the findings and the progress of the scrub, which checks the ledgers' copies in the
 * background. They are kept outside the ledgers, so that standbys and the next leader know them
 * too. Thread-safe.
 */
public interface ScrubStore {
  /**
   * The position of the background pass, which checks the ledgers in the order of their IDs.
   *
   * @param completedMs when the last pass ended, or 0
   * @param lastLedger the ID at which this pass ends, even if ledgers are added meanwhile; −1
   *     between passes
   */
  record Progress(long completedMs, long ledger, long entry, long lastLedger) {
    public static Progress completedAt(long ms) {
      return new Progress(ms, 0, 0, -1);
    }
  }

  /** The ledgers with a bad copy that are not repaired yet, and what is wrong with each. */
  SortedMap<Long, String> corruptLedgers() throws IOException;

  /** Adds a ledger to {@link #corruptLedgers}, or replaces the description of its problem. */
  void markCorrupt(long ledger, String problem) throws IOException;

  void clearCorrupt(long ledger) throws IOException;

  Progress progress() throws IOException;

  void save(Progress progress) throws IOException;
}
