package io.minikafka.group;

import io.minikafka.PartitionId;
import io.minikafka.group.GroupEvent.CommitPart;
import io.minikafka.group.GroupResult.Refused;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Fences the commits of the native protocol: only the owner of a partition may commit it [I25]. */
final class NativeCommits {
  private final Turn turn;
  private final OffsetRules offsets;

  NativeCommits(Turn turn) {
    this.turn = turn;
    this.offsets = new OffsetRules(turn);
  }

  void on(GroupEvent.Commit commit) {
    if (!mayCommit(commit.ticket(), commit.group(), commit.member(), 1)) {
      return;
    }
    Optional<Member> member = turn.table.nativeMember(commit.group(), commit.member());
    member.ifPresent(live -> Heartbeats.refresh(turn, live, commit.connection()));
    Function<CommitPart, Optional<Refused>> fence =
        part ->
            member.isPresent()
                ? owner(member.get(), part)
                : withoutMember(commit.group(), part, commit.ends());
    turn.answer(
        commit.ticket(), offsets.commit(commit.group(), commit.parts(), commit.ends(), fence));
  }

  void on(GroupEvent.Commit0 commit) {
    if (!mayCommit(commit.ticket(), commit.group(), commit.member(), 0)) {
      return;
    }
    Optional<Member> member = turn.table.nativeMember(commit.group(), commit.member());
    member.ifPresent(
        live -> new Version0(turn).heard(live, commit.connection(), commit.generation()));
    Optional<PartitionId> partition =
        turn.table.topics.partition(commit.topic(), commit.partition());
    if (partition.isEmpty()) {
      String name = commit.topic() + "-" + Integer.toUnsignedString(commit.partition());
      turn.refuse(commit.ticket(), GroupError.UNKNOWN_TOPIC, "unknown partition " + name);
      return;
    }
    CommitPart part = new CommitPart(partition.get(), 0, commit.offset(), 0, "");
    Optional<Refused> fenced =
        member.isPresent()
            ? owner0(member.get(), part.partition(), commit.generation())
            : withoutMember(commit.group(), part, commit.ends());
    GroupResult result =
        offsets.commit(commit.group(), List.of(part), commit.ends(), any -> fenced);
    if (result instanceof GroupResult.Committed(var parts, String message)) {
      Optional<GroupError> error = parts.getFirst().error();
      result = error.isPresent() ? new Refused(error.get(), message) : new GroupResult.Done();
    }
    turn.answer(commit.ticket(), result);
  }

  /** If this returns false, the request has been answered. */
  private boolean mayCommit(long ticket, String group, String member, int version) {
    if (Checks.refused(turn, ticket, Checks.name("group", group, false, turn.table.limits))) {
      return false;
    }
    return member.isEmpty()
        ? !Checks.refused(turn, ticket, offsets.checkWithoutMember(group))
        : Checks.live(turn, ticket, group, member, version).isPresent();
  }

  private Optional<Refused> withoutMember(String group, CommitPart part, GroupEvent.LogEnds ends) {
    return part.grant() == 0
        ? offsets.offline(group, part.partition(), part.offset(), ends)
        : GroupError.ILLEGAL_GENERATION.refuse(
            "%s: grant is %d but must be 0 without a member"
                .formatted(part.partition(), part.grant()));
  }

  private static Optional<Refused> owner(Member member, CommitPart part) {
    Holding holding = member.owned.get(part.partition());
    if (holding == null) {
      return notOwner(member, part.partition());
    }
    return holding.grant == part.grant() && !holding.isVoid()
        ? Optional.empty()
        : GroupError.ILLEGAL_GENERATION.refuse(
            "%s: grant is %d, not %d".formatted(part.partition(), holding.grant, part.grant()));
  }

  private static Optional<Refused> owner0(Member member, PartitionId partition, int generation) {
    if (!Version0.isCurrent(member, generation)) {
      return GroupError.ILLEGAL_GENERATION.refuse(
          "generation %s is stale; rejoin the group"
              .formatted(Integer.toUnsignedString(generation)));
    }
    Holding holding = member.owned.get(partition);
    return holding == null || holding.isVoid() ? notOwner(member, partition) : Optional.empty();
  }

  private static Optional<Refused> notOwner(Member member, PartitionId partition) {
    return GroupError.NOT_OWNER.refuse(
        "%s is not owned by member '%s'".formatted(partition, member.id()));
  }
}
