package io.minikafka.bucket.http;

import static io.minikafka.bucket.http.AddressWorld.Behavior.HEALTHY;
import static io.minikafka.bucket.http.AddressWorld.Behavior.SILENT;
import static io.minikafka.bucket.http.AddressWorld.Behavior.WRONG_RESPONSES;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.http.AddressWorld.Behavior;
import io.minikafka.bucket.http.AddressWorld.Result;
import io.minikafka.suite.Extended;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs {@link AddressChoice} for hours, with addresses of unequal speed. The paces and timeouts are
 * those of a cluster's log, and of its lease and registrations.
 */
@ParameterizedClass
@CsvSource({"200,10000", "1000,3000"})
@Extended
class AddressRecheckSimulationTest {
  private static final int MINUTE_MS = 60_000;
  private static final int HOUR_MS = 60 * MINUTE_MS;
  private static final int RECHECKS_PER_HOUR = 12;
  private static final int NEAR_MS = 40;
  private static final int DISTANT_MS = 167;
  private static final int SLOW_MS = 2_000;
  private static final List<Behavior> BOTH_HEALTHY = List.of(HEALTHY, HEALTHY);

  @Parameter(0)
  int everyMs;

  @Parameter(1)
  int timeoutMs;

  static Stream<Behavior> faults() {
    return Stream.of(Behavior.values()).filter(behavior -> !behavior.isHealthy());
  }

  @ParameterizedTest
  @MethodSource("faults")
  void returnsToTheNearAddressAfterEachOutage(Behavior fault) {
    AddressWorld world = start(NEAR_MS, DISTANT_MS);
    for (int outageMs : List.of(3_000, 4 * MINUTE_MS, HOUR_MS)) {
      assertEquals(1, world.run(List.of(fault, HEALTHY), outageMs).getLast().address());
      assertEquals(Set.of(0), usedAfter(7 * MINUTE_MS, world.run(BOTH_HEALTHY, HOUR_MS)));
    }
  }

  /** Late responses remove the slow address's mark, so its connections last for their minute. */
  @Test
  void returnsToTheNearAddressAfterItWasSlow() {
    AddressWorld world = start(NEAR_MS, DISTANT_MS);
    world.responseMs = List.of(SLOW_MS, DISTANT_MS);
    assertEquals(Set.of(1), usedAfter(MINUTE_MS, world.run(BOTH_HEALTHY, 2 * HOUR_MS)));
    world.responseMs = List.of(NEAR_MS, DISTANT_MS);
    assertEquals(Set.of(0), usedAfter(7 * MINUTE_MS, world.run(BOTH_HEALTHY, HOUR_MS)));
  }

  @Test
  void returnsToTheSecondAddressWhileTheFirstStaysDown() {
    AddressWorld world = start(NEAR_MS, NEAR_MS, DISTANT_MS);
    world.run(List.of(SILENT, WRONG_RESPONSES, HEALTHY), MINUTE_MS);
    List<Result> results = world.run(List.of(SILENT, HEALTHY, HEALTHY), 2 * HOUR_MS);
    assertEquals(Set.of(1), usedAfter(7 * MINUTE_MS, results));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void leavesASlowAddressLongAfterTheOthersOutage(int failed) {
    // At a faster pace, a second stall would start the trial whatever the mark.
    everyMs = SLOW_MS - 200;
    AddressWorld world = start(NEAR_MS, NEAR_MS);
    List<Behavior> outage = Arrays.asList(WRONG_RESPONSES, WRONG_RESPONSES);
    world.run(outage, 10_000);
    outage.set(1 - failed, HEALTHY);
    world.run(outage, 10_000);
    int slow = world.run(BOTH_HEALTHY, HOUR_MS).getLast().address();
    world.responseMs = slow == 0 ? List.of(SLOW_MS, NEAR_MS) : List.of(NEAR_MS, SLOW_MS);
    assertEquals(Set.of(1 - slow), usedAfter(MINUTE_MS, world.run(BOTH_HEALTHY, 2 * HOUR_MS)));
  }

  @ParameterizedTest
  @MethodSource("faults")
  void aLastingFaultCostsOnlyRechecks(Behavior fault) {
    AddressWorld world = start(NEAR_MS, DISTANT_MS);
    List<Result> results = world.run(List.of(fault, HEALTHY), 3 * HOUR_MS);
    assertEquals(Set.of(1), usedAfter(5_000, results));
    assertTrue(
        results.stream()
            .filter(one -> one.startMs() >= 5_000)
            .allMatch(one -> one.healthy() && one.endMs() - one.startMs() == DISTANT_MS));
    assertEquals(3 * RECHECKS_PER_HOUR - 1, world.rechecks);
  }

  /** A lease outlasts one failed renewal. */
  @Test
  void anAddressThatRefusesOnlyWritesCostsOneWriteForEachRecheck() {
    AddressWorld world = start(NEAR_MS, DISTANT_MS);
    world.onlyWritesFail = true;
    List<Behavior> behaviors = List.of(WRONG_RESPONSES, HEALTHY);
    world.run(behaviors, MINUTE_MS);
    long failed = world.run(behaviors, 3 * HOUR_MS).stream().filter(one -> !one.healthy()).count();
    assertTrue(failed <= world.rechecks, failed + " writes for " + world.rechecks + " rechecks");
  }

  @Test
  void aShuffledLookUpDoesNotLeadToTheDistantAddress() {
    AddressWorld world = start(NEAR_MS, DISTANT_MS);
    Random random = new Random(1);
    world.lookUp = () -> random.nextBoolean() ? world.addresses : world.addresses.reversed();
    assertEquals(Set.of(0), usedAfter(0, world.run(BOTH_HEALTHY, HOUR_MS)));
    assertEquals(0, world.rechecks);
    world.run(List.of(WRONG_RESPONSES, HEALTHY), 3_000);
    assertEquals(Set.of(0), usedAfter(7 * MINUTE_MS, world.run(BOTH_HEALTHY, 2 * HOUR_MS)));
    assertEquals(1, world.rechecks);
  }

  @Test
  void aSoleAddressIsNeverRechecked() {
    AddressWorld world = start(NEAR_MS);
    world.run(List.of(WRONG_RESPONSES), 3_000);
    world.run(List.of(HEALTHY), 2 * HOUR_MS);
    assertEquals(0, world.rechecks);
  }

  @Test
  void rotatingAddressesAreNeverRechecked() {
    AddressWorld world = start(NEAR_MS, NEAR_MS, NEAR_MS);
    var lookUps = new AtomicInteger();
    world.lookUp =
        () -> {
          List<InetAddress> all = new ArrayList<>(world.addresses);
          Collections.rotate(all, lookUps.incrementAndGet());
          return all.subList(0, 2);
        };
    for (int hour = 0; hour < 3; hour++) {
      world.run(List.of(WRONG_RESPONSES, WRONG_RESPONSES, HEALTHY), 2 * MINUTE_MS);
      world.run(Collections.nCopies(3, HEALTHY), HOUR_MS);
    }
    assertEquals(0, world.rechecks);
  }

  private AddressWorld start(Integer... responseMs) {
    var world = new AddressWorld(responseMs.length, everyMs, timeoutMs);
    world.responseMs = List.of(responseMs);
    world.maxAgeNanos = Connections.MAX_AGE_NANOS;
    world.run(Collections.nCopies(responseMs.length, HEALTHY), 2_000);
    return world;
  }

  private static Set<Integer> usedAfter(int ms, List<Result> results) {
    return results.stream()
        .filter(one -> one.startMs() >= ms)
        .map(Result::address)
        .collect(toSet());
  }
}
