package io.minikafka.transaction;

/**
 * The limits of transactions. An id has at most one open transaction.
 *
 * @param idExpirationMs how long an id without an open transaction is kept
 */
public record TransactionLimits(int maxIds, int maxTimeoutMs, long idExpirationMs) {}
