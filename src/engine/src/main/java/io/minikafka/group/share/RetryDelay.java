package io.minikafka.group.share;

import io.minikafka.group.config.GroupConfig;

/** A group's retry delays, as of one wall clock time. */
record RetryDelay(GroupConfig config, long wallMs) {
  /**
   * Release times are rounded up to a multiple of the delay divided by this number, so that
   * adjacent records get the same time and merge into one range.
   */
  private static final int STEPS = 8;

  /** The time to store for a job that is released now; 0 if the group has no delay. */
  long releaseTime(int attempts) {
    long delayMs = config.shareRetryDelayMs(attempts);
    long stepMs = Math.max(1, delayMs / STEPS);
    return delayMs == 0 ? 0 : (wallMs / stepMs + 1) * stepMs;
  }

  /** The remaining delay of a job with this {@link #releaseTime}. */
  long leftMs(int attempts, long releasedAtMs) {
    if (releasedAtMs == 0) {
      return 0;
    }
    long delayMs = config.shareRetryDelayMs(attempts);
    long elapsedMs = wallMs - releasedAtMs;
    // A clock that was set far back must not hold the job until it has caught up.
    return elapsedMs < -delayMs ? 0 : Math.max(0, delayMs - elapsedMs);
  }
}
