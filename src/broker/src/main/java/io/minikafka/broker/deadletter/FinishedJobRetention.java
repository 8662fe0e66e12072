package io.minikafka.broker.deadletter;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.minikafka.PartitionId;
import io.minikafka.Timers;
import io.minikafka.broker.api.StopSignal;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.group.NeededOffsets;
import io.minikafka.group.NeededOffsets.Need;
import io.minikafka.partition.Partition;
import io.minikafka.partition.admin.LogMaintenance;
import io.minikafka.result.Result;
import io.minikafka.time.PeriodicTask;
import io.minikafka.topic.Topic;
import io.minikafka.topic.Topics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;

/**
 * Applies {@code retention.finished.ms}. A pass has four steps:
 *
 * <ol>
 *   <li>Ask the coordinator which offsets are needed. It responds only once it has loaded the
 *       offsets log and that state is durable, so no crash can make a deleted job unfinished again.
 *   <li>Let each log find its old segments below the first needed offset.
 *   <li>Ask again, because a reset may have come meanwhile. From now on, the coordinator refuses a
 *       reset into those segments.
 *   <li>Announce the new log starts, write one checkpoint for all, and delete the segments.
 * </ol>
 *
 * <p>A pass stores nothing of its own, and no redrive runs during it. Any thread; never blocks.
 */
public final class FinishedJobRetention {
  private final DeadLetterQueues queues;
  private final Topics topics;
  private final Coordinator coordinator;
  private final Executor executor;
  private final UnaryOperator<List<Need>> rules;

  /** A log's epoch before step 1. A truncation changes it, and can give an offset to a new job. */
  private record Seen(LogMaintenance log, int epoch) {}

  /**
   * @param executor may block
   */
  public FinishedJobRetention(
      DeadLetterQueues queues, Topics topics, Coordinator coordinator, Executor executor) {
    this(queues, topics, coordinator, executor, UnaryOperator.identity());
  }

  /**
   * @param rules lets a test leave out a rule, to show what that loses
   */
  FinishedJobRetention(
      DeadLetterQueues queues,
      Topics topics,
      Coordinator coordinator,
      Executor executor,
      UnaryOperator<List<Need>> rules) {
    this.queues = queues;
    this.topics = topics;
    this.coordinator = coordinator;
    this.executor = executor;
    this.rules = rules;
  }

  public void start(Timers timers, long intervalMs, StopSignal stopping) {
    PeriodicTask passes = PeriodicTask.async(timers, intervalMs, this::pass);
    stopping.whenStopping(passes::stop);
    passes.start();
  }

  /** The next pass repeats one that the coordinator has refused. */
  CompletableFuture<?> pass() {
    Map<PartitionId, Long> finishedMs = new HashMap<>();
    Map<PartitionId, Seen> logs = new HashMap<>();
    for (Topic topic : topics.topics()) {
      finishedMs.putAll(topic.finishedMs());
      for (Partition partition : topic.partitions()) {
        if (finishedMs.containsKey(partition.id())) {
          LogMaintenance log = partition.maintenance();
          logs.put(partition.id(), new Seen(log, log.epoch()));
        }
      }
    }
    if (logs.isEmpty()) {
      return completedFuture(null);
    }
    return queues.betweenRedrives(() ->
        coordinator
            .neededOffsets(finishedMs)
            .thenApplyAsync(needs -> findStarts(logs, needs), executor)
            .thenCompose(starts -> delete(logs, finishedMs, starts))
            .thenApply(_ -> Result.done(true)));
  }

  private Map<PartitionId, Long> findStarts(Map<PartitionId, Seen> logs, List<Need> needs) {
    Map<PartitionId, Need> lowest = NeededOffsets.lowest(rules.apply(needs));
    Map<PartitionId, Long> starts = new HashMap<>();
    logs.forEach((id, seen) ->
        seen.log
            .findFinished(Objects.requireNonNull(lowest.get(id)).offset())
            .ifPresent(start -> starts.put(id, start)));
    return starts;
  }

  private CompletableFuture<Void> delete(
      Map<PartitionId, Seen> logs,
      Map<PartitionId, Long> finishedMs,
      Map<PartitionId, Long> starts) {
    if (starts.isEmpty()) {
      return completedFuture(null);
    }
    return coordinator
        .beginDeletion(finishedMs, starts)
        .thenAcceptAsync(needs -> trim(logs, starts, needs), executor)
        .whenComplete((_, _) -> coordinator.endDeletion());
  }

  private void trim(Map<PartitionId, Seen> logs, Map<PartitionId, Long> starts, List<Need> needs) {
    Map<PartitionId, Need> lowest = NeededOffsets.lowest(rules.apply(needs));
    List<LogMaintenance> due = new ArrayList<>();
    starts.forEach((id, start) -> {
      Seen seen = Objects.requireNonNull(logs.get(id));
      long needed = Objects.requireNonNull(lowest.get(id)).offset();
      if (seen.log.announceFinished(Math.min(start, needed), seen.epoch)) {
        due.add(seen.log);
      }
    });
    due.forEach(LogMaintenance::deleteAnnounced);
  }
}
