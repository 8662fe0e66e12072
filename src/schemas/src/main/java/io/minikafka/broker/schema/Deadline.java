package io.minikafka.broker.schema;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits how long one call encodes, because all calls share the registry's thread. The time starts
 * at the first check, after the schema has been fetched. One thread.
 */
final class Deadline {
  private static final int LIMIT_S = 3;

  private final LongSupplier nanoTime;
  private boolean started;
  private long startNanos;

  Deadline(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  void check() {
    long now = nanoTime.getAsLong();
    if (!started) {
      started = true;
      startNanos = now;
    } else if (now - startNanos > TimeUnit.SECONDS.toNanos(LIMIT_S)) {
      throw new IllegalStateException("it takes more than " + LIMIT_S + " s to encode");
    }
  }
}
