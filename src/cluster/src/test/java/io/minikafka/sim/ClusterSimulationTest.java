package io.minikafka.sim;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.cluster.ledger.EarlyConfirmation;
import io.minikafka.disk.Disk;
import io.minikafka.disk.ForwardingDisk;
import io.minikafka.disk.Replication;
import io.minikafka.partition.Cleanup;
import io.minikafka.partition.CleanupPolicy;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.StoreSettings;
import io.minikafka.sim.ModelLog.End;
import io.minikafka.sim.Script.Step;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The log's simulation with a failover in place of every restart. After {@link End#KILL} the model
 * demands every record that was acknowledged or visible, whatever the flush policy.
 */
@Extended
class ClusterSimulationTest {
  private static final long SEED = 7;

  @Test
  void randomFailoversLoseNothing() {
    Seeds.each(
        12, seed -> new World(seed, new ClusterStack()).withKafkaBatches().run(Seeds.steps(400)));
  }

  @Test
  void transactionsStayAtomicThroughFailovers() {
    Seeds.each(
        2,
        seed ->
            assertTrue(
                new TransactionWorld(seed, new ClusterStack(), false).run().committed() > 0));
  }

  @ParameterizedTest
  @EnumSource(names = {"DELETE", "COMPACT"})
  void aCrashAtEveryEntryAndSnapshotStepLosesNothing(CleanupPolicy policy) {
    ClusterStack whole = crashEverywhere(policy, ClusterStack::new);
    for (String step : List.of("append", "compareAndSet", "list", "delete", "read")) {
      assertTrue(whole.steps.getOrDefault("after " + step, 0) >= 2, step + " in " + whole.steps);
    }
  }

  @Test
  void aCrashDuringTheFirstWritesLosesNothing() throws IOException {
    FirstWrites.crashEverywhere(SEED, ClusterStack::new);
    FirstWrites.crashEverywhere(SEED, ClusterStack::batched);
  }

  @Test
  void sharedAndOmittedFsyncsLoseNothing() {
    Seeds.each(
        3,
        seed -> new World(seed, ClusterStack.batched()).withKafkaBatches().run(Seeds.steps(400)));
    Seeds.each(
        1,
        seed ->
            assertTrue(
                new TransactionWorld(seed, ClusterStack.batched(), false)
                        .admittingBeforeFsync()
                        .run()
                        .committed()
                    > 0));
    crashEverywhere(CleanupPolicy.DELETE, ClusterStack::batched);
  }

  @Test
  void acknowledgingBeforeConfirmationIsFound() {
    assertLossIsFound(() -> new ClusterStack(EarlyConfirmation::of, disk -> disk));
  }

  @Test
  void aFlushPolicyOtherThanCommitIsFound() {
    assertLossIsFound(() -> new ClusterStack(ledgers -> ledgers, ClusterSimulationTest::disguised));
  }

  private static void assertLossIsFound(Supplier<ClusterStack> stack) {
    String found =
        assertThrows(AssertionError.class, () -> crashEverywhere(CleanupPolicy.DELETE, stack))
            .getMessage();
    assertTrue(found.matches("(?s).*(lost after|promised was|is used up).*"), found);
  }

  private static Disk disguised(Disk replicated) {
    return new ForwardingDisk(replicated) {
      @Override
      public Optional<Replication> replication() {
        return Optional.empty();
      }
    };
  }

  /**
   * Only the storage nodes survive a crash. Crashing just before each change to them tries every
   * state that they pass through, with all that was acknowledged in it.
   *
   * @return the stack of a run without a crash
   */
  private static ClusterStack crashEverywhere(CleanupPolicy policy, Supplier<ClusterStack> stack) {
    ClusterStack whole = stack.get();
    new World(SEED, whole).play(script(policy), Long.MAX_VALUE, End.KILL);
    for (long point : whole.changes) {
      new World(SEED, stack.get()).play(script(policy), point, End.KILL);
    }
    System.out.printf("%s: %d crash points%n", policy, whole.changes.size());
    return whole;
  }

  private static Script script(CleanupPolicy policy) {
    List<Step> steps = new ArrayList<>();
    for (int round = 0; round < 2; round++) {
      steps.addAll(List.of(Step.APPEND, Step.APPEND_OTHER, Step.SETTLE, Step.APPEND, Step.APPEND));
      steps.addAll(List.of(Step.SETTLE, Step.WAIT, Step.SETTLE));
      steps.add(round == 0 ? Step.TRIM : Step.RESTART);
    }
    steps.addAll(List.of(Step.WAIT, Step.SETTLE, Step.WAIT, Step.SETTLE, Step.APPEND, Step.SETTLE));
    Cleanup cleanup = new Cleanup(policy, 5_000, 0, 0);
    return new Script(
        new StoreSettings(1500, 3_000, 200, 6_000, -1, FlushPolicy.NONE, 500, cleanup, false),
        steps);
  }
}
