package io.minikafka.group.share;

import io.minikafka.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * A queue can lose jobs if some records of a topic are deleted. This errs on the safe side: an
 * offset that compaction or a transaction has left without a job can count as one.
 */
public record JobLoss(String group, String topic, Kind kind) {
  /** An offline partition may have a job at any offset. */
  private static final JobLog UNKNOWN = new JobLog(0, Long.MAX_VALUE, Long.MAX_VALUE, 0);

  public enum Kind {
    /** The jobs that wait, run or await a retry. */
    UNFINISHED,
    /** The jobs that could be sent back. For a job with a dead letter, only that letter counts. */
    FAILED
  }

  /** What the queues would lose without these offsets, sorted by group. */
  public static List<JobLoss> find(Queues queues, Map<PartitionId, OffsetRange> deleted) {
    Function<PartitionId, Optional<JobLog>> logs =
        id -> queues.logs().apply(id).or(() -> Optional.of(UNKNOWN));
    return queues
        .groups()
        .findAll(ShareGroup.class)
        .flatMap(group ->
            Stream.concat(
                inQueue(
                    group, new QueueView(group, logs, queues.nowMs(), queues.wallMs()), deleted),
                inFailures(group, logs, deleted)))
        .distinct()
        .toList();
  }

  private static Stream<JobLoss> inQueue(
      ShareGroup group, QueueView queue, Map<PartitionId, OffsetRange> deleted) {
    Stream.Builder<JobLoss> losses = Stream.builder();
    for (PartitionId id : group.offsets.partitions()) {
      OffsetRange range = deleted.get(id);
      if (range == null) {
        continue;
      }
      JobCounts before = queue.count(id, range.first());
      JobCounts after = queue.count(id, range.end());
      if (unfinished(after) > unfinished(before)) {
        losses.add(new JobLoss(group.name, group.topicOf(id), Kind.UNFINISHED));
      }
      if (after.failed() > before.failed()) {
        losses.add(new JobLoss(group.name, group.topicOf(id), Kind.FAILED));
      }
    }
    return losses.build();
  }

  private static long unfinished(JobCounts counts) {
    return counts.waiting() + counts.running() + counts.retrying();
  }

  private static Stream<JobLoss> inFailures(
      ShareGroup group,
      Function<PartitionId, Optional<JobLog>> logs,
      Map<PartitionId, OffsetRange> deleted) {
    var none = new OffsetRange(Long.MAX_VALUE, 0);
    // With this as the log start, only failures from the first deleted offset on remain.
    ToLongFunction<PartitionId> first =
        id ->
            Math.max(deleted.getOrDefault(id, none).first(), logs.apply(id).orElseThrow().start());
    return PartitionFailures.of(group, first).stream()
        .filter(failed -> failed.count() > 0)
        .filter(
            failed -> failed.span().first() < deleted.getOrDefault(failed.partition(), none).end())
        .map(failed -> new JobLoss(group.name, group.topicOf(failed.partition()), Kind.FAILED));
  }
}
