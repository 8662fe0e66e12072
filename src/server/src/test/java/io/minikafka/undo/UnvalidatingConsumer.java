package io.minikafka.undo;

import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Reads t-0 as sarama does: it copies the leader epoch from the metadata into its fetches, and
 * never validates its position. It resets to the latest offset.
 */
final class UnvalidatingConsumer implements AutoCloseable {
  private static final DataRequests TOPIC = new DataRequests("t", Uuid.ZERO_UUID);

  private final int port;
  private KafkaWire wire;
  long position;

  UnvalidatingConsumer(int port) throws IOException {
    this.port = port;
    this.wire = new KafkaWire(port);
  }

  List<String> poll() throws IOException {
    try {
      return fetch();
    } catch (IOException disconnected) {
      wire.close();
      wire = new KafkaWire(port);
      return List.of();
    }
  }

  private List<String> fetch() throws IOException {
    MetadataResponseData metadata = wire.call(new MetadataRequestData().setTopics(null), 9);
    int epoch = metadata.topics().find("t").partitions().getFirst().leaderEpoch();
    FetchRequestData request = TOPIC.fetch(position);
    request.topics().getFirst().partitions().getFirst().setCurrentLeaderEpoch(epoch);
    FetchResponseData response = wire.call(request, 11);
    if (DataRequests.error(response) == Errors.OFFSET_OUT_OF_RANGE) {
      position = DataRequests.listed(wire.call(TOPIC.listOffsets(-1), 4)).offset();
    }
    List<String> values = new ArrayList<>();
    for (String record : DataRequests.records(response, 0)) {
      int separator = record.indexOf('=');
      position = Long.parseLong(record.substring(0, separator)) + 1;
      values.add(record.substring(separator + 1));
    }
    return values;
  }

  @Override
  public void close() throws IOException {
    wire.close();
  }
}
