package io.minikafka.group.classic;

import io.minikafka.codec.Bytes;
import io.minikafka.group.MemberIdentity;
import io.minikafka.result.CoordinatorError;
import org.jspecify.annotations.Nullable;

/** Decides whether one JoinGroup request is admitted, and whether it needs a rebalance. */
final class JoinRules {
  private final Membership group;
  private final Roster roster;
  private final ClassicContext context;
  private final long ticket;
  private final ClassicRequest.Join join;
  private final MemberMetadata sent;

  JoinRules(Membership group, ClassicContext context, long ticket, ClassicRequest.Join join) {
    this.group = group;
    this.roster = group.roster;
    this.context = context;
    this.ticket = ticket;
    this.join = join;
    this.sent = join.member();
  }

  void run() {
    MemberIdentity sender = new MemberIdentity(sent.id(), sent.instance());
    if (!isCompatible()) {
      context.respond(ticket, CoordinatorError.INCONSISTENT_GROUP_PROTOCOL);
    } else if (sent.id().isEmpty()) {
      firstJoin(roster.find(sender));
    } else if (sent.instance().isEmpty() && roster.pendingIds.remove(sent.id()) != null) {
      add(sent.id());
    } else if (roster.check(sender) == CoordinatorError.NONE) {
      rejoin(roster.get(sender));
    } else {
      context.respond(ticket, roster.check(sender));
    }
  }

  private boolean isCompatible() {
    return (roster.all().isEmpty()
            ? !join.protocolType().isEmpty()
            : join.protocolType().equals(group.protocolType))
        && !roster.commonProtocols(sent).isEmpty();
  }

  private void firstJoin(@Nullable ClassicMember sameInstance) {
    String id = join.newMemberId(context.uniqueId());
    if (sameInstance != null) {
      replace(sameInstance, id);
    } else if (!sent.instance().isEmpty() || !join.requiresKnownId()) {
      add(id);
    } else if (context.admit(ticket, 1, Roster.PENDING_ID_BYTES)) {
      // A client that retries a lost join reuses this id instead of adding a second member.
      roster.pendingIds.put(id, context.nowMs() + sent.sessionMs());
      // Ids that are never used must not fill the memory. A late client just gets another one.
      if ((long) roster.pendingIds.size() * Roster.PENDING_ID_BYTES > context.maxPendingIdBytes()) {
        roster.pendingIds.pollFirstEntry();
      }
      context.respond(ticket, new ClassicResponse.MemberIdRequired(id));
    }
  }

  private void add(String id) {
    MemberMetadata metadata = sent.with(id, sent.instance(), Bytes.EMPTY);
    if (context.admit(ticket, 1, metadata.heapBytes() + 2L * join.protocolType().length())) {
      group.protocolType = join.protocolType();
      ClassicMember member = roster.add(metadata, context.nowMs());
      group.extendJoinWindow(context);
      group.prepareRebalance(context, id + " joined");
      member.park(context, ticket);
    }
  }

  private void rejoin(ClassicMember member) {
    MemberMetadata old = member.metadata;
    // A leader rejoins a stable group to reassign, for example after partitions were added.
    boolean reassigns = group.state == ClassicState.STABLE && member.id().equals(group.leader);
    boolean preparing = group.state == ClassicState.PREPARING_REBALANCE;
    if (!preparing && !reassigns && old.protocols().equals(sent.protocols())) {
      member.heardAtMs = context.nowMs();
      context.respond(ticket, group.joined(member, group.leader, false));
      return;
    }
    MemberMetadata metadata = sent.with(old.id(), old.instance(), old.assignment());
    if (context.admit(ticket, 0, metadata.heapBytes() - old.heapBytes())) {
      roster.update(member, metadata);
      if (!preparing) {
        group.prepareRebalance(context, member.id() + " rejoined");
      }
      member.park(context, ticket);
    }
  }

  /** A restarted static member takes over its assignment, and the old process is fenced. */
  private void replace(ClassicMember old, String id) {
    MemberMetadata metadata = sent.with(id, sent.instance(), old.metadata.assignment());
    if (!context.admit(ticket, 0, metadata.heapBytes() - old.metadata.heapBytes())) {
      return;
    }
    old.fail(context, CoordinatorError.FENCED_INSTANCE_ID);
    roster.remove(old);
    ClassicMember member = roster.add(metadata, context.nowMs());
    String oldLeader = group.leader;
    if (oldLeader.equals(old.id())) {
      group.leader = id;
    }
    if (group.state == ClassicState.STABLE && roster.electProtocol().equals(group.protocol())) {
      context.save();
      // A stable group ignores new assignments, so an older client must not learn that it leads.
      String leader = join.canSkipAssignment() ? group.leader : oldLeader;
      context.respond(ticket, group.joined(member, leader, leader.equals(id)));
    } else {
      group.prepareRebalance(context, id + " replaced a static member");
      member.park(context, ticket);
    }
  }
}
