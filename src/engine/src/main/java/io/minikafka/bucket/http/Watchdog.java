package io.minikafka.bucket.http;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.IOException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Applies a call's {@link Limits} to one exchange, whose thread is blocked on its socket.
 *
 * <p>The buffers of sockets and proxies can take a whole upload at once, and then hide its
 * progress. A silent upload therefore gets the time that the slowest link needs to drain them, for
 * as long as the server responds to probes. A socket's own timeout could not be extended in this
 * way.
 */
final class Watchdog implements AutoCloseable {
  private static final long CHECK_MS = 50;

  private static final ScheduledThreadPoolExecutor TIMER =
      new ScheduledThreadPoolExecutor(
          1, Thread.ofPlatform().daemon().name("bucket-watchdog").factory());

  static {
    TIMER.setRemoveOnCancelPolicy(true);
  }

  /** Fails if the server does not respond to a small request. */
  interface Probe {
    void run() throws IOException, RequestFailure;
  }

  /** No method may block. */
  interface Listener {
    /** The connection may be dead. Called at most once. */
    void onStall();

    /** The server has not asked for the body, and none of it has been sent. */
    void onContinueTimeout();

    void onTimeout();

    void abort(RequestFailure reason);
  }

  private final Limits limits;
  private final AtomicInteger largeTransfers;
  private final long stallNanos;
  private final Probe probe;
  private final Listener listener;

  // Guarded by this.
  private @Nullable Future<?> checks;
  private long checkedNanos = System.nanoTime();
  private long silentSinceNanos = checkedNanos;

  /** What was left of the time to drain the buffers when the present silence began. */
  private long drainNanos;

  /** This transfer's share of the present silence. */
  private long waitedNanos;

  private boolean waiting = true;
  private boolean probing;
  private boolean stalled;
  private boolean awaitsContinue;

  Watchdog(
      Limits limits,
      AtomicInteger largeTransfers,
      long stallNanos,
      Probe probe,
      Listener listener) {
    this.limits = limits;
    this.largeTransfers = largeTransfers;
    this.stallNanos = stallNanos;
    this.probe = probe;
    this.listener = listener;
  }

  synchronized void start(boolean expectsContinue) {
    awaitsContinue = expectsContinue;
    if (limits.isLarge()) {
      largeTransfers.incrementAndGet();
    }
    checks = TIMER.scheduleWithFixedDelay(this::check, CHECK_MS, CHECK_MS, MILLISECONDS);
  }

  /** The exchange waits for the network, whose buffers may hold this much of its upload. */
  synchronized void resume(int bufferedBytes) {
    waiting = true;
    silentSinceNanos = System.nanoTime();
    drainNanos = Limits.transferNanos(bufferedBytes);
    waitedNanos = 0;
  }

  /** The exchange runs the caller's source or sink, whose delays say nothing about the server. */
  synchronized void pause() {
    waiting = false;
    awaitsContinue = false;
  }

  @Override
  public synchronized void close() {
    if (checks != null) {
      checks.cancel(false);
      checks = null;
      if (limits.isLarge()) {
        largeTransfers.decrementAndGet();
      }
    }
  }

  private synchronized void check() {
    if (checks == null) {
      return;
    }
    long now = System.nanoTime();
    waitedNanos += limits.share(now - checkedNanos, largeTransfers.get());
    checkedNanos = now;
    long silentNanos = waiting && !probing ? now - silentSinceNanos : 0;
    if (!stalled && silentNanos >= Math.min(stallNanos, limits.idleNanos())) {
      stalled = true;
      listener.onStall();
    }
    boolean idle = silentNanos >= limits.idleNanos();
    if (limits.remainingNanos() <= 0 || (idle && drainNanos <= 0)) {
      listener.onTimeout();
    } else if (awaitsContinue && silentNanos >= limits.continueNanos()) {
      listener.onContinueTimeout();
    } else if (idle) {
      probing = true;
      long sinceNanos = silentSinceNanos;
      Thread.ofPlatform().daemon().name("bucket-probe").start(() -> probe(sinceNanos));
    }
  }

  private void probe(long sinceNanos) {
    RequestFailure failure = null;
    try {
      probe.run();
    } catch (IOException | RequestFailure e) {
      failure = RequestFailure.aborted(String.valueOf(e.getMessage()));
    } finally {
      endProbe(sinceNanos, failure);
    }
  }

  private synchronized void endProbe(long sinceNanos, @Nullable RequestFailure failure) {
    probing = false;
    if (checks == null || !waiting || silentSinceNanos != sinceNanos) {
      return;
    }
    if (failure != null) {
      listener.abort(failure);
    }
    drainNanos -= waitedNanos;
    waitedNanos = 0;
    silentSinceNanos = System.nanoTime();
  }
}
