package io.minikafka.cluster.bucket;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;

/**
 * Sends a write again when it takes much longer than others of its size. The log is confirmed in
 * order, so one request without a response would otherwise stall all clients until its timeout. The
 * first attempt continues, so a slow server or link still makes progress.
 */
final class TimedHedging implements Hedging {
  /** Several times a normal PUT, so that few requests are paid for twice. */
  private static final long MIN_DELAY_NANOS = MILLISECONDS.toNanos(400);

  /** 4 MB/s. */
  private static final int NANOS_PER_BYTE = 250;

  private static final int LATE_FACTOR = 3;
  private static final int MAX_ATTEMPTS = 4;
  private static final int SMALL_BYTES = 64 << 10;

  private final Executor executor;
  private final LongSupplier nanoClock;

  /** Moving averages of successful attempts, one for each doubling of the size. */
  private final AtomicLongArray usualNanos = new AtomicLongArray(Integer.SIZE + 1);

  /**
   * @param executor gives each task a thread at once
   */
  TimedHedging(Executor executor, LongSupplier nanoClock) {
    this.executor = executor;
    this.nanoClock = nanoClock;
  }

  @Override
  public <T> T run(int bytes, Attempt<T> attempt) throws IOException {
    int sizeClass = Integer.numberOfLeadingZeros(bytes / SMALL_BYTES);
    long delayNanos =
        Math.max(
            MIN_DELAY_NANOS + (long) bytes * NANOS_PER_BYTE,
            LATE_FACTOR * usualNanos.get(sizeClass));
    try {
      return firstSuccess(() -> measure(attempt, sizeClass), delayNanos);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for the bucket");
    }
  }

  /** Fails once every attempt so far has failed. */
  private <T> T firstSuccess(Callable<T> attempt, long delayNanos)
      throws IOException, InterruptedException {
    var completions = new ExecutorCompletionService<T>(executor);
    List<Future<T>> sent = new ArrayList<>();
    try {
      sent.add(completions.submit(attempt));
      for (int failures = 0; ; ) {
        Future<T> done =
            sent.size() < MAX_ATTEMPTS
                ? completions.poll(delayNanos << (sent.size() - 1), NANOSECONDS)
                : completions.take();
        if (done == null) {
          sent.add(completions.submit(attempt));
        } else if (done.state() == Future.State.SUCCESS) {
          return done.resultNow();
        } else if (++failures == sent.size()) {
          switch (done.exceptionNow()) {
            case IOException e -> throw e;
            case RuntimeException e -> throw e;
            case Error e -> throw e;
            case Throwable e -> throw new IOException(e);
          }
        }
      }
    } finally {
      // Closes their connections and frees the content.
      sent.forEach(other -> other.cancel(true));
    }
  }

  private <T> T measure(Attempt<T> attempt, int sizeClass) throws IOException {
    long began = nanoClock.getAsLong();
    T result = attempt.run();
    usualNanos.accumulateAndGet(
        sizeClass, nanoClock.getAsLong() - began, (usual, took) -> usual + (took - usual) / 8);
    return result;
  }
}
