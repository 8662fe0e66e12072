package io.minikafka.coordinator;

import io.minikafka.PartitionId;
import io.minikafka.group.Group;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.Groups;
import io.minikafka.group.KafkaCommit;
import io.minikafka.group.classic.ClassicRequest;
import io.minikafka.group.consumer.ConsumerHeartbeat;
import io.minikafka.group.nativeprotocol.NativeRequest;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.result.Answer;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.result.GroupResult.FetchedOffset;
import io.minikafka.group.result.Step;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.transaction.PartitionTask;
import io.minikafka.transaction.TransactionRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides which of the coordinator's responses need not wait for the fsync of the offsets log. Not
 * thread-safe.
 *
 * <p><b>Heartbeats</b> depend only on their group's members and configs, so they need not wait for
 * unflushed offset commits.
 *
 * <p><b>Offset commits.</b> If a crash loses a commit, the group falls back to its previous
 * committed offset. A commit is safe to lose if that fallback would only redeliver records. With
 * {@code commit.durability=written}, a member's commit is therefore acknowledged early if all of
 * these hold:
 *
 * <ul>
 *   <li>The commit raises the offset, or changes neither the offset nor its metadata.
 *   <li>A previous offset exists and is still within the partition's log. Otherwise {@code
 *       auto.offset.reset} could skip records.
 *   <li>The group's other unflushed changes are also commits that are safe to lose. Losing a
 *       rewind, for example, would skip records.
 * </ul>
 *
 * <p><b>Adding a partition to a transaction</b> need not wait on a disk where writes become durable
 * in order. If the producer's first batch in that partition survives a crash, so does the earlier
 * record that added the partition.
 */
final class EarlyResponses {
  private final GroupEvent.LogStarts starts;

  // For each group, the newest unflushed round (batch of events) that delays its responses. Any
  // record other than a commit or a page delays heartbeats. Any record other than
  // a safe-to-lose commit delays commits.
  private final Map<String, Round> delaysHeartbeats = new HashMap<>();
  private final Map<String, Round> delaysCommits = new HashMap<>();

  EarlyResponses(GroupEvent.LogStarts starts) {
    this.starts = starts;
  }

  /**
   * Returns the group if the event is a commit that is safe to lose. Call this before applying the
   * event.
   */
  Optional<String> writtenCommit(GroupEvent event, Groups groups) {
    return switch (event) {
      case GroupEvent.Request(var _, String group, KafkaCommit commit)
          when commit.generation() >= 0
              && groups.config(group).acknowledgesWrittenCommits()
              && commit.offsets().stream()
                  .allMatch(one ->
                      advances(groups, group, one.partition(), one.offset(), one.metadata())) ->
          Optional.of(group);
      case NativeRequest.Commit commit
          when !commit.member().isEmpty()
              && groups.config(commit.group()).acknowledgesWrittenCommits()
              && commit.parts().stream()
                  .allMatch(one ->
                      advances(
                          groups, commit.group(), one.partition(), one.offset(), one.metadata())) ->
          Optional.of(commit.group());
      default -> Optional.empty();
    };
  }

  /**
   * Whether the previous committed offset is below {@code offset} and still within the log. An
   * unchanged commit also counts, because clients include their idle partitions.
   */
  private boolean advances(
      Groups groups, String group, PartitionId partition, long offset, String metadata) {
    CommittedOffset old =
        groups.find(group, Group.class).flatMap(found -> found.offsets.get(partition)).orElse(null);
    if (old == null) {
      return false;
    }
    return offset == old.offset()
        ? metadata.equals(old.metadata())
        : offset > old.offset() && old.offset() >= starts.start(partition).orElse(Long.MAX_VALUE);
  }

  /**
   * Notes the records that one event produced, and returns whether the event is a commit to
   * acknowledge early.
   */
  boolean add(Step step, Optional<String> writtenCommit, Round round) {
    if (writtenCommit.isPresent()
        && step.records().stream().allMatch(GroupRecord.Commit.class::isInstance)) {
      return !delaysCommits.containsKey(writtenCommit.get());
    }
    for (GroupRecord record : step.records()) {
      String group = record.key().group();
      round.changedGroups.add(group);
      delaysCommits.put(group, round);
      if (!(record instanceof GroupRecord.Commit
          || record.key() instanceof GroupRecord.DeliveryPageKey
          || record.key() instanceof GroupRecord.FailedKey)) {
        delaysHeartbeats.put(group, round);
      }
    }
    return false;
  }

  /**
   * Adjusts an offset fetch response for a group with {@code commit.durability=written}: committed
   * offsets below the log start are raised to the log start.
   *
   * <p>A crash can set such a group back to an older offset. If retention deletes that offset, the
   * consumer would otherwise apply {@code auto.offset.reset}. Flushing commits before deletions
   * would not help, because the deletion can come after the crash.
   */
  Answer withinLog(Answer answer, GroupEvent request, Groups groups) {
    if (!(answer.result() instanceof GroupResult.Offsets(var offsets, var pending))) {
      return answer;
    }
    String group =
        switch (request) {
          case GroupEvent.Request fetch -> fetch.group();
          case GroupEvent.FetchOffsets fetch -> fetch.group();
          default -> null;
        };
    return group != null && groups.config(group).acknowledgesWrittenCommits()
        ? new Answer(
            answer.ticket(),
            new GroupResult.Offsets(offsets.stream().map(this::withinLog).toList(), pending))
        : answer;
  }

  private FetchedOffset withinLog(FetchedOffset fetched) {
    long start = starts.start(fetched.partition()).orElse(0);
    return new FetchedOffset(
        fetched.partition(),
        fetched
            .commit()
            .map(old ->
                old.isPosition() && old.offset() < start
                    ? new CommittedOffset(start, 0, old.committedAtMs(), old.metadata())
                    : old));
  }

  /**
   * Admits a producer (lets it write to its transaction's new partitions) before the fsync, if the
   * event requests that. Returns whether the producer was admitted. An early admission cannot
   * overtake the end of the previous transaction, because the state machine admits nothing for a
   * transactional ID whose transaction is ending.
   */
  static boolean admitEarly(GroupEvent event, Step step, Round round) {
    if (!(event
            instanceof GroupEvent.Transactional(var _, var _, TransactionRequest.AddPartitions add))
        || !add.beforeFsync()) {
      return false;
    }
    List<PartitionTask> admissions =
        step.tasks().stream().filter(task -> task.action == PartitionTask.Action.ADMIT).toList();
    round.tasks.removeAll(admissions);
    return round.earlyTasks.addAll(admissions);
  }

  boolean isIndependentHeartbeat(GroupEvent request) {
    String group =
        switch (request) {
          case GroupEvent.Request(var _, String name, var body)
              when body instanceof ClassicRequest.Heartbeat
                  || body instanceof ConsumerHeartbeat
                  || body instanceof ShareRequest.Heartbeat ->
              name;
          case NativeRequest.Heartbeat beat -> beat.group();
          case NativeRequest.Heartbeat0 beat -> beat.group();
          default -> null;
        };
    return group != null && !delaysHeartbeats.containsKey(group);
  }

  void flushed(Round round) {
    for (String group : round.changedGroups) {
      delaysHeartbeats.remove(group, round);
      delaysCommits.remove(group, round);
    }
  }

  void clear() {
    delaysHeartbeats.clear();
    delaysCommits.clear();
  }
}
