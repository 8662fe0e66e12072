package io.minikafka.broker.match;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Ends a regular expression or an expression that takes too long for one record. Other searches
 * wait meanwhile, and so do the producers of large batches if the record is large.
 */
public final class TimeLimit {
  private static final int LIMIT_S = 3;

  private final LongSupplier nanoTime;
  private boolean started;
  private long startNanos;

  public TimeLimit(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /**
   * Call it before each record. The time starts at the next check, so fast matchers pay nothing.
   */
  public void reset() {
    started = false;
  }

  void check() {
    long now = nanoTime.getAsLong();
    if (!started) {
      started = true;
      startNanos = now;
    } else if (now - startNanos > TimeUnit.SECONDS.toNanos(LIMIT_S)) {
      throw new NoResultException(
          NoResultException.Reason.TOO_COSTLY, "it takes more than " + LIMIT_S + " s");
    }
  }
}
