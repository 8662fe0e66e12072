package io.minikafka.cli.bench;

import io.minikafka.bench.Axes;
import io.minikafka.bench.Experiment;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "consume",
    description = "Measure consume throughput by record size and fetch size.",
    footer = {
      "",
      "One consumer runs at every fetch size. Multiple consumers and groups run at 1 MiB, or"
          + " at the last --fetch-bytes value if 1 MiB is not listed.",
      "",
      "Examples:",
      "  minikafka bench consume",
      "  minikafka bench consume --record-bytes 100 --consumers 1,4"
    })
final class BenchConsumeCommand extends BenchRun {
  @Mixin BenchAxes.Clients clients;
  @Mixin BenchAxes.Sizes sizes;

  @Option(
      names = "--fetch-bytes",
      paramLabel = "BYTES",
      split = ",",
      description = "Fetch sizes, 1024 to 16777216.")
  List<Integer> fetchBytes = List.of();

  @Option(
      names = "--consumers",
      paramLabel = "N",
      split = ",",
      description = "Concurrent consumers, one partition each, 1 to 1000.")
  List<Integer> consumers = List.of();

  BenchConsumeCommand() {
    super(Experiment.CONSUME);
  }

  @Override
  Axes given() {
    Axes nothing = Experiment.nothing();
    return new Axes(
        clients.clients,
        sizes.recordBytes,
        nothing.batchRecords(),
        fetchBytes,
        nothing.inFlight(),
        nothing.producers(),
        consumers,
        false,
        nothing.ratesPerSecond(),
        nothing.policies());
  }
}
