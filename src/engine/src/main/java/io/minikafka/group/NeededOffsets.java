package io.minikafka.group;

import io.minikafka.PartitionId;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.GroupRecord.FailedKey;
import io.minikafka.group.record.ResetOffset;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Finds the records that {@code retention.finished.ms} must keep. A log is deleted from its start,
 * so each {@link Need} keeps all records from its offset on. The {@link Reason}s are the rules.
 */
public final class NeededOffsets {
  /** How long after its failure a job can still be inspected and sent back. */
  public static final Duration FAILED_JOBS = Duration.ofDays(30);

  public enum Reason {
    /** No share group has offsets in the topic. A consumer group reads jobs but runs none. */
    NO_QUEUE,
    /** A share group has not finished the job. */
    UNFINISHED,
    /** A consumer group that is not abandoned has not read the record. */
    UNREAD,
    /** A reset has made the group, which may be a queue that waits for its first worker. */
    NO_WORKER_YET,
    /** The group has offsets in the topic, but none in this partition. */
    NOT_STARTED,
    /** A failed job or a dead letter has not been sent back or dismissed. */
    FAILED,
    /** The group's dead letters are not copies, so any record may be the original of one. */
    NO_COPIES,
    /** An undo of the group's last reset would return to the offset. */
    UNDO,
    /** The offsets log has a corrupt range, in which any group may have been lost. */
    CORRUPT_OFFSETS
  }

  /**
   * @param group empty if the reason concerns no group
   * @param untilMs for {@link Reason#FAILED}, when the oldest failure stops being needed
   */
  public record Need(
      PartitionId partition, long offset, Reason reason, String group, long untilMs) {
    public static Need ofAll(PartitionId partition, Reason reason) {
      return new Need(partition, 0, reason, "", Long.MAX_VALUE);
    }

    private Need merge(Need other) {
      return new Need(
          partition,
          Math.min(offset, other.offset),
          reason,
          group,
          Math.min(untilMs, other.untilMs));
    }
  }

  private final GroupTable table;
  private final Map<PartitionId, Long> finishedMs;
  private final Map<UUID, List<PartitionId>> byTopic;
  private final GroupEvent.LogStarts starts;
  private final long nowMs;
  private final Set<UUID> queues = new HashSet<>();
  private final List<Need> needs = new ArrayList<>();

  /**
   * @param finishedMs every partition of some topics, with its {@code retention.finished.ms}. The
   *     table may not know the newest partitions yet
   * @param nowMs the wall clock without the jumps that are on hold
   */
  NeededOffsets(
      GroupTable table,
      Map<PartitionId, Long> finishedMs,
      GroupEvent.LogStarts starts,
      long nowMs) {
    this.table = table;
    this.finishedMs = finishedMs;
    this.byTopic =
        finishedMs.keySet().stream().collect(Collectors.groupingBy(PartitionId::topicId));
    this.starts = starts;
    this.nowMs = nowMs;
  }

  /** The need with the lowest offset in each partition. */
  public static Map<PartitionId, Need> lowest(List<Need> needs) {
    return needs.stream()
        .collect(
            Collectors.toMap(
                Need::partition,
                need -> need,
                (one, other) -> other.offset < one.offset ? other : one));
  }

  /** Whether only resets have moved the group, so that its kind is not decided yet. */
  static boolean hasNoWorkerYet(Group group) {
    Map<PartitionId, ResetOffset> resets = group.offsets.resets();
    return !group.isShareGroup()
        && group.generation() == 0
        && !resets.isEmpty()
        && resets.entrySet().stream()
            .allMatch(reset ->
                group.offsets.head(reset.getKey()).stream()
                    .allMatch(commit -> commit.offset() == reset.getValue().offset()));
  }

  /** Returns at least one need for each partition. Call it once. */
  List<Need> find() {
    var capacity = new Capacity(table, nowMs);
    for (Group group : table.groups.values()) {
      if (group.isShareGroup()) {
        queues.addAll(group.offsets.topicIds());
        addPositions(group, Reason.UNFINISHED);
      } else if (hasNoWorkerYet(group)) {
        addPositions(group, Reason.NO_WORKER_YET);
      } else if (!capacity.isAbandoned(group)) {
        addPositions(group, Reason.UNREAD);
      }
      addUndo(group);
      addFailures(group);
    }
    finishedMs.keySet().stream()
        .filter(id -> !queues.contains(id.topicId()))
        .forEach(id -> needs.addFirst(Need.ofAll(id, Reason.NO_QUEUE)));
    return needs;
  }

  private void addPositions(Group group, Reason reason) {
    boolean needsOriginals = mayHaveUncopiedLetters(group);
    for (UUID topic : group.offsets.topicIds()) {
      for (PartitionId id : byTopic.getOrDefault(topic, List.of())) {
        group
            .offsets
            .head(id)
            .ifPresentOrElse(
                commit -> add(id, commit.offset(), reason, group),
                () -> add(id, 0, Reason.NOT_STARTED, group));
        if (needsOriginals) {
          add(id, 0, Reason.NO_COPIES, group);
        }
      }
    }
  }

  /** The letters from before a change of the config count until they expire or are all gone. */
  private boolean mayHaveUncopiedLetters(Group group) {
    GroupConfig config = table.config(group.name);
    return config.writesUncopiedLetters()
        || (nowMs - config.uncopiedUntilMs() < FAILED_JOBS.toMillis()
            && group.offsets.failed.partitions().stream()
                .anyMatch(id -> group.offsets.head(id).isEmpty()));
  }

  private void addUndo(Group group) {
    group
        .offsets
        .resets()
        .forEach((id, reset) -> {
          Long limitMs = finishedMs.get(id);
          if (limitMs != null && nowMs - reset.resetAtMs() < limitMs) {
            add(id, reset.previous().map(CommittedOffset::offset).orElse(0L), Reason.UNDO, group);
          }
        });
  }

  /** These include dead letters, in whose topic the group has no offsets. */
  private void addFailures(Group group) {
    Map<PartitionId, Need> failed = new HashMap<>();
    for (var page : group.offsets.failed.pages()) {
      page.ranges()
          .forEach(
              range -> addFailure(failed, page.key(), range.first(), range.end(), range.atMs()));
    }
    for (var page : group.offsets.failed.archive.summaries()) {
      addFailure(failed, page.key(), page.first(), page.end(), page.newestMs());
    }
    needs.addAll(failed.values());
  }

  private void addFailure(
      Map<PartitionId, Need> failed, FailedKey key, long first, long end, long atMs) {
    PartitionId id = key.partition();
    long untilMs = atMs + FAILED_JOBS.toMillis();
    if (finishedMs.containsKey(id) && nowMs < untilMs && end > starts.start(id).orElse(0)) {
      failed.merge(id, new Need(id, first, Reason.FAILED, key.group(), untilMs), Need::merge);
    }
  }

  private void add(PartitionId id, long offset, Reason reason, Group group) {
    needs.add(new Need(id, Math.max(0, offset), reason, group.name, Long.MAX_VALUE));
  }
}
