package io.minikafka.bench.floor;

import io.minikafka.bench.model.Column;
import io.minikafka.bench.model.FloorKey;
import io.minikafka.bench.model.Latencies;
import io.minikafka.bench.model.Row;
import java.util.OptionalDouble;

/**
 * The result of a baseline. Its rate is that of the best repetition, because any disturbance can
 * only lower it.
 *
 * @param mbPerSecond the throughput in frame bytes
 * @param p50Us the median duration of one operation; empty if operations are not timed individually
 */
public record FloorResult(
    FloorKey key, double mbPerSecond, OptionalDouble p50Us, OptionalDouble p99Us) {

  /** Adds the ratio of a rate to this baseline. A ratio below 1 is slower than the baseline. */
  public void compareRate(Row.Builder row, double wireMbPerSecond) {
    row.text(Column.FLOOR, key.inWords())
        .measured(Column.FLOOR_RATIO, wireMbPerSecond / mbPerSecond);
  }

  /** Adds the ratios of latencies to this baseline. A ratio above 1 is slower than the baseline. */
  public void compareLatency(Row.Builder row, Latencies latencies) {
    row.text(Column.FLOOR, key.inWords());
    p50Us.ifPresent(us -> row.measured(Column.FLOOR_RATIO, latencies.percentileUs(50) / us));
    p99Us.ifPresent(us -> row.measured(Column.FLOOR_P99_RATIO, latencies.percentileUs(99) / us));
  }
}
