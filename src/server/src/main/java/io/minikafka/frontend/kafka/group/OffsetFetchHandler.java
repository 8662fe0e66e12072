package io.minikafka.frontend.kafka.group;

import static io.minikafka.security.acl.Operation.DESCRIBE;
import static io.minikafka.security.acl.ResourceType.GROUP;

import io.minikafka.PartitionId;
import io.minikafka.broker.api.Reply;
import io.minikafka.directory.LeaderEpochs;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.frontend.kafka.KafkaErrors;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.KafkaOffsetFetch;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.result.GroupResult.FetchedOffset;
import io.minikafka.topic.Topic;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;

/** OffsetFetch. A partition without a commit has offset -1, even if it or its group is unknown. */
final class OffsetFetchHandler {
  private static final int FIRST_TOP_LEVEL_ERROR_VERSION = 2;
  private static final int FIRST_BATCHED_VERSION = 8;
  private static final int FIRST_TOPIC_ID_VERSION = 10;

  private final KafkaBroker broker;

  OffsetFetchHandler(KafkaBroker broker) {
    this.broker = broker;
  }

  void handle(OffsetFetchRequestData request, KafkaCall call) {
    if (call.version() < FIRST_BATCHED_VERSION) {
      call.respond(
          fetch(asGroup(request), request.requireStable(), call)
              .thenApply(OffsetFetchHandler::unbatched));
      return;
    }
    // Repeated groups and partitions are reported once, so the stored state bounds the response.
    Map<String, CompletableFuture<OffsetFetchResponseGroup>> groups = new LinkedHashMap<>();
    request
        .groups()
        .forEach(group ->
            groups.computeIfAbsent(
                group.groupId(),
                _ -> checkMember(group, fetch(group, request.requireStable(), call), call)));
    call.respond(
        CoordinatorCalls.all(List.copyOf(groups.values()))
            .thenApply(new OffsetFetchResponseData()::setGroups));
  }

  private CompletableFuture<OffsetFetchResponseGroup> fetch(
      OffsetFetchRequestGroup request, boolean stable, KafkaCall call) {
    var response = new OffsetFetchResponseGroup().setGroupId(request.groupId());
    if (call.access().denies(DESCRIBE, GROUP, request.groupId())) {
      return CompletableFuture.completedFuture(denied(request, call));
    }
    boolean everything = request.topics() == null;
    Map<PartitionId, OffsetFetchResponsePartitions> wanted = new HashMap<>();
    if (!everything) {
      request.topics().forEach(topic -> response.topics().add(prepare(topic, call, wanted)));
      if (wanted.isEmpty()) {
        return CompletableFuture.completedFuture(response);
      }
    }
    var done = new CompletableFuture<Reply<GroupResult.Offsets>>();
    call.session()
        .<GroupResult.Offsets>ask(
            ticket ->
                new GroupEvent.Request(
                    ticket, request.groupId(), new KafkaOffsetFetch(List.copyOf(wanted.keySet()))),
            done::complete,
            result -> Reply.answer((GroupResult.Offsets) result));
    return done.thenApply(reply -> {
      switch (reply) {
        case Reply.Answer(GroupResult.Offsets(var offsets, var pending)) -> {
          Set<PartitionId> unstable = stable ? pending : Set.of();
          if (everything) {
            response.setTopics(byTopic(offsets, unstable, call));
          } else {
            offsets.forEach(
                one -> fill(Objects.requireNonNull(wanted.get(one.partition())), one, unstable));
          }
        }
        case Reply.Failure(var why) -> {
          short error = call.noteError(KafkaErrors.ofGroupMember(why.error()));
          if (call.version() < FIRST_TOP_LEVEL_ERROR_VERSION) {
            wanted.values().forEach(partition -> partition.setErrorCode(error));
          } else {
            response.setErrorCode(error).setTopics(List.of());
          }
        }
        case Reply.Abandoned() -> call.abandon();
      }
      return response;
    });
  }

  /** Replaces the offsets with an error if a KIP-848 member sent the wrong id or epoch. */
  private CompletableFuture<OffsetFetchResponseGroup> checkMember(
      OffsetFetchRequestGroup request,
      CompletableFuture<OffsetFetchResponseGroup> fetched,
      KafkaCall call) {
    String member = Objects.requireNonNullElse(request.memberId(), "");
    if (member.isEmpty() && request.memberEpoch() < 0) {
      return fetched;
    }
    return broker
        .data()
        .coordinator()
        .query(groups -> groups.checkMemberEpoch(request.groupId(), member, request.memberEpoch()))
        .thenApply(KafkaErrors::of)
        .exceptionally(GroupAdminHandler::unavailable)
        .thenCombine(
            fetched,
            (error, response) ->
                error == Errors.NONE || response.errorCode() != Errors.NONE.code()
                    ? response
                    : response.setErrorCode(call.noteError(error)).setTopics(List.of()));
  }

  /** Builds a topic's response without offsets, and adds the entries to fill to {@code wanted}. */
  private OffsetFetchResponseTopics prepare(
      OffsetFetchRequestTopics sent,
      KafkaCall call,
      Map<PartitionId, OffsetFetchResponsePartitions> wanted) {
    boolean byId = call.version() >= FIRST_TOPIC_ID_VERSION;
    Optional<Topic> topic =
        byId ? broker.consumable(sent.topicId()) : broker.consumable(sent.name());
    var results = new OffsetFetchResponseTopics().setName(sent.name()).setTopicId(sent.topicId());
    boolean denied = call.deniesTopic(DESCRIBE, byId, sent.name(), topic);
    for (int index : sent.partitionIndexes()) {
      var result = uncommitted(index);
      if (denied) {
        result.setErrorCode(call.noteError(Errors.TOPIC_AUTHORIZATION_FAILED));
      } else if (topic.isEmpty() && byId) {
        result.setErrorCode(call.noteError(Errors.UNKNOWN_TOPIC_ID));
      }
      if (denied
          || topic.isEmpty()
          || wanted.putIfAbsent(new PartitionId(topic.get().id(), index), result) == null) {
        results.partitions().add(result);
      }
    }
    return results;
  }

  private List<OffsetFetchResponseTopics> byTopic(
      List<FetchedOffset> offsets, Set<PartitionId> unstable, KafkaCall call) {
    Map<String, OffsetFetchResponseTopics> topics = new TreeMap<>();
    for (FetchedOffset offset : offsets) {
      Uuid id = KafkaBroker.uuid(offset.partition().topicId());
      Optional<Topic> topic = broker.consumable(id);
      if (topic.isPresent() && call.access().seesTopic(topic.get().name())) {
        var result = uncommitted(offset.partition().partition());
        fill(result, offset, unstable);
        topics
            .computeIfAbsent(
                topic.get().name(),
                name -> new OffsetFetchResponseTopics().setName(name).setTopicId(id))
            .partitions()
            .add(result);
      }
    }
    return List.copyOf(topics.values());
  }

  private static OffsetFetchResponsePartitions uncommitted(int index) {
    return new OffsetFetchResponsePartitions().setPartitionIndex(index).setCommittedOffset(-1);
  }

  private void fill(
      OffsetFetchResponsePartitions result, FetchedOffset offset, Set<PartitionId> unstable) {
    if (unstable.contains(offset.partition())) {
      result.setErrorCode(Errors.UNSTABLE_OFFSET_COMMIT.code());
    } else if (offset.commit().isPresent()) {
      CommittedOffset commit = offset.commit().get();
      // A native client may have stored more metadata than a Kafka string holds.
      boolean fits = commit.metadata().getBytes(StandardCharsets.UTF_8).length <= Short.MAX_VALUE;
      // After an epoch from another cluster, a client would ignore this broker's metadata.
      int current = broker.data().epochs().current(offset.partition());
      boolean foreign = commit.leaderEpoch() > current;
      result
          .setCommittedOffset(commit.offset())
          .setCommittedLeaderEpoch(foreign ? LeaderEpochs.UNKNOWN : commit.leaderEpoch())
          .setMetadata(fits ? commit.metadata() : "");
    }
  }

  private static OffsetFetchRequestGroup asGroup(OffsetFetchRequestData request) {
    var group = new OffsetFetchRequestGroup().setGroupId(request.groupId());
    if (request.topics() == null) {
      return group.setTopics(null);
    }
    for (var topic : request.topics()) {
      group
          .topics()
          .add(
              new OffsetFetchRequestTopics()
                  .setName(topic.name())
                  .setPartitionIndexes(topic.partitionIndexes()));
    }
    return group;
  }

  private static OffsetFetchResponseData unbatched(OffsetFetchResponseGroup group) {
    var response = new OffsetFetchResponseData().setErrorCode(group.errorCode());
    for (var topic : group.topics()) {
      List<OffsetFetchResponsePartition> partitions = new ArrayList<>();
      for (var one : topic.partitions()) {
        partitions.add(
            new OffsetFetchResponsePartition()
                .setPartitionIndex(one.partitionIndex())
                .setCommittedOffset(one.committedOffset())
                .setCommittedLeaderEpoch(one.committedLeaderEpoch())
                .setMetadata(one.metadata())
                .setErrorCode(one.errorCode()));
      }
      response
          .topics()
          .add(new OffsetFetchResponseTopic().setName(topic.name()).setPartitions(partitions));
    }
    return response;
  }

  private static OffsetFetchResponseGroup denied(OffsetFetchRequestGroup request, KafkaCall call) {
    short error = call.noteError(Errors.GROUP_AUTHORIZATION_FAILED);
    var response = new OffsetFetchResponseGroup().setGroupId(request.groupId());
    if (call.version() >= FIRST_TOP_LEVEL_ERROR_VERSION) {
      return response.setErrorCode(error);
    }
    for (var topic : request.topics()) {
      var partitions =
          topic.partitionIndexes().stream().map(index -> uncommitted(index).setErrorCode(error));
      response
          .topics()
          .add(
              new OffsetFetchResponseTopics()
                  .setName(topic.name())
                  .setPartitions(partitions.toList()));
    }
    return response;
  }
}
