package io.minikafka.it.week;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.suite.Chaos;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks docs/guarantees.md while an operator follows the manual, with security on and with every
 * {@link Client} running. A seed fixes the steps, but not their timing. A failed run keeps its
 * directory. These system properties shorten a run:
 *
 * <pre>
 * -Dweek.setups=SINGLE_WITH_BUCKET -Dweek.seeds=7 -Dweek.steps=4 -Dweek.only=UNDELETE,RESTORE
 * </pre>
 */
@Chaos
class OperatorWeekIT {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path root;

  private final Report report = new Report();

  static Stream<Arguments> runs() {
    List<Long> seeds = property("week.seeds", Long::valueOf, List.of(1L, 2L, 3L));
    return property("week.setups", Setup::valueOf, List.of(Setup.values())).stream()
        .flatMap(setup -> seeds.stream().map(seed -> Arguments.of(setup, seed)));
  }

  @ParameterizedTest(name = "{0}, seed {1}")
  @MethodSource("runs")
  @Timeout(3600)
  void theGuaranteesHold(Setup setup, long seed) throws Exception {
    Report.log("%s, seed %d, in %s".formatted(setup, seed, root));
    // Random's first values are alike for neighboring seeds.
    Random random = Random.from(new SplittableRandom(seed));
    List<Step> kinds =
        property("week.only", Step::valueOf, List.of(Step.values())).stream()
            .filter(step -> step.appliesTo(setup))
            .toList();
    List<Step> plan = Step.draw(kinds, Integer.getInteger("week.steps", 30), random);
    try (var deployment = new Deployment(setup, root);
        var steps = new Steps(deployment, deployment.install(), random, report)) {
      attempt("the week cannot continue", () -> run(steps, plan));
    }
    assertTrue(report.violations().isEmpty(), () -> String.join("\n", report.violations()));
  }

  private void run(Steps steps, List<Step> plan) throws Exception {
    steps.begin();
    int number = 0;
    for (Step step : plan) {
      report.beginStep("step " + ++number + ", " + step);
      attempt("step " + number + " failed", () -> steps.run(step));
      steps.awaitProgress();
      attempt("doctor fails after step " + number, steps::runDoctor);
    }
    report.beginStep("end");
    steps.end();
  }

  private void attempt(String summary, Executable action) throws InterruptedException {
    try {
      action.execute();
    } catch (InterruptedException timeout) {
      throw timeout;
    } catch (Throwable e) {
      report.violation(summary, e);
      e.printStackTrace(System.out);
    }
  }

  private static <T> List<T> property(String name, Function<String, T> parse, List<T> defaults) {
    String value = System.getProperty(name);
    return value == null ? defaults : Stream.of(value.split(",", -1)).map(parse).toList();
  }
}
