package io.minikafka.client;

import io.minikafka.HeldOffsets;
import io.minikafka.TopicPartition;

/**
 * The position, which may be a group's committed offset, is outside the log, and the reset policy
 * is {@link ResetPolicy#FAIL}.
 */
public final class OffsetOutOfRangeException extends FetchException {
  private static final long serialVersionUID = 1;
  private final long position;
  private final long logStart;
  private final long highWatermark;

  /**
   * @param what what the error message calls the position, such as "the committed offset"
   */
  OffsetOutOfRangeException(
      TopicPartition partition, String what, long position, long logStart, long highWatermark) {
    super(
        partition,
        "%s %d is outside the log, which has %s"
            .formatted(what, position, HeldOffsets.inWords(logStart, highWatermark)),
        null);
    this.position = position;
    this.logStart = logStart;
    this.highWatermark = highWatermark;
  }

  /** Returns the offset that is outside the log. */
  public long position() {
    return position;
  }

  /** Returns the first readable offset. */
  public long logStart() {
    return logStart;
  }

  /** Returns the offset after the last readable one. */
  public long highWatermark() {
    return highWatermark;
  }
}
