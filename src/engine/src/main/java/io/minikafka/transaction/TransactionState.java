package io.minikafka.transaction;

/** The state of a transactional id, with its stored code and its name in Kafka's APIs. */
public enum TransactionState {
  EMPTY(0, "Empty"),
  ONGOING(1, "Ongoing"),
  PREPARE_COMMIT(2, "PrepareCommit"),
  PREPARE_ABORT(3, "PrepareAbort"),
  COMPLETE_COMMIT(4, "CompleteCommit"),
  COMPLETE_ABORT(5, "CompleteAbort");

  final int code;
  private final String title;

  TransactionState(int code, String title) {
    this.code = code;
    this.title = title;
  }

  public String title() {
    return title;
  }

  /** Whether the transaction can still block consumers. */
  public boolean isOpen() {
    return this == ONGOING || isCompleting();
  }

  /** Whether the outcome is decided, but the control batches are still being written. */
  boolean isCompleting() {
    return this == PREPARE_COMMIT || this == PREPARE_ABORT;
  }

  boolean isCommitted() {
    return this == PREPARE_COMMIT || this == COMPLETE_COMMIT;
  }
}
