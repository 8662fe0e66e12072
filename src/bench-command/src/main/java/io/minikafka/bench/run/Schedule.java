package io.minikafka.bench.run;

import java.io.IOException;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Schedules sends at fixed intervals, regardless of how earlier sends went (an open loop). A sender
 * that waited for each response would send less during a stall, and so hide it. Here a delayed
 * sender sends all overdue batches at once, and each keeps its original due time. Latency counts
 * from that time, so a stall affects every record that it delayed.
 *
 * <p>For example, sends are due every 1 ms, and the sender stalls from 0 to 10 ms. Ten sends are
 * then late, by 10 ms down to 1 ms.
 *
 * @param beginNanos the time at which the first send is due
 * @param intervalNanos the time between two sends
 * @param sends the number of sends
 */
record Schedule(long beginNanos, long intervalNanos, long sends) {
  /**
   * Returns the schedule that reaches {@code recordsPerSecond} with {@code batchRecords} records in
   * each send.
   */
  static Schedule of(long beginNanos, int recordsPerSecond, int batchRecords, long lengthNanos) {
    long interval = Math.max(1, 1_000_000_000L * batchRecords / recordsPerSecond);
    return new Schedule(beginNanos, interval, Math.max(1, lengthNanos / interval));
  }

  long dueNanos(long send) {
    return beginNanos + send * intervalNanos;
  }

  /**
   * Performs all sends, none before it is due.
   *
   * @param clock the current time in nanoseconds
   * @param waitUntil blocks until the clock reaches the given time, or slightly longer
   */
  void run(LongSupplier clock, LongConsumer waitUntil, Sender sender)
      throws IOException, InterruptedException {
    for (long i = 0; i < sends; i++) {
      long due = dueNanos(i);
      if (clock.getAsLong() - due < 0) {
        waitUntil.accept(due);
      }
      sender.send(i, due, clock.getAsLong());
    }
  }

  /** Sends one batch. */
  interface Sender {
    /**
     * @param send the 0-based number of this send
     * @param sentNanos the current time
     */
    void send(long send, long dueNanos, long sentNanos) throws IOException, InterruptedException;
  }
}
