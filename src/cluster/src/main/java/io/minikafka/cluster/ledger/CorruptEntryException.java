package io.minikafka.cluster.ledger;

import java.io.IOException;

/**
 * A read failed because a copy is corrupt or missing. Whether another copy is merely unavailable is
 * for {@link LedgerReader#inspect} to find out.
 */
public final class CorruptEntryException extends IOException {
  private static final long serialVersionUID = 1;

  public CorruptEntryException(String message) {
    super(message);
  }
}
