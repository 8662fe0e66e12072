package io.minikafka.group;

import io.minikafka.PartitionId;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.result.GroupNews;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.result.GroupResult.FetchedOffset;
import io.minikafka.result.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Deletes groups and committed offsets, on request or when they expire. */
final class DeletionRules {
  private final EventContext context;
  private final GroupLimits limits;

  DeletionRules(EventContext context) {
    this.context = context;
    this.limits = context.table.limits;
  }

  void on(GroupEvent.DeleteOffsets delete) {
    Optional<Group> found = unused(delete.ticket(), delete.group());
    if (found.isEmpty()) {
      return;
    }
    Group group = found.get();
    List<FetchedOffset> previous =
        delete.partitions().isEmpty()
            ? group.offsets.fetchAll()
            : group.offsets.fetch(delete.partitions());
    if (Checks.refused(context, delete.ticket(), check(group, previous, delete.expectedDigest()))) {
      return;
    }
    if (!delete.validateOnly()) {
      group.deleteOffsets(context, group.offsets.select(delete.partitions()));
    }
    context.answer(delete.ticket(), new GroupResult.OffsetsSet(group.generation(), previous));
  }

  void on(GroupEvent.DeleteGroup delete) {
    Optional<Group> found = unused(delete.ticket(), delete.group());
    if (found.isEmpty()) {
      return;
    }
    Group group = found.get();
    List<FetchedOffset> previous = group.offsets.fetchAll();
    if (Checks.refused(context, delete.ticket(), check(group, previous, delete.expectedDigest()))) {
      return;
    }
    if (!delete.validateOnly()) {
      group.delete(context);
    }
    context.answer(delete.ticket(), new GroupResult.OffsetsSet(group.generation(), previous));
  }

  private static Optional<GroupResult.Refused> check(
      Group group, List<FetchedOffset> offsets, String expectedDigest) {
    if (expectedDigest.isEmpty() || expectedDigest.equals(OffsetsDigest.of(offsets))) {
      return Optional.empty();
    }
    var moved = Refusal.sincePreview("the offsets of group %s have moved".formatted(group.name));
    return Checks.refuse(moved.error(), moved.message());
  }

  void on(GroupEvent.Sweep sweep) {
    new TransactionRules(context).lifecycle().sweep();
    for (Group group : List.copyOf(context.table.groups.values())) {
      group.offsets.failed.removeBelow(context, sweep.starts());
      if (!mayExpire(group)) {
        continue;
      }
      List<PartitionId> withHistory = new ArrayList<>();
      for (PartitionId partition : List.copyOf(group.offsets.commits.keySet())) {
        CommittedOffset commit = group.offsets.stored(partition).orElseThrow();
        if (hasExpired(group, partition, sweep)) {
          if (isOfNothing(commit.offset(), partition, sweep)) {
            group.offsets.delete(context, partition);
          } else {
            withHistory.add(partition);
          }
          context.tell(
              new GroupNews.OffsetExpired(
                  group.name, context.table.topics.nameOf(partition), partition, commit.offset()));
        }
      }
      group.deleteOffsets(context, withHistory);
      if (group.offsets.commits.isEmpty()
          && context.wallMs - group.saved.emptySinceMs() >= limits.maxSessionMs()) {
        group.delete(context);
      }
    }
  }

  long countExpired(GroupEvent.Sweep sweep) {
    return context.table.groups.values().stream()
        .filter(this::mayExpire)
        .mapToLong(group ->
            group.offsets.commits.keySet().stream()
                .filter(partition -> hasExpired(group, partition, sweep))
                .count())
        .sum();
  }

  private boolean mayExpire(Group group) {
    // As in Kafka. Without its offsets, a share group would skip the records that wait for it.
    boolean keepsOffsets = group.isShareGroup() && !group.offsets.commits.isEmpty();
    return !keepsOffsets
        && !context.table.config(group.name).isPaused()
        && !group.isInUse()
        && context.table.transactions.ofGroup(group.name).isEmpty();
  }

  private boolean hasExpired(Group group, PartitionId partition, GroupEvent.Sweep sweep) {
    CommittedOffset commit = group.offsets.stored(partition).orElseThrow();
    long sinceMs = Math.max(group.saved.emptySinceMs(), commit.committedAtMs());
    return context.wallMs - sinceMs >= limits.offsetsRetentionMs()
        && (limits.strictRetention() || isOfNothing(commit.offset(), partition, sweep));
  }

  /** Whether the log has lost what a reader would go on with, or has nothing at all. */
  private static boolean isOfNothing(long offset, PartitionId partition, GroupEvent.Sweep sweep) {
    OptionalLong start = sweep.starts().start(partition);
    return start.isPresent()
        && (offset < start.getAsLong()
            || (offset == start.getAsLong() && sweep.ends().end(partition).equals(start)));
  }

  /** The group, if nobody uses it; else the request has been answered. */
  private Optional<Group> unused(long ticket, String name) {
    Optional<Group> group = Checks.known(context, ticket, name);
    return group.filter(found ->
        !Checks.refused(
            context,
            ticket,
            Checks.unused(found).or(() -> new TransactionRules(context).checkNonePending(name))));
  }
}
