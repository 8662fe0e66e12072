package io.minikafka.kafkabatch;

import java.io.IOException;

/** A Kafka batch is malformed or exceeds a limit. */
public final class InvalidBatchException extends IOException {
  private static final long serialVersionUID = 1;

  /** Named after the Kafka error that reports it. */
  public enum Reason {
    CORRUPT_MESSAGE,
    INVALID_RECORD,
    INVALID_TIMESTAMP,
    MESSAGE_TOO_LARGE,
    UNSUPPORTED_COMPRESSION_TYPE
  }

  private final Reason reason;
  private final int recordIndex;

  InvalidBatchException(String message) {
    this(Reason.INVALID_RECORD, message);
  }

  InvalidBatchException(Reason reason, String message) {
    this(reason, -1, message);
  }

  InvalidBatchException(Reason reason, int recordIndex, String message) {
    super(message);
    this.reason = reason;
    this.recordIndex = recordIndex;
  }

  public Reason reason() {
    return reason;
  }

  /** The index of the offending record, or -1 if the error concerns the whole batch. */
  public int recordIndex() {
    return recordIndex;
  }
}
