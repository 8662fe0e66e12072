package io.minikafka.cli.bench;

import io.minikafka.bench.Axes;
import io.minikafka.bench.Bench;
import io.minikafka.bench.Experiment;
import io.minikafka.bench.Plan;
import io.minikafka.bench.model.Conditions;
import io.minikafka.bench.model.Effort;
import io.minikafka.bench.output.HistogramFile;
import io.minikafka.bench.output.RowFile;
import io.minikafka.bench.process.Programs;
import io.minikafka.bench.process.Target;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * What the commands that measure do: plan, find or start a broker, measure, tell where rows are.
 */
@Command(mixinStandardHelpOptions = true, sortOptions = false)
abstract class BenchRun implements Callable<Integer> {
  @Mixin BenchOptions options;
  @Spec CommandSpec spec;

  private final List<Experiment> experiments;

  BenchRun(Experiment... experiments) {
    this.experiments = List.of(experiments);
  }

  /** What the options say of the axes. */
  Axes given() {
    return Experiment.nothing();
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Effort effort;
    Plan plan;
    try {
      effort = options.effort();
      plan = Plan.together(experiments.stream().map(this::plan).toList());
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()));
    }
    if (plan.points().isEmpty()) {
      throw new ParameterException(
          spec.commandLine(), "nothing to measure: " + plan.leftOut().getFirst());
    }
    InstantSource clock = InstantSource.system();
    Conditions conditions =
        Conditions.of(
            clock.instant().truncatedTo(ChronoUnit.SECONDS).toString(), effort, revision());
    String summary;
    RowFile rows = RowFile.open(options.out);
    try (HistogramFile samples = HistogramFile.open(options.out);
        BenchTarget target = BenchTarget.of(plan, options, spec)) {
      BenchOutput output = new BenchOutput(spec.commandLine().getErr(), rows, samples, clock);
      Optional<Target> broker = target.target();
      Optional<Programs> programs = target.programs();
      new Bench(effort, conditions, clock, broker, programs, options.dataDir(), output)
          .run(plan.points());
      summary = output.summary(options.out);
    }
    plan.leftOut().forEach(point -> spec.commandLine().getErr().println("skipped: " + point));
    spec.commandLine().getErr().println(summary);
    return 0;
  }

  /** What is measured of one of them. */
  Plan plan(Experiment experiment) {
    Axes all = options.quick ? experiment.quick() : experiment.full();
    return Plan.of(experiment, all.or(given()), options.quick);
  }

  private String revision() {
    if (options.revision != null) {
      return options.revision;
    }
    return Conditions.revisionAt(ProgramFile.find().map(Path::getParent).orElse(Path.of(".")));
  }
}
