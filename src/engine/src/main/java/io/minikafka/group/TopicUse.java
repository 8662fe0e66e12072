package io.minikafka.group;

import io.minikafka.PartitionId;
import io.minikafka.TopicIds;
import io.minikafka.group.record.Progress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.ToLongFunction;

/**
 * What groups have done in a topic, as seen by a share group that is about to start there. It is
 * valid for one event.
 *
 * <p>Only share groups decide the safe start, because a consumer group may have read jobs without
 * running them. The safe start in a partition is the first of these that exists:
 *
 * <ol>
 *   <li>The offset at which the group itself was deleted.
 *   <li>The lowest unfinished offset of the groups in use, so that none of their work is skipped.
 *   <li>The highest unfinished offset of the deleted and abandoned groups. They have no work left,
 *       and the lowest would let one forgotten group repeat the whole history.
 *   <li>The log start.
 * </ol>
 */
public final class TopicUse {
  private final UUID topic;
  private final long group;
  private final ToLongFunction<PartitionId> logStart;
  private final List<Progress> deleted;
  private final List<Progress> queues = new ArrayList<>();
  private final List<Progress> readers = new ArrayList<>();

  // The unfinished offsets of the steps 1 to 3, by partition.
  private final Map<Integer, Long> own = new HashMap<>();
  private final Map<Integer, Long> inUse = new HashMap<>();
  private final Map<Integer, Long> unused = new HashMap<>();

  public TopicUse(
      EventContext context, String group, UUID topic, ToLongFunction<PartitionId> logStart) {
    this.topic = topic;
    this.group = Progress.idOf(group);
    this.logStart = logStart;
    this.deleted = context.table.usedTopics.of(topic);
    deleted.forEach(one ->
        (one.group() == this.group ? own : unused)
            .merge(one.partition(), one.unfinished(), Math::max));
    for (Group other : context.table.groups.values()) {
      List<PartitionId> read =
          other.offsets.commits.keySet().stream().filter(id -> id.topicId().equals(topic)).toList();
      List<Progress> progress = UsedTopics.progress(other, Progress.MERGED, read);
      if (other.isShareGroup()) {
        progress.forEach(one -> addQueue(one, context.capacity.isAbandoned(other)));
      } else {
        readers.addAll(progress);
      }
    }
  }

  private void addQueue(Progress one, boolean isAbandoned) {
    queues.add(one);
    if (isAbandoned) {
      unused.merge(one.partition(), one.unfinished(), Math::max);
    } else {
      inUse.merge(one.partition(), one.unfinished(), Math::min);
    }
  }

  /**
   * Whether a share group may have finished a record that still exists. A backup does not know what
   * was finished after it, so any record of a restored topic counts.
   */
  public boolean isUsedByQueue(boolean hasRecords) {
    return (hasRecords && TopicIds.isRestored(topic))
        || queues.stream().anyMatch(this::hasFinishedRecord)
        || deleted.stream().anyMatch(this::hasFinishedRecord);
  }

  /** Whether a consumer group has read a record that still exists. */
  public boolean isUsedByReader() {
    return readers.stream().anyMatch(this::hasFinishedRecord);
  }

  /** Whether the group itself was deleted after it had finished a record that still exists. */
  public boolean hasRun() {
    return deleted.stream().anyMatch(one -> one.group() == group && hasFinishedRecord(one));
  }

  /** Like {@link #hasRun}, but also true if the group may be among the merged ones. */
  public boolean mayHaveRun() {
    return hasRun()
        || deleted.stream()
            .anyMatch(one -> one.group() == Progress.MERGED && hasFinishedRecord(one));
  }

  /** The first unfinished offset at the deletion of the group's own offsets. */
  public Optional<Long> deletedAt(PartitionId partition) {
    return Optional.ofNullable(own.get(partition.partition()));
  }

  public long safeStart(PartitionId partition) {
    int number = partition.partition();
    long start =
        own.getOrDefault(number, inUse.getOrDefault(number, unused.getOrDefault(number, 0L)));
    return Math.max(start, logStart.applyAsLong(partition));
  }

  private boolean hasFinishedRecord(Progress one) {
    return one.finishedEnd() > logStart.applyAsLong(new PartitionId(topic, one.partition()));
  }
}
