package io.minikafka.group.consumer;

import static io.minikafka.group.result.GroupSummary.CONSUMER_PROTOCOL_TYPE;

import io.minikafka.PartitionId;
import io.minikafka.group.MemberIdentity;
import io.minikafka.group.classic.ClassicRequest;
import io.minikafka.group.classic.ClassicResponse;
import io.minikafka.group.classic.ConsumerPayloads;
import io.minikafka.group.classic.ConsumerPayloads.Subscribed;
import io.minikafka.group.classic.MemberMetadata;
import io.minikafka.group.classic.MemberMetadata.Protocol;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.result.GroupResult.Status;
import io.minikafka.result.BrokerError;
import io.minikafka.result.CoordinatorError;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves the classic members of a KIP-848 group. Each is a follower, and its member epoch is its
 * generation. Heartbeat tells it to rejoin, JoinGroup reports what it still owns and moves it
 * toward its target, and SyncGroup returns its partitions.
 */
record ClassicMemberRules(ConsumerMembership group, ConsumerContext context) {
  GroupResult join(ClassicRequest.Join join) {
    MemberMetadata sent = join.member();
    ConsumerMember known = group.find(sent.id(), sent.instance());
    Optional<Subscribed> subscribed = Conversion.subscribed(sent, context.topics());
    if (subscribed.isEmpty() || !isCompatible(join, known)) {
      return new Status(CoordinatorError.INCONSISTENT_GROUP_PROTOCOL);
    }
    if (sent.id().isEmpty()) {
      String id = join.newMemberId(context.uniqueId());
      return sent.instance().isEmpty() && join.requiresKnownId()
          ? new ClassicResponse.MemberIdRequired(id)
          : admit(known, id, sent, subscribed.get());
    }
    // The ids from MEMBER_ID_REQUIRED are not remembered. A client that still owns partitions was
    // removed instead, and must drop them along with its positions.
    boolean isNew =
        known == null && sent.instance().isEmpty() && subscribed.get().owned().isEmpty();
    CoordinatorError error = isNew ? CoordinatorError.NONE : check(known, sent.id());
    return error == CoordinatorError.NONE
        ? admit(known, sent.id(), sent, subscribed.get())
        : new Status(error);
  }

  /** The classic members need a common protocol, because the group may become classic again. */
  private boolean isCompatible(ClassicRequest.Join join, @Nullable ConsumerMember known) {
    var others =
        group.members().stream()
            .filter(
                member -> member.isClassic() && (known == null || !member.id().equals(known.id())))
            .toList();
    return join.protocolType().equals(CONSUMER_PROTOCOL_TYPE)
        && join.member().protocols().stream()
            .map(Protocol::name)
            .anyMatch(name -> others.stream().allMatch(member -> member.supports(name)));
  }

  private GroupResult admit(
      @Nullable ConsumerMember known, String id, MemberMetadata sent, Subscribed subscribed) {
    String instance = known == null ? sent.instance() : known.client().instance();
    var client = Conversion.client(id, instance, sent, subscribed);
    var base =
        known != null && known.id().equals(id) ? known : ConsumerMember.joining(client, known);
    var member = base.with(client, Subscription.of(subscribed.topics()), sent.protocols());
    if (!member.equals(known)) {
      Optional<String> exceeded = context.checkLimits(known, member);
      if (exceeded.isPresent()) {
        return new GroupResult.Refused(BrokerError.LIMIT_REACHED, exceeded.get());
      }
      group.replace(context, known, member);
    }
    ConsumerMember next = new Reconciliation(group, subscribed.owned()).advance(context, member);
    group.session(next).rejoinByMs = context.nowMs() + sent.rebalanceMs();
    return new ClassicResponse.Joined(
        id, next.epoch(), CONSUMER_PROTOCOL_TYPE, protocol(next), "", false, List.of());
  }

  GroupResult sync(ClassicRequest.Sync sync) {
    return asMember(sync.sender(), sync.generation(), member -> sync(sync, member));
  }

  private GroupResult sync(ClassicRequest.Sync sync, ConsumerMember member) {
    // A member that joined before the switch names the protocol that the classic group elected.
    String protocol = sync.protocol().orElseGet(() -> protocol(member));
    if (!sync.protocolType().orElse(CONSUMER_PROTOCOL_TYPE).equals(CONSUMER_PROTOCOL_TYPE)
        || !member.supports(protocol)) {
      return new Status(CoordinatorError.INCONSISTENT_GROUP_PROTOCOL);
    }
    // A member that must release partitions stays in its epoch, and learns of them here.
    if (member.epoch() < context.rebalance() && member.revoking().isEmpty()) {
      return requestRejoin(member);
    }
    group.session(member).rejoinByMs = Long.MAX_VALUE;
    return new ClassicResponse.Synced(
        CONSUMER_PROTOCOL_TYPE,
        protocol,
        ConsumerPayloads.assignment(member.assigned().keySet(), context.topics()));
  }

  GroupResult heartbeat(ClassicRequest.Heartbeat beat) {
    return asMember(
        beat.sender(),
        beat.generation(),
        member ->
            member.epoch() < context.rebalance() || canReachTarget(member)
                ? requestRejoin(member)
                : new Status(CoordinatorError.NONE));
  }

  /** A rejoin interrupts an eager member, so it waits until all its missing partitions are free. */
  private boolean canReachTarget(ConsumerMember member) {
    if (group.hasReachedTarget(member)) {
      return false;
    }
    for (PartitionId partition : group.target(member)) {
      if (!member.assigned().containsKey(partition) && group.isOwned(partition)) {
        return false;
      }
    }
    return true;
  }

  private GroupResult requestRejoin(ConsumerMember member) {
    var session = group.session(member);
    session.rejoinByMs =
        Math.min(session.rejoinByMs, context.nowMs() + member.client().rebalanceMs());
    return new Status(CoordinatorError.REBALANCE_IN_PROGRESS);
  }

  /** Checks the sender and renews its session before it runs {@code action}. */
  private GroupResult asMember(
      MemberIdentity sender, int generation, Function<ConsumerMember, GroupResult> action) {
    ConsumerMember member = group.find(sender.member(), sender.instance());
    CoordinatorError error = check(member, sender.member());
    if (member == null || error != CoordinatorError.NONE) {
      return new Status(error);
    }
    if (generation != member.epoch()) {
      return new Status(CoordinatorError.ILLEGAL_GENERATION);
    }
    group.renew(member, context.nowMs());
    return action.apply(member);
  }

  private static CoordinatorError check(@Nullable ConsumerMember found, String id) {
    if (found != null && !found.id().equals(id)) {
      return CoordinatorError.FENCED_INSTANCE_ID;
    }
    return found != null && found.isClassic()
        ? CoordinatorError.NONE
        : CoordinatorError.UNKNOWN_MEMBER_ID;
  }

  private static String protocol(ConsumerMember member) {
    return member.classicProtocols().getFirst().name();
  }
}
