package io.minikafka.limit;

import io.minikafka.time.LogRateLimiter;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Logs that a limit has refused or evicted something, and what fills it. */
public final class LimitWarnings {
  private static final System.Logger LOG = System.getLogger(LimitWarnings.class.getName());

  private final LongSupplier nanoTime;
  private final LogRateLimiter refusals = new LogRateLimiter(Duration.ofMinutes(1));

  /** Some applications, such as Flink's default sink, cause evictions for as long as they run. */
  private final LogRateLimiter evictions = new LogRateLimiter(Duration.ofHours(1));

  public LimitWarnings(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /**
   * @param what the object of "refused", such as "a connection"
   * @param holder called only if the warning is logged
   */
  public void refused(SharedLimit limit, String what, Supplier<Holder> holder) {
    if (refusals.tryAcquire(limit.name(), nanoTime.getAsLong())) {
      log("refused " + what, holder.get(), "a minute");
    }
  }

  /** Like {@link #refused}. */
  public void evicted(SharedLimit limit, String what, Supplier<Holder> holder) {
    if (evictions.tryAcquire(limit.name(), nanoTime.getAsLong())) {
      log("evicted " + what, holder.get(), "an hour");
    }
  }

  private static void log(String action, Holder holder, String interval) {
    LOG.log(
        System.Logger.Level.WARNING,
        "The broker is at its %s, and %s. %s See docs/%s. Logged at most once %s."
            .formatted(
                holder.limitInWords(), action, holder.inWords(), holder.limit().page(), interval));
  }
}
