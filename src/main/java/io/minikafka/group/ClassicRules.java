package io.minikafka.group;

import io.minikafka.PartitionId;
import io.minikafka.group.classic.ClassicError;
import io.minikafka.group.classic.ClassicRequest;
import io.minikafka.group.classic.ClassicRequest.Offset;
import io.minikafka.group.classic.ClassicResponse;
import io.minikafka.group.classic.GroupMetadata;
import io.minikafka.group.classic.MemberMetadata;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Handles one Kafka request: finds or creates its group, and applies Kafka's offset rules. */
final class ClassicRules {
  private final Turn turn;
  private final GroupTable table;
  private final long ticket;
  private final String name;
  private final @Nullable Group existing;

  ClassicRules(Turn turn, long ticket, String name) {
    this.turn = turn;
    this.table = turn.table;
    this.ticket = ticket;
    this.name = name;
    this.existing = table.groups.get(name);
  }

  void on(ClassicRequest request) {
    // Kafka accepts commits for the empty group id, which was the default of old clients.
    if (name.isEmpty() && !(request instanceof ClassicRequest.Commit)) {
      respond(ClassicError.INVALID_GROUP_ID);
      return;
    }
    switch (request) {
      case ClassicRequest.Join join -> join(join);
      case ClassicRequest.Commit commit -> commit(commit);
      case ClassicRequest.DeleteOffsets delete -> deleteOffsets(delete.partitions());
      case ClassicRequest.Heartbeat beat when existing instanceof ClassicGroup group ->
          respond(group.membership.heartbeat(beat, turn.nowMs));
      case ClassicRequest.Sync sync when existing instanceof ClassicGroup group ->
          group.change(turn, context -> group.membership.sync(context, ticket, sync));
      case ClassicRequest.Leave leave when existing instanceof ClassicGroup group ->
          group.change(turn, context -> respond(group.membership.leave(context, leave)));
      case ClassicRequest.Leave leave when existing instanceof ConsumerGroup group ->
          respond(leave.members().stream().map(member -> group.remove(turn, member)).toList());
      case ClassicRequest.Leave leave ->
          respond(Collections.nCopies(leave.members().size(), ClassicError.UNKNOWN_MEMBER_ID));
      case ClassicRequest.Heartbeat _, ClassicRequest.Sync _ ->
          respond(ClassicError.UNKNOWN_MEMBER_ID);
    }
  }

  private void join(ClassicRequest.Join join) {
    MemberMetadata member = join.member();
    if (Checks.duration("session", member.sessionMs(), table.limits).isPresent()) {
      respond(ClassicError.INVALID_SESSION_TIMEOUT);
    } else if (existing instanceof ClassicGroup group) {
      group.change(turn, context -> group.membership.join(context, ticket, join));
    } else if (!member.id().isEmpty()) {
      respond(ClassicError.UNKNOWN_MEMBER_ID);
    } else if ((existing != null && existing.isInUse())
        || join.protocolType().isEmpty()
        || member.protocols().isEmpty()) {
      respond(ClassicError.INCONSISTENT_GROUP_PROTOCOL);
    } else if (admit(turn.capacity.checkMembers(name, member.heapBytes()))) {
      ClassicGroup group = create();
      group.change(turn, context -> group.membership.join(context, ticket, join));
    }
  }

  /** Creates the group, or converts an empty one and keeps its offsets. */
  private ClassicGroup create() {
    long generation = existing == null ? 0 : existing.generation();
    turn.write(GroupRecord.Group.ofClassic(name, generation, "", turn.wallMs, GroupMetadata.EMPTY));
    return (ClassicGroup) table.obtain(name);
  }

  /** Unlike a native commit, each partition succeeds alone and may be beyond the log end. */
  private void commit(ClassicRequest.Commit commit) {
    ClassicError fenced = checkSender(commit);
    if (fenced != ClassicError.NONE) {
      respond(fenced);
      return;
    }
    List<ClassicError> errors = new ArrayList<>();
    Map<PartitionId, Offset> changes = new LinkedHashMap<>();
    for (Offset offset : commit.offsets()) {
      errors.add(check(offset));
      if (errors.getLast() == ClassicError.NONE) {
        changes.put(offset.partition(), offset);
      }
    }
    if (commit.generation() >= 0) {
      // Idle consumers repeat their commits every few seconds. Writing those would cost an fsync
      // and invalidate reset previews. Without members, the commit time delays expiry instead.
      changes.values().removeIf(this::isCommitted);
    }
    if (changes.isEmpty() || write(changes.values())) {
      respond(errors);
    }
  }

  private ClassicError checkSender(ClassicRequest.Commit commit) {
    if (existing instanceof ClassicGroup group) {
      return group.membership.checkCommit(commit, turn.nowMs);
    }
    if (existing instanceof ConsumerGroup group) {
      return group.checkCommit(commit);
    }
    if (existing == null) {
      return commit.generation() < 0 ? ClassicError.NONE : ClassicError.GROUP_ID_NOT_FOUND;
    }
    return commit.generation() < 0 && !existing.isInUse()
        ? ClassicError.NONE
        : ClassicError.UNKNOWN_MEMBER_ID;
  }

  /** Validates a transactional commit. {@code keep} returns false if it refused the request. */
  void stage(ClassicRequest.Commit commit, Predicate<List<Offset>> keep) {
    // Producers from before KIP-447 name no member.
    boolean anonymous =
        commit.generation() < 0 && commit.sender().equals(new ClassicRequest.Identity("", ""));
    ClassicError fenced =
        anonymous && !(existing instanceof NativeGroup) ? ClassicError.NONE : checkSender(commit);
    if (fenced != ClassicError.NONE && fenced != ClassicError.REBALANCE_IN_PROGRESS) {
      respond(fenced);
      return;
    }
    var valid = commit.offsets().stream().filter(one -> check(one) == ClassicError.NONE).toList();
    if (fits(valid) && keep.test(valid)) {
      if (existing == null) {
        create();
      }
      respond(commit.offsets().stream().map(this::check).toList());
    }
  }

  private ClassicError check(Offset offset) {
    if (!table.topics.hasPartition(offset.partition())) {
      return ClassicError.UNKNOWN_TOPIC_OR_PARTITION;
    }
    // Kafka counts characters, not bytes.
    return offset.metadata().length() > table.limits.maxMetadataBytes()
        ? ClassicError.OFFSET_METADATA_TOO_LARGE
        : ClassicError.NONE;
  }

  private boolean isCommitted(Offset offset) {
    CommittedOffset current = table.offsets(name).commits.get(offset.partition());
    return current != null
        && current.offset() == offset.offset()
        && current.leaderEpoch() == offset.leaderEpoch()
        && current.metadata().equals(offset.metadata());
  }

  /** If this returns false, the request has been refused. */
  private boolean write(Collection<Offset> changes) {
    if (!fits(changes)) {
      return false;
    }
    store(changes);
    dropPending(changes.stream().map(Offset::partition));
    return true;
  }

  private void dropPending(Stream<PartitionId> partitions) {
    new TransactionRules(turn)
        .lifecycle()
        .dropOffsets(name, partitions.collect(Collectors.toSet()));
  }

  private boolean fits(Collection<Offset> changes) {
    CommittedOffsets current = table.offsets(name);
    long growth = 0;
    long written = 0;
    for (Offset offset : changes) {
      growth += current.growth(offset.partition(), offset.metadata());
      written += Checks.written(name, offset.metadata());
    }
    return !Checks.refused(turn, ticket, Checks.oneBatch("a commit", written))
        && admit(turn.capacity.checkMemory(name, growth));
  }

  void store(Collection<Offset> changes) {
    Group group = existing == null ? create() : existing;
    for (Offset offset : changes) {
      if (offset.offset() < 0) {
        group.offsets.delete(turn, offset.partition()); // Clients read -1 as "no offset".
      } else {
        group.offsets.commit(
            turn,
            offset.partition(),
            new CommittedOffset(
                offset.offset(),
                0,
                turn.wallMs,
                offset.metadata(),
                Math.max(CommittedOffset.NO_LEADER_EPOCH, offset.leaderEpoch())));
      }
    }
  }

  private void deleteOffsets(List<PartitionId> partitions) {
    if (existing == null) {
      respond(ClassicError.GROUP_ID_NOT_FOUND);
      return;
    }
    if (existing instanceof ClassicGroup group
        && group.membership.size() > 0
        && !group.hasConsumers()) {
      respond(ClassicError.NON_EMPTY_GROUP);
      return;
    }
    Set<String> subscribed = new HashSet<>();
    existing.describeMembers(turn.nowMs).forEach(member -> subscribed.addAll(member.topics()));
    List<ClassicError> errors = new ArrayList<>();
    for (PartitionId partition : partitions) {
      boolean inUse = subscribed.contains(table.topics.nameOf(partition));
      errors.add(inUse ? ClassicError.GROUP_SUBSCRIBED_TO_TOPIC : ClassicError.NONE);
      if (!inUse && existing.offsets.get(partition).isPresent()) {
        existing.offsets.delete(turn, partition);
      }
    }
    dropPending(partitions.stream().filter(one -> !subscribed.contains(table.topics.nameOf(one))));
    respond(errors);
  }

  private boolean admit(Optional<GroupResult.Refused> memory) {
    return !Checks.refused(turn, ticket, turn.capacity.checkCount(name).or(() -> memory));
  }

  private void respond(ClassicError error) {
    turn.answer(ticket, new GroupResult.Classic(new ClassicResponse.Status(error)));
  }

  private void respond(List<ClassicError> errors) {
    turn.answer(ticket, new GroupResult.Classic(new ClassicResponse.Statuses(errors)));
  }
}
