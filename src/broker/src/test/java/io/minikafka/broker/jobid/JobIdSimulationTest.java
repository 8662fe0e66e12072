package io.minikafka.broker.jobid;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.minikafka.partition.Durability;
import io.minikafka.sim.Seeds;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Runs {@link IdWorld}. Each negative control removes one safeguard. */
@Scaled
@Extended
class JobIdSimulationTest {
  @Test
  void everyAcknowledgedJobHasARecordAndAnIdHasOnlyOne() {
    Map<String, Long> counts = new TreeMap<>();
    Seeds.each(
        Scale.of(10, 500),
        seed -> new IdWorld(seed).run().forEach((kind, n) -> counts.merge(kind, n, Long::sum)));
    System.out.println(counts);
    for (String kind :
        List.of(
            "stored",
            "duplicates",
            "reused after an hour",
            "failed appends",
            "failed reads",
            "disconnects",
            "copies",
            "crashes",
            "deletions",
            "deleted topics",
            "repairs",
            "restores")) {
      assertTrue(counts.getOrDefault(kind, 0L) > 3, () -> kind + " in " + counts);
    }
  }

  @Test
  void findsLostJobsIfATableIsBelievedWithoutARead() {
    assertFinds("lost", world -> world.trustsMemory = true);
  }

  @Test
  void findsLostJobsIfAppendsAreNotDurable() {
    assertFinds("lost", world -> world.durability = Durability.WRITTEN);
  }

  @Test
  void findsSwallowedJobsIfCopiesCount() {
    assertFinds("swallowed", world -> world.copiesGetNewChecks = true);
  }

  @Test
  void findsSecondRecordsWithoutClaims() {
    assertFinds("twice", world -> world.sharesClaims = false);
  }

  @Test
  void findsSecondRecordsIfTheTableIsTooSmall() {
    assertFinds("twice", world -> world.capacity = 5);
  }

  private static void assertFinds(String fault, Consumer<IdWorld> control) {
    for (int seed = 1; seed <= 20; seed++) {
      var world = new IdWorld(seed);
      control.accept(world);
      try {
        world.run();
      } catch (AssertionError e) {
        if (String.valueOf(e.getMessage()).startsWith(fault)) {
          return;
        }
      }
    }
    fail("no seed has found a job that is " + fault);
  }
}
