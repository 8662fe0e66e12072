package io.minikafka.transaction;

import io.minikafka.PartitionId;
import io.minikafka.coordinator.GroupProtocols;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.GroupLimits;
import io.minikafka.group.Groups;
import io.minikafka.group.KafkaCommit;
import io.minikafka.group.MemberIdentity;
import io.minikafka.group.TopicsView;
import io.minikafka.group.codec.GroupRecordCodec;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.result.GroupNews;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.result.Step;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/**
 * Drives the id "tx" and the group "g" with a fake clock, and keeps the encoded log for restarts.
 */
final class TransactionDriver {
  static final PartitionId PARTITION = new PartitionId(new UUID(1, 1), 0);
  static final int TIMEOUT_MS = 5_000;
  static final long EXPIRATION_MS = 60_000;

  /** The tasks that await a result. */
  final Deque<PartitionTask> tasks = new ArrayDeque<>();

  final List<ProducerEpoch> admitted = new ArrayList<>();
  final List<GroupRecord> log = new ArrayList<>();
  final List<GroupNews> events = new ArrayList<>();
  Groups groups;
  int batches;
  private final Map<Long, CompletableFuture<GroupResult>> waiting = new HashMap<>();
  private long nowMs;
  private long deadlineMs;
  private long ids;

  TransactionDriver() {
    restart(false);
  }

  void restart(boolean lostWrites) {
    tasks.clear();
    admitted.clear();
    groups =
        new Groups(
            GroupProtocols.ALL,
            new GroupLimits(
                10,
                0,
                5,
                10,
                200,
                4096,
                100,
                60_000,
                0,
                1_000,
                20,
                65_536,
                false,
                GroupConfig.DEFAULT),
            new TransactionLimits(2, TIMEOUT_MS, EXPIRATION_MS));
    log.forEach(groups::replay);
    keep(
        groups.opened(
            TopicsView.of(List.of(new TopicsView.TopicView("t", PARTITION.topicId(), 1, false))),
            Optional.empty(),
            nowMs,
            nowMs));
    tell(new GroupEvent.RecoverTransactions(_ -> lostWrites));
  }

  void advance(long ms) {
    nowMs += ms;
    if (deadlineMs <= nowMs) {
      tell(new GroupEvent.Tick());
    }
  }

  void tell(GroupEvent event) {
    keep(groups.on(event, nowMs, nowMs));
  }

  CompletableFuture<GroupResult> ask(LongFunction<GroupEvent> event) {
    var response = new CompletableFuture<GroupResult>();
    waiting.put(++ids, response);
    tell(event.apply(ids));
    return response;
  }

  CompletableFuture<GroupResult> send(String id, TransactionRequest request) {
    return ask(ticket -> new GroupEvent.Transactional(ticket, id, request));
  }

  CompletableFuture<GroupResult> init(String id, ProducerEpoch current) {
    return send(id, new TransactionRequest.Init(current, TIMEOUT_MS, ++ids));
  }

  CompletableFuture<GroupResult> add(ProducerEpoch producer) {
    return send("tx", new TransactionRequest.AddPartitions(producer, List.of(PARTITION)));
  }

  CompletableFuture<GroupResult> end(ProducerEpoch producer, boolean commit, boolean bumps) {
    return send("tx", new TransactionRequest.End(producer, commit, bumps, ++ids));
  }

  CompletableFuture<GroupResult> stage(ProducerEpoch producer, boolean addsGroup, long offset) {
    return ask(ticket ->
        new GroupEvent.TransactionalCommit(ticket, "tx", producer, addsGroup, "g", commit(offset)));
  }

  static KafkaCommit commit(long offset) {
    return new KafkaCommit(
        new MemberIdentity("", ""), -1, List.of(new PartitionOffset(PARTITION, offset, -1, "m")));
  }

  /** Completes all tasks, and returns their actions. */
  List<PartitionTask.Action> finishAll() {
    List<PartitionTask.Action> actions = new ArrayList<>();
    while (!tasks.isEmpty()) {
      actions.add(finish(true).action);
    }
    return actions;
  }

  PartitionTask finish(boolean succeeded) {
    PartitionTask task = tasks.remove();
    tell(new GroupEvent.TaskFinished(task, succeeded));
    return task;
  }

  /** "pending", "none" or the committed offset. */
  String offset() {
    var found =
        (GroupResult.Offsets)
            ask(ticket -> new GroupEvent.FetchOffsets(ticket, "g", List.of(PARTITION))).resultNow();
    return found.pending().contains(PARTITION)
        ? "pending"
        : found
            .offsets()
            .getFirst()
            .commit()
            .map(one -> Long.toString(one.offset()))
            .orElse("none");
  }

  private void keep(Step step) {
    step.records()
        .forEach(one ->
            log.add(
                GroupRecordCodec.read(
                    GroupProtocols.ALL, GroupRecordCodec.key(one), GroupRecordCodec.value(one))));
    batches += step.records().isEmpty() ? 0 : 1;
    deadlineMs = step.nextDeadlineMs();
    events.addAll(step.news());
    for (PartitionTask task : step.tasks()) {
      if (task.action == PartitionTask.Action.ADMIT) {
        admitted.add(task.producer);
      } else {
        tasks.add(task);
      }
    }
    step.answers()
        .forEach(
            one -> Objects.requireNonNull(waiting.remove(one.ticket())).complete(one.result()));
  }
}
