package io.minikafka.broker.schedule;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.schedule.JobTable.Violation;
import io.minikafka.broker.schedule.ScheduleWorld.Coverage;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.PartitionStores;
import io.minikafka.partition.TransactionIndex;
import io.minikafka.partition.admin.LogMaintenance;
import io.minikafka.partition.admin.ObsoleteRecords;
import io.minikafka.record.BatchMarker;
import io.minikafka.sim.Seeds;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/**
 * Runs {@link ScheduleWorld} and {@link RecurringWorld}. Each negative control removes one
 * safeguard.
 */
@Scaled
@Extended
class ScheduleSimulationTest {
  @Test
  void acknowledgedJobsAreDeliveredOnTimeUnlessCancelled() {
    List<Coverage> runs = new ArrayList<>();
    Seeds.each(Scale.of(20, 500), seed -> runs.add(new ScheduleWorld(seed).run()));
    for (ToLongFunction<Coverage> count :
        List.<ToLongFunction<Coverage>>of(
            Coverage::delivered, Coverage::cancelled, Coverage::aborted, Coverage::compacted)) {
      assertTrue(runs.stream().mapToLong(count).sum() > 10L * runs.size(), runs::toString);
    }
    assertTrue(
        runs.stream().mapToLong(Coverage::changedByOperator).sum() > 10L * runs.size(),
        runs::toString);
    for (ToLongFunction<RefillCoverage> count :
        List.<ToLongFunction<RefillCoverage>>of(
            during -> during.cancellations,
            during -> during.replacements,
            during -> during.compactions,
            during -> during.deliveries)) {
      long sum = runs.stream().map(Coverage::refills).mapToLong(count).sum();
      assertTrue(sum > 3L * runs.size(), "too little happened during refills");
    }
  }

  @Test
  void noRunOfARecurringJobIsLostAndACancelledOneNeverRunsAgain() {
    Map<String, Long> counts = new HashMap<>();
    Seeds.each(
        Scale.of(20, 500),
        seed ->
            new RecurringWorld(seed).run().forEach((kind, n) -> counts.merge(kind, n, Long::sum)));
    for (String kind : List.of("runs", "registrations", "cancellations", "transactions")) {
      assertTrue(counts.get(kind) > 100, counts::toString);
    }
  }

  @Test
  void findsLostRunsIfARegistrationIgnoresAnOverdueJob() {
    assertRecurringFinds("lost", 1, world -> world.registersBlindly = true);
  }

  @Test
  void findsRunsOfCancelledJobsIfCommittedCancellationsAreSkipped() {
    Predicate<BatchMarker> all = _ -> true;
    UnaryOperator<PartitionStore> abortsAll =
        store -> withIndex(withIndex(store, "aborted", all), "hasAbortedFrom", true);
    assertRecurringFinds("cancelled", 25, world -> world.stores = changed(abortsAll));
  }

  @Test
  void findsLostRunsIfAbortedCancellationsCount() {
    assertRecurringFinds(
        "lost",
        1,
        world -> world.stores = changed(store -> withIndex(store, "hasAbortedFrom", false)));
  }

  @Test
  void findsEarlyJobsWithAClockThatIsAhead() {
    assertFinds("early", world -> world.clockErrorMs = 200);
  }

  @Test
  void findsDuplicatesIfAStopDoesNotWaitForTheMarks() {
    assertFinds("duplicate", 58, world -> world.awaitsLastStep = false);
  }

  @Test
  void findsAbortedJobsWithoutTheTransactionIndex() {
    assertFinds("aborted", changeStores(store -> withIndex(store, "hasAbortedFrom", false)));
  }

  @Test
  void findsLostJobsIfCompactionRemovesWaitingOnes() {
    ObsoleteRecords all = (_, _) -> true;
    UnaryOperator<LogMaintenance> overeager =
        real ->
            after(
                LogMaintenance.class,
                real,
                "compactObsolete",
                nothing -> {
                  real.compactObsolete(all);
                  return nothing;
                });
    assertFinds(
        "lost",
        changeStores(store ->
            after(
                PartitionStore.class,
                store,
                "maintenance",
                real -> overeager.apply((LogMaintenance) real))));
  }

  @Test
  void findsCancelledJobsIfCommittedCancellationsAreSkipped() {
    Predicate<BatchMarker> all = _ -> true;
    assertFinds("cancelled", 27, changeStores(store -> withIndex(store, "aborted", all)));
  }

  @Test
  void findsDeliveredJobsInAListThatIgnoresTheDelivery() {
    assertFinds("listed", world -> world.operatorSeesDelivery = false);
  }

  @Test
  void findsOverwrittenJobsIfAChangeSkipsNewerRecords() {
    assertFinds("lost", 40, world -> world.operator.skipsNewerRecords = true);
  }

  private static void assertFinds(String guarantee, Consumer<ScheduleWorld> fault) {
    assertFinds(guarantee, 1, fault);
  }

  /**
   * @param firstSeed one that has found a rare fault, which saves the search for it
   */
  private static void assertFinds(String guarantee, long firstSeed, Consumer<ScheduleWorld> fault) {
    assertSomeSeedFinds(
        guarantee,
        firstSeed,
        seed -> {
          var world = new ScheduleWorld(seed);
          fault.accept(world);
          world.run();
        });
  }

  private static void assertRecurringFinds(
      String guarantee, long firstSeed, Consumer<RecurringWorld> fault) {
    assertSomeSeedFinds(
        guarantee,
        firstSeed,
        seed -> {
          var world = new RecurringWorld(seed);
          fault.accept(world);
          world.run();
        });
  }

  private static void assertSomeSeedFinds(String guarantee, long firstSeed, LongConsumer run) {
    List<String> others = new ArrayList<>();
    for (long seed = firstSeed; seed < firstSeed + 100; seed++) {
      try {
        run.accept(seed);
      } catch (Violation found) {
        if (found.getMessage().startsWith(guarantee)) {
          return;
        }
        others.add(found.getMessage());
      }
    }
    throw new AssertionError("No seed found: " + guarantee + "; others: " + others);
  }

  private static Consumer<ScheduleWorld> changeStores(UnaryOperator<PartitionStore> change) {
    return world -> world.stores = changed(change);
  }

  private static UnaryOperator<PartitionStores> changed(UnaryOperator<PartitionStore> change) {
    return real ->
        after(PartitionStores.class, real, "open", store -> change.apply((PartitionStore) store));
  }

  private static PartitionStore withIndex(PartitionStore store, String method, Object result) {
    return after(
        PartitionStore.class,
        store,
        "transactions",
        index -> after(TransactionIndex.class, (TransactionIndex) index, method, _ -> result));
  }

  /** Changes the results of one method. */
  private static <T> T after(Class<T> type, T real, String name, UnaryOperator<Object> change) {
    return FaultyStores.around(
        type,
        real,
        (method, _, call) -> method.equals(name) ? change.apply(call.call()) : call.call());
  }
}
