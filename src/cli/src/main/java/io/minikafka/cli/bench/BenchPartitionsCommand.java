package io.minikafka.cli.bench;

import io.minikafka.bench.Axes;
import io.minikafka.bench.Experiment;
import io.minikafka.bench.Plan;
import io.minikafka.bench.model.Point;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "partitions",
    description = "Measure latency and top rate of keyed records by partition count.",
    footer = {
      "",
      "Sends 1 KB records. The clients and the topic use their default settings.",
      "",
      "Examples:",
      "  minikafka bench partitions",
      "  minikafka bench partitions --partitions 100 --rate 20000"
    })
final class BenchPartitionsCommand extends BenchRun {
  @Option(
      names = "--partitions",
      paramLabel = "N",
      split = ",",
      description = "Partition counts, 1 to 10000. Default: 1,16,100,1000.")
  List<Integer> partitions = Point.Partitions.COUNTS;

  @Option(
      names = "--rate",
      paramLabel = "RECORDS",
      description = "Records per second for latency, 1 to 1000000. Default: 5000.")
  int rate = Point.Partitions.RECORDS_PER_S;

  BenchPartitionsCommand() {
    super(Experiment.PARTITIONS);
  }

  @Override
  Plan plan(Experiment experiment) {
    return new Plan(partitions.stream().map(this::point).toList(), List.of());
  }

  private Point point(int count) {
    return new Point.Partitions(
        Axes.check("--partitions", count, 1, 10_000),
        Point.Partitions.RECORD_BYTES,
        Axes.check("--rate", rate, 1, 1_000_000));
  }
}
