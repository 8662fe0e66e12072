package io.minikafka.group;

import io.minikafka.PartitionId;
import io.minikafka.group.GroupEvent.CommitPart;
import io.minikafka.group.GroupEvent.LogEnds;
import io.minikafka.group.GroupResult.PartOutcome;
import io.minikafka.group.GroupResult.Refused;
import io.minikafka.group.classic.GroupMetadata;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Validates, writes and reads committed offsets for every kind of group. */
final class OffsetRules {
  private final Turn turn;

  OffsetRules(Turn turn) {
    this.turn = turn;
  }

  /**
   * Commits all parts or none [I25].
   *
   * @param fence the objection of the membership protocol to a part, if any
   */
  GroupResult commit(
      String group,
      List<CommitPart> parts,
      LogEnds ends,
      Function<CommitPart, Optional<Refused>> fence) {
    List<PartOutcome> outcomes = new ArrayList<>();
    String message = "";
    for (CommitPart part : parts) {
      Optional<Refused> refusal =
          turn.table.topics.hasPartition(part.partition())
              ? fence.apply(part).or(() -> check(part, ends))
              : GroupError.UNKNOWN_TOPIC.refuse("unknown partition " + part.partition());
      if (message.isEmpty() && refusal.isPresent()) {
        message = refusal.get().message();
      }
      outcomes.add(new PartOutcome(part.partition(), refusal.map(Refused::error)));
    }
    GroupResult.Committed result = new GroupResult.Committed(List.copyOf(outcomes), message);
    if (!result.written()) {
      return result;
    }
    Optional<Refused> tooLarge = checkSize(group, parts);
    if (tooLarge.isPresent()) {
      return tooLarge.get();
    }
    if (!parts.isEmpty()) {
      CommittedOffsets offsets = obtain(group).offsets;
      for (CommitPart part : parts) {
        offsets.commit(turn, part.partition(), part.offset(), part.epoch(), part.metadata());
      }
    }
    return result;
  }

  private Optional<Refused> checkSize(String group, List<CommitPart> parts) {
    CommittedOffsets current = turn.table.offsets(group);
    Set<PartitionId> seen = new HashSet<>();
    long written = 0;
    long growth = 0;
    for (CommitPart part : parts.reversed()) {
      written += Checks.written(group, part.metadata());
      if (seen.add(part.partition())) {
        growth += current.growth(part.partition(), part.metadata());
      }
    }
    Optional<Refused> refusal = Checks.oneBatch("a commit", written);
    return refusal.isPresent() ? refusal : turn.capacity.checkMemory(group, growth);
  }

  private Optional<Refused> check(CommitPart part, LogEnds ends) {
    PartitionId partition = part.partition();
    long offset = part.offset();
    if (part.epoch() < 0) {
      return GroupError.INVALID_REQUEST.refuse(
          "%s: epoch %s is above 2147483647"
              .formatted(partition, Integer.toUnsignedString(part.epoch())));
    }
    if (offset < 0) {
      return GroupError.OFFSET_OUT_OF_RANGE.refuse(
          "%s: offset %s is out of range".formatted(partition, Long.toUnsignedString(offset)));
    }
    long end = ends.end(partition).orElse(Long.MAX_VALUE);
    if (offset > end) {
      return GroupError.OFFSET_OUT_OF_RANGE.refuse(
          "%s: offset %d is beyond the log end offset %d".formatted(partition, offset, end));
    }
    return Checks.metadata(part.metadata(), turn.table.limits);
  }

  /** A commit without a member is allowed only where it cannot disturb one. */
  Optional<Refused> checkWithoutMember(String group) {
    return turn.table.group(group).filter(Group::isInUse).isPresent()
        ? GroupError.UNKNOWN_MEMBER.refuse(
            "group %s has members; a commit requires a member id".formatted(group))
        : turn.capacity.checkCount(group);
  }

  /**
   * Refuses to move an offset in a log that cannot be read. Members are exempt: they commit what
   * they read before the failure, and a refusal would also block their healthy partitions.
   */
  Optional<Refused> offline(String group, PartitionId partition, long offset, LogEnds ends) {
    Optional<String> failure = ends.failure(partition);
    CommittedOffset current = turn.table.offsets(group).commits.get(partition);
    return failure.isEmpty() || (current != null && current.offset() == offset)
        ? Optional.empty()
        : GroupError.PARTITION_OFFLINE.refuse(
            "%s is offline: %s".formatted(turn.table.topics.title(partition), failure.get()));
  }

  /** The group, made if there is none. */
  Group obtain(String name) {
    Group group = turn.begin(turn.table.obtain(name));
    if (!group.isSaved) {
      turn.write(
          new GroupRecord.Group(
              group.saved.key(),
              group.saved.kind(),
              group.generation(),
              group.saved.assignor(),
              turn.wallMs,
              group.saved.classic().map(_ -> GroupMetadata.EMPTY)));
    }
    return group;
  }

  void on(GroupEvent.FetchOffsets fetch) {
    CommittedOffsets offsets = turn.table.offsets(fetch.group());
    var found =
        fetch.partitions().isEmpty() ? offsets.fetchAll() : offsets.fetch(fetch.partitions());
    turn.answer(
        fetch.ticket(),
        new GroupResult.Offsets(found, turn.table.transactions.pendingOffsets(fetch.group())));
  }

  void on(GroupEvent.FetchOffset0 fetch) {
    Optional<PartitionId> partition = turn.table.topics.partition(fetch.topic(), fetch.partition());
    var found = turn.table.offsets(fetch.group()).fetch(partition.stream().toList());
    turn.answer(fetch.ticket(), new GroupResult.Offsets(found));
  }

  /** Lowers the commits and undo data that lie beyond the end of a truncated log. */
  void on(GroupEvent.PartitionOpened opened) {
    PartitionId partition = opened.partition();
    UnaryOperator<CommittedOffset> clamp =
        commit -> commit.at(Math.min(commit.offset(), opened.ends().endOf(commit.epoch())));
    for (Group group : turn.table.groups.values()) {
      CommittedOffset was = group.offsets.commits.get(partition);
      if (was != null && !clamp.apply(was).equals(was)) {
        long end = opened.ends().endOf(was.epoch());
        group.offsets.commit(turn, partition, end, was.epoch(), was.metadata());
        String topic = turn.table.topics.nameOf(partition);
        turn.tell(new GroupNews.Clamped(group.name, topic, partition, was.offset(), end));
      }
      ResetOffset reset = group.offsets.resets.get(partition);
      if (reset != null) {
        long offset = Math.min(reset.offset(), opened.ends().endOf(0));
        ResetOffset now = new ResetOffset(reset.resetAtMs(), offset, reset.previous().map(clamp));
        if (!now.equals(reset)) {
          group.offsets.saveReset(turn, partition, now);
        }
      }
    }
  }
}
