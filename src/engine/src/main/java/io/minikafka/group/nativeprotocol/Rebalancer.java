package io.minikafka.group.nativeprotocol;

import io.minikafka.PartitionId;
import io.minikafka.group.EventContext;
import io.minikafka.group.TopicsView;
import io.minikafka.group.assignor.Assignor.Subscriber;
import io.minikafka.group.nativeprotocol.NativeMemberRecord.Owned;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.result.GroupNews;
import io.minikafka.group.result.GroupNews.EndReason;
import io.minikafka.group.result.MemberState;
import io.minikafka.group.result.Rebalance;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Moves a group toward its target assignment. A partition is first revoked from its owner, and is
 * granted only when nobody owns it [I23].
 */
final class Rebalancer {
  private final EventContext context;

  Rebalancer(EventContext context) {
    this.context = context;
  }

  /** Computes the target assignment and returns how many partitions it moves. */
  static int computeTargets(NativeGroup group, TopicsView topics) {
    List<NativeMember> members = new ArrayList<>();
    Map<PartitionId, String> kept = new HashMap<>();
    for (NativeMember member : group.members.values()) {
      member.target = List.of();
      if (member.isAssignable()) {
        members.add(member);
      }
      if (member.saved.state() == MemberState.AWAY) {
        member.saved.owned().forEach(owned -> kept.put(owned.partition(), member.stableId()));
      }
    }
    members.sort(Comparator.comparing(NativeMember::stableId));
    Map<PartitionId, NativeMember> before = group.targets;
    List<List<PartitionId>> shares =
        group
            .assignor()
            .assign(
                members.stream()
                    .map(member -> new Subscriber(member.stableId(), member.saved.topics()))
                    .toList(),
                topics,
                partition -> has(group, partition, kept));
    int moved = 0;
    Map<PartitionId, NativeMember> targets = new HashMap<>();
    for (int i = 0; i < members.size(); i++) {
      NativeMember member = members.get(i);
      member.target = shares.get(i);
      for (PartitionId partition : member.target) {
        targets.put(partition, member);
        Optional<NativeMember> last =
            group.ownerOf(partition).or(() -> Optional.ofNullable(before.get(partition)));
        if (last.isEmpty() || !last.get().stableId().equals(member.stableId())) {
          moved++;
        }
      }
    }
    group.targets = targets;
    group.reservedPartitions = targets.size();
    group.recount();
    return moved;
  }

  /**
   * The stable id of the member with which a sticky assignor keeps the partition; empty for none.
   */
  private static String has(
      NativeGroup group, PartitionId partition, Map<PartitionId, String> kept) {
    Optional<NativeMember> owner = group.ownerOf(partition);
    if (owner.isPresent()) {
      OwnedPartition holding = owner.get().owned.get(partition);
      if (holding != null && !holding.isRevoked() && !holding.isVoid()) {
        return owner.get().stableId();
      }
    }
    return group
        .targetOf(partition)
        .or(() -> owner)
        .map(NativeMember::stableId)
        .orElse(kept.getOrDefault(partition, ""));
  }

  /** Admits the pending joins, increments the generation and computes a new target assignment. */
  void rebalance(NativeGroup group) {
    context.begin(group);
    List<PendingJoin> joining = List.copyOf(group.joining.values());
    group.joining.clear();
    group.windowEndsAtMs = Long.MAX_VALUE;
    context.table.deadlines.forget(group);
    NativeGroups.of(context).inJoinWindow.remove(group);
    String assignor = group.assignor().title();
    if (group.assignable() == 0) {
      assignor =
          joining.stream()
              .map(PendingJoin::assignor)
              .filter(title -> !title.isEmpty())
              .findFirst()
              .orElse(assignor);
    }
    boolean empty = group.assignable() == 0 && joining.isEmpty();
    long emptySinceMs =
        group.saved.emptySinceMs() < 0 ? context.wallMs : group.saved.emptySinceMs();
    context.write(
        new GroupRecord.Group(
            group.saved.key(),
            GroupRecord.Group.NATIVE,
            group.generation() + 1,
            assignor,
            empty ? emptySinceMs : -1));
    joining.forEach(one -> admit(group, one));
    int moved = computeTargets(group, context.table.topics);
    group
        .history
        .begin(
            group.generation(),
            group.reasons,
            group.assignable(),
            moved,
            context.nowMs,
            context.wallMs)
        .ifPresent(ended -> completed(group, ended));
    group.reasons.clear();
    group.rebalanceDue = false;
    group.touched.addAll(group.members.values());
    JoinRules joins = new JoinRules(context);
    for (PendingJoin one : joining) {
      group
          .member(one.member())
          .ifPresent(member -> joins.answer(member, one.ticket(), one.connection(), !one.known()));
    }
  }

  private void admit(NativeGroup group, PendingJoin joining) {
    Optional<NativeMember> known = group.member(joining.member());
    if (joining.known() && known.isPresent()) {
      context.write(known.get().saved.subscribedTo(joining.topics()));
      group.reasons.add(known.get().title() + " changed its topics");
      return;
    }
    context.write(joining.record(group.name));
    NativeMember member = group.member(joining.member()).orElseThrow();
    member.number = context.table.nextNumber();
    member.sessionEndMs = context.nowMs + joining.sessionMs();
    NativeGroups.of(context).heard(member, joining.connection(), context.nowMs);
    context.table.deadlines.watch(member);
    group.reasons.add(member.title() + " joined");
  }

  /**
   * Runs before each response to a live version 1 member. Revokes partitions outside its target and
   * grants the free ones. Returns whether the assignment changed and so has a new number.
   */
  boolean settle(NativeMember member) {
    NativeGroup group = member.group;
    List<OwnedPartition> revoked = new ArrayList<>();
    for (OwnedPartition holding : member.owned.values()) {
      if (!holding.isRevoked()
          && (holding.isVoid() || group.targets.get(holding.partition) != member)) {
        holding.releaseByMs = context.nowMs + member.saved.rebalanceMs();
        revoked.add(holding);
      }
    }
    boolean granted = !grant(member, partition -> true).isEmpty();
    if (revoked.isEmpty() && !granted && !member.listChanged) {
      return false;
    }
    member.number = context.table.nextNumber();
    member.listChanged = false;
    revoked.forEach(holding -> holding.revokedIn = member.number);
    context.table.deadlines.watch(member);
    return true;
  }

  /** Grants and returns the member's target partitions that are free and pass the filter. */
  List<PartitionId> grant(NativeMember member, Predicate<PartitionId> wanted) {
    NativeGroup group = member.group;
    List<PartitionId> granted = new ArrayList<>();
    for (PartitionId partition : member.target) {
      if (group.isFree(partition) && wanted.test(partition)) {
        granted.add(partition);
      }
    }
    if (granted.isEmpty()) {
      return granted;
    }
    List<Owned> owned = new ArrayList<>(member.saved.owned());
    for (PartitionId partition : granted) {
      owned.add(new Owned(partition, group.generation()));
      context.tell(new GroupNews.Granted(group.name, partition, member.id(), group.generation()));
    }
    context.write(member.saved.owning(owned));
    return granted;
  }

  /** Ends the member's ownership of the partitions, so that their target members can get them. */
  void release(NativeMember member, Collection<PartitionId> partitions, EndReason reason) {
    if (partitions.isEmpty()) {
      return;
    }
    tellEnded(member, partitions, reason);
    context.write(member.saved.without(new HashSet<>(partitions)));
    touchTargets(member.group, partitions);
  }

  /** Deletes the member and releases all its partitions. */
  void remove(NativeMember member, EndReason reason) {
    List<PartitionId> owned = List.copyOf(member.owned.keySet());
    tellEnded(member, owned, reason);
    context.delete(member.saved.key());
    NativeGroups.of(context).forget(member);
    member.group.touched.remove(member);
    touchTargets(member.group, owned);
  }

  void tellEnded(NativeMember member, Collection<PartitionId> partitions, EndReason reason) {
    for (PartitionId partition : partitions) {
      context.tell(
          new GroupNews.Ended(
              member.group.name, partition, member.id(), holding(member, partition).grant, reason));
    }
  }

  void touchTargets(NativeGroup group, Collection<PartitionId> partitions) {
    context.begin(group);
    partitions.forEach(partition -> group.targetOf(partition).ifPresent(group.touched::add));
  }

  /** Runs at the end of an event: rebalances if needed and completes the parked heartbeats. */
  void finish(NativeGroup group) {
    if (group.rebalanceDue || !group.reasons.isEmpty()) {
      rebalance(group);
    }
    for (NativeMember member : List.copyOf(group.touched)) {
      if (member.parked != null && member.isLive() && !member.removed && settle(member)) {
        new HeartbeatRules(context).answerParked(member);
      }
    }
    group.touched.clear();
    if (group.settled()) {
      group.history.settle(context.nowMs).ifPresent(ended -> completed(group, ended));
    }
    if (group.joining.isEmpty()) {
      group.reservedPartitions = group.targets.size();
    }
  }

  private void completed(NativeGroup group, Rebalance rebalance) {
    context.table.historyChanged(group.history);
    context.tell(new GroupNews.Rebalanced(group.name, rebalance));
  }

  private static OwnedPartition holding(NativeMember member, PartitionId partition) {
    OwnedPartition holding = member.owned.get(partition);
    if (holding == null) {
      throw new IllegalStateException(member.title() + " does not own " + partition);
    }
    return holding;
  }

  /** Invalidates the current grants of the partitions, and with them late commits. */
  void renewGrants(NativeGroup group, Set<PartitionId> partitions) {
    for (NativeMember member : List.copyOf(group.members.values())) {
      if (!member.isLive()) {
        continue;
      }
      Map<PartitionId, Long> grants = new LinkedHashMap<>();
      for (OwnedPartition holding : member.owned.values()) {
        // A grant from this event has had no commit yet.
        if (partitions.contains(holding.partition) && holding.grant != group.generation()) {
          // Version 0 has no grants, so it must see the partition removed and assigned again. A
          // partition that is being revoked must accept no commit.
          boolean goes =
              member.saved.version() == 0
                  || holding.isRevoked()
                  || group.targets.get(holding.partition) != member;
          grants.put(holding.partition, goes ? Owned.VOID : group.generation());
        }
      }
      if (grants.isEmpty()) {
        continue;
      }
      tellEnded(member, grants.keySet(), EndReason.RESET);
      List<Owned> owned = new ArrayList<>();
      for (Owned one : member.saved.owned()) {
        Long grant = grants.get(one.partition());
        owned.add(grant == null ? one : new Owned(one.partition(), grant));
      }
      context.write(member.saved.owning(owned));
      grants.forEach((partition, grant) ->
          context.tell(new GroupNews.Granted(group.name, partition, member.id(), grant)));
      member.listChanged = true;
      group.touched.add(member);
    }
  }
}
