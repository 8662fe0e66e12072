package io.minikafka.cluster.ledger;

import java.io.IOException;
import java.util.SortedMap;

/**
 * What the scrub has found and how far it is. It is kept outside the ledgers, so that standbys and
 * the next leader know it too. Any thread.
 */
public interface ScrubStore {
  /**
   * The position of the background pass, which takes the ledgers in the order of their IDs.
   *
   * @param completedMs when the last pass ended, or 0
   * @param lastLedger where this pass ends, however many ledgers are added; −1 between passes
   */
  record Progress(long completedMs, long ledger, long entry, long lastLedger) {
    public static Progress completedAt(long ms) {
      return new Progress(ms, 0, 0, -1);
    }
  }

  /** The ledgers with a bad copy that are not repaired yet, and what is wrong with each. */
  SortedMap<Long, String> corruptLedgers() throws IOException;

  /** Adds a ledger to {@link #corruptLedgers}, or changes its text. */
  void markCorrupt(long ledger, String problem) throws IOException;

  void clearCorrupt(long ledger) throws IOException;

  Progress progress() throws IOException;

  void save(Progress progress) throws IOException;
}
