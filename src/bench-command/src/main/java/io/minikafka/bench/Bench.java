package io.minikafka.bench;

import io.minikafka.bench.floor.FloorResult;
import io.minikafka.bench.floor.Floors;
import io.minikafka.bench.model.Column;
import io.minikafka.bench.model.Conditions;
import io.minikafka.bench.model.Effort;
import io.minikafka.bench.model.FloorKey;
import io.minikafka.bench.model.Latencies;
import io.minikafka.bench.model.LatencySamples;
import io.minikafka.bench.model.Point;
import io.minikafka.bench.model.Row;
import io.minikafka.bench.process.OwnBroker;
import io.minikafka.bench.process.Programs;
import io.minikafka.bench.process.Target;
import io.minikafka.bench.process.Writeback;
import io.minikafka.bench.run.ConsumeRun;
import io.minikafka.bench.run.IdleRun;
import io.minikafka.bench.run.LatencyRun;
import io.minikafka.bench.run.ParkedRun;
import io.minikafka.bench.run.PartitionsRun;
import io.minikafka.bench.run.ProduceRun;
import io.minikafka.bench.run.StartRun;
import io.minikafka.bench.run.TailRun;
import io.minikafka.bench.run.WarmUp;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Measures the points of a plan in order, and passes each row to the {@link Output} at once. If a
 * point fails, the run ends, but the earlier rows have already been written.
 *
 * <p>The broker is warmed up before the first point. Each baseline is measured before the first
 * point that is compared with it, and later points reuse the result. Not thread-safe.
 */
public final class Bench {
  /** Connections allowed beyond the idle and busy ones. */
  private static final int SPARE_CONNECTIONS = 100;

  /** Small enough that the broker treats none of the tail experiment's old data as cached. */
  private static final long HOT_BYTES = 4 << 20;

  /** The keyed workload is its own JIT warm-up. */
  private static final int PARTITIONS_WARM_UP_FACTOR = 20;

  private final Effort effort;
  private final Conditions conditions;
  private final InstantSource clock;
  private final Output output;
  private final Floors floors;
  private final Optional<Programs> programs;
  private final Optional<Target> target;
  private final Optional<ConsumeRun> consumers;
  private boolean latencyWarmed;

  /** Receives the results and the progress of a run. */
  public interface Output {
    /**
     * Reports the start of a step.
     *
     * @param index the 0-based index of the current point
     */
    void begins(int index, int count, String inWords);

    void row(Row row) throws IOException;

    /** Receives all the latency samples from which a row's percentiles were computed. */
    void samples(String tag, Latencies latencies) throws IOException;
  }

  /**
   * @param target the broker that most points share; if empty, those points cannot be measured
   * @param programs how to start brokers and other processes; if empty, points that start one
   *     cannot be measured
   * @param directory where the baselines write their files; it should be on the same file system as
   *     the broker's data
   */
  public Bench(
      Effort effort,
      Conditions conditions,
      InstantSource clock,
      Optional<Target> target,
      Optional<Programs> programs,
      Path directory,
      Output output) {
    this.effort = effort;
    this.conditions = conditions;
    this.clock = clock;
    this.output = output;
    this.floors = new Floors(directory, effort);
    this.programs = programs;
    this.target = target;
    this.consumers = target.map(broker -> new ConsumeRun(effort, broker));
  }

  public void run(List<Point> points) throws IOException, InterruptedException {
    if (target.isPresent() && !points.stream().allMatch(Point.Partitions.class::isInstance)) {
      output.begins(0, points.size(), "warming up");
      WarmUp.throughput(effort, target.get());
    }
    try {
      for (int i = 0; i < points.size(); i++) {
        Point point = points.get(i);
        Optional<FloorKey> floor = point.floor();
        if (floor.isPresent() && floors.known(floor.get()).isEmpty()) {
          output.begins(i, points.size(), new Point.Floor(floor.get()).inWords());
          Writeback.finish();
          write(floors.measure(floor.get()));
        }
        output.begins(i, points.size(), point.inWords());
        if (point instanceof Point.Latency latency && !latencyWarmed) {
          WarmUp.latency(latency.shape(), effort, target.orElseThrow());
          latencyWarmed = true;
        }
        Writeback.finish();
        for (Row.Builder row : measure(point)) {
          write(row);
        }
      }
      Optional<OwnBroker> own = target.flatMap(Target::own);
      if (own.isPresent()) {
        output.begins(points.size() - 1, points.size(), "broker process");
        write(own.get().processRow());
      }
    } finally {
      if (consumers.isPresent()) {
        consumers.get().close();
      }
    }
  }

  private void write(Row.Builder row) throws IOException {
    String now = clock.instant().truncatedTo(ChronoUnit.MILLIS).toString();
    output.row(conditions.complete(row.build(), now));
  }

  private List<Row.Builder> measure(Point point) throws IOException, InterruptedException {
    return switch (point) {
      case Point.Floor floor -> List.of(floors.measure(floor.key()));
      case Point.Produce produce ->
          compared(point, ProduceRun.measure(produce, effort, target.orElseThrow()));
      case Point.Consume consume -> compared(point, consumers.orElseThrow().measure(consume));
      case Point.Latency latency -> latency(latency);
      case Point.Partitions partitions -> partitions(partitions);
      case Point.Idle idle -> idle(idle);
      case Point.Parked parked -> isolated(broker -> ParkedRun.measure(parked, effort, broker));
      case Point.Tail tail ->
          isolated(broker -> tail(tail, broker), "minikafka.storage.hot-bytes=" + HOT_BYTES);
      case Point.Start start -> StartRun.measure(start, programs(), effort.warmUpNanos() > 0);
    };
  }

  private List<Row.Builder> compared(Point point, Row.Builder row) {
    double wireMbPerSecond = row.build().number(Column.WIRE_MB_PER_S).orElse(Double.NaN);
    floorOf(point).ifPresent(floor -> floor.compareRate(row, wireMbPerSecond));
    return List.of(row);
  }

  private List<Row.Builder> latency(Point.Latency point) throws IOException, InterruptedException {
    LatencySamples samples = new LatencySamples();
    Row.Builder row = LatencyRun.measure(point, effort, target.orElseThrow(), samples);
    floorOf(point).ifPresent(floor -> floor.compareLatency(row, samples.scheduled()));
    String tag =
        String.format(
            Locale.ROOT,
            "%d-per-s-batch-%d-%s",
            point.recordsPerSecond(),
            point.shape().batchRecords(),
            point.policy());
    output.samples(tag + "-scheduled", samples.scheduled());
    output.samples(tag + "-sent", samples.sent());
    output.samples(tag + "-ack", samples.acknowledged());
    return List.of(row);
  }

  private List<Row.Builder> partitions(Point.Partitions point)
      throws IOException, InterruptedException {
    Target broker = target.orElseThrow();
    Effort divided =
        new Effort(
            effort.reps(),
            effort.perRep(),
            PARTITIONS_WARM_UP_FACTOR * effort.warmUpNanos(),
            effort.latencyNanos() / effort.reps());
    return PartitionsRun.measure(
        point, divided, List.of(PartitionsRun.nativeSubject(broker, broker::usage)));
  }

  private List<Row.Builder> idle(Point.Idle point) throws IOException, InterruptedException {
    return isolated(
        broker -> IdleRun.measure(point, effort, broker, programs().idleProcess()),
        "minikafka.net.max-connections=" + (point.connections() + point.busy() + SPARE_CONNECTIONS),
        "minikafka.net.connection-descriptors-percent=90",
        "minikafka.http.max-connections=16",
        "minikafka.storage.open-sealed-segments=64");
  }

  private List<Row.Builder> tail(Point.Tail point, Target broker)
      throws IOException, InterruptedException {
    LatencySamples alone = new LatencySamples();
    LatencySamples beside = new LatencySamples();
    List<Row.Builder> rows = new TailRun(effort, broker).measure(point, alone, beside);
    output.samples("tail-alone-scheduled", alone.scheduled());
    output.samples("tail-beside-scheduled", beside.scheduled());
    return rows;
  }

  private interface Measurement {
    List<Row.Builder> on(Target broker) throws IOException, InterruptedException;
  }

  /** Measures on a new broker with these settings, unless the user gave a running broker. */
  private List<Row.Builder> isolated(Measurement measurement, String... settings)
      throws IOException, InterruptedException {
    boolean external = target.isPresent() && target.get().own().isEmpty();
    try (OwnBroker own = external ? null : programs().start(List.of(settings))) {
      Target broker = own == null ? target.orElseThrow() : programs().target(own);
      WarmUp.throughput(effort, broker);
      return measurement.on(broker);
    }
  }

  private Programs programs() throws IOException {
    return programs.orElseThrow(() -> new IOException("cannot find the minikafka launcher"));
  }

  private Optional<FloorResult> floorOf(Point point) {
    return point.floor().flatMap(floors::known);
  }
}
