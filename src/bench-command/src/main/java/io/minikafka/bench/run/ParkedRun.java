package io.minikafka.bench.run;

import io.minikafka.bench.load.IdleConnections;
import io.minikafka.bench.load.RawConsume;
import io.minikafka.bench.model.Column;
import io.minikafka.bench.model.Effort;
import io.minikafka.bench.model.Lane;
import io.minikafka.bench.model.Point;
import io.minikafka.bench.model.Policy;
import io.minikafka.bench.model.Row;
import io.minikafka.bench.model.Spread;
import io.minikafka.bench.process.Target;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;

/**
 * Measures the CPU use of an idle broker, alternately with and without fetches that wait for
 * records. Stateless.
 */
public final class ParkedRun {
  private static final int FETCH_BYTES = 64 << 10;

  /** Long enough that no fetch times out during a measurement. */
  private static final int MAX_WAIT_MS = 60_000;

  /** Each measurement lasts the effort's latency time divided by this. */
  private static final int WINDOWS = 4;

  private static final long PAUSE_NANOS = 1_000_000_000;

  private ParkedRun() {}

  public static List<Row.Builder> measure(Point.Parked point, Effort effort, Target target)
      throws IOException, InterruptedException {
    List<Lane> lanes = target.createTopic(1, Policy.NONE);
    long windowNanos = effort.latencyNanos() / WINDOWS;
    List<Double> alone = new ArrayList<>();
    List<Double> parked = new ArrayList<>();
    for (int rep = 0; rep < effort.reps(); rep++) {
      busyMsPerSecond(target, windowNanos).ifPresent(alone::add);
      try (IdleConnections connections = new IdleConnections(target.client())) {
        connections.open(point.fetches());
        connections.write(RawConsume.request(lanes.getFirst(), 0, FETCH_BYTES, MAX_WAIT_MS));
        target.awaitMetric("minikafka_parked_fetches", count -> count >= point.fetches());
        busyMsPerSecond(target, windowNanos).ifPresent(parked::add);
      }
    }
    target.deleteTopic(lanes);
    return List.of(
        row(point, "alone", 0, alone),
        row(point, "%d parked fetches".formatted(point.fetches()), point.fetches(), parked));
  }

  /**
   * Returns the broker's CPU milliseconds per second. It pauses first, so that earlier work can
   * finish.
   */
  private static OptionalDouble busyMsPerSecond(Target target, long nanos)
      throws IOException, InterruptedException {
    TimeUnit.NANOSECONDS.sleep(Math.min(nanos, PAUSE_NANOS));
    OptionalDouble before = target.runNanos();
    long began = System.nanoTime();
    TimeUnit.NANOSECONDS.sleep(nanos);
    OptionalDouble after = target.runNanos();
    long took = System.nanoTime() - began;
    return before.isPresent() && after.isPresent()
        ? OptionalDouble.of((after.getAsDouble() - before.getAsDouble()) / 1e6 / (took / 1e9))
        : OptionalDouble.empty();
  }

  private static Row.Builder row(
      Point.Parked point, String variant, int connections, List<Double> msPerSecond) {
    Row.Builder row =
        point
            .row()
            .text(Column.VARIANT, variant)
            .count(Column.IDLE_CONNECTIONS, connections)
            .count(Column.REPS, msPerSecond.size());
    if (!msPerSecond.isEmpty()) {
      double[] all = msPerSecond.stream().mapToDouble(Double::doubleValue).toArray();
      row.measured(Column.BROKER_CPU_MS_PER_S, Spread.of(all).median());
    }
    return row;
  }
}
