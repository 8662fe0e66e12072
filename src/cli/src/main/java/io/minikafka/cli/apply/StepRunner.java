package io.minikafka.cli.apply;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/** Makes changes in order. Topic changes of one kind overlap, so that the broker is never idle. */
final class StepRunner {
  private static final int MAX_IN_FLIGHT = 8;

  record Failure(Step step, IOException cause) {}

  private record InFlight(Step step, CompletableFuture<Optional<Failure>> result) {}

  private StepRunner() {}

  /** Starts no step after it has seen a failure, and reports every step that succeeded. */
  static Optional<Failure> run(List<Step> steps, Consumer<Step> done) {
    Deque<Step> waiting = new ArrayDeque<>(steps);
    Deque<InFlight> inFlight = new ArrayDeque<>();
    List<Failure> failures = new ArrayList<>();
    try (var threads = Executors.newFixedThreadPool(MAX_IN_FLIGHT)) {
      while (!waiting.isEmpty() || !inFlight.isEmpty()) {
        while (!waiting.isEmpty() && mayStart(waiting.getFirst(), inFlight)) {
          Step step = waiting.remove();
          inFlight.add(
              new InFlight(step, CompletableFuture.supplyAsync(() -> send(step), threads)));
        }
        InFlight oldest = inFlight.remove();
        oldest.result.join().ifPresentOrElse(failures::add, () -> done.accept(oldest.step));
        if (!failures.isEmpty()) {
          waiting.clear();
        }
      }
    }
    return failures.stream().findFirst();
  }

  private static boolean mayStart(Step next, Deque<InFlight> inFlight) {
    return inFlight.size() < MAX_IN_FLIGHT
        && inFlight.stream().allMatch(other -> mayOverlap(next, other.step));
  }

  private static boolean mayOverlap(Step one, Step other) {
    return one.action() == other.action()
        && one.resource().equals("topic")
        && other.resource().equals("topic");
  }

  private static Optional<Failure> send(Step step) {
    try {
      step.call().send(false);
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(new Failure(step, e));
    }
  }
}
