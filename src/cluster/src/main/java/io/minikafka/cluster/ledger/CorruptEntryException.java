package io.minikafka.cluster.ledger;

import java.io.IOException;

/**
 * A read failed because a copy of an entry is corrupt or missing. Another copy may be intact but
 * unavailable; {@link LedgerReader#inspect} tells the two cases apart.
 */
public final class CorruptEntryException extends IOException {
  private static final long serialVersionUID = 1;

  public CorruptEntryException(String message) {
    super(message);
  }
}
