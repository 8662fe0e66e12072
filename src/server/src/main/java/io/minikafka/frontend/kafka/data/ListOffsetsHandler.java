package io.minikafka.frontend.kafka.data;

import static io.minikafka.security.acl.Operation.DESCRIBE;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.fetch.Isolation;
import io.minikafka.broker.fetch.OffsetLookup;
import io.minikafka.broker.fetch.OffsetLookup.Offsets;
import io.minikafka.broker.fetch.OffsetLookup.Query;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.frontend.kafka.KafkaErrors;
import io.minikafka.frontend.kafka.KafkaHandler;
import io.minikafka.partition.TimeLookup;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.Errors;

/** Translates ListOffsets to and from {@link OffsetLookup}. */
final class ListOffsetsHandler implements KafkaHandler<ListOffsetsRequestData> {

  /** The version that introduced each special timestamp. */
  private static final Map<Long, Integer> SINCE =
      Map.of(-1L, 1, -2L, 1, -3L, 7, -4L, 8, -5L, 9, -6L, 11);

  private static final int LEADER_EPOCH_SINCE = 4;

  private final KafkaBroker broker;

  ListOffsetsHandler(KafkaBroker broker) {
    this.broker = broker;
  }

  @Override
  public void handle(ListOffsetsRequestData request, KafkaCall call) {
    var response = new ListOffsetsResponseData();
    Map<String, Map<Integer, Integer>> mentions = mentions(request);
    List<Query> queries = new ArrayList<>();
    List<ListOffsetsPartitionResponse> pending = new ArrayList<>();
    for (ListOffsetsTopic topic : request.topics()) {
      var results = new ListOffsetsTopicResponse().setName(topic.name());
      response.topics().add(results);
      boolean denied = call.access().denies(DESCRIBE, TOPIC, topic.name());
      for (ListOffsetsPartition asked : topic.partitions()) {
        var result = new ListOffsetsPartitionResponse().setPartitionIndex(asked.partitionIndex());
        results.partitions().add(result);
        long time = asked.timestamp();
        Result<Target> located =
            Partitions.locate(broker.consumable(topic.name()), asked.partitionIndex());
        if (denied) {
          result.setErrorCode(call.noteError(Errors.TOPIC_AUTHORIZATION_FAILED));
        } else if (mentions
                .getOrDefault(topic.name(), Map.of())
                .getOrDefault(asked.partitionIndex(), 0)
            > 1) {
          result.setErrorCode(call.noteError(Errors.INVALID_REQUEST));
        } else if (time < 0 && call.version() < SINCE.getOrDefault(time, Integer.MAX_VALUE)) {
          result.setErrorCode(call.noteError(Errors.UNSUPPORTED_VERSION));
        } else {
          queries.add(new Query(located, time, Isolation.ofKafka(request.isolationLevel())));
          pending.add(result);
        }
      }
    }
    OffsetLookup.find(
        broker.data(),
        queries,
        reply -> {
          for (int i = 0; i < pending.size(); i++) {
            BrokerError error = reply.error();
            if (reply instanceof Reply.Answer<List<Offsets>>(var all)) {
              error = all.get(i).error();
              TimeLookup found = all.get(i).found();
              pending.get(i).setOffset(found.offset()).setTimestamp(found.timestamp());
              if (error == BrokerError.NONE && found.offset() >= 0) {
                addEpoch(pending.get(i), queries.get(i), call);
              }
            }
            pending.get(i).setErrorCode(call.noteError(KafkaErrors.of(error)));
          }
          call.respond(response);
        });
  }

  private void addEpoch(ListOffsetsPartitionResponse result, Query query, KafkaCall call) {
    if (call.version() >= LEADER_EPOCH_SINCE
        && query.located() instanceof Result.Done<Target>(var target)) {
      result.setLeaderEpoch(
          broker.data().epochs().epochAt(target.partition().id(), result.offset()));
    }
  }

  /** How often the request names each partition. */
  private static Map<String, Map<Integer, Integer>> mentions(ListOffsetsRequestData request) {
    Map<String, Map<Integer, Integer>> mentions = new HashMap<>();
    for (ListOffsetsTopic topic : request.topics()) {
      Map<Integer, Integer> counts = mentions.computeIfAbsent(topic.name(), _ -> new HashMap<>());
      topic.partitions().forEach(asked -> counts.merge(asked.partitionIndex(), 1, Integer::sum));
    }
    return mentions;
  }
}
