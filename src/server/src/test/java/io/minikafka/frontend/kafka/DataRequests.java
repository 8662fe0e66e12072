package io.minikafka.frontend.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.app.EmbeddedBroker;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Builds the data requests for one topic. They carry its name and id, so they fit any version. */
public record DataRequests(String name, Uuid id) {
  public static DataRequests create(
      EmbeddedBroker broker, String name, int partitions, String... configs) {
    return new DataRequests(name, KafkaBroker.uuid(broker.createTopic(name, partitions, configs)));
  }

  /** Records without keys, with the timestamps 1000, 2000 and so on. */
  public static MemoryRecords batch(String codec, String... values) {
    return MemoryRecords.withRecords(
        Compression.of(codec).build(),
        IntStream.range(0, values.length)
            .mapToObj(i -> new SimpleRecord(1000L * (i + 1), values[i].getBytes(UTF_8)))
            .toArray(SimpleRecord[]::new));
  }

  /** One batch for each partition from 0. */
  public ProduceRequestData produce(int acks, MemoryRecords... batches) {
    var topic = new TopicProduceData().setName(name).setTopicId(id);
    for (int i = 0; i < batches.length; i++) {
      topic.partitionData().add(new PartitionProduceData().setIndex(i).setRecords(batches[i]));
    }
    var request = new ProduceRequestData().setAcks((short) acks).setTimeoutMs(30_000);
    request.topicData().add(topic);
    return request;
  }

  /** One offset for each partition from 0. */
  public FetchRequestData fetch(long... offsets) {
    var topic = new FetchTopic().setTopic(name).setTopicId(id);
    for (int i = 0; i < offsets.length; i++) {
      topic
          .partitions()
          .add(
              new FetchPartition()
                  .setPartition(i)
                  .setFetchOffset(offsets[i])
                  .setPartitionMaxBytes(1 << 20));
    }
    return new FetchRequestData().setTopics(List.of(topic));
  }

  public ListOffsetsRequestData listOffsets(long timestamp) {
    var topic = new ListOffsetsTopic().setName(name);
    topic.partitions().add(new ListOffsetsPartition().setTimestamp(timestamp));
    return new ListOffsetsRequestData().setReplicaId(-1).setTopics(List.of(topic));
  }

  public static PartitionProduceResponse produced(ProduceResponseData response, int partition) {
    return response.responses().iterator().next().partitionResponses().get(partition);
  }

  public static FetchResponseData.PartitionData fetched(FetchResponseData response, int partition) {
    return response.responses().getFirst().partitions().get(partition);
  }

  public static ListOffsetsPartitionResponse listed(ListOffsetsResponseData response) {
    return response.topics().getFirst().partitions().getFirst();
  }

  /** The error of the first partition in the response to one of these requests. */
  public static Errors error(ApiMessage response) {
    return Errors.forCode(
        switch (response) {
          case ProduceResponseData produce -> produced(produce, 0).errorCode();
          case FetchResponseData fetch -> fetched(fetch, 0).errorCode();
          default -> listed((ListOffsetsResponseData) response).errorCode();
        });
  }

  /** Each record as offset=value, after Kafka's own code has verified its batch. */
  public static List<String> records(FetchResponseData response, int partition) {
    List<String> values = new ArrayList<>();
    for (var batch : ((MemoryRecords) fetched(response, partition).records()).batches()) {
      batch.ensureValid();
      batch.forEach(record -> values.add(record.offset() + "=" + UTF_8.decode(record.value())));
    }
    return values;
  }
}
