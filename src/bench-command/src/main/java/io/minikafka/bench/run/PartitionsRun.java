package io.minikafka.bench.run;

import io.minikafka.bench.load.ClientPipe;
import io.minikafka.bench.load.LoadThreads;
import io.minikafka.bench.load.Pipe;
import io.minikafka.bench.load.PipeProduce;
import io.minikafka.bench.load.Subject;
import io.minikafka.bench.load.Throughput;
import io.minikafka.bench.model.ClientKind;
import io.minikafka.bench.model.Column;
import io.minikafka.bench.model.Effort;
import io.minikafka.bench.model.Lane;
import io.minikafka.bench.model.LatencySamples;
import io.minikafka.bench.model.Limit;
import io.minikafka.bench.model.Point;
import io.minikafka.bench.model.Row;
import io.minikafka.bench.model.Usage;
import io.minikafka.bench.process.Target;
import io.minikafka.bench.process.Writeback;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Sends keyed records to one topic, and measures the latency at a fixed rate and the highest
 * produce rate. Not thread-safe.
 */
public final class PartitionsRun {
  private final Point.Partitions point;
  private final Effort effort;
  private final Subject subject;
  private final Subject.Topic topic;
  private final LatencySamples samples = new LatencySamples();
  private final Throughput throughput = new Throughput();
  private Usage latencyUsage = Usage.none();
  private long latencyRecords;
  private String durability = "";

  private PartitionsRun(Point.Partitions point, Effort effort, Subject subject)
      throws IOException, InterruptedException {
    this.point = point;
    this.effort = effort;
    this.subject = subject;
    this.topic = subject.topics().create(point.partitions());
  }

  /** minikafka with its own client. */
  public static Subject nativeSubject(Target target, Throughput.BrokerUsage usage) {
    return new Subject(
        "minikafka",
        ClientKind.API.title(),
        partitions -> {
          List<Lane> lanes = target.createTopic(partitions, Map.of());
          return new Subject.Topic(
              () -> ClientPipe.keyed(target.client(), lanes), () -> target.deleteTopic(lanes));
        },
        usage);
  }

  /** Runs the workload for the effort's warm-up time on a temporary topic. */
  public static void warmUp(Point.Partitions point, Effort effort, Subject subject)
      throws IOException, InterruptedException {
    PartitionsRun run = new PartitionsRun(point, effort, subject);
    try {
      run.warmUpTopic();
    } finally {
      run.topic.deletion().run();
    }
  }

  /**
   * Measures the subjects in alternation and returns a latency row and a rate row for each. If the
   * first is Kafka, the others get ratios to it.
   */
  public static List<Row.Builder> measure(
      Point.Partitions point, Effort effort, List<Subject> subjects)
      throws IOException, InterruptedException {
    List<PartitionsRun> runs = new ArrayList<>();
    try {
      for (Subject subject : subjects) {
        runs.add(new PartitionsRun(point, effort, subject));
        runs.getLast().warmUpTopic();
      }
      for (int rep = 0; rep < effort.reps(); rep++) {
        for (int i = 0; i < runs.size(); i++) {
          // Rotate the order, so that no subject is always first.
          runs.get((rep + i) % runs.size()).repeat();
        }
      }
    } finally {
      for (PartitionsRun run : runs) {
        run.topic.deletion().run();
      }
    }
    return runs.stream().flatMap(run -> run.rows(runs.getFirst()).stream()).toList();
  }

  private void warmUpTopic() throws IOException, InterruptedException {
    long third = effort.warmUpNanos() / 3;
    if (third == 0) {
      return;
    }
    try (var load = new PipeProduce(topic.pipes().get(), point.recordBytes())) {
      load.run(new Limit(third, effort.perRep().wireBytes()));
    }
    try (Pipe pipe = topic.pipes().get()) {
      new LatencyRun(pipe, point.shape(), new LatencySamples())
          .run(2 * point.recordsPerSecond(), 0, 2 * third);
    }
  }

  private void repeat() throws IOException, InterruptedException {
    Writeback.finish();
    try (Pipe pipe = topic.pipes().get()) {
      // Connect first, so that offset lookups do not count as CPU per record.
      pipe.open();
      LatencyRun run = new LatencyRun(pipe, point.shape(), samples);
      Usage before = subject.usage().now();
      run.run(point.recordsPerSecond(), effort.latencyNanos() / 3, effort.latencyNanos());
      latencyUsage = latencyUsage.plus(subject.usage().now().since(before));
      latencyRecords += run.received();
      durability = pipe.durability();
    }
    try (LoadThreads threads =
        new LoadThreads(List.of(new PipeProduce(topic.pipes().get(), point.recordBytes())))) {
      threads.begin();
      throughput.measure(threads, subject.usage(), effort.perRep(), 1);
    }
  }

  private List<Row.Builder> rows(PartitionsRun first) {
    Row.Builder latency =
        samples.fill(row("partitions-latency")).count(Column.RATE_PER_S, point.recordsPerSecond());
    latencyUsage.fill(latency, Column.BROKER_CPU_US, Column.BROKER_ALLOCATED_BYTES, latencyRecords);
    Row.Builder rate = throughput.fill(row("partitions-rate"));
    if (first.isKafka() && !isKafka()) {
      latency
          .measured(Column.KAFKA_RATIO, latencyUs(50) / first.latencyUs(50))
          .measured(Column.KAFKA_P99_RATIO, latencyUs(99) / first.latencyUs(99));
      rate.measured(Column.KAFKA_RATIO, throughput.ratioTo(first.throughput));
    }
    return List.of(latency, rate);
  }

  private boolean isKafka() {
    return subject.system().equals("kafka");
  }

  private double latencyUs(double percentile) {
    return samples.scheduled().percentileUs(percentile);
  }

  private Row.Builder row(String experiment) {
    return point
        .row()
        .text(Column.EXPERIMENT, experiment)
        .text(Column.SYSTEM, subject.system())
        .text(Column.CLIENT, subject.client())
        .text(Column.DURABILITY, durability)
        .count(Column.REPS, effort.reps());
  }
}
