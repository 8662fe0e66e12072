package io.minikafka.group.record;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive offsets that are in the same state in a share group.
 *
 * @param end exclusive
 * @param count the number of deliveries, or {@link #FINISHED}
 * @param failure unless it is NONE, the records wait for their dead letters
 * @param releasedAtMs the wall clock time at which their retry delay began; 0 without a delay, or
 *     {@link #PURGED}. See also {@link #isSnoozed}.
 * @param claim set while an HTTP worker has them locked
 */
public record DeliveredRange(
    long first, long end, int count, Failure failure, long releasedAtMs, @Nullable Claim claim) {
  /** Not delivered again: accepted, dropped, in the dead-letter topic, or without a record. */
  public static final int FINISHED = 255;

  /**
   * The release time of records that were running during a purge. They are finished when their lock
   * ends.
   */
  public static final long PURGED = -1;

  /** Why a record ended without being accepted. */
  public enum Failure {
    NONE,
    REJECTED,
    /** It reached the delivery limit. */
    EXHAUSTED,
    /** The log start passed it. */
    DELETED,
    /** Like EXHAUSTED, but its last worker never settled it. */
    EXPIRED;

    /** For metrics and listings. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * The stored part of an HTTP worker's lock. It has no deadline, so a renewal writes nothing.
   *
   * @param token the secret in the worker's receipt
   * @param sinceMs the wall clock time at which the worker took the records
   * @param durationMs the lock duration at that time; 0 before format 9
   */
  public record Claim(UUID token, long sinceMs, int durationMs) {}

  public DeliveredRange(long first, long end, int count, Failure failure, long releasedAtMs) {
    this(first, end, count, failure, releasedAtMs, null);
  }

  public DeliveredRange(long first, long end, int count) {
    this(first, end, count, Failure.NONE, 0);
  }

  public long length() {
    return end - first;
  }

  public boolean awaitsDeadLetter() {
    return failure != Failure.NONE;
  }

  public boolean awaitsRetry() {
    return releasedAtMs > 0 || isSnoozed();
  }

  /**
   * Whether a worker has returned the jobs with a delay. The release time is then the negated due
   * time, which release 0.13.0 reads as a delay that ended long ago. The count includes the
   * returned attempt, because no release can read a count of 0.
   */
  public boolean isSnoozed() {
    return isSnooze(releasedAtMs);
  }

  public static boolean isSnooze(long releasedAtMs) {
    return releasedAtMs < PURGED;
  }

  /** The deliveries that count against the delivery limit. */
  public int attempts() {
    return isSnoozed() ? count - 1 : count;
  }

  public boolean isPurged() {
    return releasedAtMs == PURGED;
  }

  /** Whether the jobs wait for their retry delay or for their dead letters. */
  public boolean isDeferred() {
    return awaitsDeadLetter() || awaitsRetry();
  }

  /** Other offsets in the same state. */
  public DeliveredRange withOffsets(long newFirst, long newEnd) {
    return new DeliveredRange(newFirst, newEnd, count, failure, releasedAtMs, claim);
  }

  public DeliveredRange withClaim(@Nullable Claim changed) {
    return new DeliveredRange(first, end, count, failure, releasedAtMs, changed);
  }

  /** Joins the adjacent ranges that are in the same state. The list must be ascending. */
  public static List<DeliveredRange> merged(List<DeliveredRange> ranges) {
    List<DeliveredRange> merged = new ArrayList<>(ranges.size());
    for (DeliveredRange range : ranges) {
      boolean continues =
          !merged.isEmpty()
              && merged.getLast().equals(range.withOffsets(merged.getLast().first, range.first));
      merged.add(continues ? range.withOffsets(merged.removeLast().first, range.end) : range);
    }
    return merged;
  }
}
