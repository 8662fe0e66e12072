package io.minikafka.cli.bench;

import io.minikafka.bench.Axes;
import io.minikafka.bench.Experiment;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The group of commands that measure. */
@Command(
    name = "bench",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "Benchmark a broker against the I/O baselines of its machine.",
    footer = {
      "",
      "See docs/reference/running-benchmarks.md for the method and the output columns.",
      "",
      "Examples:",
      "  minikafka bench all",
      "  minikafka bench produce --record-bytes 100 --batch 1,1000 --in-flight 5",
      "  minikafka bench latency --rate 10000 --flush commit --broker db1:9092 --admin db1:8080",
      "  minikafka bench report"
    },
    subcommands = {
      BenchCommand.Produce.class,
      BenchConsumeCommand.class,
      BenchLatencyCommand.class,
      BenchCommand.Flush.class,
      BenchCommand.Scaling.class,
      BenchPartitionsCommand.class,
      BenchCommand.Floor.class,
      BenchIdleCommand.class,
      BenchCommand.Tail.class,
      BenchCommand.Start.class,
      BenchCommand.All.class,
      BenchReportCommand.class,
      BenchHoldCommand.class
    })
public final class BenchCommand {
  /** The options shared by the commands that measure produce throughput. */
  abstract static class ProducerRun extends BenchRun {
    @Mixin BenchAxes.Producers producers;
    @Mixin BenchAxes.Records records;

    ProducerRun(Experiment experiment) {
      super(experiment);
    }

    @Override
    Axes given() {
      return BenchAxes.of(records, producers);
    }
  }

  @Command(
      name = "produce",
      description = "Measure produce throughput by record size, batch size and batches in flight.",
      footer = {
        "",
        "Examples:",
        "  minikafka bench produce",
        "  minikafka bench produce --record-bytes 100 --batch 1,1000 --in-flight 5 --client raw"
      })
  static final class Produce extends ProducerRun {

    Produce() {
      super(Experiment.PRODUCE);
    }
  }

  @Command(
      name = "flush",
      description = "Measure the cost of durability by batch size and flush policy.",
      footer = {
        "",
        "Examples:",
        "  minikafka bench flush",
        "  minikafka bench flush --producers 1,16 --batch 1"
      })
  static final class Flush extends ProducerRun {

    Flush() {
      super(Experiment.FLUSH);
    }
  }

  @Command(
      name = "scaling",
      description = "Measure throughput by number of producers, one partition each.",
      footer = {
        "",
        "Examples:",
        "  minikafka bench scaling",
        "  minikafka bench scaling --producers 1,2,4,8"
      })
  static final class Scaling extends ProducerRun {

    Scaling() {
      super(Experiment.SCALING);
    }
  }

  @Command(
      name = "floor",
      description = "Measure the network and disk baselines of this machine, without a broker.",
      footer = {
        "",
        "Examples:",
        "  minikafka bench floor",
        "  minikafka bench floor --data-dir /var/lib/minikafka"
      })
  static final class Floor extends BenchRun {
    Floor() {
      super(Experiment.FLOOR);
    }
  }

  @Command(
      name = "tail",
      description = "Measure end-to-end latency with and without a reader of uncached data.",
      footer = {
        "",
        "Sends 1,000 records/s while old data is read at 50 MB/s. Evicting that data from the"
            + " page cache requires Linux and does not work with --broker.",
        "",
        "Examples:",
        "  minikafka bench tail",
        "  minikafka bench tail --data-dir /var/lib/minikafka --latency-time 30s"
      })
  static final class Tail extends BenchRun {

    Tail() {
      super(Experiment.TAIL);
    }
  }

  @Command(
      name = "start",
      description = "Measure broker start-up time, optionally against another build.",
      footer = {
        "",
        "Starts each build five times in alternation, on empty data directories.",
        "",
        "Examples:",
        "  minikafka bench start",
        "  minikafka bench start --peer target/plain"
      })
  static final class Start extends BenchRun {

    Start() {
      super(Experiment.START);
    }
  }

  @Command(
      name = "all",
      description = "Run every benchmark.",
      footer = {
        "",
        "Examples:",
        "  minikafka bench all",
        "  minikafka bench all --quick --out first-look"
      })
  static final class All extends BenchRun {
    All() {
      super(
          Experiment.FLOOR,
          Experiment.PRODUCE,
          Experiment.CONSUME,
          Experiment.LATENCY,
          Experiment.FLUSH,
          Experiment.SCALING,
          Experiment.PARTITIONS,
          Experiment.IDLE,
          Experiment.PARKED,
          Experiment.TAIL,
          Experiment.START);
    }
  }
}
