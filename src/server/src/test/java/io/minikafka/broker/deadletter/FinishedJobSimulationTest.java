package io.minikafka.broker.deadletter;

import static io.minikafka.broker.deadletter.FinishedJobSimulation.Step.ADD_PARTITION;
import static io.minikafka.broker.deadletter.FinishedJobSimulation.Step.DELETE_QUEUE;
import static io.minikafka.broker.deadletter.FinishedJobSimulation.Step.FAIL;
import static io.minikafka.broker.deadletter.FinishedJobSimulation.Step.FINISH;
import static io.minikafka.broker.deadletter.FinishedJobSimulation.Step.NEW_GROUP_BY_RESET;
import static io.minikafka.broker.deadletter.FinishedJobSimulation.Step.NEW_QUEUE_WITHOUT_COPIES;
import static io.minikafka.broker.deadletter.FinishedJobSimulation.Step.READ;
import static io.minikafka.broker.deadletter.FinishedJobSimulation.Step.RESET;
import static io.minikafka.broker.deadletter.FinishedJobSimulation.Step.RETRY_OR_SNOOZE;
import static io.minikafka.broker.deadletter.FinishedJobSimulation.Step.SEND;
import static io.minikafka.broker.deadletter.FinishedJobSimulation.Step.WAIT;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.minikafka.broker.deadletter.FinishedJobSimulation.LostJob;
import io.minikafka.broker.deadletter.FinishedJobSimulation.Step;
import io.minikafka.group.NeededOffsets.Need;
import io.minikafka.group.NeededOffsets.Reason;
import io.minikafka.suite.Slow;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** No job that a rule of {@code retention.finished.ms} protects is deleted, and all others are. */
@Slow
@Timeout(180)
class FinishedJobSimulationTest {
  @TempDir Path root;

  static LongStream seeds() {
    Long seed = Long.getLong("seed");
    return seed != null ? LongStream.of(seed) : LongStream.range(0, Long.getLong("seeds", 4));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void onlyUnprotectedJobsAreDeleted(long seed) throws Exception {
    List<Step> steps = new ArrayList<>(List.of(Step.values()));
    for (int i = 0; i < 4; i++) {
      steps.addAll(List.of(SEND, FINISH, WAIT));
    }
    try (var simulation = new FinishedJobSimulation(root, seed, UnaryOperator.identity())) {
      simulation.run(steps, 120);
      simulation.requireEmptyInTheEnd();
    }
  }

  /** {@link FinishedJobRetentionTest} has the case of a corrupt offsets log. */
  @ParameterizedTest
  @EnumSource(value = Reason.class, mode = EnumSource.Mode.EXCLUDE, names = "CORRUPT_OFFSETS")
  void withoutAnyOneRuleAJobIsLost(Reason rule) {
    List<Step> opening =
        switch (rule) {
          case NO_QUEUE -> List.of(DELETE_QUEUE, SEND, READ);
          case UNFINISHED -> List.of(SEND, RETRY_OR_SNOOZE);
          case UNREAD -> List.of(READ, SEND, FINISH);
          case NO_WORKER_YET -> List.of(NEW_GROUP_BY_RESET, SEND, FINISH);
          case NOT_STARTED -> List.of(READ, ADD_PARTITION, SEND, SEND, SEND, SEND, FINISH);
          case FAILED -> List.of(SEND, SEND, FAIL);
          case NO_COPIES -> List.of(DELETE_QUEUE, NEW_QUEUE_WITHOUT_COPIES, SEND, SEND, FAIL);
          case UNDO -> List.of(SEND, WAIT, WAIT, RESET);
          case CORRUPT_OFFSETS -> throw new AssertionError();
        };
    UnaryOperator<List<Need>> rules =
        needs -> needs.stream().map(need -> need.reason() == rule ? lifted(need) : need).toList();
    assertThrows(
        LostJob.class,
        () -> {
          for (int seed = 0; seed < 10; seed++) {
            try (var simulation = new FinishedJobSimulation(root.resolve("" + seed), seed, rules)) {
              for (Step step : opening) {
                simulation.run(List.of(step), 1);
              }
              simulation.run(List.of(WAIT), 4);
            }
          }
        });
  }

  private static Need lifted(Need need) {
    return new Need(need.partition(), Long.MAX_VALUE, need.reason(), need.group(), need.untilMs());
  }
}
