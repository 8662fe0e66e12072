package io.minikafka.group;

import io.minikafka.PartitionId;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.result.GroupResult;
import io.minikafka.result.CoordinatorError;
import io.minikafka.transaction.PartitionOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Commits and deletes offsets for one Kafka request or transaction, in a group of any protocol. */
final class KafkaCommits {
  private final EventContext context;
  private final GroupTable table;
  private final long ticket;
  private final String name;
  private final @Nullable Group existing;

  KafkaCommits(EventContext context, long ticket, String name) {
    this.context = context;
    this.table = context.table;
    this.ticket = ticket;
    this.name = name;
    this.existing = table.groups.get(name);
  }

  /** As in Kafka, a commit to an unknown group creates an empty classic group. */
  private Group create() {
    int kind = GroupRecord.Group.CLASSIC;
    context.write(
        new GroupRecord.Group(
            new GroupRecord.GroupKey(name),
            kind,
            0,
            "",
            context.wallMs,
            table.protocol(kind).emptyState()));
    return table.obtain(name);
  }

  /** Unlike a native commit, each partition succeeds alone and may be beyond the log end. */
  void commit(KafkaCommit commit) {
    CoordinatorError fenced = checkSender(commit);
    if (fenced != CoordinatorError.NONE) {
      respond(fenced);
      return;
    }
    List<CoordinatorError> errors = new ArrayList<>();
    Map<PartitionId, PartitionOffset> changes = new LinkedHashMap<>();
    for (PartitionOffset offset : commit.offsets()) {
      errors.add(check(offset));
      if (errors.getLast() == CoordinatorError.NONE) {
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

  private CoordinatorError checkSender(KafkaCommit commit) {
    if (existing != null) {
      return existing.checkCommit(commit, context.nowMs);
    }
    return commit.generation() < 0 ? CoordinatorError.NONE : CoordinatorError.GROUP_ID_NOT_FOUND;
  }

  /** Validates a transactional commit. {@code keep} returns false if it refused the request. */
  void stage(KafkaCommit commit, Predicate<List<PartitionOffset>> keep) {
    // Producers from before KIP-447 name no member.
    boolean anonymous =
        commit.generation() < 0 && commit.sender().equals(new MemberIdentity("", ""));
    CoordinatorError fenced =
        anonymous
                && (existing == null
                    || (existing.saved.kind() != GroupRecord.Group.NATIVE
                        && !existing.isShareGroup()))
            ? CoordinatorError.NONE
            : checkSender(commit);
    if (fenced != CoordinatorError.NONE && fenced != CoordinatorError.REBALANCE_IN_PROGRESS) {
      respond(fenced);
      return;
    }
    var valid =
        commit.offsets().stream().filter(one -> check(one) == CoordinatorError.NONE).toList();
    if (fits(valid) && keep.test(valid)) {
      if (existing == null) {
        create();
      }
      respond(commit.offsets().stream().map(this::check).toList());
    }
  }

  private CoordinatorError check(PartitionOffset offset) {
    if (!table.topics.hasPartition(offset.partition())) {
      return CoordinatorError.UNKNOWN_TOPIC_OR_PARTITION;
    }
    // Kafka counts characters, not bytes.
    return offset.metadata().length() > table.limits.maxMetadataBytes()
        ? CoordinatorError.OFFSET_METADATA_TOO_LARGE
        : CoordinatorError.NONE;
  }

  private boolean isCommitted(PartitionOffset offset) {
    CommittedOffset current = table.offsets(name).commits.get(offset.partition());
    return current != null
        && current.offset() == offset.offset()
        && current.leaderEpoch() == offset.leaderEpoch()
        && current.metadata().equals(offset.metadata());
  }

  /** If this returns false, the request has been refused. */
  private boolean write(Collection<PartitionOffset> changes) {
    if (!fits(changes)) {
      return false;
    }
    store(changes);
    dropPending(changes.stream().map(PartitionOffset::partition));
    return true;
  }

  private void dropPending(Stream<PartitionId> partitions) {
    new TransactionRules(context)
        .lifecycle()
        .dropOffsets(name, partitions.collect(Collectors.toSet()));
  }

  private boolean fits(Collection<PartitionOffset> changes) {
    CommittedOffsets current = table.offsets(name);
    long growth = 0;
    long written = 0;
    for (PartitionOffset offset : changes) {
      growth += current.growth(offset.partition(), offset.metadata());
      written += Checks.written(name, offset.metadata());
    }
    var memory = context.capacity.checkMemory(name, growth);
    return !Checks.refused(context, ticket, Checks.oneBatch("a commit", written))
        && !Checks.refused(context, ticket, context.capacity.checkCount(name).or(() -> memory));
  }

  void store(Collection<PartitionOffset> changes) {
    Group group = existing == null ? create() : existing;
    List<PartitionId> deleted = new ArrayList<>();
    for (PartitionOffset offset : changes) {
      if (offset.offset() == -1 && offset.metadata().isEmpty()) {
        // OffsetFetch returns just this for "no offset", and a deletion needs no newer format.
        deleted.add(offset.partition());
      } else {
        group.offsets.commit(
            context,
            offset.partition(),
            new CommittedOffset(
                offset.offset(),
                0,
                context.wallMs,
                offset.metadata(),
                Math.max(CommittedOffset.NO_LEADER_EPOCH, offset.leaderEpoch())));
      }
    }
    if (!deleted.isEmpty()) {
      group.deleteOffsets(context, deleted);
    }
  }

  void deleteOffsets(List<PartitionId> partitions) {
    // Only commits may use the empty group id, which was the default of old clients.
    if (name.isEmpty()) {
      respond(CoordinatorError.INVALID_GROUP_ID);
      return;
    }
    if (existing == null || existing.isShareGroup()) {
      respond(CoordinatorError.GROUP_ID_NOT_FOUND);
      return;
    }
    if (existing.hasOpaqueSubscriptions()) {
      respond(CoordinatorError.NON_EMPTY_GROUP);
      return;
    }
    Set<String> subscribed = new HashSet<>();
    existing.describeMembers(context.nowMs).forEach(member -> subscribed.addAll(member.topics()));
    List<CoordinatorError> errors = new ArrayList<>();
    for (PartitionId partition : partitions) {
      boolean inUse = subscribed.contains(table.topics.nameOf(partition));
      errors.add(inUse ? CoordinatorError.GROUP_SUBSCRIBED_TO_TOPIC : CoordinatorError.NONE);
    }
    List<PartitionId> unused =
        partitions.stream().filter(one -> !subscribed.contains(table.topics.nameOf(one))).toList();
    existing.deleteOffsets(context, unused);
    dropPending(unused.stream());
    respond(errors);
  }

  private void respond(CoordinatorError error) {
    context.answer(ticket, new GroupResult.Status(error));
  }

  private void respond(List<CoordinatorError> errors) {
    context.answer(ticket, new GroupResult.Statuses(errors));
  }
}
