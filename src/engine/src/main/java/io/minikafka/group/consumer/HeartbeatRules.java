package io.minikafka.group.consumer;

import com.google.re2j.PatternSyntaxException;
import io.minikafka.PartitionId;
import io.minikafka.group.consumer.ConsumerMember.Client;
import io.minikafka.group.consumer.ConsumerMembership.Session;
import io.minikafka.result.CoordinatorError;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Handles one heartbeat: checks its sender, updates the subscription and moves partitions. */
final class HeartbeatRules {
  /** For a member that waits for partitions, which nobody consumes until its next heartbeat. */
  private static final int WAITING_INTERVAL_MS = 500;

  /** See {@link #postponesRevocation}. */
  private static final int MAX_POSTPONEMENT_MS = 10_000;

  /** How soon a changed ACL affects a regex subscription. */
  private static final int REGEX_REFRESH_MS = 60_000;

  private final ConsumerMembership group;
  private final ConsumerContext context;
  private final ConsumerHeartbeat request;
  private final Client sender;

  HeartbeatRules(ConsumerMembership group, ConsumerContext context, ConsumerHeartbeat request) {
    this.group = group;
    this.context = context;
    this.request = request;
    this.sender = request.sender();
  }

  ConsumerResponse handle() {
    ConsumerMember known = group.find(sender.member(), sender.instance());
    if (request.epoch() == ConsumerHeartbeat.JOIN) {
      return join(known);
    }
    if (known == null || (known.isClassic() && known.id().equals(sender.member()))) {
      return new ConsumerResponse.Failed(
          CoordinatorError.UNKNOWN_MEMBER_ID, "The member is not in the group.");
    }
    if (!known.id().equals(sender.member())) {
      return new ConsumerResponse.Failed(
          CoordinatorError.FENCED_INSTANCE_ID, "Another member has this instance id.");
    }
    if (request.epoch() < 0) {
      return leave(known);
    }
    if (request.epoch() != known.epoch() && !missedResponse(known)) {
      return new ConsumerResponse.Failed(
          CoordinatorError.FENCED_MEMBER_EPOCH,
          "The member epoch is %d, not %d. Release all partitions and rejoin."
              .formatted(known.epoch(), request.epoch()));
    }
    return update(known, known);
  }

  /** A member enters an epoch only after it has released its partitions, so null is safe. */
  private boolean missedResponse(ConsumerMember member) {
    Set<PartitionId> owned = request.owned();
    return !member.isAway()
        && request.epoch() == member.previousEpoch()
        && (owned == null || member.owned().keySet().containsAll(owned));
  }

  private ConsumerResponse join(@Nullable ConsumerMember known) {
    ConsumerMember sameId = group.member(sender.member());
    if (sameId != null && !sameId.client().instance().equals(sender.instance())) {
      return new ConsumerResponse.Failed(
          CoordinatorError.FENCED_INSTANCE_ID, "This member id has another instance id.");
    }
    // A static classic member does not tell the broker when it shuts down.
    if (known != null && sameId == null && !known.isAway() && !known.isClassic()) {
      return new ConsumerResponse.Failed(
          CoordinatorError.UNRELEASED_INSTANCE_ID,
          "The member with this instance id has not left or timed out yet.");
    }
    return update(known, ConsumerMember.joining(sender, known));
  }

  private ConsumerResponse leave(ConsumerMember member) {
    if (request.epoch() == ConsumerHeartbeat.LEAVE) {
      group.remove(context, member, "left");
    } else {
      ConsumerMember away = member.with(request.epoch(), member.assigned(), Map.of());
      context.save(away);
      group.renew(away, context.nowMs());
    }
    return new ConsumerResponse.Accepted(request.epoch(), 0, Optional.empty());
  }

  /** Applies the request's fields to {@code base}, and stores that in place of {@code known}. */
  private ConsumerResponse update(@Nullable ConsumerMember known, ConsumerMember base) {
    boolean refresh = known == null || group.session(known).matchRegexAtMs <= context.nowMs();
    Subscription subscription;
    try {
      subscription = subscription(base.subscription(), refresh);
    } catch (PatternSyntaxException e) {
      return new ConsumerResponse.Failed(
          CoordinatorError.INVALID_REGULAR_EXPRESSION,
          "The subscription is not a valid regular expression: " + e.getDescription() + ".");
    }
    var member = base.with(client(base.client()), subscription, List.of());
    if (!member.equals(known)) {
      Optional<String> exceeded = context.checkLimits(known, member);
      if (exceeded.isPresent()) {
        return new ConsumerResponse.Failed(CoordinatorError.GROUP_MAX_SIZE_REACHED, exceeded.get());
      }
      group.replace(context, known, member);
      if (refresh && known != null && !subscription.regex().isEmpty()) {
        refreshPeers(subscription.regex());
      }
    }
    group.session(member).visible = request.visible();
    if (refresh) {
      group.session(member).matchRegexAtMs = context.nowMs() + REGEX_REFRESH_MS;
    }
    return advance(member);
  }

  /** Otherwise the first member to see a new topic would get all of it, only to release most. */
  private void refreshPeers(String regex) {
    List<String> topics = TopicRegex.matches(regex, context.topicNames());
    for (ConsumerMember peer : List.copyOf(group.members())) {
      Subscription old = peer.subscription();
      Predicate<String> visible = group.session(peer).visible;
      if (visible == null || !old.regex().equals(regex) || peer.id().equals(sender.member())) {
        continue;
      }
      var now =
          new Subscription(
              old.names(), regex, topics.stream().filter(visible).toList(), old.assignor());
      var updated = peer.with(peer.client(), now, peer.classicProtocols());
      if (!now.equals(old) && context.checkLimits(peer, updated).isEmpty()) {
        group.replace(context, peer, updated);
      }
    }
  }

  private Client client(Client old) {
    return new Client(
        old.member(),
        old.instance(),
        sender.rack().isEmpty() ? old.rack() : sender.rack(),
        sender.clientId(),
        sender.host(),
        context.config().consumerSessionMs(),
        sender.rebalanceMs() < 0 ? old.rebalanceMs() : sender.rebalanceMs());
  }

  private Subscription subscription(Subscription old, boolean refresh) {
    String regex = Objects.requireNonNullElse(request.regex(), old.regex());
    List<String> matches = old.matches();
    if (regex.isEmpty()) {
      matches = List.of();
    } else if (refresh || !regex.equals(old.regex())) {
      matches =
          TopicRegex.matches(regex, context.topicNames()).stream()
              .filter(request.visible())
              .toList();
    }
    List<String> names = request.topics();
    return new Subscription(
        names == null ? old.names() : List.copyOf(new TreeSet<>(names)),
        regex,
        matches,
        Objects.requireNonNullElse(request.assignor(), old.assignor()));
  }

  private ConsumerResponse advance(ConsumerMember member) {
    Session session = group.session(member);
    Set<PartitionId> owned = request.owned();
    ConsumerMember next = member;
    if (owned == null && postponesRevocation(member, session)) {
      group.renew(member, context.nowMs());
    } else {
      next = new Reconciliation(group, owned).advance(context, member);
    }
    boolean changed = !next.assigned().equals(member.assigned());
    if (owned != null) {
      session.reportedPartitions = owned.size();
      session.postponeUntilMs = Long.MAX_VALUE;
      session.acknowledged = owned.equals(next.assigned().keySet());
    } else if (changed) {
      session.acknowledged = false;
    }
    int intervalMs = context.config().consumerHeartbeatMs();
    // librdkafka drops a response that takes longer than the interval, and gives no sign of that.
    boolean send =
        changed || !session.acknowledged || request.isFull() || request.epoch() != member.epoch();
    return new ConsumerResponse.Accepted(
        next.epoch(),
        group.hasReachedTarget(next) ? intervalMs : Math.min(intervalMs, WAITING_INTERVAL_MS),
        send ? Optional.of(next.assigned().keySet()) : Optional.empty());
  }

  /**
   * Whether to repeat an unacknowledged assignment before revoking what it added. A member that
   * missed it would see no change in the revocation, and would never confirm the release.
   */
  private boolean postponesRevocation(ConsumerMember member, Session session) {
    if (session.acknowledged || !member.revoking().isEmpty()) {
      return false;
    }
    context.rebalance();
    long kept = group.target(member).stream().filter(member.assigned()::containsKey).count();
    if (kept == member.assigned().size() || kept != session.reportedPartitions) {
      return false;
    }
    session.postponeUntilMs =
        Math.min(session.postponeUntilMs, context.nowMs() + MAX_POSTPONEMENT_MS);
    return context.nowMs() < session.postponeUntilMs;
  }
}
