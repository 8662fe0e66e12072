package io.minikafka.broker.topics;

import io.minikafka.coordinator.GroupTopics;
import io.minikafka.partition.Partition;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.time.BatchQueue;
import io.minikafka.topic.Topic;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Moves the log starts of partitions of one topic up: everything is checked first, then done on the
 * worker. The deletions that wait together share one checkpoint.
 */
final class RecordDeletion {
  private final Topics topics;
  private final BatchQueue<Deletion, Result<List<LogStart>>> deletions;

  RecordDeletion(Topics topics, Executor worker) {
    this.topics = topics;
    this.deletions = new BatchQueue<>(worker, RecordDeletion::trimAll);
  }

  /** One partition, with the offset that was asked for resolved to a real one. */
  private record Step(Partition partition, long offset) {}

  private record Deletion(Topic topic, List<Step> steps) {}

  CompletableFuture<Result<List<LogStart>>> delete(
      Topic topic,
      List<LogStart> wanted,
      boolean validateOnly,
      Supplier<CompletableFuture<Void>> beforeDeletion) {
    List<Step> steps = new ArrayList<>();
    Optional<Refusal> error = check(topic, wanted, steps);
    if (error.isPresent()) {
      return Result.refusedFuture(error.get());
    }
    if (validateOnly) {
      return CompletableFuture.completedFuture(
          Result.done(
              steps.stream()
                  .map(step -> start(step, Math.max(step.offset, start(step.partition))))
                  .toList()));
    }
    // What is not yet durable cannot be given up: forced first, all partitions together.
    return CompletableFuture.allOf(
            Stream.concat(
                    unflushedOffsetsLog().stream(),
                    steps.stream()
                        .filter(step -> step.offset > step.partition.snapshot().durable())
                        .map(Step::partition))
                .map(Partition::flush)
                .toArray(CompletableFuture<?>[]::new))
        .thenCompose(_ ->
            steps.stream().anyMatch(step -> step.offset > start(step.partition))
                ? beforeDeletion.get()
                : CompletableFuture.completedFuture(null))
        .thenCompose(_ -> deletions.submit(new Deletion(topic, steps)));
  }

  /**
   * It may hold acknowledged commits of the deleted records. If a crash lost only those, their
   * group would be out of range, and {@code auto.offset.reset} could skip unread records.
   */
  private Optional<Partition> unflushedOffsetsLog() {
    return topics
        .partition(GroupTopics.OFFSETS_LOG)
        .filter(log -> log.snapshot().durable() < log.snapshot().end());
  }

  private static Optional<Refusal> check(Topic topic, List<LogStart> wanted, List<Step> steps) {
    if (wanted.isEmpty()) {
      return Optional.of(Refusal.invalid("partitions", "At least one partition is required"));
    }
    Set<Integer> seen = new HashSet<>();
    for (LogStart next : wanted) {
      Optional<Partition> partition = topic.partition(next.partition());
      if (partition.isEmpty()) {
        return Optional.of(
            Refusal.of(BrokerError.UNKNOWN_TOPIC, topic.unknownPartitionMessage(next.partition())));
      }
      if (!seen.add(next.partition())) {
        return Optional.of(
            Refusal.invalid(
                "partitions", "partition %d is listed twice".formatted(next.partition())));
      }
      String offline = partition.get().snapshot().offline();
      if (!offline.isEmpty()) {
        return Optional.of(
            Refusal.of(
                BrokerError.STORAGE_FAILED,
                "%s-%d is offline: %s".formatted(topic.name(), next.partition(), offline)));
      }
      long highWatermark = partition.get().highWatermark();
      if (next.offset() < LogStart.HIGH_WATERMARK) {
        return Optional.of(
            Refusal.invalid(
                "offset",
                "offset %d of partition %d must be -1 (the high watermark) or more"
                    .formatted(next.offset(), next.partition())));
      }
      if (next.offset() > highWatermark) {
        return Optional.of(
            Refusal.of(
                BrokerError.OFFSET_OUT_OF_RANGE,
                "offset %d of partition %d is above its high watermark %d"
                    .formatted(next.offset(), next.partition(), highWatermark)));
      }
      long stable = partition.get().lastStableOffset();
      if (next.offset() > stable) {
        return Optional.of(
            Refusal.of(
                BrokerError.OFFSET_OUT_OF_RANGE,
                "offset %d of partition %d is above its last stable offset %d; a transaction is open"
                    .formatted(next.offset(), next.partition(), stable)));
      }
      boolean all = next.offset() == LogStart.HIGH_WATERMARK;
      steps.add(new Step(partition.get(), all ? stable : next.offset()));
    }
    return Optional.empty();
  }

  private static List<Result<List<LogStart>>> trimAll(List<Deletion> batch) {
    Map<Step, IOException> failures = new HashMap<>();
    List<Step> steps = batch.stream().flatMap(deletion -> deletion.steps.stream()).toList();
    for (Step step : steps) {
      try {
        long durable = step.partition.snapshot().durable();
        if (step.offset > durable) {
          throw new IOException("only offsets below %d are durable".formatted(durable));
        }
        step.partition.prepareTrim(step.offset);
      } catch (IOException e) {
        failures.put(step, e);
      }
    }
    // A prepared start takes effect with any checkpoint, so a failure does not stop the others.
    for (Step step : steps) {
      try {
        if (!failures.containsKey(step)) {
          step.partition.trimTo(step.offset);
        }
      } catch (IOException e) {
        failures.put(step, e);
      }
    }
    return batch.stream().map(deletion -> result(deletion, failures)).toList();
  }

  private static Result<List<LogStart>> result(Deletion deletion, Map<Step, IOException> failures) {
    List<LogStart> done =
        deletion.steps.stream()
            .filter(step -> !failures.containsKey(step))
            .map(step -> start(step, start(step.partition)))
            .toList();
    for (Step step : deletion.steps) {
      IOException failure = failures.get(step);
      if (failure != null) {
        return Result.refused(
            step.partition.storageFailure(
                "deleting records of partition %d of topic '%s' failed (%s); completed: %s"
                    .formatted(number(step), deletion.topic.name(), failure.getMessage(), done)));
      }
    }
    return Result.done(done);
  }

  private static LogStart start(Step step, long offset) {
    return new LogStart(number(step), offset);
  }

  private static long start(Partition partition) {
    return partition.snapshot().start();
  }

  private static int number(Step step) {
    return step.partition.id().partition();
  }
}
