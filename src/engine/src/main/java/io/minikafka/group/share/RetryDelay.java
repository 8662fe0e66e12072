package io.minikafka.group.share;

import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.record.DeliveredRange;

/** Computes when a group's retries and snoozes are due, as of one wall clock time. */
public record RetryDelay(GroupConfig config, long wallMs) {
  /**
   * Release times are rounded up to a multiple of the delay divided by this number, so that
   * adjacent records get the same time and merge into one range.
   */
  private static final int STEPS = 8;

  private static final long MAX_SNOOZE_STEP_MS = 1 << 16;

  /** The time to store for a job that is released now; 0 if the group has no delay. */
  long releaseTime(int attempts) {
    long delayMs = config.shareRetryDelayMs(attempts);
    long stepMs = Math.max(1, delayMs / STEPS);
    return delayMs == 0 ? 0 : (wallMs / stepMs + 1) * stepMs;
  }

  /**
   * The time to store for a job that is snoozed now; see {@link DeliveredRange#isSnoozed}. The
   * steps are powers of two, so that jobs with slightly different delays merge too.
   */
  long snoozeTime(long delayMs) {
    long stepMs = Long.highestOneBit(Math.clamp(delayMs / STEPS, 1, MAX_SNOOZE_STEP_MS));
    return -Math.ceilDiv(wallMs + delayMs, stepMs) * stepMs;
  }

  /** When a job with this {@link #releaseTime} or {@link #snoozeTime} is due. */
  public long dueAtMs(int attempts, long releasedAtMs) {
    return DeliveredRange.isSnooze(releasedAtMs)
        ? -releasedAtMs
        : releasedAtMs + config.shareRetryDelayMs(attempts);
  }

  /** The remaining delay of such a job; 0 if it is due, or has no delay. */
  public long leftMs(int attempts, long releasedAtMs) {
    if (releasedAtMs == 0) {
      return 0;
    }
    long dueAtMs = dueAtMs(attempts, releasedAtMs);
    long longestMs =
        DeliveredRange.isSnooze(releasedAtMs)
            ? Acknowledgement.MAX_DELAY_MS
            : dueAtMs - releasedAtMs;
    long leftMs = dueAtMs - wallMs;
    // A clock that was set far back must not hold the job until it has caught up.
    return leftMs > 2 * longestMs ? 0 : Math.max(0, leftMs);
  }
}
