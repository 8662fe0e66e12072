package io.minikafka.group.record;

import java.util.Locale;

/**
 * Consecutive offsets that are in the same state in a share group.
 *
 * @param end exclusive
 * @param count the number of deliveries, or {@link #FINISHED}
 * @param failure unless it is NONE, the records wait for their dead letters
 * @param releasedAtMs the wall clock time at which their retry delay began; 0 without a delay
 */
public record DeliveredRange(long first, long end, int count, Failure failure, long releasedAtMs) {
  /** Not delivered again: accepted, dropped, in the dead-letter topic, or without a record. */
  public static final int FINISHED = 255;

  /** Why a record ended without being accepted. */
  public enum Failure {
    NONE,
    REJECTED,
    /** It reached the delivery limit. */
    EXHAUSTED,
    /** The log start passed it. */
    DELETED;

    /** For metrics and listings. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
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
    return releasedAtMs != 0;
  }

  public boolean isWaiting() {
    return awaitsDeadLetter() || awaitsRetry();
  }

  /** Other offsets in the same state. */
  public DeliveredRange withOffsets(long newFirst, long newEnd) {
    return new DeliveredRange(newFirst, newEnd, count, failure, releasedAtMs);
  }
}
