package io.minikafka.cli.apply;

import io.minikafka.admin.v1.Acl;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Orders the steps around changes of users and their groups, so that a user never has access that
 * neither the old nor the new state gives, even if the command stops halfway.
 *
 * <p>A pruned allow that the user would gain is deleted before the groups change, and a new allow
 * that the user would have only with the old groups is created afterwards. Other allows keep their
 * place, so that none is deleted before its replacement exists. In permissive mode a resource
 * without ACLs is open, so the resource of each moved allow has a placeholder ACL meanwhile.
 */
final class MembershipOrder {
  private final Map<Step, Acl> allows = new LinkedHashMap<>();
  private final Set<String> principalsWithDenies = new HashSet<>();
  private final List<Step> membershipChanges = new ArrayList<>();
  private final Set<String> prunedBefore = new HashSet<>();
  private final Set<String> createdAfter = new HashSet<>();
  private final List<Step> placeholderCreations = new ArrayList<>();
  private final List<Step> placeholderDeletions = new ArrayList<>();

  /** Registers a step that creates or deletes an allow. */
  void onAllow(Step step, Acl acl) {
    allows.put(step, acl);
  }

  /** Registers an existing or new deny. Call it before {@link #add}. */
  void onDeny(String principal) {
    principalsWithDenies.add(principal);
  }

  /** Adds a validated step. A user who is created or deleted has no groups on one side. */
  void add(Step step, List<String> oldGroups, List<String> newGroups) {
    membershipChanges.add(step);
    prunedBefore.addAll(
        gained(step.name(), step.action() == Step.Action.CREATE, oldGroups, newGroups));
    createdAfter.addAll(
        gained(step.name(), step.action() == Step.Action.DELETE, newGroups, oldGroups));
  }

  /** The allows that are pruned early or created late. Call it after the last {@link #add}. */
  List<Acl> movedAllows() {
    return allows.entrySet().stream()
        .filter(allow ->
            isAllowFor(
                allow.getKey().action() == Step.Action.DELETE ? prunedBefore : createdAfter,
                allow.getKey()))
        .map(Map.Entry::getValue)
        .toList();
  }

  void addPlaceholder(Step creation, Step deletion) {
    placeholderCreations.add(creation);
    placeholderDeletions.add(deletion);
  }

  /** The principals whose allows can give the user more after such a change than before it. */
  private List<String> gained(String user, boolean isNew, List<String> from, List<String> to) {
    boolean gainsAll =
        isNew
            || from.stream()
                .anyMatch(group ->
                    !to.contains(group) && principalsWithDenies.contains("Group:" + group));
    return Stream.concat(
            gainsAll ? Stream.of("User:" + user, "User:*") : Stream.empty(),
            to.stream().filter(group -> gainsAll || !from.contains(group)).map("Group:"::concat))
        .toList();
  }

  List<Step> merge(List<Step> changes, List<Step> deletions) {
    return Stream.of(
            changes.stream().filter(step -> !isAllowFor(createdAfter, step)),
            placeholderCreations.stream(),
            deletions.stream().filter(step -> isAllowFor(prunedBefore, step)),
            membershipChanges.stream(),
            changes.stream().filter(step -> isAllowFor(createdAfter, step)),
            deletions.stream().filter(step -> !isAllowFor(prunedBefore, step)),
            placeholderDeletions.stream())
        .flatMap(steps -> steps)
        .toList();
  }

  private boolean isAllowFor(Set<String> principals, Step step) {
    return allows.containsKey(step) && principals.contains(step.name());
  }
}
