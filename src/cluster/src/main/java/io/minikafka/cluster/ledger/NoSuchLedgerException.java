package io.minikafka.cluster.ledger;

import java.io.IOException;

/** A ledger certainly does not exist, as opposed to being unavailable. */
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

  /** What the storage reported, as a clause. */
  public String evidence() {
    return evidence;
  }
}
