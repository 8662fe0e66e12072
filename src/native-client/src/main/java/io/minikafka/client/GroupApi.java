package io.minikafka.client;

import io.minikafka.PartitionId;
import io.minikafka.TopicPartition;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.protocol.Heartbeat;
import io.minikafka.protocol.JoinGroup;
import io.minikafka.protocol.LeaveGroup;
import io.minikafka.protocol.OffsetCommit;
import io.minikafka.protocol.OffsetFetch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * A group member's requests, which complete like those of {@link BrokerApi}. Heartbeats are long
 * polls that return the assignment. A commit covers several partitions, each with its fencing
 * token.
 */
record GroupApi(Connection connection, int requestTimeoutMs) {

  CompletableFuture<MemberAssignment> join(
      GroupSettings settings, String member, List<String> topics) {
    JoinGroup.Request request =
        new JoinGroup.Request(
            settings.group(),
            member,
            settings.instance(),
            settings.sessionMs(),
            settings.rebalanceMs(),
            settings.assignor(),
            topics);
    return connection
        .call(JoinGroup.V1, request, requestTimeoutMs)
        .answer()
        .thenApply(answer ->
            new MemberAssignment(
                answer.generation(),
                answer.assignment(),
                answer.pending(),
                answer.maxHeartbeatWaitMs(),
                answer.owned()));
  }

  /** Sends a heartbeat and returns the current assignment. */
  CompletableFuture<MemberAssignment> heartbeat(Heartbeat.Request request, int timeoutMs) {
    return connection
        .call(Heartbeat.V1, request, timeoutMs)
        .answer()
        .thenApply(answer ->
            new MemberAssignment(
                answer.generation(), answer.assignment(), answer.pending(), 0, answer.owned()));
  }

  /**
   * Commits the offsets atomically. Fails with {@link CommitRefusedException} if any partition is
   * rejected.
   */
  CompletableFuture<Void> commit(
      String group, String member, Map<PartitionClaim, CommittedOffset> offsets) {
    List<PartitionClaim> claims = List.copyOf(offsets.keySet());
    List<OffsetCommit.Partition> parts = new ArrayList<>(claims.size());
    offsets.forEach((claim, committed) ->
        parts.add(
            new OffsetCommit.Partition(
                claim.topicId(),
                claim.partition().partition(),
                claim.grant(),
                committed.offset(),
                committed.epoch(),
                committed.metadata())));
    return connection
        .call(OffsetCommit.V1, new OffsetCommit.Request(group, member, parts), requestTimeoutMs)
        .answer()
        .handle((answer, thrown) -> {
          if (thrown != null) {
            throw Failures.of(thrown) instanceof ServerException refusal
                ? refused(group, claims, refusal)
                : Failures.of(thrown);
          }
          check(group, claims, answer);
          return null;
        });
  }

  private static void check(
      String group, List<PartitionClaim> claims, OffsetCommit.Response answer) {
    if (answer.answers().size() != claims.size()) {
      throw new ConnectionException(
          "the commit response does not match the requested partitions", null);
    }
    for (int i = 0; i < claims.size(); i++) {
      ErrorCode error = ErrorCode.of(answer.answers().get(i).error());
      if (error != ErrorCode.NONE) {
        List<PartitionClaim> refused = List.of(claims.get(i));
        throw refused(
            group, refused, new ServerException(error, "%s; nothing was stored".formatted(error)));
      }
    }
  }

  CompletableFuture<Map<TopicPartition, CommittedOffset>> committed(
      String group, Map<TopicPartition, UUID> partitions) {
    List<TopicPartition> names = List.copyOf(partitions.keySet());
    List<PartitionId> ids = new ArrayList<>(names.size());
    partitions.forEach((name, id) -> ids.add(new PartitionId(id, name.partition())));
    if (ids.isEmpty()) {
      // An empty list would request all of the group's offsets.
      return CompletableFuture.completedFuture(Map.of());
    }
    return connection
        .call(OffsetFetch.V1, new OffsetFetch.Request(group, ids), requestTimeoutMs)
        .answer()
        .thenApply(response -> {
          if (response.answers().size() != names.size()) {
            throw new ConnectionException("the offsets response lists the wrong partitions", null);
          }
          Map<TopicPartition, CommittedOffset> found = new LinkedHashMap<>();
          for (int i = 0; i < names.size(); i++) {
            OffsetFetch.Answer answer = response.answers().get(i);
            if (answer.found()) {
              found.put(
                  names.get(i),
                  new CommittedOffset(answer.offset(), answer.epoch(), answer.metadata()));
            }
          }
          return found;
        });
  }

  CompletableFuture<Void> leave(String group, String member, boolean keepSeat) {
    return connection
        .call(LeaveGroup.V1, new LeaveGroup.Request(group, member, keepSeat), requestTimeoutMs)
        .answer()
        .thenApply(left -> null);
  }

  /**
   * Converts a commit's rejection to {@link CommitRefusedException}. Other errors are returned
   * unchanged.
   */
  private static MinikafkaException refused(
      String group, Collection<PartitionClaim> claims, ServerException refusal) {
    return switch (refusal.error()) {
      case UNKNOWN_MEMBER,
          NOT_OWNER,
          ILLEGAL_GENERATION,
          REBALANCE_IN_PROGRESS,
          FENCED_INSTANCE,
          UNKNOWN_TOPIC,
          OFFSET_OUT_OF_RANGE,
          INVALID_REQUEST ->
          new CommitRefusedException(
              refusal.error(),
              "group %s rejected the commit of %s: %s"
                  .formatted(
                      group,
                      claims.stream().map(PartitionClaim::partition).toList(),
                      refusal.getMessage()));
      default -> refusal;
    };
  }
}
