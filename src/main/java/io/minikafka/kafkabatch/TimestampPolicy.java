package io.minikafka.kafkabatch;

/**
 * A topic's rules for record timestamps.
 *
 * @param logAppendTime whether the broker's time replaces the producer's; the limits then do not
 *     apply
 * @param beforeMaxMs how far a timestamp may lie in the past
 * @param afterMaxMs how far a timestamp may lie in the future
 */
public record TimestampPolicy(boolean logAppendTime, long beforeMaxMs, long afterMaxMs) {
  /** Keeps every timestamp as the producer set it. */
  public static final TimestampPolicy ANY =
      new TimestampPolicy(false, Long.MAX_VALUE, Long.MAX_VALUE);

  private static final long NO_TIMESTAMP = -1;

  void check(int recordIndex, long timestamp, long nowMs) throws InvalidBatchException {
    boolean past = timestamp < nowMs;
    long limit = past ? beforeMaxMs : afterMaxMs;
    if (limit == Long.MAX_VALUE || logAppendTime || timestamp == NO_TIMESTAMP) {
      return;
    }
    // Unsigned, because the distance can exceed Long.MAX_VALUE.
    if (Long.compareUnsigned(past ? nowMs - timestamp : timestamp - nowMs, limit) > 0) {
      throw new InvalidBatchException(
          InvalidBatchException.Reason.INVALID_TIMESTAMP,
          recordIndex,
          "Timestamp %d of record %d is out of range: the broker's time is %d and message.timestamp.%s.max.ms is %d"
              .formatted(timestamp, recordIndex, nowMs, past ? "before" : "after", limit));
    }
  }
}
