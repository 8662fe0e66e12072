package io.minikafka.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.TransactionIndex;
import io.minikafka.record.BatchMarker;
import io.minikafka.sim.TransactionWorld.Coverage;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Runs {@link TransactionWorld}. Each negative control removes one safeguard. */
@Scaled
@Extended
class TransactionSimulationTest {
  @Test
  void aCoordinatorWhoseLoadThrowsWaitsBeforeItRetries() {
    assertTrue(new TransactionWorld(42, Stack.local(), false).run().committed() > 0);
  }

  @Test
  void transactionsAreAtomicDurableAndWrittenOnce() {
    List<Coverage> runs = new ArrayList<>();
    Seeds.each(
        Scale.of(12, 200),
        seed -> runs.add(new TransactionWorld(seed, Stack.local(), false).run()));
    var total =
        new Coverage(
            runs.stream().mapToLong(Coverage::committed).sum(),
            runs.stream().mapToLong(Coverage::aborted).sum(),
            runs.stream().mapToLong(Coverage::compactedRecords).sum());
    System.out.println(total);
    assertTrue(
        Math.min(total.committed(), Math.min(total.aborted(), total.compactedRecords()))
            > 5L * runs.size(),
        total::toString);
  }

  @Test
  void findsAbortedReadsWithoutTheIndex() {
    assertFinds("aborted read", indexDenies("hasAbortedFrom"), false);
  }

  @Test
  void findsAbortedReadsWhenRequestsAreDelayedWithoutEpochBumps() {
    assertFinds("aborted read", store -> store, true);
  }

  @Test
  void findsPartialCommitsWhenTransactionsOutliveTheirUnflushedRecords() {
    assertFinds("partial commit", indexDenies("mayHaveLostWrites"), false);
  }

  @Test
  void findsDuplicatesWithoutSequenceChecks() {
    assertFinds(
        "duplicate",
        store -> override(PartitionStore.class, store, "producers", Optional.empty()),
        false);
  }

  @Test
  void findsLostWritesWhenAnAbortHidesOtherTransactions() {
    Predicate<BatchMarker> all = _ -> true;
    assertFinds("lost write", indexReturns("aborted", all), false);
  }

  private static void assertFinds(
      String violation, UnaryOperator<PartitionStore> fault, boolean delaysOldProtocol) {
    List<String> others = new ArrayList<>();
    for (long seed = 1; seed <= 100; seed++) {
      try {
        new TransactionWorld(seed, ChangedStores.stack(Stack.local(), fault), delaysOldProtocol)
            .run();
      } catch (Violation found) {
        if (found.getMessage().startsWith(violation)) {
          return;
        }
        others.add(found.getMessage());
      }
    }
    throw new AssertionError("No seed found: " + violation + "; others: " + others);
  }

  private static UnaryOperator<PartitionStore> indexDenies(String method) {
    return indexReturns(method, false);
  }

  private static UnaryOperator<PartitionStore> indexReturns(String method, Object result) {
    return store ->
        override(
            PartitionStore.class,
            store,
            "transactions",
            override(TransactionIndex.class, store.transactions(), method, result));
  }

  private static <T> T override(Class<T> type, T real, String name, Object result) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              try {
                return method.getName().equals(name) ? result : method.invoke(real, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }
}
