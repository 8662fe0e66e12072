package io.minikafka.security.quota;

import io.minikafka.Timers;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToLongFunction;

/**
 * Enforces the produce or the fetch quotas, with one token bucket per principal. A request may take
 * more bytes than the bucket holds. The principal then waits until the refill has covered the
 * deficit. A changed rate starts with a full bucket. Thread-safe.
 *
 * <p>For example, at 1 MB/s a full bucket holds 1 MB. A request of 3 MB then delays the principal
 * by 2 s.
 */
public final class Throttle {
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A full bucket holds the bytes that the quota allows in this time. */
  private static final long BURST_NANOS = SECOND_NANOS;

  /**
   * The delay is capped because Kafka clients wait for all of it, even if a mistaken quota is
   * corrected meanwhile.
   */
  private static final long MAX_DELAY_NANOS = 60 * SECOND_NANOS;

  private static final int PRUNE_EVERY = 1024;

  private final ToLongFunction<String> rates;
  private final Timers timers;
  private final Map<String, Bucket> buckets = new ConcurrentHashMap<>();
  private final AtomicInteger charges = new AtomicInteger();

  /**
   * A token bucket, stored as a time so that it needs no periodic refill.
   *
   * @param dueNanos when the refill covers all bytes charged so far. The principal waits until
   *     then.
   */
  private record Bucket(long rate, long dueNanos) {}

  Throttle(ToLongFunction<String> rates, Timers timers) {
    this.rates = rates;
    this.timers = timers;
  }

  /** Bytes per second; 0 if unlimited. */
  public long rate(String principal) {
    return rates.applyAsLong(principal);
  }

  /** Counts bytes and returns the resulting {@link #delayMs}. */
  public int charge(String principal, long bytes) {
    long rate = rate(principal);
    if (rate == 0) {
      return 0;
    }
    long now = timers.nanoTime();
    double cost = (double) bytes * SECOND_NANOS / rate;
    Bucket bucket =
        buckets.compute(
            principal,
            (_, old) -> {
              long debt =
                  old == null || old.rate != rate
                      ? -BURST_NANOS
                      : Math.max(-BURST_NANOS, old.dueNanos - now);
              return new Bucket(rate, now + Math.min(MAX_DELAY_NANOS, (long) (debt + cost)));
            });
    if (charges.incrementAndGet() % PRUNE_EVERY == 0) {
      buckets.values().removeIf(idle -> now - idle.dueNanos > BURST_NANOS);
    }
    return millis(bucket.dueNanos - now);
  }

  /** How long the principal must wait to be within its quota. */
  public int delayMs(String principal) {
    Bucket bucket = buckets.get(principal);
    return bucket == null || bucket.rate != rate(principal)
        ? 0
        : millis(bucket.dueNanos - timers.nanoTime());
  }

  private static int millis(long nanos) {
    return (int) TimeUnit.NANOSECONDS.toMillis(Math.max(0, nanos));
  }

  /**
   * Completes on the timer thread after the current delay, or within a second of a change to the
   * quota. Later charges do not extend it, so connections take turns.
   */
  public CompletableFuture<Void> afterDelay(String principal) {
    var done = new CompletableFuture<Void>();
    await(
        principal,
        timers.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMs(principal)),
        rate(principal),
        done);
    return done;
  }

  private void await(String principal, long untilNanos, long rate, CompletableFuture<Void> done) {
    long left = untilNanos - timers.nanoTime();
    if (left <= 0 || rate != rate(principal) || done.isDone()) {
      done.complete(null);
    } else {
      timers.after(Math.min(left, SECOND_NANOS), () -> await(principal, untilNanos, rate, done));
    }
  }
}
