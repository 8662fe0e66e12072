package io.minikafka.broker.data.pacing;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * Tells a producer to keep its requests until just before the next write. Its five responses arrive
 * together, so it would send the next five at once, and all later records would miss that write.
 *
 * <p>Spacing the responses instead keeps five requests in flight at all times, so each takes a
 * whole interval. One thread at a time.
 */
final class ProducerPacer {
  /** The most requests that an idempotent producer has in flight. */
  static final int WINDOW = 5;

  /** Five requests with the default {@code linger.ms}, and a margin. */
  private static final long LEAD_NANOS = MILLISECONDS.toNanos(30);

  /** A paused producer may not fill its window, although it would again without the pause. */
  private static final long KEEP_PACING_NANOS = SECONDS.toNanos(20);

  /** Five larger requests may need the whole interval for their transfer. */
  private static final long MAX_REQUEST_BYTES = 200 << 10;

  /** Several windows, because a pause moves records from one window to another. */
  private static final int AVERAGED_REQUESTS = 32;

  private final long intervalNanos;
  private final long[] arrivalNanos = new long[WINDOW];
  private long averageBytes;
  private int oldest;
  private int inFlight;
  private boolean hasLargerWindow;
  private long pacedUntilNanos;
  private boolean paused;
  private long resumeNanos;

  /** The average time from the end of a pause to the next request, which includes a round trip. */
  private long latenessNanos;

  ProducerPacer(long intervalNanos, long nowNanos) {
    this.intervalNanos = intervalNanos;
    this.pacedUntilNanos = nowNanos;
  }

  void onRequest(long bytes, long nowNanos) {
    arrivalNanos[oldest] = nowNanos;
    averageBytes += (bytes - averageBytes) / AVERAGED_REQUESTS;
    oldest = (oldest + 1) % WINDOW;
    inFlight++;
    hasLargerWindow |= inFlight > WINDOW;
    if (inFlight == WINDOW && nowNanos - arrivalNanos[oldest] < intervalNanos / 2) {
      pacedUntilNanos = nowNanos + KEEP_PACING_NANOS;
    }
    if (paused && nowNanos - resumeNanos >= 0) {
      paused = false;
      latenessNanos += (Math.min(nowNanos - resumeNanos, intervalNanos) - latenessNanos) / 4;
    }
  }

  /** Returns for how many ms the producer should send nothing. */
  int onResponse(long nanosUntilWrite, long nowNanos) {
    inFlight--;
    if (hasLargerWindow || nowNanos - pacedUntilNanos >= 0 || averageBytes > MAX_REQUEST_BYTES) {
      return 0;
    }
    if (paused && nowNanos - resumeNanos < 0) {
      // The client may log a warning for each response that has a throttle time.
      return 0;
    }
    long pauseMs = NANOSECONDS.toMillis(Math.max(0, nanosUntilWrite - LEAD_NANOS - latenessNanos));
    paused = true;
    // The client's clock has whole milliseconds, so it can resume that much earlier.
    resumeNanos = nowNanos + MILLISECONDS.toNanos(pauseMs - 1);
    return (int) pauseMs;
  }
}
