package io.minikafka.group;

import io.minikafka.PartitionId;
import io.minikafka.group.GroupDescription.MemberView;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What every kind of group has: a record, committed offsets and a rebalance history. Each subclass
 * is one membership protocol. Offset, reset and admin rules use only this class.
 */
abstract sealed class Group extends Timed permits NativeGroup, ClassicGroup, ConsumerGroup {
  final String name;
  final CommittedOffsets offsets;
  final History history;

  // Written by GroupTable.apply only.
  GroupRecord.Group saved;

  /** Whether the log has a record of the group itself. */
  boolean isSaved;

  /** The value of {@link #pendingBytes} that the table last counted. */
  long reservedBytes;

  Group(GroupRecord.Group initial, CommittedOffsets offsets, int maxRebalances) {
    this.name = initial.key().group();
    this.saved = initial;
    this.offsets = offsets;
    this.history = new History(maxRebalances);
  }

  /** Takes over from an empty group of another kind. */
  Group(Group previous) {
    this.name = previous.name;
    this.saved = previous.saved;
    this.offsets = previous.offsets;
    this.history = previous.history;
    this.isSaved = previous.isSaved;
    this.reservedBytes = previous.reservedBytes;
  }

  long generation() {
    return saved.generation();
  }

  /** Applies the group record or its tombstone and returns the change in memory use. */
  long apply(GroupRecord record) {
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
  void delete(Turn turn) {
    offsets.deleteIf(turn, _ -> true);
    turn.delete(saved.key());
  }

  /** Whether a member is in the group, is joining, or has left but still owns partitions. */
  abstract boolean isInUse();

  /** The sorted ids of the members that make {@link #isInUse} true. */
  abstract List<String> memberIds();

  abstract List<MemberView> describeMembers(long nowMs);

  abstract List<? extends GroupRecord> memberRecords();

  abstract GroupSummary summary();

  /** Memory that is promised to members but has no record yet. */
  abstract long pendingBytes();

  /** Starts the sessions of the replayed members. */
  abstract void open(Turn turn);

  abstract void extendSessions(long byMs);

  /** Reacts to topic changes, given as a description for each topic name. */
  abstract void topicsChanged(Turn turn, Map<String, String> changes);

  /** Prevents current members from overwriting offsets that are reset in this turn. */
  abstract void fence(Turn turn, Set<PartitionId> partitions, String reason);

  /** Removes all members at once, without waiting for their sessions to expire. */
  abstract void removeMembers(Turn turn, String reason);

  /** Runs at the end of every turn that called {@link Turn#begin} for this group. */
  abstract void finish(Turn turn);
}
