package io.minikafka.coordinator;

import io.minikafka.PartitionId;
import io.minikafka.codec.Bytes;
import io.minikafka.group.PagedCommit;
import io.minikafka.group.RestoreOffsets;
import io.minikafka.group.codec.GroupRecordCodec;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.record.Progress;
import io.minikafka.partition.Partition;
import io.minikafka.partition.Replay;
import io.minikafka.transaction.Transaction;
import io.minikafka.transaction.TransactionState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * One topic's committed offsets and transactions, from the offsets log of a recovery point (a
 * backup in the bucket). Not thread-safe.
 */
public final class SavedTopicState {
  private final UUID topic;
  private final Map<String, Integer> kinds = new HashMap<>();
  private final Map<GroupRecord.CommitKey, PagedCommit> commits = new HashMap<>();
  private final Map<GroupRecord.RedrivenKey, CommittedOffset> redriven = new HashMap<>();
  private final Map<GroupRecord.FailedKey, GroupRecord.FailedPage> failed = new HashMap<>();
  private final Map<String, Transaction> transactions = new HashMap<>();
  private List<Progress> deletedGroups = List.of();

  public SavedTopicState(UUID topic) {
    this.topic = topic;
  }

  /**
   * Replays the offsets log, blocking the caller. Returns false if a part of the log is corrupt.
   */
  public boolean read(Partition offsetsLog) throws IOException {
    var sink =
        new Replay.Sink() {
          @Override
          public void replay(long offset, Bytes key, Optional<Bytes> value) {
            apply(
                GroupRecordCodec.read(GroupProtocols.ALL, key.buffer(), value.map(Bytes::buffer)));
          }
        };
    return Replay.of(offsetsLog, OffsetsLog.NAME, sink, true).damage().isEmpty();
  }

  void apply(GroupRecord record) {
    switch (record) {
      case GroupRecord.Commit commit -> applyTo(commit.key(), record);
      case GroupRecord.DeliveryPage page -> applyTo(page.key().commit(), record);
      case GroupRecord.Redriven(var key, var marks) when isOfTopic(key.partition()) ->
          redriven.put(key, marks);
      case GroupRecord.FailedPage page when isOfTopic(page.key().partition()) ->
          failed.put(page.key(), page);
      case GroupRecord.UsedTopic(var key, var groups) when key.topic().equals(topic) ->
          deletedGroups = groups;
      case GroupRecord.Group group -> kinds.put(group.key().group(), group.kind());
      case GroupRecord.Transactional(var value)
          when value.partitions().stream().anyMatch(this::isOfTopic) ->
          transactions.put(value.id(), value);
      case GroupRecord.Transactional(var value) -> transactions.remove(value.id());
      case GroupRecord.Tombstone(GroupRecord.CommitKey key) -> applyTo(key, record);
      case GroupRecord.Tombstone(GroupRecord.DeliveryPageKey key) -> applyTo(key.commit(), record);
      case GroupRecord.Tombstone(GroupRecord.GroupKey key) -> kinds.remove(key.group());
      case GroupRecord.Tombstone(GroupRecord.TransactionKey key) -> transactions.remove(key.id());
      case GroupRecord.Tombstone(GroupRecord.RedrivenKey key) -> redriven.remove(key);
      case GroupRecord.Tombstone(GroupRecord.FailedKey key) -> failed.remove(key);
      default -> {}
    }
  }

  private void applyTo(GroupRecord.CommitKey key, GroupRecord record) {
    if (isOfTopic(key.partition())) {
      PagedCommit commit = commits.computeIfAbsent(key, _ -> new PagedCommit(key, null));
      commit.apply(record);
      if (commit.isEmpty()) {
        commits.remove(key);
      }
    }
  }

  private boolean isOfTopic(PartitionId partition) {
    return partition.topicId().equals(topic);
  }

  /** Returns the committed offsets, under the restored topic's ID. */
  public List<RestoreOffsets.Saved> offsetsFor(UUID restored) {
    Map<String, RestoreOffsets.Saved> groups = new TreeMap<>();
    commits.forEach((key, commit) ->
        commit
            .repaired()
            .ifPresent(offset ->
                groups
                    .computeIfAbsent(key.group(), this::empty)
                    .offsets()
                    .put(new PartitionId(restored, key.partition().partition()), offset)));
    redriven.forEach((key, marks) ->
        groups
            .computeIfAbsent(key.group(), this::empty)
            .redriven()
            .put(new PartitionId(restored, key.partition().partition()), marks));
    failed.forEach((key, page) -> {
      var partition = new PartitionId(restored, key.partition().partition());
      var moved = new GroupRecord.FailedKey(key.group(), partition, key.page());
      groups
          .computeIfAbsent(key.group(), this::empty)
          .failed()
          .add(new GroupRecord.FailedPage(moved, page.ranges(), page.forgotten()));
    });
    return List.copyOf(groups.values());
  }

  /** Returns the progress of the topic's deleted groups, under the restored topic's ID. */
  public Optional<GroupRecord.UsedTopic> usedAs(UUID restored) {
    return Optional.of(
            new GroupRecord.UsedTopic(new GroupRecord.UsedTopicKey(restored), deletedGroups))
        .filter(used -> !used.groups().isEmpty());
  }

  private RestoreOffsets.Saved empty(String group) {
    return new RestoreOffsets.Saved(
        group,
        kinds.getOrDefault(group, GroupRecord.Group.NATIVE),
        new HashMap<>(),
        new HashMap<>(),
        new ArrayList<>());
  }

  /**
   * Whether the producer's transaction was committed, and only its transaction markers were
   * missing.
   */
  public boolean isCommitted(long producerId) {
    return transaction(producerId)
        .filter(one -> one.state() == TransactionState.PREPARE_COMMIT)
        .isPresent();
  }

  public String transactionalId(long producerId) {
    return transaction(producerId).map(Transaction::id).orElse("producer " + producerId);
  }

  private Optional<Transaction> transaction(long producerId) {
    return transactions.values().stream().filter(one -> one.writer().id() == producerId).findAny();
  }
}
