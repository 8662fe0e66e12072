package io.minikafka.group;

import io.minikafka.PartitionId;
import io.minikafka.group.GroupDescription.MemberView;
import io.minikafka.group.GroupRecord.Owned;
import io.minikafka.group.GroupSummary.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A group of the native protocol (kind 0), in which the broker assigns the partitions. Its deadline
 * is the end of the join window.
 */
final class NativeGroup extends Group {
  // Written by applyMember only.
  final TreeMap<String, Member> members = new TreeMap<>();

  /** Who owns a partition: the one owner it has. */
  private Map<PartitionId, Member> owners = new HashMap<>();

  /** The member that sits in an instance's seat. */
  private final Map<String, Member> seats = new HashMap<>();

  /** How many members have a seat. */
  private int seated;

  /**
   * What its members take of the heap, {@link Footprint}: their records may be written together.
   */
  long memberBytes;

  // Written by the rules; not in the log.

  /** Whom a partition is meant for. */
  Map<PartitionId, Member> targets = Map.of();

  /** Partitions that are meant for a live member that does not own them yet. */
  private int awaited;

  /** Joins that wait for the end of the window, by member id. */
  final Map<String, Joining> joining = new LinkedHashMap<>();

  long windowEndsAtMs = Long.MAX_VALUE;

  /** Members whose parked heartbeats may have become answerable in this step. */
  final Set<Member> touched = new LinkedHashSet<>();

  /** The group is to be rebalanced at the end of this step. */
  boolean rebalanceDue;

  /** The same, and why. */
  final List<String> reasons = new ArrayList<>();

  /** The partitions that memory is reserved for: those of {@link #subscribedTopics}. */
  long reservedPartitions;

  NativeGroup(String name, int maxRebalances) {
    super(
        new GroupRecord.Group(new GroupRecord.GroupKey(name), 0, 0, Assignor.RANGE.title(), 0),
        new CommittedOffsets(name),
        maxRebalances);
  }

  NativeGroup(Group previous) {
    super(previous);
  }

  /** The low 32 bits, all that version 0 has. */
  int generation0() {
    return (int) saved.generation();
  }

  Assignor assignor() {
    return Assignor.titled(saved.assignor()).orElse(Assignor.RANGE);
  }

  Optional<Member> member(String id) {
    return Optional.ofNullable(members.get(id));
  }

  Optional<Member> seatOf(String instance) {
    return Optional.ofNullable(seats.get(instance));
  }

  Optional<Member> ownerOf(PartitionId partition) {
    return Optional.ofNullable(owners.get(partition));
  }

  Optional<Member> targetOf(PartitionId partition) {
    return Optional.ofNullable(targets.get(partition));
  }

  boolean isFree(PartitionId partition) {
    return !owners.containsKey(partition);
  }

  /** Members that are live or have left for a while; not those that only wait for their end. */
  int seated() {
    return seated;
  }

  boolean settled() {
    return awaited == 0;
  }

  /** The topics of current and joining members. */
  Set<String> subscribedTopics() {
    Set<String> topics = new HashSet<>();
    members.values().stream()
        .filter(Member::hasSeat)
        .forEach(member -> topics.addAll(member.saved.topics()));
    joining.values().forEach(join -> topics.addAll(join.topics()));
    return topics;
  }

  @Override
  long pendingBytes() {
    long bytes = Footprint.ofPartitions(reservedPartitions - owners.size());
    for (Joining join : joining.values()) {
      bytes += Footprint.ofMember(join.topics());
    }
    return bytes;
  }

  /** The additional memory needed to assign this many partitions in total. */
  long growthFor(long partitions) {
    return Footprint.ofPartitions(partitions - Math.max(reservedPartitions, owners.size()));
  }

  /** Applies a member record or its tombstone and returns the change in memory use. */
  long applyMember(String id, GroupRecord record) {
    long growth = -member(id).map(member -> Footprint.of(member.saved)).orElse(0L);
    if (record instanceof GroupRecord.Member member) {
      put(member);
      growth += Footprint.of(member);
    } else {
      remove(id);
    }
    memberBytes += growth;
    return growth;
  }

  private void put(GroupRecord.Member record) {
    Member member = members.get(record.key().member());
    if (member == null) {
      member = new Member(this, record);
      members.put(record.key().member(), member);
    } else {
      leaveSeat(member);
    }
    member.saved = record;
    if (member.hasSeat()) {
      seated++;
      if (!record.instance().isEmpty()) {
        seats.put(record.instance(), member);
      }
    }
    Map<PartitionId, Holding> before = member.owned;
    Map<PartitionId, Holding> now = new LinkedHashMap<>();
    if (record.state() != MemberState.AWAY) {
      for (Owned owned : record.owned()) {
        Holding holding = before.remove(owned.partition());
        if (holding == null) {
          holding = new Holding(owned.partition(), owned.grant());
        }
        holding.grant = owned.grant();
        now.put(owned.partition(), holding);
        own(owned.partition(), member);
      }
    }
    member.owned = now;
    for (PartitionId partition : before.keySet()) {
      disown(partition, member);
    }
  }

  private void remove(String id) {
    Member member = members.remove(id);
    if (member == null) {
      return;
    }
    leaveSeat(member);
    member.removed = true;
    member.owned.keySet().forEach(partition -> disown(partition, member));
    if (members.isEmpty()) {
      // A hash table never shrinks, and empty groups are kept for days.
      owners = new HashMap<>();
    }
  }

  private void leaveSeat(Member member) {
    if (member.hasSeat()) {
      seated--;
      seats.remove(member.saved.instance(), member);
    }
  }

  private void own(PartitionId partition, Member member) {
    Member before = owners.put(partition, member);
    awaited += (awaits(partition, member) ? 1 : 0) - (awaits(partition, before) ? 1 : 0);
  }

  private void disown(PartitionId partition, Member member) {
    // In a replay the next owner's record may stand before the last one's.
    if (owners.remove(partition, member)) {
      awaited += (awaits(partition, null) ? 1 : 0) - (awaits(partition, member) ? 1 : 0);
    }
  }

  private boolean awaits(PartitionId partition, @Nullable Member owner) {
    Member target = targets.get(partition);
    return target != null && target.isLive() && !target.removed && target != owner;
  }

  /** To be called when targets were set, or a target came to life or went away. */
  void recount() {
    awaited = 0;
    for (PartitionId partition : targets.keySet()) {
      awaited += awaits(partition, owners.get(partition)) ? 1 : 0;
    }
  }

  /** Throws if the log gave a partition two owners: it is no log of ours then. */
  private void check() {
    for (Member member : members.values()) {
      for (PartitionId partition : member.owned.keySet()) {
        if (owners.get(partition) != member) {
          throw new IllegalStateException(
              "group %s: %s is owned by %s and by another"
                  .formatted(name, partition, member.title()));
        }
      }
    }
  }

  /**
   * Whether a partition would be granted to another member under a generation under which it has
   * been granted before: the generation must rise first.
   */
  private boolean wouldGrantTwice() {
    for (Member member : members.values()) {
      for (Holding holding : member.owned.values()) {
        if (holding.grant == generation() && targets.get(holding.partition) != member) {
          return true;
        }
      }
    }
    return false;
  }

  @Override
  long wakeAtMs() {
    return windowEndsAtMs;
  }

  @Override
  void expire(Turn turn) {
    windowEndsAtMs = Long.MAX_VALUE;
    turn.begin(this).rebalanceDue |= !joining.isEmpty();
  }

  @Override
  boolean isInUse() {
    return !members.isEmpty() || !joining.isEmpty();
  }

  @Override
  List<String> memberIds() {
    Set<String> ids = new TreeSet<>(members.keySet());
    ids.addAll(joining.keySet());
    return List.copyOf(ids);
  }

  @Override
  List<MemberView> describeMembers(long nowMs) {
    return members.values().stream().map(member -> member.describe(nowMs)).toList();
  }

  @Override
  List<GroupRecord.Member> memberRecords() {
    return members.values().stream().map(member -> member.saved).toList();
  }

  @Override
  GroupSummary summary() {
    State state = seated == 0 ? State.EMPTY : settled() ? State.STABLE : State.REBALANCING;
    return new GroupSummary(
        name, state, generation(), saved.assignor(), seated, offsets.commits.size());
  }

  @Override
  void open(Turn turn) {
    check();
    new Subscriptions(turn).releaseDeleted(this);
    for (Member member : members.values()) {
      member.leaseEndMs = turn.nowMs + member.saved.sessionMs();
      member.heardAtMs = turn.nowMs;
      // A new number, so that no assignment from before the restart counts as current.
      member.number = turn.table.nextNumber();
      member.listChanged = false;
      member.heard = true;
      turn.table.deadlines.watch(member);
    }
    Balance.retarget(this, turn.table.topics);
    if (wouldGrantTwice()) {
      turn.begin(this).reasons.add("topics changed while the broker was down");
    }
  }

  @Override
  void extendSessions(long byMs) {
    members.values().forEach(member -> member.extend(byMs));
  }

  @Override
  void topicsChanged(Turn turn, Map<String, String> changes) {
    new Subscriptions(turn).topicsChanged(this, changes);
  }

  @Override
  void fence(Turn turn, Set<PartitionId> partitions, String reason) {
    if (isInUse()) {
      reasons.add(reason);
      Balance balance = new Balance(turn);
      balance.rebalance(this);
      balance.grantAnew(this, partitions);
    }
  }

  @Override
  void removeMembers(Turn turn, String reason) {
    if (!members.isEmpty()) {
      turn.begin(this).reasons.add(reason);
      Balance balance = new Balance(turn);
      List.copyOf(members.values())
          .forEach(member -> balance.remove(member, GroupNews.EndReason.EXPIRED));
    }
  }

  @Override
  void finish(Turn turn) {
    new Balance(turn).finish(this);
  }
}
