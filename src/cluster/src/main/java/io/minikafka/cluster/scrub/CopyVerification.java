package io.minikafka.cluster.scrub;

import io.minikafka.StoredCopies;
import io.minikafka.StoredCopies.Finding;
import io.minikafka.StoredCopies.Outcome;
import io.minikafka.StoredCopies.Step;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The storage nodes' part of {@code log verify}: checks some ledgers, then repairs them once. */
final class CopyVerification implements StoredCopies.Verification {
  private final ReplicaLedgers replica;
  private final NavigableSet<Long> remaining;
  private final Supplier<CompletableFuture<Map<Long, String>>> repair;
  private final Map<Long, String> problems = new LinkedHashMap<>();
  private @Nullable LedgerCheck check;

  /**
   * @param repair runs a {@link LedgerRepair}
   */
  CopyVerification(
      ReplicaLedgers replica,
      NavigableSet<Long> ledgers,
      Supplier<CompletableFuture<Map<Long, String>>> repair) {
    this.replica = replica;
    this.remaining = ledgers;
    this.repair = repair;
  }

  @Override
  public CompletableFuture<Step> step() {
    if (!remaining.isEmpty()) {
      return CompletableFuture.completedFuture(read());
    }
    return problems.isEmpty()
        ? CompletableFuture.completedFuture(new Step(0, List.of(), true))
        : repair.get().exceptionally(this::allFailed).thenApply(this::outcomes);
  }

  private Step read() {
    LedgerCheck current = check == null ? new LedgerCheck(replica, remaining.first(), 0) : check;
    check = current;
    long bytes = 0;
    List<Finding> found = new ArrayList<>();
    try {
      bytes = current.step();
    } catch (IOException e) {
      found.add(new Finding(current.ledger(), Outcome.UNCHECKED, String.valueOf(e.getMessage())));
    }
    if (current.isDone() || !found.isEmpty()) {
      current.problem().ifPresent(problem -> problems.put(current.ledger(), problem));
      remaining.removeFirst();
      check = null;
    }
    return new Step(bytes, found, false);
  }

  private Map<Long, String> allFailed(Throwable cause) {
    Map<Long, String> failures = new LinkedHashMap<>(problems);
    failures.replaceAll((_, _) -> String.valueOf(cause.getMessage()));
    return failures;
  }

  private Step outcomes(Map<Long, String> failures) {
    List<Finding> found = new ArrayList<>();
    problems.forEach((ledger, problem) ->
        found.add(
            failures.containsKey(ledger)
                ? new Finding(ledger, Outcome.UNREPAIRED, problem + "; " + failures.get(ledger))
                : new Finding(ledger, Outcome.REPAIRED, problem)));
    return new Step(0, found, true);
  }
}
