package io.minikafka.group.classic;

import io.minikafka.codec.Bytes;
import io.minikafka.group.KafkaCommit;
import io.minikafka.group.MemberIdentity;
import io.minikafka.result.CoordinatorError;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The rebalance state machine of one classic group. It is saved whenever members learn a new
 * generation or assignment. Joins and departures in between are not saved: after a restart the
 * client retries its join, and the session of a departed member expires.
 */
final class Membership {
  private static final int MAX_REASONS = 10;
  private static final long NEVER = Long.MAX_VALUE;

  final Roster roster = new Roster();
  ClassicState state;
  String protocolType;
  String leader;

  private final List<String> reasons = new ArrayList<>();
  private int generation;
  private String protocol;
  private long rebalanceStartedAtMs;

  /** When the members that have not joined, or not synced, are removed. */
  private long phaseEndsAtMs = NEVER;

  /** Set while the first rebalance of an empty group waits for more members. */
  private long windowEndsAtMs = NEVER;

  /** Restores a saved group. Every member starts a full session. */
  Membership(int generation, String protocol, GroupMetadata saved, long nowMs) {
    this.generation = generation;
    this.protocol = protocol;
    this.state = saved.state();
    this.protocolType = saved.protocolType();
    this.leader = saved.leader();
    saved.members().forEach(member -> roster.add(member, nowMs));
    if (state != ClassicState.EMPTY && state != ClassicState.STABLE) {
      state = ClassicState.PREPARING_REBALANCE;
      reasons.add("the coordinator restarted during a rebalance");
      rebalanceStartedAtMs = nowMs;
      phaseEndsAtMs = nowMs + roster.rebalanceTimeoutMs();
    }
  }

  void join(ClassicContext context, long ticket, ClassicRequest.Join join) {
    new JoinRules(this, context, ticket, join).run();
    completeJoinIfReady(context);
  }

  void sync(ClassicContext context, long ticket, ClassicRequest.Sync sync) {
    CoordinatorError error = touch(sync.sender(), sync.generation(), context.nowMs());
    if (error != CoordinatorError.NONE) {
      context.respond(ticket, error);
    } else if (!sync.protocolType().orElse(protocolType).equals(protocolType)
        // After a switch from the consumer protocol, none is elected until the members rejoin.
        || (!protocol.isEmpty() && !sync.protocol().orElse(protocol).equals(protocol))) {
      context.respond(ticket, CoordinatorError.INCONSISTENT_GROUP_PROTOCOL);
    } else if (state == ClassicState.PREPARING_REBALANCE) {
      context.respond(ticket, CoordinatorError.REBALANCE_IN_PROGRESS);
    } else {
      ClassicMember member = roster.get(sync.sender());
      member.owesSync = false;
      if (state == ClassicState.STABLE) {
        context.respond(ticket, synced(member));
      } else if (!member.id().equals(leader)) {
        member.park(context, ticket);
      } else if (context.admit(ticket, 0, growth(sync.assignments()))) {
        member.park(context, ticket);
        assign(context, sync.assignments());
      } else {
        prepareRebalance(context, "the assignment exceeded the memory limit");
      }
    }
  }

  private long growth(Map<String, Bytes> assignments) {
    long bytes = 0;
    for (ClassicMember member : roster.all()) {
      bytes +=
          assignments.getOrDefault(member.id(), Bytes.EMPTY).length()
              - member.metadata.assignment().length();
    }
    return MemberMetadata.COPIES * bytes;
  }

  private void assign(ClassicContext context, Map<String, Bytes> assignments) {
    for (ClassicMember member : roster.all()) {
      MemberMetadata old = member.metadata;
      roster.update(
          member,
          old.with(old.id(), old.instance(), assignments.getOrDefault(old.id(), Bytes.EMPTY)));
      member.respond(context, synced(member));
    }
    endRebalance(context, ClassicState.STABLE);
  }

  CoordinatorError heartbeat(ClassicRequest.Heartbeat beat, long nowMs) {
    CoordinatorError error = touch(beat.sender(), beat.generation(), nowMs);
    return error == CoordinatorError.NONE && state == ClassicState.PREPARING_REBALANCE
        ? CoordinatorError.REBALANCE_IN_PROGRESS
        : error;
  }

  /** Members may still commit while a rebalance is prepared: they do so before they rejoin. */
  CoordinatorError checkCommit(KafkaCommit commit, long nowMs) {
    if (commit.generation() < 0 && state == ClassicState.EMPTY) {
      return CoordinatorError.NONE;
    }
    CoordinatorError error = touch(commit.sender(), commit.generation(), nowMs);
    return error == CoordinatorError.NONE && state == ClassicState.COMPLETING_REBALANCE
        ? CoordinatorError.REBALANCE_IN_PROGRESS
        : error;
  }

  /** Renews the session if the sender is a member of the current generation. */
  private CoordinatorError touch(MemberIdentity sender, int senderGeneration, long nowMs) {
    CoordinatorError error = roster.check(sender);
    if (error != CoordinatorError.NONE) {
      return error;
    }
    if (senderGeneration != generation) {
      return CoordinatorError.ILLEGAL_GENERATION;
    }
    roster.get(sender).heardAtMs = nowMs;
    return CoordinatorError.NONE;
  }

  List<CoordinatorError> leave(ClassicContext context, List<MemberIdentity> members) {
    List<CoordinatorError> errors = new ArrayList<>();
    for (MemberIdentity who : members) {
      ClassicMember member = roster.find(who);
      // Admin clients remove a static member by its instance id alone.
      if (member != null && (who.member().isEmpty() || who.member().equals(member.id()))) {
        remove(context, member, " left");
        errors.add(CoordinatorError.NONE);
      } else {
        errors.add(
            roster.pendingIds.remove(who.member()) != null
                ? CoordinatorError.NONE
                : roster.check(who));
      }
    }
    completeJoinIfReady(context);
    return errors;
  }

  /** Removes every member, so that each drops its positions and reads the committed offsets. */
  void evictAll(ClassicContext context, String reason) {
    prepareRebalance(context, reason);
    roster.pendingIds.clear();
    List.copyOf(roster.all()).forEach(member -> remove(context, member, " was evicted"));
    completeJoin(context);
  }

  /** When {@link #expire} must run next; {@link Long#MAX_VALUE} for never. */
  long nextDeadlineMs() {
    long next = Math.min(phaseEndsAtMs, windowEndsAtMs);
    for (ClassicMember member : roster.all()) {
      next = Math.min(next, member.expiresAtMs());
    }
    return roster.pendingIds.values().stream().reduce(next, Math::min);
  }

  void expire(ClassicContext context) {
    long nowMs = context.nowMs();
    roster.pendingIds.values().removeIf(expiresAtMs -> expiresAtMs <= nowMs);
    roster
        .matching(member -> member.expiresAtMs() <= nowMs)
        .forEach(member -> remove(context, member, "'s session expired"));
    if (windowEndsAtMs <= nowMs) {
      windowEndsAtMs = NEVER;
    }
    if (phaseEndsAtMs <= nowMs) {
      phaseEndsAtMs = NEVER;
      if (state == ClassicState.PREPARING_REBALANCE) {
        // Static members keep their place until their sessions expire.
        roster
            .matching(member -> !member.isWaiting() && !member.isStatic())
            .forEach(member -> remove(context, member, " did not rejoin in time"));
        completeJoin(context);
      } else {
        roster
            .matching(member -> member.owesSync)
            .forEach(member -> remove(context, member, " did not sync in time"));
      }
    }
    completeJoinIfReady(context);
  }

  /** Postpones the timeouts after the broker itself stalled. */
  void extendSessions(long byMs) {
    roster.all().forEach(member -> member.heardAtMs += byMs);
    roster.pendingIds.replaceAll((_, expiresAtMs) -> expiresAtMs + byMs);
    if (phaseEndsAtMs != NEVER) {
      phaseEndsAtMs += byMs;
    }
  }

  private void remove(ClassicContext context, ClassicMember member, String why) {
    member.fail(context, CoordinatorError.UNKNOWN_MEMBER_ID);
    roster.remove(member);
    prepareRebalance(context, member.id() + why);
  }

  void extendJoinWindow(ClassicContext context) {
    if (context.joinWindowMs() > 0 && (state == ClassicState.EMPTY || windowEndsAtMs != NEVER)) {
      windowEndsAtMs = context.nowMs() + context.joinWindowMs();
    }
  }

  void prepareRebalance(ClassicContext context, String reason) {
    if (reasons.isEmpty()) {
      rebalanceStartedAtMs = context.nowMs();
    }
    if (reasons.size() < MAX_REASONS) {
      reasons.add(reason);
    }
    if (state != ClassicState.PREPARING_REBALANCE) {
      roster.all().forEach(member -> member.fail(context, CoordinatorError.REBALANCE_IN_PROGRESS));
      state = ClassicState.PREPARING_REBALANCE;
      startPhase(context);
    }
  }

  private void startPhase(ClassicContext context) {
    phaseEndsAtMs = context.nowMs() + roster.rebalanceTimeoutMs();
  }

  private void completeJoinIfReady(ClassicContext context) {
    boolean expectsMore = windowEndsAtMs != NEVER || !roster.pendingIds.isEmpty();
    if (state == ClassicState.PREPARING_REBALANCE
        && (roster.all().isEmpty()
            || (!expectsMore && roster.all().stream().allMatch(ClassicMember::isWaiting)))) {
      completeJoin(context);
    }
  }

  private void completeJoin(ClassicContext context) {
    windowEndsAtMs = NEVER;
    if (roster.all().isEmpty()) {
      generation++;
      protocol = "";
      leader = "";
      phaseEndsAtMs = NEVER;
      endRebalance(context, ClassicState.EMPTY);
      return;
    }
    startPhase(context);
    List<ClassicMember> joined = roster.matching(ClassicMember::isWaiting);
    if (joined.isEmpty()) {
      return; // Only absent static members remain, and none of them can lead.
    }
    if (joined.stream().noneMatch(member -> member.id().equals(leader))) {
      leader = joined.getFirst().id();
    }
    generation++;
    protocol = roster.electProtocol();
    state = ClassicState.COMPLETING_REBALANCE;
    context.save();
    for (ClassicMember member : roster.all()) {
      member.owesSync = true;
      member.respond(context, joined(member, leader, false));
    }
  }

  private void endRebalance(ClassicContext context, ClassicState next) {
    state = next;
    context.rebalanced(List.copyOf(reasons), rebalanceStartedAtMs);
    reasons.clear();
    context.save();
  }

  ClassicResponse joined(ClassicMember member, String shownLeader, boolean skipAssignment) {
    return new ClassicResponse.Joined(
        member.id(),
        generation,
        protocolType,
        protocol,
        shownLeader,
        skipAssignment,
        member.id().equals(shownLeader) ? members() : List.of());
  }

  private ClassicResponse synced(ClassicMember member) {
    return new ClassicResponse.Synced(protocolType, protocol, member.metadata.assignment());
  }

  GroupMetadata metadata() {
    return new GroupMetadata(state, protocolType, leader, members());
  }

  List<MemberMetadata> members() {
    return roster.all().stream().map(member -> member.metadata).toList();
  }

  int size() {
    return roster.all().size();
  }

  /** The ids of clients that are between their first and second JoinGroup. */
  Set<String> pendingIds() {
    return Collections.unmodifiableSet(roster.pendingIds.keySet());
  }

  long heardAtMs(String member) {
    return roster.get(new MemberIdentity(member, "")).heardAtMs;
  }

  ClassicState state() {
    return state;
  }

  int generation() {
    return generation;
  }

  String protocolType() {
    return protocolType;
  }

  /** The elected protocol; empty before the first generation and in an empty group. */
  String protocol() {
    return protocol;
  }

  long heapBytes() {
    return 2L * protocolType.length() + roster.heapBytes();
  }
}
