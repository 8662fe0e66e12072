package io.minikafka.kafkabatch;

import java.io.IOException;
import java.util.BitSet;
import java.util.stream.IntStream;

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
  private final BitSet records;

  InvalidBatchException(String message) {
    this(Reason.INVALID_RECORD, message);
  }

  InvalidBatchException(Reason reason, String message) {
    this(reason, new BitSet(), message);
  }

  InvalidBatchException(Reason reason, int recordIndex, String message) {
    this(reason, message);
    records.set(recordIndex);
  }

  InvalidBatchException(Reason reason, BitSet records, String message) {
    super(message);
    this.reason = reason;
    this.records = records;
  }

  public Reason reason() {
    return reason;
  }

  /** The indexes of the offending records; empty if the error concerns the whole batch. */
  public IntStream recordIndexes() {
    return records.stream();
  }
}
