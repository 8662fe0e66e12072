package io.minikafka.cli.bench;

import io.minikafka.bench.Axes;
import io.minikafka.bench.Experiment;
import io.minikafka.bench.model.ClientKind;
import io.minikafka.bench.model.Policy;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The axes of the experiments as options: each a list, and what is not given is the whole axis. */
final class BenchAxes {
  private BenchAxes() {}

  /** Of everything that measures records. */
  static final class Sizes {
    @Option(
        names = "--record-bytes",
        paramLabel = "BYTES",
        split = ",",
        description = "Value sizes, 1 to 10000000.")
    List<Integer> recordBytes = List.of();
  }

  /** Of what can be measured with either client. */
  static final class Clients {
    @Option(
        names = "--client",
        paramLabel = "api|raw",
        split = ",",
        description = "Clients: api (the Java client) or raw (pre-encoded requests).")
    List<ClientKind> clients = List.of();
  }

  /** Of everything that sends. */
  static final class Records {
    @Mixin Sizes sizes;

    @Option(
        names = "--batch",
        paramLabel = "RECORDS",
        split = ",",
        description = "Records per batch, 1 to 1000000. A batch is limited to 16 MiB.")
    List<Integer> batchRecords = List.of();

    @Option(
        names = "--in-flight",
        paramLabel = "N",
        split = ",",
        description = "Batches in flight per producer, 1 to 1000.")
    List<Integer> inFlight = List.of();

    @Option(
        names = "--flush",
        paramLabel = "POLICY",
        split = ",",
        description = "Topic flush policies: none, interval, commit.")
    List<Policy> policies = List.of();
  }

  /** Of producers as fast as they can. */
  static final class Producers {
    @Mixin Clients clients;

    @Option(
        names = "--producers",
        paramLabel = "N",
        split = ",",
        description = "Concurrent producers, 1 to 1000.")
    List<Integer> producers = List.of();
  }

  static Axes of(Records records, Producers producers) {
    Axes nothing = Experiment.nothing();
    return new Axes(
        producers.clients.clients,
        records.sizes.recordBytes,
        records.batchRecords,
        nothing.fetchBytes(),
        records.inFlight,
        producers.producers,
        nothing.consumers(),
        false,
        nothing.ratesPerSecond(),
        records.policies);
  }
}
