package io.minikafka.kafkabatch;

import io.minikafka.record.CheckedBatch;
import io.minikafka.record.Entry;
import io.minikafka.record.RecordCursor;
import io.minikafka.text.Amounts;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * A topic's rules for record timestamps.
 *
 * @param logAppendTime whether the broker's time replaces the producer's; the limits then do not
 *     apply
 * @param beforeMaxMs how far a timestamp may lie in the past
 * @param afterMaxMs how far a timestamp may lie in the future
 * @param dueTimes whether the topic is a schedule; only then do the limits apply to native batches
 */
public record TimestampPolicy(
    boolean logAppendTime, long beforeMaxMs, long afterMaxMs, boolean dueTimes) {

  private static final long NO_TIMESTAMP = -1;

  public TimestampPolicy(boolean logAppendTime, long beforeMaxMs, long afterMaxMs) {
    this(logAppendTime, beforeMaxMs, afterMaxMs, false);
  }

  /** The error for the first timestamp of a native batch that is beyond the limits. */
  public Optional<String> nativeError(CheckedBatch batch, long nowMs) {
    var records = new RecordCursor(batch.buffer(), batch.entriesAt(), batch.limit());
    for (int index = 0; records.nextTrusted(); index++) {
      long timestamp = Entry.timestamp(batch.buffer(), records.position());
      int kword = Entry.kword(batch.buffer(), records.position());
      boolean isTombstone =
          Entry.kind(kword) == Entry.KIND_ATTRIBUTED
              && (Entry.flags(kword) & Entry.FLAG_NULL_VALUE) != 0;
      if (!allows(timestamp, isTombstone, nowMs)) {
        return Optional.of(errorMessage(index, timestamp, nowMs));
      }
    }
    return Optional.empty();
  }

  boolean allows(long timestamp, boolean isTombstone, long nowMs) {
    if (dueTimes && isTombstone) {
      // A cancellation has no due time, and refusing it would let its job run.
      return true;
    }
    boolean past = timestamp < nowMs;
    long limit = past ? beforeMaxMs : afterMaxMs;
    if (limit == Long.MAX_VALUE || logAppendTime || (timestamp == NO_TIMESTAMP && !dueTimes)) {
      return true;
    }
    // Unsigned, because the distance can exceed Long.MAX_VALUE.
    return Long.compareUnsigned(past ? nowMs - timestamp : timestamp - nowMs, limit) <= 0;
  }

  String errorMessage(int recordIndex, long timestamp, long nowMs) {
    boolean past = timestamp < nowMs;
    Duration difference = Duration.ofMillis(timestamp).minusMillis(nowMs).abs();
    return "Timestamp %d of record %d is out of range: it is %s %s the broker's clock (%s), and message.timestamp.%s.max.ms is %d. %s"
        .formatted(
            timestamp,
            recordIndex,
            difference.toSeconds() == 0
                ? difference.toMillis() + "ms"
                : Amounts.duration(difference),
            past ? "behind" : "ahead of",
            Instant.ofEpochMilli(nowMs),
            past ? "before" : "after",
            past ? beforeMaxMs : afterMaxMs,
            dueTimes
                ? "In a schedule, the timestamp is the due time in milliseconds since 1970"
                : "Check the clocks of both producer and broker");
  }
}
