package io.minikafka.broker.deadletter;

import static io.minikafka.app.EngineBench.await;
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
import io.minikafka.suite.Extended;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** No job that a rule of {@code retention.finished.ms} protects is deleted, and all others are. */
@Extended
@Scaled
@Timeout(180)
class FinishedJobSimulationTest {
  /** Sends six jobs to the newest partition, waits two days, fails all, and resets to the end. */
  private static final RandomGenerator LAST_CHOICE =
      new RandomGenerator() {
        @Override
        public long nextLong() {
          return 0;
        }

        @Override
        public int nextInt(int bound) {
          return bound - 1;
        }
      };

  @TempDir Path root;

  static LongStream seeds() {
    Long seed = Long.getLong("seed");
    return seed != null
        ? LongStream.of(seed)
        : LongStream.range(0, Integer.getInteger("seeds", Scale.of(1, 12)));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void onlyUnprotectedJobsAreDeleted(long seed) throws Exception {
    List<Step> steps = new ArrayList<>(List.of(Step.values()));
    for (int i = 0; i < 4; i++) {
      steps.addAll(List.of(SEND, FINISH, WAIT));
    }
    try (var simulation =
        new FinishedJobSimulation(root, new Random(seed), UnaryOperator.identity())) {
      simulation.run(steps, Scale.of(60, 120));
      simulation.requireEmptyInTheEnd();
    }
  }

  /**
   * Nothing here is random, and the last step repeats until the loss, so no interleaving can hide
   * it. {@link FinishedJobRetentionTest} has the case of a corrupt offsets log.
   */
  @ParameterizedTest
  @EnumSource(value = Reason.class, mode = EnumSource.Mode.EXCLUDE, names = "CORRUPT_OFFSETS")
  void withoutAnyOneRuleAJobIsLost(Reason rule) throws Exception {
    List<Step> steps =
        switch (rule) {
          case NO_QUEUE -> List.of(DELETE_QUEUE, SEND, WAIT, WAIT, READ);
          case UNFINISHED -> List.of(SEND, WAIT, WAIT, RETRY_OR_SNOOZE);
          case UNREAD -> List.of(READ, SEND, WAIT, WAIT, FINISH);
          case NO_WORKER_YET -> List.of(NEW_GROUP_BY_RESET, SEND, WAIT, WAIT, FINISH);
          case NOT_STARTED -> List.of(READ, ADD_PARTITION, SEND, WAIT, WAIT, FINISH);
          case FAILED -> List.of(SEND, WAIT, WAIT, FAIL);
          case NO_COPIES -> List.of(DELETE_QUEUE, NEW_QUEUE_WITHOUT_COPIES, SEND, WAIT, WAIT, FAIL);
          case UNDO -> List.of(SEND, WAIT, WAIT, RESET);
          case CORRUPT_OFFSETS -> throw new AssertionError();
        };
    UnaryOperator<List<Need>> rules =
        needs -> needs.stream().map(need -> need.reason() == rule ? lifted(need) : need).toList();
    try (var simulation = new FinishedJobSimulation(root, LAST_CHOICE, rules)) {
      assertThrows(
          LostJob.class,
          () -> {
            for (Step step : steps) {
              simulation.run(step);
            }
            await(() -> {
              simulation.run(steps.getLast());
              return false;
            });
          });
    }
  }

  private static Need lifted(Need need) {
    return new Need(need.partition(), Long.MAX_VALUE, need.reason(), need.group(), need.untilMs());
  }
}
