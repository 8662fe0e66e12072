package io.minikafka.group;

import io.minikafka.Counted;
import io.minikafka.PartitionId;
import io.minikafka.group.GroupEvent.LogEnds;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.record.ResetOffset;
import io.minikafka.group.result.GroupNews;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.result.GroupResult.Refused;
import io.minikafka.result.BrokerError;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The offset rules that do not depend on the protocol of a group. */
public final class OffsetRules {
  private final EventContext context;

  public OffsetRules(EventContext context) {
    this.context = context;
  }

  /**
   * Refuses to move an offset in a log that cannot be read. Members are exempt: they commit what
   * they read before the failure, and a refusal would also block their healthy partitions.
   */
  public Optional<Refused> offline(String group, PartitionId partition, long offset, LogEnds ends) {
    Optional<String> failure = ends.failure(partition);
    CommittedOffset current = context.table.offsets(group).commits.get(partition);
    return failure.isEmpty() || (current != null && current.offset() == offset)
        ? Optional.empty()
        : Checks.refuse(
            BrokerError.PARTITION_OFFLINE,
            "%s is offline: %s".formatted(context.table.topics.title(partition), failure.get()));
  }

  /** The group, made if there is none. */
  public Group obtain(String name) {
    Group group = context.begin(context.table.obtain(name));
    if (!group.isSaved) {
      context.write(
          new GroupRecord.Group(
              group.saved.key(),
              group.saved.kind(),
              group.generation(),
              group.saved.assignor(),
              context.wallMs,
              context.table.protocol(group.saved.kind()).emptyState()));
    }
    return group;
  }

  /** Refuses a group that has members, or offsets in an open transaction. */
  public Optional<Refused> checkIdle(String group) {
    return context
        .table
        .group(group)
        .flatMap(Checks::unused)
        .or(() -> new TransactionRules(context).checkNonePending(group));
  }

  /** Keeps members and open transactions from overwriting offsets that are about to be set. */
  public void fence(Group group, List<PartitionId> partitions, String reason) {
    new TransactionRules(context).abortPending(group.name);
    group.fence(
        context,
        new HashSet<>(partitions),
        reason.formatted(Counted.of(partitions.size(), "partition")));
  }

  void on(GroupEvent.FetchOffsets fetch) {
    CommittedOffsets offsets = context.table.offsets(fetch.group());
    var found =
        fetch.partitions().isEmpty() ? offsets.fetchAll() : offsets.fetch(fetch.partitions());
    context.answer(
        fetch.ticket(),
        new GroupResult.Offsets(found, context.table.transactions.pendingOffsets(fetch.group())));
  }

  /** Lowers the commits and undo data that lie beyond the end of a truncated log. */
  void on(GroupEvent.PartitionOpened opened) {
    PartitionId partition = opened.partition();
    context.table.usedTopics.truncate(context, partition, opened.ends().endOf(0));
    UnaryOperator<CommittedOffset> clamp =
        commit -> commit.truncatedTo(opened.ends().endOf(commit.epoch()));
    for (Group group : List.copyOf(context.table.groups.values())) {
      CommittedOffset was = group.offsets.stored(partition).orElse(null);
      if (was != null && !clamp.apply(was).equals(was)) {
        long end = opened.ends().endOf(was.epoch());
        group.offsets.commit(context, partition, clamp.apply(was).recommitted(context.wallMs));
        if (end < was.offset()) {
          context.table.loweredCommits.add(partition);
          String topic = context.table.topics.nameOf(partition);
          context.tell(new GroupNews.Clamped(group.name, topic, partition, was.offset(), end));
        }
      }
      group.offsets.failed.removeDeleted(
          context, partition, opened.ends().endOf(0), Long.MAX_VALUE);
      CommittedOffset redriven = group.offsets.redriven().get(partition);
      if (redriven != null) {
        group.offsets.saveRedriven(context, partition, clamp.apply(redriven));
      }
      ResetOffset reset = group.offsets.resets.get(partition);
      if (reset != null) {
        long offset = Math.min(reset.offset(), opened.ends().endOf(0));
        ResetOffset now = new ResetOffset(reset.resetAtMs(), offset, reset.previous().map(clamp));
        if (!now.equals(reset)) {
          group.offsets.saveReset(context, partition, now);
        }
      }
    }
  }
}
