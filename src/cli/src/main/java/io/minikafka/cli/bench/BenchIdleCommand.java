package io.minikafka.cli.bench;

import io.minikafka.bench.Experiment;
import io.minikafka.bench.Plan;
import io.minikafka.bench.load.IdleConnections;
import io.minikafka.bench.model.Point;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "idle",
    description = "Measure the cost of idle connections and waiting fetches.",
    footer = {
      "",
      "A separate process holds the idle connections, up to its open-file limit minus 1,000.",
      "",
      "Examples:",
      "  minikafka bench idle",
      "  minikafka bench idle --connections 5000 --busy 10"
    })
final class BenchIdleCommand extends BenchRun {
  private static final int MAX_CONNECTIONS = 1_000_000;
  private static final int MAX_BUSY = 1_000;

  @Option(
      names = "--connections",
      paramLabel = "N",
      description = "Idle connections, 1 to 1000000. Default: 10000.")
  @Nullable Integer connections;

  @Option(
      names = "--busy",
      paramLabel = "N",
      description = "Producing connections, 1 to 1000. Default: 100.")
  @Nullable Integer busy;

  BenchIdleCommand() {
    super(Experiment.IDLE, Experiment.PARKED);
  }

  @Override
  Plan plan(Experiment experiment) {
    Plan usual = super.plan(experiment);
    boolean isAsked = connections != null || busy != null;
    return isAsked && usual.points().getFirst() instanceof Point.Idle idle
        ? Plan.of(
            new Point.Idle(
                IdleConnections.most(
                    BenchOptions.count(
                        "--connections", connections, idle.connections(), MAX_CONNECTIONS)),
                BenchOptions.count("--busy", busy, idle.busy(), MAX_BUSY)))
        : usual;
  }
}
