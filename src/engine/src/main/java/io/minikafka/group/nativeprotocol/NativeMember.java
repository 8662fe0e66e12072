package io.minikafka.group.nativeprotocol;

import io.minikafka.PartitionId;
import io.minikafka.group.EventContext;
import io.minikafka.group.Timed;
import io.minikafka.group.TopicsView;
import io.minikafka.group.result.GroupDescription.MemberView;
import io.minikafka.group.result.GroupDescription.OwnedView;
import io.minikafka.group.result.MemberState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A member's stored record and its session. Only {@link NativeGroup#applyMember} changes the
 * record.
 */
final class NativeMember extends Timed {
  final NativeGroup group;

  // Written by NativeGroup.applyMember only.
  NativeMemberRecord saved;

  /** Empty while the member is {@link MemberState#AWAY}. */
  Map<PartitionId, OwnedPartition> owned = new LinkedHashMap<>();

  boolean removed;

  // Written by the rules; not in the log.

  /** Its part of the target assignment. */
  List<PartitionId> target = List.of();

  /** When its session expires. */
  long sessionEndMs = Long.MAX_VALUE;

  /** The time of its last request, or of loading the offsets log. */
  long lastRequestMs;

  /** The connection of its last request; 0 if there was none since loading. */
  long connection;

  /** The open connections that it has used. */
  final Set<Long> connections = new HashSet<>();

  /** The broker has stopped reading its connection, so its session cannot expire. */
  boolean held;

  /** The number of its current assignment. It also increases across restarts. */
  long number;

  /** Its assignment has changed, so the next response needs a new number. */
  boolean listChanged;

  /** Its heartbeat that waits for a change of the assignment. */
  @Nullable Parked parked;

  /**
   * Version 0 only: its last join response. Null if none was sent since loading, or it may be lost.
   */
  @Nullable SentAssignment sent;

  /** Version 0 only: it has sent a heartbeat or a commit, or was loaded from the log. */
  boolean heard;

  /** A parked heartbeat. */
  record Parked(long ticket, long connection, long wakeAtMs) {}

  NativeMember(NativeGroup group, NativeMemberRecord saved) {
    this.group = group;
    this.saved = saved;
  }

  String id() {
    return saved.key().member();
  }

  boolean isLive() {
    return saved.state() == MemberState.LIVE;
  }

  boolean isGone() {
    return saved.state() == MemberState.GONE;
  }

  /** Whether it takes part in assignments: it is live, or is an absent static member. */
  boolean isAssignable() {
    return !removed && !isGone();
  }

  /** Identifies it across replacements. The prefix separates instance ids from member ids. */
  String stableId() {
    return saved.instance().isEmpty() ? "m" + id() : "i" + saved.instance();
  }

  /** Its name in messages. */
  String title() {
    return saved.instance().isEmpty() ? id() : id() + " (" + saved.instance() + ")";
  }

  /** The sorted partitions for a response: those that it owns and need not release. */
  List<AssignedPartition> list(TopicsView topics) {
    List<AssignedPartition> list = new ArrayList<>(owned.size());
    for (OwnedPartition holding : owned.values()) {
      if (!holding.isRevoked() && !holding.isVoid()) {
        list.add(
            new AssignedPartition(
                holding.partition, topics.nameOf(holding.partition), holding.grant));
      }
    }
    list.sort(AssignedPartition.ORDER);
    return list;
  }

  /** Whether it has partitions left to receive or to release. */
  boolean pending() {
    for (OwnedPartition holding : owned.values()) {
      if (holding.isRevoked() || holding.isVoid()) {
        return true;
      }
    }
    for (PartitionId partition : target) {
      if (!owned.containsKey(partition)) {
        return true;
      }
    }
    return false;
  }

  /** Longest time a heartbeat is parked. */
  int maxWaitMs() {
    return saved.sessionMs() / 3;
  }

  long earliestReleaseMs() {
    long earliestMs = Long.MAX_VALUE;
    for (OwnedPartition holding : owned.values()) {
      earliestMs = Math.min(earliestMs, holding.releaseByMs);
    }
    return earliestMs;
  }

  @Override
  protected long wakeAtMs() {
    if (removed) {
      return Long.MAX_VALUE;
    }
    if (isGone() && owned.isEmpty()) {
      return Long.MAX_VALUE; // Kept only so that it stays fenced.
    }
    long atMs = Long.MAX_VALUE;
    if (!held) {
      atMs = isLive() ? Math.min(sessionEndMs, earliestReleaseMs()) : sessionEndMs;
    }
    return parked == null ? atMs : Math.min(atMs, parked.wakeAtMs());
  }

  MemberView describe(long nowMs) {
    List<OwnedView> views =
        owned.values().stream()
            .map(holding ->
                new OwnedView(holding.partition, holding.grant, holding.timeToRelease(nowMs)))
            .toList();
    List<PartitionId> pending =
        target.stream().filter(partition -> !owned.containsKey(partition)).toList();
    return new MemberView(
        id(),
        saved.instance(),
        saved.state(),
        saved.version(),
        saved.sessionMs(),
        saved.rebalanceMs(),
        Math.max(0, nowMs - lastRequestMs),
        Math.max(0, sessionEndMs - nowMs),
        connection,
        saved.topics(),
        views,
        pending,
        "",
        "");
  }

  @Override
  protected void expire(EventContext context) {
    new LeaveRules(context).due(this);
  }

  /** Postpones its session and release deadlines. */
  void extend(long byMs) {
    sessionEndMs += byMs;
    for (OwnedPartition holding : owned.values()) {
      if (holding.isRevoked()) {
        holding.releaseByMs += byMs;
      }
    }
  }
}
