package io.minikafka.broker.health;

import io.minikafka.Timers;
import io.minikafka.result.Result;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Collects concurrent checks, so that one that fails or stalls hides no other. One thread adds. */
final class CheckRun {
  private static final System.Logger LOG = System.getLogger(CheckRun.class.getName());

  private final Map<Check, CompletableFuture<List<Finding>>> checks = new TreeMap<>();

  void add(Check check, CompletableFuture<Result<List<Finding>>> running) {
    checks.put(
        check,
        running
            .thenApply(result ->
                switch (result) {
                  case Result.Done<List<Finding>>(var found) -> found;
                  case Result.Refused<List<Finding>>(var refusal) ->
                      List.of(check.unchecked(refusal.message()));
                })
            .exceptionally(failure -> {
              LOG.log(System.Logger.Level.ERROR, "The check '" + check.id() + "' failed", failure);
              return List.of(check.unchecked("internal error; see the broker's log"));
            }));
  }

  CompletableFuture<HealthReport> report(Timers timers, Duration timeout) {
    Timers.Timer timer =
        timers.after(
            timeout.toNanos(),
            () ->
                checks.forEach(
                    (check, result) -> result.complete(List.of(timedOut(check, timeout)))));
    return CompletableFuture.allOf(checks.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> {
          timer.cancel();
          return new HealthReport(
              checks.values().stream()
                  .flatMap(result -> result.join().stream())
                  .sorted(Comparator.comparing(Finding::severity))
                  .toList(),
              checks.entrySet().stream()
                  .filter(one -> one.getValue().join().isEmpty())
                  .map(Map.Entry::getKey)
                  .toList());
        });
  }

  /** A broker or cluster that cannot even report its state is broken. */
  private static Finding timedOut(Check check, Duration timeout) {
    String reason = "no response within %d s".formatted(timeout.toSeconds());
    return switch (check) {
      case BROKER ->
          check
              .broken(
                  "The broker or its group coordinator has stalled: " + reason,
                  "Check its disk and its CPU.")
              .see("recover/alerts.md#minikafkafsyncslow");
      case CLUSTER -> check.broken("Cluster: " + reason, "Run 'minikafka cluster status'.");
      default -> check.unchecked(reason);
    };
  }
}
