package io.minikafka.cli.apply;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Orders the steps around changes of users' groups, so that a user never has access that neither
 * the old nor the new state gives, even if the command stops halfway.
 *
 * <p>A pruned allow that the user would gain is deleted before the groups change, and a new allow
 * that the user would have only with the old groups is created afterwards. Other allows keep their
 * place, so that none is deleted before its replacement exists.
 */
final class MembershipOrder {
  private final Set<Step> allows = new HashSet<>();
  private final Set<String> principalsWithDenies = new HashSet<>();
  private final List<Step> membershipChanges = new ArrayList<>();
  private final Set<String> prunedBefore = new HashSet<>();
  private final Set<String> createdAfter = new HashSet<>();

  /** Registers a step that creates or deletes an allow. */
  void onAllow(Step step) {
    allows.add(step);
  }

  /** Registers an existing or new deny. Call it before {@link #add}. */
  void onDeny(String principal) {
    principalsWithDenies.add(principal);
  }

  /** Adds a validated step. A user who is created or deleted has no groups on one side. */
  void add(Step step, List<String> oldGroups, List<String> newGroups) {
    membershipChanges.add(step);
    prunedBefore.addAll(gained(step.name(), oldGroups, newGroups));
    createdAfter.addAll(gained(step.name(), newGroups, oldGroups));
  }

  /** The principals whose allows can give the user more after such a change than before it. */
  private List<String> gained(String user, List<String> from, List<String> to) {
    boolean escapesDeny =
        from.stream()
            .anyMatch(
                group -> !to.contains(group) && principalsWithDenies.contains("Group:" + group));
    return Stream.concat(
            escapesDeny ? Stream.of("User:" + user, "User:*") : Stream.empty(),
            to.stream().filter(group -> escapesDeny || !from.contains(group)).map("Group:"::concat))
        .toList();
  }

  List<Step> merge(List<Step> changes, List<Step> deletions) {
    return Stream.of(
            changes.stream().filter(step -> !isAllowFor(createdAfter, step)),
            deletions.stream().filter(step -> isAllowFor(prunedBefore, step)),
            membershipChanges.stream(),
            changes.stream().filter(step -> isAllowFor(createdAfter, step)),
            deletions.stream().filter(step -> !isAllowFor(prunedBefore, step)))
        .flatMap(steps -> steps)
        .toList();
  }

  private boolean isAllowFor(Set<String> principals, Step step) {
    return allows.contains(step) && principals.contains(step.name());
  }
}
