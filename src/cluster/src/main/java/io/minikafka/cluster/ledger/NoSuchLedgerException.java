package io.minikafka.cluster.ledger;

import java.io.IOException;

/**
 * The storage has established that a ledger does not exist. The ledger is not merely unavailable.
 */
public final class NoSuchLedgerException extends IOException {
  private static final long serialVersionUID = 1;

  private final String evidence;

  public NoSuchLedgerException(long id) {
    super("ledger " + id + " does not exist");
    this.evidence = "ZooKeeper has no record of it";
  }

  public NoSuchLedgerException(long id, String evidence) {
    super("ledger " + id + " does not exist: " + evidence);
    this.evidence = evidence;
  }

  /** What the storage reported, as a clause for use in a message. */
  public String evidence() {
    return evidence;
  }
}
