package io.minikafka.group;

import io.minikafka.group.GroupResult.Refused;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** JoinGroup of both versions: who may come in, and when. */
final class Joins {
  private static final Refused SUPERSEDED =
      new Refused(GroupError.REBALANCE_IN_PROGRESS, "superseded by a newer join request");

  private final Turn turn;
  private final GroupLimits limits;

  Joins(Turn turn) {
    this.turn = turn;
    this.limits = turn.table.limits;
  }

  void on(GroupEvent.Join join) {
    Optional<Refused> refusal =
        Checks.name("group", join.group(), false, limits)
            .or(() -> Checks.name("member", join.member(), join.version() == 0, limits))
            .or(() -> Checks.name("instance", join.instance(), true, limits))
            .or(() -> Checks.topics(join.topics(), limits))
            .or(() -> Checks.assignor(join.assignor()))
            .or(() -> checkKind(join.group()));
    if (join.version() != 0) {
      refusal =
          refusal
              .or(() -> Checks.duration("sessionMs", join.sessionMs(), limits))
              .or(() -> Checks.duration("rebalanceMs", join.rebalanceMs(), limits));
    }
    if (Checks.refused(turn, join.ticket(), refusal)) {
      return;
    }
    Optional<Member> known = turn.table.nativeMember(join.group(), join.member());
    long before = known.map(member -> Footprint.ofMember(member.saved.topics())).orElse(0L);
    long more = Footprint.ofMember(join.topics()) - before;
    long members = turn.table.nativeGroup(join.group()).map(group -> group.memberBytes).orElse(0L);
    refusal =
        turn.capacity
            .checkMembers(join.group(), more + assignmentGrowth(join))
            .or(() -> more <= 0 ? Optional.empty() : Checks.oneBatch("members", members + more));
    if (Checks.refused(turn, join.ticket(), refusal)) {
      return;
    }
    if (known.isPresent()) {
      turn.begin(known.get().group);
      fromKnown(known.get(), join);
    } else if (join.version() == 0 && !join.member().isEmpty()) {
      turn.answer(join.ticket(), Checks.unknown(join.group(), join.member()));
    } else {
      fromNew(join);
    }
  }

  private Optional<Refused> checkKind(String name) {
    Group group = turn.table.groups.get(name);
    return group != null && !(group instanceof NativeGroup) && group.isInUse()
        ? GroupError.INVALID_REQUEST.refuse(
            "group %s has Kafka members; stop them or use another group".formatted(name))
        : Optional.empty();
  }

  /** The memory for the partitions that the join adds to its group. */
  private long assignmentGrowth(GroupEvent.Join join) {
    Optional<NativeGroup> group = turn.table.nativeGroup(join.group());
    Set<String> topics = new HashSet<>(join.topics());
    group.ifPresent(found -> topics.addAll(found.subscribedTopics()));
    long partitions = turn.table.topics.partitionCount(topics);
    return group
        .map(found -> found.growthFor(partitions))
        .orElse(Footprint.ofPartitions(partitions));
  }

  private void fromKnown(Member member, GroupEvent.Join join) {
    if (member.isGone()) {
      turn.answer(join.ticket(), Checks.whyGone(member));
      return;
    }
    if (member.saved.version() != join.version()) {
      turn.answer(
          join.ticket(),
          new Refused(
              GroupError.UNKNOWN_MEMBER,
              "member '%s' joined with protocol version %d"
                  .formatted(member.id(), member.saved.version())));
      return;
    }
    if (join.version() == 1 && Checks.refused(turn, join.ticket(), changed(member, join))) {
      return;
    }
    if (!member.isLive()) {
      takeSeat(member, join);
      return;
    }
    Heartbeats.refresh(turn, member, join.connection());
    List<String> topics = sorted(join.topics());
    NativeGroup group = member.group;
    withdraw(group, member.id(), SUPERSEDED);
    if (topics.equals(member.saved.topics())) {
      answer(member, join.ticket(), join.connection(), false);
    } else {
      gather(group, joining(member.id(), true, join), false);
    }
  }

  /** What a member cannot change by joining again. */
  private static Optional<Refused> changed(Member member, GroupEvent.Join join) {
    GroupRecord.Member saved = member.saved;
    String what;
    if (!saved.instance().equals(join.instance())) {
      what = "instance is '%s'".formatted(saved.instance());
    } else if (member.isLive() && saved.sessionMs() != join.sessionMs()) {
      what = "sessionMs is %d".formatted(saved.sessionMs());
    } else if (member.isLive() && saved.rebalanceMs() != join.rebalanceMs()) {
      what = "rebalanceMs is %d".formatted(saved.rebalanceMs());
    } else if (isOther(member.group, join.assignor())) {
      return Optional.of(otherAssignor(member.group));
    } else {
      return Optional.empty();
    }
    return GroupError.INVALID_REQUEST.refuse(
        "member '%s': %s and cannot change on rejoin".formatted(member.id(), what));
  }

  private void fromNew(GroupEvent.Join join) {
    Optional<NativeGroup> existing = turn.table.nativeGroup(join.group());
    if (Checks.refused(turn, join.ticket(), turn.capacity.checkCount(join.group()))) {
      return;
    }
    if (existing.isPresent()
        && existing.get().seated() > 0
        && isOther(existing.get(), join.assignor())) {
      turn.answer(join.ticket(), otherAssignor(existing.get()));
      return;
    }
    Optional<Member> seat = existing.flatMap(group -> group.seatOf(join.instance()));
    if (seat.isPresent()) {
      takeSeat(seat.get(), join);
      return;
    }
    String id = join.member();
    if (existing.isPresent()) {
      NativeGroup group = existing.get();
      if (!id.isEmpty()) {
        withdraw(group, id, SUPERSEDED);
      }
      withdrawInstance(group, join.instance());
      if (group.seated() + group.joining.size() >= limits.maxMembers()) {
        turn.refuse(
            join.ticket(),
            GroupError.LIMIT_REACHED,
            "too many members in group %s; the limit is %d"
                .formatted(group.name, limits.maxMembers()));
        return;
      }
    }
    NativeGroup group = turn.begin(turn.table.obtainNative(join.group()));
    if (id.isEmpty()) {
      id = newId(group);
    }
    boolean first = group.seated() == 0 && group.joining.isEmpty();
    gather(group, joining(id, false, join), first);
  }

  /** A new process of a static member comes while the old one is there, or has kept its seat. */
  private void takeSeat(Member old, GroupEvent.Join join) {
    NativeGroup group = turn.begin(old.group);
    if (old.isLive()) {
      Departures departures = new Departures(turn);
      departures.forgetReplaced(group, join.instance());
      departures.dismiss(old, Checks.fenced(join.instance()));
      turn.write(old.saved.in(MemberState.GONE));
      old.told = null;
    } else if (!old.id().equals(join.member())) {
      turn.delete(old.saved.key());
      turn.table.forget(old);
    }
    gather(group, joining(join.member(), false, join), true);
  }

  /** Lets the join wait for others, unless it must not. */
  private void gather(NativeGroup group, Joining joining, boolean atOnce) {
    group.joining.put(joining.member(), joining);
    group.reservedPartitions = turn.table.topics.partitionCount(group.subscribedTopics());
    if (atOnce || limits.joinWindowMs() == 0) {
      group.rebalanceDue = true;
    } else if (group.windowEndsAtMs == Long.MAX_VALUE) {
      group.windowEndsAtMs = turn.nowMs + limits.joinWindowMs();
      turn.table.gathering.add(group);
      turn.table.deadlines.watch(group);
    }
  }

  /** Refuses a join of that member that still waits. */
  void withdraw(NativeGroup group, String id, Refused why) {
    Joining joining = group.joining.remove(id);
    if (joining != null) {
      turn.answer(joining.ticket(), why);
    }
  }

  private void withdrawInstance(NativeGroup group, String instance) {
    if (instance.isEmpty()) {
      return;
    }
    for (Joining other : List.copyOf(group.joining.values())) {
      if (other.instance().equals(instance)) {
        withdraw(group, other.member(), Checks.fenced(instance));
      }
    }
  }

  /** Answers a join of a live member with what is granted now. */
  void answer(Member member, long ticket, long connection, boolean isNew) {
    if (member.saved.version() == 0) {
      new Version0(turn).answerJoin(member, ticket, connection, isNew);
      return;
    }
    new Balance(turn).settle(member);
    new Heartbeats(turn).answerParked(member);
    turn.answer(
        ticket,
        new GroupResult.Joined(
            member.id(),
            member.group.generation(),
            member.number,
            member.pending(),
            member.maxWaitMs(),
            member.list(turn.table.topics)));
  }

  private Joining joining(String id, boolean known, GroupEvent.Join join) {
    int sessionMs =
        (int) Math.clamp(join.sessionMs(), (long) limits.minSessionMs(), limits.maxSessionMs());
    return new Joining(
        join.ticket(),
        join.connection(),
        id,
        known,
        join.instance(),
        sessionMs,
        join.version() == 0 ? sessionMs : (int) join.rebalanceMs(),
        join.version(),
        join.assignor(),
        sorted(join.topics()));
  }

  private String newId(NativeGroup group) {
    String id;
    do {
      id = "v0-%d-%d".formatted(turn.table.opening, ++turn.table.idsMade);
    } while (group.members.containsKey(id) || group.joining.containsKey(id));
    return id;
  }

  private static boolean isOther(NativeGroup group, String assignor) {
    return !assignor.isEmpty() && !assignor.equals(group.saved.assignor());
  }

  private static Refused otherAssignor(NativeGroup group) {
    return new Refused(
        GroupError.INVALID_REQUEST,
        "assignor of group %s is %s while it has members"
            .formatted(group.name, group.saved.assignor()));
  }

  private static List<String> sorted(List<String> topics) {
    return topics.stream().sorted().distinct().toList();
  }
}
