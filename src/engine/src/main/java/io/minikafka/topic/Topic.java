package io.minikafka.topic;

import io.minikafka.PartitionId;
import io.minikafka.partition.Cleanup;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * An immutable snapshot of a topic. A change creates a new snapshot that shares the partitions. If
 * the topic is deleted after the snapshot was taken, its partitions reject appends.
 *
 * @param entry the topic's catalog entry
 * @param settings the effective settings: the broker's defaults with the topic's overrides
 * @param partitions the open partitions, indexed by number
 */
public record Topic(TopicEntry entry, PartitionSettings settings, List<Partition> partitions) {
  /** The audit trail: an internal topic that clients may consume. */
  public static final String AUDIT = "__minikafka_audit";

  /** The error texts of jobs: an internal topic that only superusers may read. */
  public static final String JOB_ERRORS = "__minikafka_job_errors";

  public Topic {
    partitions = List.copyOf(partitions);
  }

  public String name() {
    return entry.name();
  }

  public UUID id() {
    return entry.id();
  }

  /** See {@link Partition#pauseAppends}. */
  public CompletableFuture<Void> pauseAppends() {
    return CompletableFuture.allOf(
        partitions.stream().map(Partition::pauseAppends).toArray(CompletableFuture<?>[]::new));
  }

  public void resumeAppends() {
    partitions.forEach(Partition::resumeAppends);
  }

  /** The sum of the log end offsets. */
  public long endOffsets() {
    return partitions.stream().mapToLong(partition -> partition.snapshot().end()).sum();
  }

  public boolean isInternal() {
    return entry.isInternal();
  }

  /** Whether Kafka consumers can read the topic and commit offsets for it. */
  public boolean isConsumable() {
    return !isInternal() || name().equals(AUDIT);
  }

  /** Returns the partition, or empty if the number is negative or too large. */
  public Optional<Partition> partition(int number) {
    return number >= 0 && number < partitions.size()
        ? Optional.of(partitions.get(number))
        : Optional.empty();
  }

  /** Returns the error message for a partition number that does not exist. */
  public String unknownPartitionMessage(long number) {
    return "topic '%s' has no partition %d; valid partitions are 0 to %d"
        .formatted(name(), number, partitions.size() - 1);
  }

  /** Each partition with the topic's {@code retention.finished.ms}; empty if that is off. */
  public Map<PartitionId, Long> finishedMs() {
    Cleanup cleanup = settings().store().cleanup();
    return cleanup.deletesFinished() ? eachPartitionWith(cleanup.finishedMs()) : Map.of();
  }

  public Map<PartitionId, Long> eachPartitionWith(long value) {
    return partitions().stream().collect(Collectors.toMap(Partition::id, _ -> value));
  }
}
