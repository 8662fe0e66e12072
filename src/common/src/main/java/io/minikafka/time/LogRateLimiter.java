package io.minikafka.time;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Allows one log message per interval, because a misconfigured client retries forever. */
public final class LogRateLimiter {
  private final long intervalNanos;
  private final Map<String, Long> loggedAtNanos = new HashMap<>();

  public LogRateLimiter(Duration interval) {
    intervalNanos = interval.toNanos();
  }

  /** Whether the caller may log now. If so, the next interval starts. */
  public boolean tryAcquire(long nowNanos) {
    return tryAcquire("", nowNanos);
  }

  /** Limits each kind separately. Kinds are never removed, so they must be constants. */
  public synchronized boolean tryAcquire(String kind, long nowNanos) {
    Long last = loggedAtNanos.get(kind);
    if (last != null && nowNanos - last < intervalNanos) {
      return false;
    }
    loggedAtNanos.put(kind, nowNanos);
    return true;
  }
}
