package io.minikafka.cli.apply;

import io.grpc.Status;
import io.minikafka.Counted;
import io.minikafka.cli.command.CallFailedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The validated steps that make the broker match the file, or the errors that prevent it. */
final class Plan {
  /** These concern the connection or the broker, and would repeat for every item. */
  private static final Set<Status.Code> FATAL =
      Set.of(
          Status.Code.UNAVAILABLE,
          Status.Code.DEADLINE_EXCEEDED,
          Status.Code.UNAUTHENTICATED,
          Status.Code.CANCELLED);

  private final PruneOptions prune;
  private final boolean allowDataLoss;
  private final List<Step> changes = new ArrayList<>();
  private final List<Step> deletions = new ArrayList<>();
  private final MembershipOrder memberships = new MembershipOrder();
  private final List<Step> last = new ArrayList<>();
  private final List<String> errors = new ArrayList<>();
  private final Set<String> warnings = new LinkedHashSet<>();
  private int takenWarnings;

  interface Check {
    void run() throws IOException;
  }

  Plan(PruneOptions prune, boolean allowDataLoss) {
    this.prune = prune;
    this.allowDataLoss = allowDataLoss;
  }

  /** Plans an item of the file. A failure becomes an error with the item's line. */
  void check(YamlValue item, Check check) throws CallFailedException {
    collectError(check, problem -> String.valueOf(item.error(problem).getMessage()));
  }

  /** Plans a deletion, which has no line. */
  void checkPruning(Check check) throws CallFailedException {
    collectError(check, problem -> prune.option() + ": " + problem);
  }

  private void collectError(Check check, Function<String, String> locate)
      throws CallFailedException {
    try {
      check.run();
    } catch (IOException e) {
      if (isFatal(e)) {
        throw (CallFailedException) e;
      }
      String message = String.valueOf(e.getMessage());
      errors.add(e instanceof LineException ? message : locate.apply(message));
    }
  }

  static boolean isFatal(IOException e) {
    return e instanceof CallFailedException call && FATAL.contains(call.code());
  }

  /** Returns the resources to delete among those that the file does not name. */
  <T> List<T> toPrune(
      String section, String resource, List<T> undeclared, Function<T, String> name) {
    List<T> left = new ArrayList<>(undeclared);
    List<String> unused = new ArrayList<>();
    for (String exclusion : prune.exclusions(section)) {
      Predicate<String> matches = PruneOptions.pattern(exclusion).asMatchPredicate();
      left.removeIf(one -> matches.test(name.apply(one)));
      if (undeclared.stream().map(name).noneMatch(matches)) {
        unused.add(exclusion);
      }
    }
    if (left.isEmpty()) {
      return List.of();
    }
    if (!prune.prunes(section)) {
      warn(
          "keeping %s that the file does not name; see %s"
              .formatted(Counted.of(left.size(), resource), prune.option()));
      return List.of();
    }
    unused.forEach(one -> warn("--prune-exclude '%s' keeps no %s".formatted(one, resource)));
    return List.copyOf(left);
  }

  void validateAndAdd(Step step) throws IOException {
    step.call().send(true);
    add(step);
  }

  /** Adds a step that the broker has validated. */
  void add(Step step) throws IOException {
    if (!allowDataLoss && !step.dataLoss().isEmpty()) {
      throw new IOException(
          "to %s, pass --allow-data-loss: %s"
              .formatted(step.title(), String.join(", ", step.dataLoss())));
    }
    (step.action() == Step.Action.DELETE ? deletions : changes).add(step);
  }

  /** Whether an earlier section has added this step. */
  boolean has(Step.Action action, String resource, String name) {
    return (action == Step.Action.DELETE ? deletions : changes)
        .stream()
            .anyMatch(step ->
                step.action() == action
                    && step.resource().equals(resource)
                    && step.name().equals(name));
  }

  MembershipOrder memberships() {
    return memberships;
  }

  /** Adds a validated step after which the caller's credentials no longer work. */
  void addLast(Step step) {
    last.add(step);
  }

  /** Ignores an empty text, which is how the broker reports no warning. Any thread. */
  synchronized void warn(String warning) {
    if (!warning.isEmpty()) {
      warnings.add("warning: " + warning);
    }
  }

  /** Deletions follow their replacements, except where {@link MembershipOrder} moves them. */
  List<Step> steps() {
    return Stream.concat(memberships.merge(changes, deletions).stream(), last.stream()).toList();
  }

  List<String> errors() {
    return errors.stream().distinct().toList();
  }

  /** The warnings since the last call. */
  synchronized List<String> takeWarnings() {
    List<String> added = warnings.stream().skip(takenWarnings).toList();
    takenWarnings = warnings.size();
    return added;
  }
}
