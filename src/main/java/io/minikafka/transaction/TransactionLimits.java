package io.minikafka.transaction;

/**
 * The limits of transactions. An id has at most one open transaction.
 *
 * @param idExpirationMs how long an id without an open transaction is kept
 */
public record TransactionLimits(int maxIds, int maxTimeoutMs, long idExpirationMs) {
  public static final TransactionLimits DEFAULTS =
      new TransactionLimits(100_000, 900_000, 604_800_000);
}
