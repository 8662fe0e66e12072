package io.minikafka.cli.bench;

import io.minikafka.bench.Axes;
import io.minikafka.bench.Experiment;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "latency",
    description = "Measure end-to-end latency at a fixed send rate.",
    footer = {
      "",
      "Runs six standard points by default. With --rate, --batch, --in-flight or --flush,"
          + " runs every combination of the given values.",
      "",
      "Examples:",
      "  minikafka bench latency",
      "  minikafka bench latency --rate 1000,10000 --flush commit"
    })
final class BenchLatencyCommand extends BenchRun {
  @Option(
      names = "--rate",
      paramLabel = "RECORDS",
      split = ",",
      description = "Records per second, 1 to 1000000.")
  List<Integer> ratesPerSecond = List.of();

  @Mixin BenchAxes.Records records;

  BenchLatencyCommand() {
    super(Experiment.LATENCY);
  }

  @Override
  Axes given() {
    Axes nothing = Experiment.nothing();
    return new Axes(
        nothing.clients(),
        records.sizes.recordBytes,
        records.batchRecords,
        nothing.fetchBytes(),
        records.inFlight,
        nothing.producers(),
        nothing.consumers(),
        false,
        ratesPerSecond,
        records.policies);
  }
}
