package io.minikafka.broker.logs;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.fetch.ParkedFetches;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.group.GroupEvent;
import io.minikafka.partition.admin.Repair;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.partition.admin.RepairResult;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.TopicPrecondition;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Repairs of partitions, and what follows from them for those who read there. Any thread. */
final class LogRepairs {
  private final Topics topics;
  private final ParkedFetches parkedFetches;
  private final Coordinator coordinator;
  private final Executor executor;

  LogRepairs(
      Topics topics, ParkedFetches parkedFetches, Coordinator coordinator, Executor executor) {
    this.topics = topics;
    this.executor = executor;
    this.parkedFetches = parkedFetches;
    this.coordinator = coordinator;
  }

  CompletableFuture<Result<Repair>> repair(
      Target target, RepairAction action, long offset, boolean validateOnly) {
    boolean isServed = !target.partition().snapshot().isOffline();
    if (action == RepairAction.CUT && target.topic().isInternal() && isServed) {
      return Result.refusedFuture(
          BrokerError.NOT_POSSIBLE,
          "Cannot truncate %s while the broker uses it; skip the corrupt range instead"
              .formatted(target.text()));
    }
    if (validateOnly || !(target.partition().transactionIndex().inUse() || deliversJobs(target))) {
      return run(target, action, offset, validateOnly);
    }
    // The dry run keeps a mistyped offset from pausing or aborting anything.
    return run(target, action, offset, true)
        .thenCompose(planned -> planned.compose(plan -> pauseSchedule(target, plan)))
        .thenCompose(planned -> planned.compose(plan -> abortTransactions(target, plan)))
        .thenCompose(aborted -> aborted.compose(_ -> run(target, action, offset, false)));
  }

  private static boolean deliversJobs(Target target) {
    return target.topic().entry().own().deliversJobs();
  }

  /** The repair may remove a cancellation, and its job would then run at once. */
  private CompletableFuture<Result<Repair>> pauseSchedule(Target target, Repair plan) {
    return deliversJobs(target)
        ? topics
            .setPaused(target.topic().name(), TopicPrecondition.NONE, true, false, _ -> {})
            .thenApply(paused -> paused.map(_ -> plan))
        : CompletableFuture.completedFuture(Result.done(plan));
  }

  /**
   * Must be durable before the log changes: after a restart, a repaired partition cannot tell which
   * transactions lost records, so they could commit the rest.
   */
  private CompletableFuture<Result<Repair>> abortTransactions(Target target, Repair plan) {
    if (!target.partition().transactionIndex().inUse()) {
      return CompletableFuture.completedFuture(Result.done(plan));
    }
    return coordinator
        .ask(ticket -> new GroupEvent.PrepareRepair(ticket, target.partition().id()))
        .thenApply(result ->
            result instanceof Result.Refused<?>(Refusal why)
                ? Result.refused(
                    BrokerError.NOT_POSSIBLE,
                    "Cannot abort the transactions in %s before the repair: %s"
                        .formatted(target.text(), why.message()))
                : Result.done(plan));
  }

  private CompletableFuture<Result<Repair>> run(
      Target target, RepairAction action, long offset, boolean validateOnly) {
    return target
        .partition()
        .repair(action, offset, validateOnly, executor)
        .handle((result, failure) -> answer(target, result, failure))
        .thenCompose(result -> settled(target, validateOnly, result));
  }

  private static Result<Repair> answer(
      Target target, @Nullable RepairResult result, @Nullable Throwable failure) {
    return switch (result) {
      case RepairResult.Done(Repair repair) -> Result.done(repair);
      case RepairResult.Refused(var why) ->
          Result.refused(why.error(), target.text() + ": " + why.message());
      case null -> {
        if (failure instanceof IOException e) {
          yield Result.refused(
              target
                  .partition()
                  .storageFailure(
                      "repairing %s failed: %s".formatted(target.text(), e.getMessage())));
        }
        throw new CompletionException(failure);
      }
    };
  }

  private CompletableFuture<Result<Repair>> settled(
      Target target, boolean validateOnly, Result<Repair> result) {
    if (validateOnly || !(result instanceof Result.Done<Repair>(Repair repair))) {
      return CompletableFuture.completedFuture(result);
    }
    CompletableFuture<Void> told =
        repair.action() == RepairAction.CUT
            ? coordinator.partitionCut(target.partition().id(), repair.end())
            : CompletableFuture.completedFuture(null);
    return told.handle((done, failure) -> {
      // Who waits here may wait for offsets that are gone, or for what can be read now.
      parkedFetches.finishFetchesOf(target.partition());
      return result;
    });
  }
}
