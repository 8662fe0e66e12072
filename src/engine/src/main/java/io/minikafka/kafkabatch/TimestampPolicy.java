package io.minikafka.kafkabatch;

import io.minikafka.Counted;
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

  /** The error for a record without a key in a schedule. */
  public static final String JOB_NEEDS_KEY =
      "A job needs a key, by which it can be replaced or cancelled";

  private static final long NO_TIMESTAMP = -1;

  /** A time in seconds or microseconds is further from now than this. */
  private static final Duration WRONG_UNIT = Duration.ofDays(50 * 365);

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
    if (dueTimes) {
      return "A job must be due within %s of now, but this one is due at %s%s"
          .formatted(
              limitText(Duration.ofMillis(past ? beforeMaxMs : afterMaxMs)),
              Instant.ofEpochMilli(timestamp),
              difference.compareTo(WRONG_UNIT) > 0
                  ? ". A record's timestamp is its due time in milliseconds since 1970"
                  : "");
    }
    return "Timestamp %d of record %d is out of range: it is %s %s the broker's clock (%s), and message.timestamp.%s.max.ms is %d. Check the clocks of both producer and broker"
        .formatted(
            timestamp,
            recordIndex,
            difference.toSeconds() == 0
                ? difference.toMillis() + "ms"
                : Amounts.duration(difference),
            past ? "behind" : "ahead of",
            Instant.ofEpochMilli(nowMs),
            past ? "before" : "after",
            past ? beforeMaxMs : afterMaxMs);
  }

  private static String limitText(Duration limit) {
    return limit.equals(Duration.ofDays(limit.toDays()))
        ? Counted.grouped(limit.toDays(), "day")
        : Amounts.duration(limit);
  }
}
