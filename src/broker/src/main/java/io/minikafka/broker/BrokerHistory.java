package io.minikafka.broker;

import io.minikafka.Timers;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The broker's throughput and log size over the last hour, in about 40 KB. Thread-safe. */
public final class BrokerHistory {
  public static final long INTERVAL_MS = 10_000;
  static final int MAX_SAMPLES = 360;

  private final Supplier<Traffic> totals;
  private final LongSupplier logBytes;
  private final Timers timers;
  private final InstantSource wallClock;

  // Guarded by this.
  private final Deque<Sample> samples = new ArrayDeque<>();
  private Traffic last;
  private long lastNanos;

  /** Totals since the start, or rates per second. */
  public record Traffic(
      double producedRecords, double producedBytes, double fetchedRecords, double fetchedBytes) {
    private Traffic rateSince(Traffic before, double seconds) {
      return new Traffic(
          (producedRecords - before.producedRecords) / seconds,
          (producedBytes - before.producedBytes) / seconds,
          (fetchedRecords - before.fetchedRecords) / seconds,
          (fetchedBytes - before.fetchedBytes) / seconds);
    }
  }

  /**
   * @param perSecond the average since the previous sample
   */
  public record Sample(Instant at, Traffic perSecond, long logBytes) {}

  public BrokerHistory(
      Supplier<Traffic> totals, LongSupplier logBytes, Timers timers, InstantSource wallClock) {
    this.totals = totals;
    this.logBytes = logBytes;
    this.timers = timers;
    this.wallClock = wallClock;
    this.last = totals.get();
    this.lastNanos = timers.nanoTime();
  }

  /** Call every {@link #INTERVAL_MS}. It visits every partition, so not on an event loop. */
  public void sample() {
    add(totals.get(), timers.nanoTime(), logBytes.getAsLong());
  }

  private synchronized void add(Traffic now, long nanos, long bytes) {
    if (samples.size() == MAX_SAMPLES) {
      samples.removeFirst();
    }
    samples.add(
        new Sample(wallClock.instant(), now.rateSince(last, (nanos - lastNanos) / 1e9), bytes));
    last = now;
    lastNanos = nanos;
  }

  /** Oldest first. */
  synchronized List<Sample> samples() {
    return List.copyOf(samples);
  }
}
