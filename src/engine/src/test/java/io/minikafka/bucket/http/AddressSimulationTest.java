package io.minikafka.bucket.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.http.AddressWorld.Behavior;
import io.minikafka.bucket.http.AddressWorld.Result;
import io.minikafka.suite.Extended;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs {@link AddressChoice} with every assignment of behaviors to two and three addresses. */
@Extended
class AddressSimulationTest {
  private static final int RECOVERY_MS = 10_000;
  private static final int RUN_MS = 60_000;

  /** The paces and timeouts are those of a cluster's log, and of its lease and registrations. */
  @ParameterizedTest
  @CsvSource({"2,200,10000", "2,1000,3000", "3,200,10000", "3,1000,3000"})
  void requestsKeepSucceedingWheneverOneAddressIsHealthy(int count, int everyMs, int timeoutMs) {
    for (List<Behavior> now : assignments(count)) {
      if (now.stream().noneMatch(Behavior::isHealthy)) {
        continue;
      }
      assertTrue(recovers(new AddressWorld(count, everyMs, timeoutMs), now), now::toString);
      for (List<Behavior> before : histories(now)) {
        var world = new AddressWorld(count, everyMs, timeoutMs);
        world.run(Collections.nCopies(count, Behavior.HEALTHY), 2_000);
        world.run(before, 12_000);
        assertTrue(recovers(world, now), () -> now + " after " + before);
      }
    }
  }

  @Test
  void theCheckFailsIfEveryResponseCountsAsASuccess() {
    var world = new AddressWorld(2, 200, 10_000);
    world.wrongResponse = AddressChoice.Outcome.WORKED;
    assertFalse(recovers(world, List.of(Behavior.WRONG_RESPONSES, Behavior.HEALTHY)));
  }

  /** A cluster repeats a stalled write after 400 ms. */
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = "HEALTHY|SINGLE_.*")
  void theFirstRepetitionOfAWriteAvoidsTheOnlyBadAddress(Behavior fault) {
    var world = new AddressWorld(3, 200, 10_000);
    world.run(Collections.nCopies(3, Behavior.HEALTHY), 2_000);
    List<Result> results = world.run(List.of(fault, Behavior.HEALTHY, Behavior.HEALTHY), RUN_MS);
    assertEquals(List.of(), misdirectedAfter(400, results));
  }

  /** A single delay may cost one trial of each other address, which lasts until it stalls. */
  private static boolean recovers(AddressWorld world, List<Behavior> behaviors) {
    List<Result> results = world.run(behaviors, RUN_MS);
    int trials = behaviors.contains(Behavior.SINGLE_DELAYS) ? behaviors.size() - 1 : 0;
    return results.stream().anyMatch(one -> one.healthy() && one.endMs() <= RECOVERY_MS)
        && misdirectedAfter(RECOVERY_MS, results).size() <= trials * world.requestsPerStall();
  }

  private static List<Result> misdirectedAfter(int ms, List<Result> results) {
    return results.stream().filter(one -> one.startMs() >= ms && !one.healthy()).toList();
  }

  /** Every assignment for two addresses. For three, the uniform ones and the moved faults. */
  private static List<List<Behavior>> histories(List<Behavior> now) {
    if (now.size() == 2) {
      return assignments(2);
    }
    List<List<Behavior>> histories = new ArrayList<>();
    Stream.of(Behavior.values()).forEach(all -> histories.add(List.of(all, all, all)));
    histories.add(List.of(now.get(1), now.get(2), now.get(0)));
    histories.add(List.of(now.get(2), now.get(0), now.get(1)));
    return histories;
  }

  private static List<List<Behavior>> assignments(int count) {
    if (count == 0) {
      return List.of(List.of());
    }
    List<List<Behavior>> all = new ArrayList<>();
    for (List<Behavior> others : assignments(count - 1)) {
      for (Behavior last : Behavior.values()) {
        all.add(Stream.concat(others.stream(), Stream.of(last)).toList());
      }
    }
    return List.copyOf(all);
  }
}
