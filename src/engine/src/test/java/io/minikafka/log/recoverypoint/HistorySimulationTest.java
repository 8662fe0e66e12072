package io.minikafka.log.recoverypoint;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.minikafka.log.recoverypoint.HistoryWorld.Bug;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Every listed point restores exactly what it claims, and every mistake can be undone for a week.
 */
@Scaled
@Extended
class HistorySimulationTest {
  private static final int STEPS = 150;
  private static final Logger LOG = Logger.getLogger("io.minikafka.log");

  @BeforeAll
  static void silence() {
    LOG.setLevel(Level.OFF);
  }

  @AfterAll
  static void restoreLogging() {
    LOG.setLevel(null);
  }

  @Test
  void everyListedPointRestoresWhatItClaims() {
    Map<String, Integer> counts = new TreeMap<>();
    long first = Long.getLong("seed", 1);
    for (long seed = first; seed < first + Long.getLong("seeds", Scale.of(6, 500)); seed++) {
      HistoryWorld world = new HistoryWorld(seed, Bug.NONE);
      assertDoesNotThrow(() -> world.run(STEPS), "seed " + seed);
      world.counts.forEach((event, count) -> counts.merge(event, count, Integer::sum));
    }
    System.out.println(counts);
    assertTrue(
        counts
            .keySet()
            .containsAll(
                List.of(
                    "removed file",
                    "corrupt file",
                    "lost checkpoint",
                    "deleted topic",
                    "deleted records",
                    "lowered retention",
                    "clock jump",
                    "expired segment",
                    "expired partition",
                    "refused restore")),
        counts::toString);
  }

  @Test
  void otherCorruptionDoesNotHideALostEnd() throws IOException {
    new HistoryWorld(428, Bug.NONE).run(STEPS);
  }

  @ParameterizedTest
  @CsvSource({
    "DAMAGE_UNREPORTED, a point restores other records",
    "SEGMENTS_NOT_INDEXED, does not exist",
    "AGES_BY_WALL_CLOCK, a mistake cannot be undone",
    "DELETION_UNNOTICED, a mistake cannot be undone",
    "EXPIRES_EARLY, a record expired early"
  })
  void aNegativeControlFails(Bug bug, String violation) {
    List<String> others = new ArrayList<>();
    for (long seed = 1; seed <= 20; seed++) {
      try {
        new HistoryWorld(seed, bug).run(STEPS);
      } catch (AssertionError | IOException | ClassCastException e) {
        if (e.toString().contains(violation)) {
          return;
        }
        others.add(e.toString());
      }
    }
    fail("%s was not found, but %s".formatted(bug, others));
  }
}
