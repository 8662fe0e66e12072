package io.minikafka.sim;

import io.minikafka.suite.Extended;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import org.junit.jupiter.api.Test;

/**
 * Random lives of partitions agree with the model. {@code -Dseed=17} replays one, {@code
 * -Dseeds=1000} widens, {@code -Dsteps=5000} makes each longer.
 */
@Scaled
@Extended
class SimulationTest {
  private static final int STEPS = 400;

  @Test
  void localLogKeepsEveryInvariant() {
    Seeds.each(Scale.of(40, 3_000), seed -> new World(seed, Stack.local()).run(Seeds.steps(STEPS)));
  }

  @Test
  void aNewLogOpensEmptyIfOnlyALaterFileOfARefusedAppendSurvives() {
    new World(2319, Stack.local()).run(STEPS);
  }

  @Test
  void plainStoresKeepEveryInvariant() {
    Seeds.each(Scale.of(15, 1_000), seed -> new World(seed, Stack.plain()).run(Seeds.steps(STEPS)));
  }

  @Test
  void localLogWithKafkaBatchesMatchesTheModel() {
    Seeds.each(
        Scale.of(15, 1_000),
        seed -> new World(seed, Stack.local()).withKafkaBatches().run(Seeds.steps(STEPS)));
  }
}
