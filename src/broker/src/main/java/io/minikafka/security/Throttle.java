package io.minikafka.security;

import io.minikafka.Timers;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToLongFunction;

/**
 * A token bucket per principal, for one direction. A request may overdraw it; the principal then
 * waits until it is refilled. A changed rate starts with a full bucket. Any thread.
 */
public final class Throttle {
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A full bucket holds this much time at the quota's rate. */
  private static final long BURST_NANOS = SECOND_NANOS;

  /** Kafka clients sit out the whole delay even if a mistaken quota is corrected meanwhile. */
  private static final long MAX_DELAY_NANOS = 60 * SECOND_NANOS;

  private static final int PRUNE_EVERY = 1024;

  private final ToLongFunction<String> rates;
  private final Timers timers;
  private final Map<String, Bucket> buckets = new ConcurrentHashMap<>();
  private final AtomicInteger charges = new AtomicInteger();

  /**
   * @param dueNanos when the bytes charged so far are paid for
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
