package io.minikafka.app.bucket;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.BucketException;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;

/**
 * Tells whether the bucket refuses this broker. A standby sends no other request, so a wrong key
 * would otherwise show only at its takeover. Any thread; never blocks.
 */
final class AccessProbe {
  private static final System.Logger LOG = System.getLogger(AccessProbe.class.getName());
  private static final long INTERVAL_NANOS = SECONDS.toNanos(60);
  private static final long RETRY_NANOS = SECONDS.toNanos(5);

  private final Bucket bucket;
  private final Executor executor;
  private final LongSupplier nanoTime;
  private volatile Optional<String> refusal = Optional.empty();

  // Guarded by this.
  private boolean inFlight;
  private long dueNanos;

  /** Used only by the request in flight. */
  private boolean failing;

  AccessProbe(Bucket bucket, Executor executor, LongSupplier nanoTime) {
    this.bucket = bucket;
    this.executor = executor;
    this.nanoTime = nanoTime;
    this.dueNanos = nanoTime.getAsLong();
  }

  /** Starts a request if one is due, and returns the last known refusal. */
  synchronized Optional<String> check() {
    if (!inFlight && nanoTime.getAsLong() - dueNanos >= 0) {
      inFlight = true;
      try {
        executor.execute(this::probe);
      } catch (RejectedExecutionException _) {
        // The broker is stopping.
      }
    }
    return refusal;
  }

  private void probe() {
    try {
      var _ = bucket.list("", true, null);
      refusal = Optional.empty();
      failing = false;
    } catch (IOException e) {
      if (!failing) {
        LOG.log(Level.WARNING, "This broker cannot use {0}: {1}", bucket, e.getMessage());
      }
      failing = true;
      // An outage says nothing about the key, and must not hold up the restart of a node.
      if (e instanceof BucketException failure && failure.kind() == BucketException.Kind.REFUSED) {
        refusal = Optional.of("the bucket refuses it: " + e.getMessage());
      }
    } finally {
      scheduleNext();
    }
  }

  private synchronized void scheduleNext() {
    inFlight = false;
    dueNanos = nanoTime.getAsLong() + (failing ? RETRY_NANOS : INTERVAL_NANOS);
  }
}
