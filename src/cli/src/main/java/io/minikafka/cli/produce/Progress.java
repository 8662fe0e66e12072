package io.minikafka.cli.produce;

import io.minikafka.Counted;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.StandardOutput;
import java.io.PrintWriter;
import java.util.Locale;

/**
 * A line on a terminal that says how far a command is, and the summary at its end. Silent while
 * nobody watches. Any thread.
 */
final class Progress {
  private static final long REFRESH_NANOS = 200_000_000;
  private static final long RATE_MIN_RECORDS = 100;
  private static final long RATE_MIN_BYTES = 1 << 20;

  private final PrintWriter err;
  private final String verb;
  private final boolean visible;
  private final long began = System.nanoTime();

  // Guarded by this.
  private long shownAt = began;
  private boolean dirty;
  private boolean ended;

  /**
   * @param wanted whether the line may be shown at all
   */
  Progress(PrintWriter err, String verb, boolean wanted) {
    this.err = err;
    this.verb = verb;
    this.visible = wanted && StandardOutput.isTerminal();
  }

  boolean isVisible() {
    return visible;
  }

  /** Shows the state if the last one is old enough. */
  synchronized void show(long records, long bytes) {
    long now = System.nanoTime();
    if (visible && !ended && now - shownAt >= REFRESH_NANOS) {
      shownAt = now;
      dirty = true;
      err.print("\r\u001b[K" + summary(records, bytes));
      err.flush();
    }
  }

  /** Takes the line away, for good. */
  synchronized void end() {
    ended = true;
    if (dirty) {
      err.print("\r\u001b[K");
      err.flush();
      dirty = false;
    }
  }

  String summary(long records, long bytes) {
    return summary(records, bytes, Math.max(1e-6, (System.nanoTime() - began) / 1e9));
  }

  String summary(long records, long bytes, double seconds) {
    String totals =
        String.format(
            Locale.ROOT,
            "%s %s, %s in %.1f s",
            verb,
            Counted.grouped(records, "record"),
            Formats.size(bytes),
            seconds);
    // The rate of a little input only measures the startup, or the wait for that input.
    boolean hasRate =
        (records >= RATE_MIN_RECORDS || bytes >= RATE_MIN_BYTES) && records >= seconds;
    return hasRate
        ? "%s (%s/s, %s/s)"
            .formatted(
                totals,
                Counted.grouped(Math.round(records / seconds), "record"),
                Formats.size(Math.round(bytes / seconds)))
        : totals;
  }
}
