package io.minikafka.transaction;

/** The outcomes of transaction requests. Each has the name of the Kafka error that reports it. */
public enum TransactionError {
  NONE,
  INVALID_TRANSACTION_TIMEOUT,
  INVALID_PRODUCER_ID_MAPPING,
  PRODUCER_FENCED,
  CONCURRENT_TRANSACTIONS,
  INVALID_TXN_STATE,
  TRANSACTIONAL_ID_NOT_FOUND
}
