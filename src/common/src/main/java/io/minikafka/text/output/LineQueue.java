package io.minikafka.text.output;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Writes lines in order, on a thread of its own.
 *
 * <ol>
 *   <li>While the output keeps up, a caller waits for its line. So the line precedes whatever the
 *       caller does next, including a crash.
 *   <li>While the output lags, lines are queued. When the queue is full, callers wait for space.
 *   <li>When the queue is full and the output has stalled, lines are dropped and counted.
 * </ol>
 */
final class LineQueue {
  /** The array's header and its reference. */
  private static final int LINE_OVERHEAD_BYTES = 32;

  /**
   * @param queueBytes must exceed the longest line
   * @param lag how long a caller waits for its own line
   * @param stall how long one write may take before lines are dropped
   */
  record Limits(int queueBytes, Duration lag, Duration stall) {}

  private final OutputStream output;
  private final Limits limits;
  private final LongConsumer onResumed;

  // Guarded by this. The first line is being written.
  private final Queue<byte[]> lines = new ArrayDeque<>();
  private int queuedBytes;
  private long writeBeganNanos;
  private long dropped;
  private long reported;

  /**
   * @param onResumed gets the number of newly dropped lines when the output has caught up; it must
   *     not block
   */
  LineQueue(OutputStream output, Limits limits, LongConsumer onResumed) {
    this.output = output;
    this.limits = limits;
    this.onResumed = onResumed;
  }

  synchronized void add(byte[] line) {
    BooleanSupplier fits = () -> queuedBytes + cost(line) <= limits.queueBytes;
    if (!await(fits, () -> writeBeganNanos + limits.stall.toNanos())) {
      dropped++;
      return;
    }
    lines.add(line);
    queuedBytes += cost(line);
    if (lines.size() == 1) {
      writeBeganNanos = System.nanoTime();
      notifyAll();
      drain(System.nanoTime() + limits.lag.toNanos());
    }
  }

  /** Waits until all lines are written, or until the deadline. */
  synchronized void drain(long deadlineNanos) {
    await(lines::isEmpty, () -> deadlineNanos);
  }

  synchronized long dropped() {
    return dropped;
  }

  /** Runs until the thread is interrupted. */
  void writeForever() {
    try {
      while (true) {
        onWritten(write(next()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized byte[] next() throws InterruptedException {
    while (lines.isEmpty()) {
      wait();
    }
    return lines.element();
  }

  private boolean write(byte[] line) {
    try {
      output.write(line);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private synchronized void onWritten(boolean succeeded) {
    queuedBytes -= cost(lines.remove());
    writeBeganNanos = System.nanoTime();
    if (!succeeded) {
      dropped++;
    } else if (lines.isEmpty() && dropped > reported) {
      onResumed.accept(dropped - reported);
      reported = dropped;
    }
    notifyAll();
  }

  /** An interrupt does not end the wait, because that would lose the thread's line. */
  private boolean await(BooleanSupplier condition, LongSupplier deadlineNanos) {
    boolean interrupted = false;
    while (!condition.getAsBoolean()) {
      long leftNanos = deadlineNanos.getAsLong() - System.nanoTime();
      if (leftNanos <= 0) {
        break;
      }
      try {
        NANOSECONDS.timedWait(this, leftNanos);
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return condition.getAsBoolean();
  }

  private static int cost(byte[] line) {
    return line.length + LINE_OVERHEAD_BYTES;
  }
}
