package io.minikafka.log.remote.offload;

import java.util.concurrent.TimeUnit;

/** The last failure of some work, and a delay that doubles with each retry. Any thread. */
final class Backoff {
  private static final long FIRST_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(16);

  private long delayNanos;
  private long retryNanos;
  private String error = "";

  synchronized boolean isWaiting(long nowNanos) {
    return delayNanos > 0 && nowNanos - retryNanos < 0;
  }

  /** Returns whether this is the first failure since a reset. */
  synchronized boolean onFailure(long nowNanos, String reason) {
    if (!isWaiting(nowNanos)) {
      delayNanos = Math.clamp(2 * delayNanos, FIRST_NANOS, MAX_NANOS);
      retryNanos = nowNanos + delayNanos;
    }
    boolean first = error.isEmpty();
    error = reason;
    return first;
  }

  synchronized void reset() {
    delayNanos = 0;
    error = "";
  }

  /** Empty after a reset. */
  synchronized String error() {
    return error;
  }
}
