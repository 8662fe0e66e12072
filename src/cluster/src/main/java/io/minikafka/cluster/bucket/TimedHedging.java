package io.minikafka.cluster.bucket;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionService;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Hedges a write when it has stalled. The log is confirmed in order, so one request without a
 * response would otherwise stall all clients until its timeout.
 *
 * <p>On a slow link, a hedged attempt would only delay the other uploads. Three rules limit that
 * harm:
 *
 * <ul>
 *   <li>The {@linkplain PutTimes#lateNanos wait} counts from the last byte that the write sent.
 *   <li>The first attempt continues, so its progress is not lost.
 *   <li>All writes together have at most one hedged attempt in flight.
 * </ul>
 */
final class TimedHedging implements Hedging {
  private static final int MAX_ATTEMPTS = 4;
  private static final long CHECK_NANOS = MILLISECONDS.toNanos(50);

  private final Executor executor;
  private final PutTimes times = new PutTimes();
  private final LongSupplier nanoClock;
  private final AtomicBoolean isHedging = new AtomicBoolean();

  /**
   * @param executor must give each task a thread at once
   */
  TimedHedging(Executor executor, LongSupplier nanoClock) {
    this.executor = executor;
    this.nanoClock = nanoClock;
  }

  @Override
  public <T> T run(int bytes, Attempt<T> attempt) throws IOException {
    try (var write = new Write<>(bytes, attempt)) {
      return write.firstSuccess();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for the bucket");
    }
  }

  @Override
  public Optional<PutTimes> times() {
    return Optional.of(times);
  }

  private final class Write<T> implements AutoCloseable {
    private final int bytes;
    private final Attempt<T> attempt;
    private final CompletionService<T> completions = new ExecutorCompletionService<>(executor);
    private final List<Future<T>> sent = new ArrayList<>();
    private boolean mayHedge;
    private volatile long progressNanos;

    Write(int bytes, Attempt<T> attempt) {
      this.bytes = bytes;
      this.attempt = attempt;
    }

    /** Fails once every attempt so far has failed. */
    T firstSuccess() throws IOException, InterruptedException {
      long beganNanos = nanoClock.getAsLong();
      send();
      for (int running = 1; ; ) {
        Future<T> done = completions.poll(CHECK_NANOS, NANOSECONDS);
        if (done == null) {
          if (shouldHedge()) {
            boolean replaces = sent.size() > 1 && sent.getLast().cancel(true);
            running += replaces ? 0 : 1;
            send();
          }
        } else if (done.state() == Future.State.SUCCESS) {
          if (sent.getFirst().state() == Future.State.SUCCESS) {
            times.add(bytes, nanoClock.getAsLong() - beganNanos);
          }
          return done.resultNow();
        } else if (!done.isCancelled() && --running == 0) {
          switch (done.exceptionNow()) {
            case IOException e -> throw e;
            case RuntimeException e -> throw e;
            case Error e -> throw e;
            case Throwable e -> throw new IOException(e);
          }
        }
      }
    }

    private boolean shouldHedge() {
      long silentNanos = nanoClock.getAsLong() - progressNanos;
      if (sent.size() == MAX_ATTEMPTS
          || silentNanos < times.lateNanos(bytes) << (sent.size() - 1)) {
        return false;
      }
      mayHedge = mayHedge || isHedging.compareAndSet(false, true);
      return mayHedge;
    }

    private void send() {
      onProgress();
      sent.add(completions.submit(() -> attempt.run(this::onProgress)));
    }

    private void onProgress() {
      progressNanos = nanoClock.getAsLong();
    }

    /** Closes the connections of the other attempts, and frees the content. */
    @Override
    public void close() {
      sent.forEach(other -> other.cancel(true));
      if (mayHedge) {
        isHedging.set(false);
      }
    }
  }
}
