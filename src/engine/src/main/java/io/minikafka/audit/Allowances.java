package io.minikafka.audit;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Limits the bytes that one user adds to one partition in a day. Any thread. */
final class Allowances {
  static final long PERIOD_NANOS = TimeUnit.DAYS.toNanos(1);

  /** Further users share one allowance. */
  private static final int MAX_KEYS = 1024;

  enum Verdict {
    WITHIN,
    /** The first event beyond the allowance. */
    REACHED,
    EXCEEDED
  }

  private record Key(String user, Category category) {}

  private final long maxBytes;

  // Guarded by this.
  private final Map<Key, Long> used = new HashMap<>();
  private long periodStartNanos;

  Allowances(long maxBytes, long nowNanos) {
    this.maxBytes = maxBytes;
    this.periodStartNanos = nowNanos;
  }

  synchronized Verdict charge(String user, Category category, int bytes, long nowNanos) {
    if (nowNanos - periodStartNanos >= PERIOD_NANOS) {
      used.clear();
      periodStartNanos = nowNanos;
    }
    var key = new Key(user, category);
    if (used.size() >= MAX_KEYS && !used.containsKey(key)) {
      key = new Key(Summaries.OTHERS, category);
    }
    long total = used.merge(key, (long) bytes, Long::sum);
    if (total <= maxBytes) {
      return Verdict.WITHIN;
    }
    return total - bytes <= maxBytes ? Verdict.REACHED : Verdict.EXCEEDED;
  }
}
