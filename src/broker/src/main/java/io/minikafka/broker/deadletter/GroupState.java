package io.minikafka.broker.deadletter;

import io.minikafka.PartitionId;
import io.minikafka.broker.data.Locator;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.groups.GroupInspection;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.group.Groups;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.result.GroupPositions;
import io.minikafka.group.share.PartitionFailures;
import io.minikafka.group.share.ShareProtocol;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.security.acl.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * A snapshot of what a share group stores about its failures.
 *
 * @param commits empty for a group that has not started
 * @param requeues see {@link io.minikafka.group.share.Purge.Scope}
 */
record GroupState(
    GroupConfig config,
    Map<PartitionId, CommittedOffset> commits,
    Map<PartitionId, CommittedOffset> redriven,
    List<FailedPartition> failed,
    long requeues) {
  /** Takes snapshots, and continues on an executor that may block. */
  record Source(
      Coordinator coordinator, Locator locator, FailedArchiveReader archive, Executor executor) {
    <T> CompletableFuture<Result<T>> with(
        String group, Function<GroupState, CompletableFuture<Result<T>>> then) {
      return coordinator
          .query(groups -> state(groups, group))
          .thenComposeAsync(found -> found.compose(then), executor)
          .exceptionally(GroupInspection::refused);
    }

    /** A group that has only configs is accepted, so that they can be checked before it starts. */
    private Result<GroupState> state(Groups groups, String group) {
      GroupConfig config = groups.config(group);
      Optional<GroupPositions> positions =
          groups.positions(group).filter(found -> found.summary().isShareGroup());
      if (positions.isEmpty() && config.deadLetterTopic().isEmpty()) {
        return Result.refused(
            BrokerError.UNKNOWN_GROUP, "there is no share group '%s'".formatted(Echo.of(group)));
      }
      List<FailedPartition> failed = new ArrayList<>();
      for (PartitionFailures one : ShareProtocol.failed(groups, group, coordinator.logStarts())) {
        if (locator.locate(one.partition().topicId(), one.partition().partition())
            instanceof Result.Done<Target>(Target target)) {
          failed.add(new FailedPartition(target, one));
        }
      }
      return Result.done(
          new GroupState(
              config,
              positions.map(GroupPositions::commits).orElse(Map.of()),
              ShareProtocol.redriven(groups, group),
              failed,
              ShareProtocol.requeues(groups, group)));
    }
  }

  /** Refused unless the caller may read the group's dead-letter topic. */
  Result<GroupState> checkRead(Access access) {
    return checkRead(access, config).map(Result::<GroupState>refused).orElse(Result.done(this));
  }

  static Optional<Refusal> checkRead(Access access, GroupConfig config) {
    String topic = config.deadLetterTopic();
    return topic.isEmpty()
        ? Optional.empty()
        : access.checkResolvedTopic(Operation.READ, topic, "the group's dead-letter topic");
  }

  /** The partitions whose records failed without a dead letter. */
  List<FailedPartition> withoutLetters() {
    return failed.stream().filter(one -> !one.failures().areLetters()).toList();
  }

  Optional<PartitionFailures> failuresOf(PartitionId id) {
    return failed.stream()
        .map(FailedPartition::failures)
        .filter(one -> one.partition().equals(id))
        .findAny();
  }
}
