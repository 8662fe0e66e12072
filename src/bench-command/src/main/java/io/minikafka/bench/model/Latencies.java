package io.minikafka.bench.model;

import java.util.List;
import org.HdrHistogram.Histogram;

/**
 * A histogram that counts every duration, with three significant digits. A duration above one
 * minute is recorded as one minute. Not thread-safe.
 */
public final class Latencies {
  private static final long LONGEST_NANOS = 60_000_000_000L;
  private static final int DIGITS = 3;

  private final Histogram histogram = new Histogram(LONGEST_NANOS, DIGITS);

  /**
   * Records a duration. A negative one is recorded as 0, because it can result only from skew
   * between the clocks of one machine.
   */
  public void add(long nanos) {
    histogram.recordValue(Math.clamp(nanos, 0, LONGEST_NANOS));
  }

  public long count() {
    return histogram.getTotalCount();
  }

  public void clear() {
    histogram.reset();
  }

  public double percentileUs(double percentile) {
    return histogram.getValueAtPercentile(percentile) / 1e3;
  }

  public Histogram histogram() {
    return histogram;
  }

  /**
   * Fills six consecutive columns with p50, p90, p99, p99.9, p99.99 and the maximum. They stay
   * empty if there are no samples.
   */
  public void fill(Row.Builder row, Column first) {
    if (count() == 0) {
      return;
    }
    Column[] columns = Column.values();
    int at = first.ordinal();
    for (double percentile : List.of(50.0, 90.0, 99.0, 99.9, 99.99)) {
      row.measured(columns[at++], percentileUs(percentile));
    }
    row.measured(columns[at], histogram.getMaxValue() / 1e3);
  }
}
