package io.minikafka.group.admin;

import io.minikafka.PartitionId;
import io.minikafka.group.Checks;
import io.minikafka.group.CommittedOffsets;
import io.minikafka.group.EventContext;
import io.minikafka.group.Footprint;
import io.minikafka.group.Group;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.GroupLimits;
import io.minikafka.group.OffsetRules;
import io.minikafka.group.admin.AdminEvent.OffsetChange;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.record.ResetOffset;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.result.GroupResult.FetchedOffset;
import io.minikafka.group.result.GroupResult.Refused;
import io.minikafka.group.result.GroupResult.UndoneOffset;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Resets committed offsets, and undoes a reset. The replaced offsets are kept until the reset is
 * undone, another reset changes an offset, or the group or topic is deleted.
 */
final class ResetRules {
  /** The most that a range without a claim takes in the offsets log. */
  private static final long STORED_RANGE_BYTES = 30;

  private final EventContext context;
  private final GroupLimits limits;
  private final OffsetRules offsets;

  ResetRules(EventContext context) {
    this.context = context;
    this.limits = context.table.limits;
    this.offsets = new OffsetRules(context);
  }

  void on(AdminEvent.SetOffsets set) {
    Optional<Group> found = context.table.group(set.group());
    if (Checks.refused(context, set.ticket(), check(found, set))) {
      return;
    }
    List<PartitionId> partitions = set.changes().stream().map(OffsetChange::partition).toList();
    List<FetchedOffset> previous = context.table.offsets(set.group()).fetch(partitions);
    if (set.validateOnly() || set.changes().isEmpty()) {
      long bump = set.changes().isEmpty() ? 0 : 1;
      answer(set.ticket(), found.map(group -> generationAfter(group, bump)).orElse(0L), previous);
      return;
    }
    Group group = offsets.obtain(set.group());
    offsets.fence(group, partitions, "offsets of %s were set");
    set(group, set.changes().stream().filter(ResetRules::isChange).toList());
    answer(set.ticket(), group.generation(), previous);
  }

  /** Whether it moves the committed offset. */
  private static boolean isChange(OffsetChange change) {
    return !isAt(change.expected(), change.offset());
  }

  /** Whether the group has read exactly up to the offset. */
  private static boolean isAt(Optional<CommittedOffset> commit, long offset) {
    return commit.filter(one -> one.offset() == offset && one.deliveries().isEmpty()).isPresent();
  }

  /** A reset that changes nothing keeps the undo data of the previous one. */
  private void set(Group group, List<OffsetChange> changes) {
    if (changes.isEmpty()) {
      return;
    }
    Set<PartitionId> changed = new HashSet<>();
    changes.forEach(change -> changed.add(change.partition()));
    group.offsets.deleteResetsIf(context, partition -> !changed.contains(partition));
    for (OffsetChange change : changes) {
      PartitionId partition = change.partition();
      ResetOffset undo =
          new ResetOffset(
              context.wallMs,
              change.offset(),
              group
                  .offsets
                  .stored(partition)
                  .map(
                      old -> old.withoutClaims().withLeaderEpoch(CommittedOffset.NO_LEADER_EPOCH)));
      group.offsets.saveReset(context, partition, undo);
      group.offsets.commit(context, partition, change.offset(), change.epoch(), change.metadata());
    }
  }

  private void answer(long ticket, long generation, List<FetchedOffset> previous) {
    context.answer(ticket, new GroupResult.OffsetsSet(generation, previous));
  }

  private static long generationAfter(Group group, long bump) {
    return group.generation() + (group.isInUse() ? bump : 0);
  }

  private Optional<Refused> check(Optional<Group> found, AdminEvent.SetOffsets set) {
    if (set.changes().size() > AdminEvent.SetOffsets.MAX_CHANGES) {
      return Checks.refuse(
          BrokerError.LIMIT_REACHED,
          "a reset of %d partitions; the limit is %d"
              .formatted(set.changes().size(), AdminEvent.SetOffsets.MAX_CHANGES));
    }
    Optional<Refused> refusal =
        Checks.groupName(context.table, set.group())
            .or(() -> context.capacity.checkCount(set.group()))
            .or(() -> set.force() ? Optional.empty() : offsets.checkIdle(set.group()));
    if (refusal.isPresent()) {
      return refusal;
    }
    long generation = found.map(Group::generation).orElse(0L);
    if (set.generation().isPresent() && set.generation().getAsLong() != generation) {
      return overtaken(
          set.group(),
          "group %s is at generation %d, not %d"
              .formatted(set.group(), generation, set.generation().getAsLong()));
    }
    refusal = checkSize(set);
    if (refusal.isPresent()) {
      return refusal;
    }
    Set<PartitionId> seen = new HashSet<>();
    for (OffsetChange change : set.changes()) {
      refusal =
          seen.add(change.partition())
              ? check(change, set)
              : Checks.refuse(
                  BrokerError.INVALID_REQUEST,
                  title(change.partition()) + " is listed more than once");
      if (refusal.isPresent()) {
        return refusal;
      }
    }
    return Optional.empty();
  }

  /** The old commits become undo data, which replaces that of the previous reset. */
  private Optional<Refused> checkSize(AdminEvent.SetOffsets set) {
    CommittedOffsets current = context.table.offsets(set.group());
    long growth = -current.resets().values().stream().mapToLong(Footprint::of).sum();
    long written = 0;
    for (OffsetChange change : set.changes()) {
      String old = current.stored(change.partition()).map(CommittedOffset::metadata).orElse("");
      written += Checks.written(set.group(), change.metadata()) + Checks.written(set.group(), old);
      written +=
          STORED_RANGE_BYTES * change.expected().map(one -> one.deliveries().size()).orElse(0);
      if (isChange(change)) {
        growth +=
            Footprint.ofCommit(change.metadata())
                + Footprint.ofCommit("")
                + Footprint.ofOffsetKey(set.group());
      }
    }
    Optional<Refused> refusal = context.capacity.checkMemory(set.group(), growth);
    return refusal.isPresent() ? refusal : Checks.oneBatch("a reset", written);
  }

  private Optional<Refused> check(OffsetChange change, AdminEvent.SetOffsets set) {
    PartitionId partition = change.partition();
    Optional<CommittedOffset> committed = context.table.offsets(set.group()).get(partition);
    if (!context.table.topics.hasPartition(partition)) {
      return moved("partition %s no longer exists".formatted(title(partition)));
    }
    if (!committed.equals(change.expected())) {
      return overtaken(
          set.group(),
          "%s was committed after the plan was made: %s"
              .formatted(title(partition), describe(change.expected(), committed)));
    }
    OptionalLong start = set.starts().start(partition);
    if (start.isPresent() && change.offset() < start.getAsLong()) {
      return moved(
          "the log of %s starts at %d now, above %d"
              .formatted(title(partition), start.getAsLong(), change.offset()));
    }
    return checkLogEnd(partition, change.offset(), set.ends())
        .or(() -> Checks.metadata(change.metadata(), limits));
  }

  void on(AdminEvent.UndoReset undo) {
    Optional<Group> found = Checks.known(context, undo.ticket(), undo.group());
    if (found.isEmpty()) {
      return;
    }
    Group group = found.get();
    if (Checks.refused(context, undo.ticket(), check(group, undo))) {
      return;
    }
    List<PartitionId> partitions = List.copyOf(group.offsets.resets().keySet());
    List<UndoneOffset> undone = new ArrayList<>();
    group
        .offsets
        .resets()
        .forEach((partition, reset) ->
            undone.add(
                new UndoneOffset(
                    partition,
                    reset.offset(),
                    reset.previous().filter(CommittedOffset::isPosition))));
    long resetAtMs = resetAtMs(group);
    long generation = generationAfter(group, 1);
    boolean deleted = deletesGroup(group);
    if (!undo.validateOnly()) {
      offsets.fence(group, partitions, "a reset of %s was undone");
      new LinkedHashMap<>(group.offsets.resets()).forEach((id, reset) -> restore(group, id, reset));
      if (deleted) {
        group.deleteRecord(context);
      }
    }
    context.answer(
        undo.ticket(), new GroupResult.Undone(generation, resetAtMs, List.copyOf(undone), deleted));
  }

  private static long resetAtMs(Group group) {
    return group.offsets.resets().values().iterator().next().resetAtMs();
  }

  private Optional<Refused> check(Group group, AdminEvent.UndoReset undo) {
    Optional<Refused> used = undo.force() ? Optional.empty() : offsets.checkIdle(group.name);
    if (used.isPresent()) {
      return used;
    }
    if (group.offsets.resets().isEmpty()) {
      return Checks.refuse(
          BrokerError.NOTHING_TO_UNDO,
          "group %s was not reset, or the reset was undone".formatted(group.name));
    }
    if (undo.resetAtMs().isPresent() && undo.resetAtMs().getAsLong() != resetAtMs(group)) {
      return moved(
          Refusal.sincePreview("group %s was reset again".formatted(group.name)).message());
    }
    for (var entry : group.offsets.resets().entrySet()) {
      PartitionId partition = entry.getKey();
      ResetOffset reset = entry.getValue();
      Optional<CommittedOffset> committed = group.offsets.get(partition);
      if (!isAt(committed, reset.offset())) {
        return moved(
            "the reset had set %s to %d, and it is %s now; before the reset it was %s"
                .formatted(
                    title(partition),
                    reset.offset(),
                    describe(committed),
                    describe(reset.previous())));
      }
      Optional<Refused> refusal =
          reset
              .previous()
              .flatMap(commit ->
                  checkLogEnd(partition, commit.offset(), undo.ends())
                      .or(() ->
                          offsets.offline(group.name, partition, commit.offset(), undo.ends())));
      if (refusal.isPresent()) {
        return refusal;
      }
    }
    return Optional.empty();
  }

  /**
   * Whether the undo deletes the group. A group that has had members is kept, so that their late
   * requests are still fenced.
   */
  private static boolean deletesGroup(Group group) {
    return group.generation() == 0
        && !group.isInUse()
        && group.offsets.size() == group.offsets.resets().size()
        && group.offsets.resets().values().stream().allMatch(one -> one.previous().isEmpty());
  }

  private void restore(Group group, PartitionId partition, ResetOffset reset) {
    reset
        .previous()
        .ifPresentOrElse(
            old -> group.offsets.commit(context, partition, old.recommitted(context.wallMs)),
            () -> group.offsets.delete(context, partition));
    context.delete(new GroupRecord.ResetKey(group.name, partition));
  }

  /** Refuses an offset after the end of the log. */
  private Optional<Refused> checkLogEnd(
      PartitionId partition, long offset, GroupEvent.LogEnds ends) {
    OptionalLong end = ends.end(partition);
    return end.isPresent() && offset > end.getAsLong()
        ? moved(
            "the log of %s ends at %d now, below %d"
                .formatted(title(partition), end.getAsLong(), offset))
        : Optional.empty();
  }

  private String title(PartitionId partition) {
    return context.table.topics.title(partition);
  }

  private static String describe(Optional<CommittedOffset> before, Optional<CommittedOffset> now) {
    String was = describe(before);
    return was.equals(describe(now))
        ? "it is still " + was
        : "it was %s and is %s".formatted(was, describe(now));
  }

  private static String describe(Optional<CommittedOffset> commit) {
    return commit
        .map(one ->
            "at " + one.offset() + (one.deliveries().isEmpty() ? "" : " with later deliveries"))
        .orElse("not committed");
  }

  /** A busy queue changes with every job, so planning again would not help. */
  private Optional<Refused> overtaken(String group, String message) {
    boolean hasWorkers =
        context.table.group(group).filter(one -> one.isShareGroup() && one.isInUse()).isPresent();
    return moved(
        hasWorkers
            ? message
                + "; its workers keep changing it. To drop the waiting jobs, use 'minikafka group purge'. To reset it, use 'minikafka group pause' and let the running jobs end"
            : message);
  }

  private static Optional<Refused> moved(String message) {
    return Checks.refuse(BrokerError.STATE_MOVED, message);
  }
}
