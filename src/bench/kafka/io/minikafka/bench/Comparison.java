package io.minikafka.bench;

import io.minikafka.bench.load.Crew;
import io.minikafka.bench.load.Pipe;
import io.minikafka.bench.load.Throughput;
import io.minikafka.bench.model.ClientKind;
import io.minikafka.bench.model.Column;
import io.minikafka.bench.model.Conditions;
import io.minikafka.bench.model.Effort;
import io.minikafka.bench.model.Latencies;
import io.minikafka.bench.model.LatencySamples;
import io.minikafka.bench.model.Point;
import io.minikafka.bench.model.Policy;
import io.minikafka.bench.model.ProduceShape;
import io.minikafka.bench.model.Row;
import io.minikafka.bench.output.RowFile;
import io.minikafka.bench.run.LatencyRun;
import java.io.IOException;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * minikafka beside Apache Kafka, on one machine, in alternation, through both Java clients, at the
 * same durability and the same bytes in a batch. Rows as {@code minikafka bench} writes them: first
 * Kafka's, then ours with the ratio of both. One thread. The brokers are its caller's to close.
 */
final class Comparison {
  /** Of the bytes a repetition reads, so many are in the partition. */
  static final int PARTS_OF_A_REPETITION = 4;

  private static final int FETCH_BYTES = 1 << 20;
  private static final int IN_FLIGHT = 5;
  private static final int DURABLE_PRODUCERS = 16;
  private static final int RATE_PER_S = 10_000;
  private static final int MAX_PERF_TOOL_RECORDS = 2_000_000;
  private static final ProduceShape SMALL_RECORDS = new ProduceShape(100, 1_000, IN_FLIGHT);
  private static final ProduceShape LARGE_RECORDS = new ProduceShape(1_000, 125, IN_FLIGHT);

  private final Effort effort;
  private final Conditions conditions;
  private final InstantSource clock;
  private final RowFile rows;
  private final KafkaSide kafka;
  private final List<Side> sides;

  Comparison(
      Effort effort,
      Conditions conditions,
      InstantSource clock,
      RowFile rows,
      Side ours,
      KafkaSide kafka) {
    this.effort = effort;
    this.conditions = conditions;
    this.clock = clock;
    this.rows = rows;
    this.kafka = kafka;
    this.sides = List.of(kafka, ours);
  }

  /** What is compared. */
  static List<Point> points() {
    return List.of(
        produce(SMALL_RECORDS),
        produce(LARGE_RECORDS),
        new Point.Consume(ClientKind.API, 100, FETCH_BYTES, 1, false),
        new Point.Consume(ClientKind.API, 1_000, FETCH_BYTES, 1, false),
        new Point.Latency(RATE_PER_S, new ProduceShape(100, 1, IN_FLIGHT), Policy.NONE),
        durable(DURABLE_PRODUCERS, 1),
        durable(DURABLE_PRODUCERS, DURABLE_PRODUCERS));
  }

  private static Point produce(ProduceShape shape) {
    return Point.Produce.apart("produce", ClientKind.API, shape, 1, Policy.NONE);
  }

  private static Point durable(int producers, int partitions) {
    ProduceShape shape = new ProduceShape(100, 1, 1);
    return new Point.Produce("flush", ClientKind.API, shape, producers, partitions, Policy.COMMIT);
  }

  void run() throws Exception {
    Set<Class<?>> warmed = new HashSet<>();
    for (Point point : points()) {
      System.err.println(point.inWords());
      // Later points of a kind run code that is already compiled.
      long warmUpNanos = effort.warmUpNanos() / (warmed.add(point.getClass()) ? 1 : 4);
      Effort pointEffort =
          new Effort(effort.reps(), effort.perRep(), warmUpNanos, effort.latencyNanos());
      switch (point) {
        case Point.Produce produce ->
            compare(produce, Alternation.ofProducers(produce, sides, pointEffort));
        case Point.Consume consume -> consume(consume, pointEffort);
        case Point.Latency latency -> latency(latency);
        case Point.Floor _,
            Point.Idle _,
            Point.Parked _,
            Point.Tail _,
            Point.Start _,
            Point.Partitions _ ->
            throw new AssertionError(point);
      }
      for (Side side : sides) {
        side.removeTopics();
      }
    }
    for (Side side : sides) {
      write(side.processRow().build());
    }
    crossCheck(SMALL_RECORDS);
    crossCheck(LARGE_RECORDS);
  }

  /** Measures Kafka again with its own tools and the same client settings. */
  private void crossCheck(ProduceShape shape) throws Exception {
    System.err.println("Kafka's perf tools: %d B records".formatted(shape.recordBytes()));
    long records =
        Math.min(MAX_PERF_TOOL_RECORDS, effort.perRep().wireBytes() / shape.recordBytes());
    Map<String, Object> producer = KafkaProduce.settings(shape);
    PerfTools tools =
        new PerfTools(
            shape.recordBytes(),
            records,
            1,
            Map.of(),
            producer,
            KafkaClients.consumerSettings(FETCH_BYTES, KafkaClients.NO_FETCH_WAIT));
    for (Row row : tools.measure(Map.of(kafka.system(), kafka.bootstrap()), 1, effort.reps())) {
      write(row);
    }
  }

  private void consume(Point.Consume point, Effort effort)
      throws IOException, InterruptedException {
    List<Crew> crews = new ArrayList<>();
    for (Side side : sides) {
      crews.add(side.consumers(point, effort));
    }
    compare(point, Alternation.of(crews, sides, effort));
    for (Crew crew : crews) {
      crew.close();
    }
  }

  private void compare(Point point, List<Throughput> results) throws IOException {
    for (int i = 0; i < sides.size(); i++) {
      Row.Builder row = point.row().text(Column.SYSTEM, sides.get(i).system());
      Throughput result = results.get(i);
      result.fill(row);

      if (i > 0) {
        row.measured(Column.KAFKA_RATIO, result.ratioTo(results.getFirst()));
      }
      write(row.build());
    }
  }

  private void latency(Point.Latency point) throws IOException, InterruptedException {
    List<LatencySamples> tallies = List.of(new LatencySamples(), new LatencySamples());
    for (Side side : sides) {
      try (Pipe pipe = side.pipe(point)) {
        new LatencyRun(pipe, point.shape(), new LatencySamples())
            .run(2 * point.recordsPerSecond(), 0, effort.warmUpNanos());
      }
    }
    for (int rep = 0; rep < effort.reps(); rep++) {
      for (int i = 0; i < sides.size(); i++) {
        try (Pipe pipe = sides.get(i).pipe(point)) {
          LatencyRun run = new LatencyRun(pipe, point.shape(), tallies.get(i));
          run.run(point.recordsPerSecond(), effort.latencyNanos() / 4, effort.latencyNanos());
        }
      }
    }
    Latencies baseline = tallies.getFirst().scheduled();
    for (int i = 0; i < sides.size(); i++) {
      Latencies scheduled = tallies.get(i).scheduled();
      Row.Builder row =
          point.row().text(Column.SYSTEM, sides.get(i).system()).count(Column.REPS, effort.reps());
      tallies.get(i).fill(row);

      if (i > 0) {
        row.measured(Column.KAFKA_RATIO, scheduled.percentileUs(50) / baseline.percentileUs(50))
            .measured(
                Column.KAFKA_P99_RATIO, scheduled.percentileUs(99) / baseline.percentileUs(99));
      }
      write(row.build());
    }
  }

  private void write(Row row) throws IOException {
    rows.write(conditions.complete(row, clock.instant().truncatedTo(ChronoUnit.MILLIS).toString()));
  }
}
