package io.minikafka.group.consumer;

import io.minikafka.PartitionId;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The members of one group, with their deadlines and the target assignment. */
final class ConsumerMembership {
  private final Map<String, ConsumerMember> members = new TreeMap<>();
  private final Map<String, Session> sessions = new HashMap<>();
  private Map<PartitionId, ConsumerMember> owners = new HashMap<>();

  /** By {@link ConsumerMember#stableId}. Not stored: it is recomputed after a restart. */
  private Map<String, Set<PartitionId>> targets = Map.of();

  static final class Session {
    long sessionEndMs;
    long revokeByMs = Long.MAX_VALUE;
    long matchRegexAtMs = Long.MIN_VALUE;

    /** Whether the member has reported its current assignment. Until then, responses repeat it. */
    boolean acknowledged;

    /** How many partitions the member last reported; -1 if it has not reported since a restart. */
    int reportedPartitions = -1;

    /** Until when a revocation waits for the member to acknowledge its assignment. */
    long postponeUntilMs = Long.MAX_VALUE;

    /** When a classic member must have sent the JoinGroup or SyncGroup that it owes. */
    long rejoinByMs = Long.MAX_VALUE;

    /** The topics that the member may describe; null until its first heartbeat after a restart. */
    @Nullable Predicate<String> visible;
  }

  /** Applies a member's record, or its tombstone if null. */
  void apply(String id, @Nullable ConsumerMember member) {
    ConsumerMember old = members.remove(id);
    if (old != null) {
      old.owned().keySet().forEach(owners::remove);
    }
    if (member != null) {
      members.put(id, member);
      indexPartitions(member);
    } else {
      sessions.remove(id);
    }
    if (owners.isEmpty()) {
      owners = new HashMap<>(); // A HashMap never shrinks its table.
    }
  }

  private void indexPartitions(ConsumerMember member) {
    member.owned().keySet().forEach(partition -> owners.put(partition, member));
  }

  /**
   * Starts the replayed members' sessions. Returns false if their records contradict each other.
   */
  boolean open(long nowMs, int groupEpoch) {
    for (ConsumerMember member : members()) {
      indexPartitions(member);
      renew(member, nowMs);
    }
    return owners.size() == members().stream().mapToInt(member -> member.owned().size()).sum()
        && members.size() == members().stream().map(ConsumerMember::stableId).distinct().count()
        && members().stream().allMatch(member -> member.epoch() <= groupEpoch);
  }

  /** A live view, sorted by id. */
  Collection<ConsumerMember> members() {
    return members.values();
  }

  @Nullable ConsumerMember member(String id) {
    return members.get(id);
  }

  /** Finds a member by its instance id, or by its member id if the instance id is empty. */
  @Nullable ConsumerMember find(String id, String instance) {
    ConsumerMember byId = members.get(id);
    if (instance.isEmpty() || (byId != null && byId.client().instance().equals(instance))) {
      return byId;
    }
    return members().stream()
        .filter(member -> member.client().instance().equals(instance))
        .findFirst()
        .orElse(null);
  }

  boolean isOwned(PartitionId partition) {
    return owners.containsKey(partition);
  }

  Set<PartitionId> target(ConsumerMember member) {
    return targets.getOrDefault(member.stableId(), Set.of());
  }

  void setTargets(Map<String, Set<PartitionId>> byStableId) {
    targets = byStableId;
  }

  /** For each partition, the stable id of the member that has it or is about to get it. */
  Map<PartitionId, String> holders() {
    Map<PartitionId, String> holders = new HashMap<>();
    for (ConsumerMember member : members()) {
      String id = member.stableId();
      target(member).forEach(partition -> holders.putIfAbsent(partition, id));
      member.assigned().keySet().forEach(partition -> holders.put(partition, id));
    }
    return holders;
  }

  Set<String> subscribedTopics() {
    Set<String> topics = new HashSet<>();
    members().forEach(member -> topics.addAll(member.subscription().topics()));
    return topics;
  }

  /** The assignor that most members request. */
  String electAssignor() {
    var votes = members().stream().map(member -> member.subscription().assignor()).toList();
    return Collections.max(
        Subscription.ASSIGNORS,
        Comparator.comparingInt(name -> Collections.frequency(votes, name)));
  }

  boolean hasReachedTarget(ConsumerMember member) {
    return member.revoking().isEmpty() && member.assigned().keySet().equals(target(member));
  }

  boolean isStable(int groupEpoch) {
    return members().stream()
        .allMatch(member ->
            (member.epoch() == groupEpoch || member.isAway()) && hasReachedTarget(member));
  }

  /** Makes each member's next heartbeat match its regex again, with that caller's permissions. */
  void topicsChanged() {
    sessions.values().forEach(session -> session.matchRegexAtMs = Long.MIN_VALUE);
  }

  Session session(ConsumerMember member) {
    return sessions.computeIfAbsent(member.id(), _ -> new Session());
  }

  void renew(ConsumerMember member, long nowMs) {
    Session session = session(member);
    session.sessionEndMs = nowMs + member.client().sessionMs();
    session.revokeByMs =
        member.revoking().isEmpty()
            ? Long.MAX_VALUE
            : Math.min(session.revokeByMs, nowMs + member.client().rebalanceMs());
  }

  long sessionEndMs(ConsumerMember member) {
    return session(member).sessionEndMs;
  }

  long revokeByMs(ConsumerMember member) {
    return session(member).revokeByMs;
  }

  long nextDeadlineMs() {
    return sessions.values().stream()
        .mapToLong(session ->
            Math.min(session.sessionEndMs, Math.min(session.revokeByMs, session.rejoinByMs)))
        .min()
        .orElse(Long.MAX_VALUE);
  }

  void extendSessions(long byMs) {
    for (Session session : sessions.values()) {
      session.sessionEndMs += byMs;
      if (session.revokeByMs != Long.MAX_VALUE) {
        session.revokeByMs += byMs;
      }
      if (session.rejoinByMs != Long.MAX_VALUE) {
        session.rejoinByMs += byMs;
      }
    }
  }

  void expire(ConsumerContext context) {
    for (ConsumerMember member : List.copyOf(members())) {
      if (sessionEndMs(member) <= context.nowMs()) {
        remove(context, member, "timed out");
      } else if (revokeByMs(member) <= context.nowMs()) {
        remove(context, member, "did not release its partitions in time");
      } else if (session(member).rejoinByMs <= context.nowMs()) {
        remove(context, member, "did not rejoin in time");
      }
    }
  }

  /** Stores a member in place of {@code known}, which may have another id. */
  void replace(ConsumerContext context, @Nullable ConsumerMember known, ConsumerMember member) {
    if (known != null && !known.id().equals(member.id())) {
      context.delete(known.id());
    }
    context.save(member);
    if (!member.isClassic()) {
      session(member).rejoinByMs = Long.MAX_VALUE;
    }
    if (known == null) {
      context.requestRebalance(member.id() + " joined");
    } else if (!known.subscription().equals(member.subscription())) {
      context.requestRebalance(member.id() + " changed its subscription");
    }
  }

  void remove(ConsumerContext context, ConsumerMember member, String reason) {
    context.delete(member.id());
    context.requestRebalance(member.id() + " " + reason);
  }
}
