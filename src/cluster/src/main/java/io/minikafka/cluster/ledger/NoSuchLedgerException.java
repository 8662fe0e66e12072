package io.minikafka.cluster.ledger;

import java.io.IOException;

/** A ledger certainly does not exist, as opposed to being unavailable. */
public final class NoSuchLedgerException extends IOException {
  private static final long serialVersionUID = 1;

  public NoSuchLedgerException(long id) {
    super("ledger " + id + " does not exist");
  }
}
