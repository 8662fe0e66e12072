package io.minikafka.log.recoverypoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.minikafka.log.recoverypoint.OwnershipWorld.Bug;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Nothing is deleted that the owner's log or the latest recovery point needs. */
@Scaled
@Extended
class OwnershipSimulationTest {
  private static final int STEPS = 200;
  private static final Logger LOG = Logger.getLogger(BucketBackup.class.getPackageName());

  @BeforeAll
  static void silence() {
    LOG.setLevel(Level.OFF);
  }

  @AfterAll
  static void restoreLogging() {
    LOG.setLevel(null);
  }

  @Test
  void oneBrokerKeepsThePrefixThroughCrashesFailoversAndLatePuts() throws IOException {
    simulate(false, List.of("crash", "late request", "failover within a round", "deleted segment"));
  }

  @Test
  void copiesRestoresAndClaimsLeaveOneOwnerAndAWholeRecoveryPoint() throws IOException {
    simulate(
        true, List.of("copy", "restore", "failed restore", "claim", "deleted segment", "settled"));
  }

  @Test
  void deletionThatIgnoresTheRecoveryPointIsFound() throws IOException {
    expect(Bug.POINT_IGNORED, false, "the recovery point lacks");
  }

  @Test
  void deletionThatSkipsAnOfflinePartitionIsFound() throws IOException {
    expect(Bug.OFFLINE_PARTITION_SKIPPED, false, "lacks");
  }

  @Test
  void copiedDirectoryWithoutTheCheckIsFound() throws IOException {
    expect(Bug.COPY_UNCHECKED, true, "lacks");
  }

  @Test
  void latePutOverASingleOwnerObjectIsFound() throws IOException {
    expect(Bug.ONE_OWNER_OBJECT, false, "lost the prefix");
  }

  @Test
  void ownerKeysThatAreNotDurableAreFound() throws IOException {
    expect(Bug.KEYS_NOT_DURABLE, false, "lost the prefix");
  }

  private static void simulate(boolean rivals, List<String> events) throws IOException {
    Map<String, Integer> counts = new TreeMap<>();
    long first = Long.getLong("seed", 1);
    for (long seed = first; seed < first + Long.getLong("seeds", Scale.of(15, 2000)); seed++) {
      OwnershipWorld world = new OwnershipWorld(seed, rivals, Bug.NONE);
      assertEquals(Optional.empty(), world.run(STEPS), "seed " + seed);
      world.counts.forEach((event, count) -> counts.merge(event, count, Integer::sum));
    }
    System.out.println(counts);
    assertTrue(counts.keySet().containsAll(events), counts::toString);
  }

  private static void expect(Bug bug, boolean rivals, String violation) throws IOException {
    for (long seed = 1; seed <= 30; seed++) {
      if (new OwnershipWorld(seed, rivals, bug).run(STEPS).orElse("").contains(violation)) {
        return;
      }
    }
    fail(bug + " was not found");
  }
}
