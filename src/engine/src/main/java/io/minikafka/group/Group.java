package io.minikafka.group;

import io.minikafka.PartitionId;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.result.GroupDescription.MemberView;
import io.minikafka.group.result.GroupSummary;
import io.minikafka.result.CoordinatorError;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What every kind of group has: a record, committed offsets and a rebalance history. Each subclass
 * is one membership protocol. Offset, reset and admin rules use only this class.
 */
public abstract class Group extends Timed {
  protected final GroupTable table;
  public final String name;
  public final CommittedOffsets offsets;
  public final History history;

  // Written by GroupTable.apply only.
  public GroupRecord.Group saved;

  /** Whether the log has a record of the group itself. */
  public boolean isSaved;

  /** The value of {@link #pendingBytes} that the table last counted. */
  public long reservedBytes;

  /** The memory of its records, including those of its members. */
  long recordBytes;

  /** Takes over the record, offsets and history of the table's group of this name, if any. */
  protected Group(GroupTable table, String name) {
    this.table = table;
    this.name = name;
    Group previous = table.groups.get(name);
    if (previous == null) {
      saved =
          new GroupRecord.Group(
              new GroupRecord.GroupKey(name), GroupRecord.Group.NATIVE, 0, "range", 0);
      offsets = new CommittedOffsets(name);
      history = new History(table.limits.maxRebalances());
    } else {
      saved = previous.saved;
      offsets = previous.offsets;
      history = previous.history;
      isSaved = previous.isSaved;
      reservedBytes = previous.reservedBytes;
      recordBytes = previous.recordBytes;
    }
  }

  public long generation() {
    return saved.generation();
  }

  /** Applies the group record or its tombstone and returns the change in memory use. */
  protected long apply(GroupRecord record) {
    long before = isSaved ? Footprint.ofGroup(saved) : 0;
    isSaved = false;
    if (record instanceof GroupRecord.Group group) {
      saved = group;
      isSaved = true;
    }
    return (isSaved ? Footprint.ofGroup(saved) : 0) - before;
  }

  /** The memory that the group takes without its members. */
  long storedBytes() {
    return offsets.bytes + (isSaved ? Footprint.ofGroup(name) : 0);
  }

  /** When a group without members last had one or a commit, on the wall clock. */
  long lastUsedMs() {
    return Math.max(saved.emptySinceMs(), offsets.lastCommitMs);
  }

  /** Deletes a group without members, and its offsets. */
  void delete(EventContext context) {
    table.usedTopics.remember(context, this, offsets.commits.keySet());
    offsets.deleteIf(context, _ -> true);
    deleteRecord(context);
  }

  /** Its configs outlive the group, but a pause would stop the next group of this name. */
  public void deleteRecord(EventContext context) {
    Map<GroupConfigKey, String> values = new HashMap<>(table.config(name).overrides());
    var own = List.of(GroupConfigKey.SHARE_PAUSED_AT_MS, GroupConfigKey.UNCOPIED_UNTIL_MS);
    if (values.keySet().removeAll(own)) {
      context.writeConfig(name, values);
    }
    context.delete(saved.key());
  }

  /** Stores the start of a pause, or removes it. */
  public void setPaused(EventContext context, boolean paused) {
    Map<GroupConfigKey, String> values = new HashMap<>(table.config(name).overrides());
    values.compute(
        GroupConfigKey.SHARE_PAUSED_AT_MS,
        (_, _) -> paused ? String.valueOf(context.wallMs) : null);
    context.writeConfig(name, values);
  }

  /** Deletes the offsets that it has in these partitions. See {@link UsedTopics#remember}. */
  void deleteOffsets(EventContext context, List<PartitionId> partitions) {
    List<PartitionId> stored =
        partitions.stream().distinct().filter(offsets.commits::containsKey).toList();
    table.usedTopics.remember(context, this, stored);
    stored.forEach(id -> offsets.delete(context, id));
  }

  /** Applies a member's record or tombstone and returns the change in memory use. */
  protected long applyMember(String id, GroupRecord record) {
    throw new IllegalStateException("group " + name + " has no member records");
  }

  /** Reacts to a change of {@link GroupTable#config}, if that cannot wait for the next request. */
  public void configChanged(EventContext context) {}

  /** Called when the group leaves the table. */
  protected void detach() {
    table.deadlines.forget(this);
  }

  /** Checks the sender of a Kafka commit. By default only a group without members accepts one. */
  protected CoordinatorError checkCommit(KafkaCommit commit, long nowMs) {
    return commit.generation() < 0 && !isInUse()
        ? CoordinatorError.NONE
        : CoordinatorError.UNKNOWN_MEMBER_ID;
  }

  /** Checks the sender of a Kafka offset fetch. */
  protected CoordinatorError checkEpoch(String member, int epoch) {
    return CoordinatorError.NONE;
  }

  /** Kafka's LeaveGroup, which its admin client also sends to remove members. */
  public List<CoordinatorError> leave(EventContext context, List<MemberIdentity> members) {
    return Collections.nCopies(members.size(), CoordinatorError.UNKNOWN_MEMBER_ID);
  }

  /** Whether it has members whose topics the broker cannot know. */
  protected boolean hasOpaqueSubscriptions() {
    return false;
  }

  /** Only a share group's own members may use its offsets, even while it has none. */
  public final boolean isShareGroup() {
    return protocol().kind() == GroupRecord.Group.SHARE;
  }

  /** The records that members have acquired and not acknowledged, if there are any. */
  protected Map<PartitionId, Long> inFlight() {
    return Map.of();
  }

  protected abstract GroupProtocol protocol();

  /** Whether a member is in the group, is joining, or has left but still owns partitions. */
  public abstract boolean isInUse();

  /** The sorted ids of the members that make {@link #isInUse} true. */
  protected abstract List<String> memberIds();

  /** Explains why members that have stopped cleanly may still be in the group. */
  protected Optional<String> lingeringMembers() {
    return Optional.empty();
  }

  protected abstract List<MemberView> describeMembers(long nowMs);

  protected abstract List<? extends GroupRecord> memberRecords();

  protected abstract GroupSummary summary();

  /** Memory that is promised to members but has no record yet. */
  protected abstract long pendingBytes();

  /** Starts the sessions of the replayed members. */
  protected abstract void open(EventContext context);

  protected abstract void extendSessions(long byMs);

  /** Reacts to topic changes, given as a description for each topic name. */
  protected abstract void topicsChanged(EventContext context, Map<String, String> changes);

  /** Prevents current members from overwriting offsets that are reset in this turn. */
  protected abstract void fence(EventContext context, Set<PartitionId> partitions, String reason);

  /** Removes all members at once, without waiting for their sessions to expire. */
  protected abstract void removeMembers(EventContext context, String reason);

  /** Runs at the end of every turn that called {@link EventContext#begin} for this group. */
  protected abstract void finish(EventContext context);
}
