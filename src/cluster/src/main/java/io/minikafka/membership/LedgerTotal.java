package io.minikafka.membership;

/**
 * An amount of data on the storage nodes.
 *
 * @param bytes of one copy; an open ledger counts as 0
 */
public record LedgerTotal(long ledgers, long bytes) {
  public static final LedgerTotal NONE = new LedgerTotal(0, 0);

  public LedgerTotal plus(LedgerTotal other) {
    return new LedgerTotal(ledgers + other.ledgers, bytes + other.bytes);
  }
}
