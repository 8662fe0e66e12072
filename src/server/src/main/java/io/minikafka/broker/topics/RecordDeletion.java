package io.minikafka.broker.topics;

import io.minikafka.partition.Partition;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Moves the log starts of partitions of one topic up: everything is checked first, then done one
 * partition after the other, on the worker.
 */
final class RecordDeletion {
  private final Executor worker;

  RecordDeletion(Executor worker) {
    this.worker = worker;
  }

  /** One partition, with the offset that was asked for resolved to a real one. */
  private record Step(Partition partition, long offset) {}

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
            steps.stream()
                .filter(step -> step.offset > step.partition.snapshot().durable())
                .map(step -> step.partition.flush())
                .toArray(CompletableFuture<?>[]::new))
        .thenCompose(
            _ ->
                steps.stream().anyMatch(step -> step.offset > start(step.partition))
                    ? beforeDeletion.get()
                    : CompletableFuture.completedFuture(null))
        .thenApplyAsync(forced -> trim(topic, steps), worker);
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
            Refusal.of(BrokerError.UNKNOWN_TOPIC, topic.noPartition(next.partition())));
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

  private static Result<List<LogStart>> trim(Topic topic, List<Step> steps) {
    List<LogStart> done = new ArrayList<>();
    for (Step step : steps) {
      try {
        long durable = step.partition.snapshot().durable();
        if (step.offset > durable) {
          throw new IOException("only offsets below %d are durable".formatted(durable));
        }
        step.partition.trimTo(step.offset);
        done.add(start(step, start(step.partition)));
      } catch (IOException e) {
        return Result.refused(
            BrokerError.STORAGE_FAILED,
            "deleting records of partition %d of topic '%s' failed (%s); completed: %s"
                .formatted(number(step), topic.name(), e.getMessage(), done));
      }
    }
    return Result.done(List.copyOf(done));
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
