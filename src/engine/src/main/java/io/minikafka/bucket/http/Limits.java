package io.minikafka.bucket.http;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The time limits of one call, with all its attempts. They allow for a link of 64 KiB/s that all
 * large transfers share. Used by the calling thread, and during an exchange by its {@link
 * Watchdog}.
 */
final class Limits {
  private static final int SLOWEST_BYTES_PER_SECOND = 64 << 10;

  private final boolean large;
  private long idleNanos;
  private long deadlineNanos;

  /** For a call that starts now and transfers up to {@code bytes}. */
  Limits(Duration idleTimeout, int bytes) {
    large = transferNanos(bytes) > 0;
    idleNanos = idleTimeout.toNanos();
    deadlineNanos = System.nanoTime() + 3 * idleNanos + transferNanos(bytes);
  }

  /** How long the slowest link takes, rounded down to seconds. */
  static long transferNanos(int bytes) {
    return TimeUnit.SECONDS.toNanos(bytes / SLOWEST_BYTES_PER_SECOND);
  }

  boolean isLarge() {
    return large;
  }

  /** How long an attempt may go without a sign of progress. */
  long idleNanos() {
    return idleNanos;
  }

  /** How long an upload waits for 100 Continue: by default, 5 s in the second attempt. */
  long continueNanos() {
    return idleNanos / 4;
  }

  long remainingNanos() {
    return deadlineNanos - System.nanoTime();
  }

  /** Charges a large transfer only its share of a wait, and returns that share. */
  long share(long waitedNanos, int transfers) {
    long own = large ? waitedNanos / transfers : waitedNanos;
    deadlineNanos += waitedNanos - own;
    return own;
  }

  /** The first attempt soon leaves a dead connection; the next outwaits a slow server. */
  void prepareRetry() {
    idleNanos *= 2;
  }
}
