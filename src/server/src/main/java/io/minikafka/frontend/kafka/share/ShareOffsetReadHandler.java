package io.minikafka.frontend.kafka.share;

import static io.minikafka.security.acl.Operation.DESCRIBE;
import static io.minikafka.security.acl.ResourceType.GROUP;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.TopicPartition;
import io.minikafka.broker.groups.GroupReport;
import io.minikafka.broker.groups.PartitionLag;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.frontend.kafka.KafkaErrors;
import io.minikafka.frontend.kafka.admin.RequestItems;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** DescribeShareGroupOffsets. As in Kafka, an unknown group has no offsets and is not an error. */
record ShareOffsetReadHandler(KafkaBroker broker) {
  private static final int UNKNOWN = -1;
  private static final int GROUPS_AT_ONCE = 32;

  void handle(DescribeShareGroupOffsetsRequestData request, KafkaCall call) {
    // A few groups at a time, and each once, so that a small request cannot fill the heap.
    Map<String, DescribeShareGroupOffsetsRequestGroup> groups = new LinkedHashMap<>();
    request.groups().forEach(group -> groups.putIfAbsent(group.groupId(), group));
    call.respond(
        RequestItems.inOrder(GROUPS_AT_ONCE, groups.values(), group -> describe(group, call))
            .thenApply(new DescribeShareGroupOffsetsResponseData()::setGroups));
  }

  private CompletableFuture<DescribeShareGroupOffsetsResponseGroup> describe(
      DescribeShareGroupOffsetsRequestGroup asked, KafkaCall call) {
    var group = new DescribeShareGroupOffsetsResponseGroup().setGroupId(asked.groupId());
    if (call.access().denies(DESCRIBE, GROUP, asked.groupId())) {
      return CompletableFuture.completedFuture(
          group.setErrorCode(call.noteError(Errors.GROUP_AUTHORIZATION_FAILED)));
    }
    return broker
        .controls()
        .groups()
        .describe(asked.groupId())
        .thenApply(result ->
            switch (result) {
              case Result.Refused<GroupReport>(var why)
                  when why.error() != BrokerError.UNKNOWN_GROUP ->
                  group.setErrorCode(call.noteError(KafkaErrors.ofCoordinator(why.error())));
              case Result.Done<GroupReport>(var report)
                  when report.lag().summary().isShareGroup() ->
                  group.setTopics(topics(asked, report.lag().partitions(), call));
              default -> group.setTopics(topics(asked, List.of(), call));
            });
  }

  private List<DescribeShareGroupOffsetsResponseTopic> topics(
      DescribeShareGroupOffsetsRequestGroup asked, List<PartitionLag> lags, KafkaCall call) {
    Map<TopicPartition, PartitionLag> known = new LinkedHashMap<>();
    lags.forEach(lag -> known.put(lag.partition(), lag));
    Map<String, List<Integer>> wanted = new LinkedHashMap<>();
    if (asked.topics() != null) {
      asked.topics().forEach(topic -> wanted.put(topic.topicName(), topic.partitions()));
    } else {
      known.keySet().stream()
          .filter(name -> call.access().seesTopic(name.topic()))
          .forEach(name ->
              wanted.computeIfAbsent(name.topic(), _ -> new ArrayList<>()).add(name.partition()));
    }
    List<DescribeShareGroupOffsetsResponseTopic> topics = new ArrayList<>();
    wanted.forEach((name, numbers) -> {
      var topic = new DescribeShareGroupOffsetsResponseTopic().setTopicName(name);
      boolean denied = call.access().denies(DESCRIBE, TOPIC, name);
      if (!denied) {
        broker.topic(name).ifPresent(found -> topic.setTopicId(KafkaBroker.uuid(found.id())));
      }
      for (int number : numbers) {
        topic
            .partitions()
            .add(
                partition(denied ? null : known.get(new TopicPartition(name, number)))
                    .setPartitionIndex(number)
                    .setErrorCode(
                        call.noteError(denied ? Errors.TOPIC_AUTHORIZATION_FAILED : Errors.NONE)));
      }
      topics.add(topic);
    });
    return topics;
  }

  private static DescribeShareGroupOffsetsResponsePartition partition(@Nullable PartitionLag lag) {
    var partition =
        new DescribeShareGroupOffsetsResponsePartition()
            .setStartOffset(UNKNOWN)
            .setLeaderEpoch(UNKNOWN);
    // Kafka reports no lag without a start offset.
    if (lag != null && lag.commit().isPresent()) {
      partition.setStartOffset(lag.commit().get().offset());
      lag.lagRecords().ifPresent(partition::setLag);
    }
    return partition;
  }
}
