package io.minikafka.broker.records.scan;

/** The transaction of a record. */
public enum TransactionOutcome {
  NONE,
  COMMITTED,
  ABORTED,
  /** At or after the last stable offset. */
  PENDING
}
