package io.minikafka;

/**
 * Schedules delayed work on a monotonic clock. The broker's implementation has one thread, and
 * package {@code app} passes it to the other packages. Tests use a manual clock instead.
 *
 * <p>Thread-safe. The work runs on the timer's thread, so it must be short and never block. Pass
 * longer work to an executor.
 */
public interface Timers {
  /** Returns monotonic nanoseconds, not wall-clock time. Only differences are meaningful. */
  long nanoTime();

  /**
   * Runs {@code work} once, not earlier than {@code delayNanos} from now.
   *
   * @param delayNanos 0 or more
   */
  Timer after(long delayNanos, Runnable work);

  /** A handle to scheduled work. */
  interface Timer {
    /** Cancels the work unless it has already started. */
    void cancel();
  }
}
