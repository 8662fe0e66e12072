package io.minikafka.bench;

import io.minikafka.bench.load.Load;
import io.minikafka.bench.model.Limit;
import io.minikafka.bench.model.Work;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;

/** One connection that repeats pre-encoded Produce requests, five at a time. */
final class EncodedProduce implements Load {
  static final int MAX_RESPONSE_BYTES = 64 << 10;

  private static final int IN_FLIGHT = 5;
  private static final int PARTITIONS_PER_REQUEST = 60;

  private final KafkaSocket socket;
  private final Requests requests;
  private int next;

  /** Frames that together carry one batch for each partition. */
  record Requests(List<ByteBuffer> frames, Payload payload) {
    int size() {
      return frames.size();
    }
  }

  EncodedProduce(KafkaSocket socket, Requests requests, int first) {
    this.socket = socket;
    this.requests = requests;
    this.next = first;
  }

  static Requests requests(String topic, int partitions) {
    return requests(topic, partitions, Payload.KILOBYTES);
  }

  static Requests requests(String topic, int partitions, Payload payload) {
    List<ByteBuffer> requests = new ArrayList<>();
    for (int first = 0; first < partitions; first += PARTITIONS_PER_REQUEST) {
      var data = new TopicProduceData().setName(topic);
      for (int i = first; i < Math.min(partitions, first + PARTITIONS_PER_REQUEST); i++) {
        data.partitionData()
            .add(new PartitionProduceData().setIndex(i).setRecords(payload.batch()));
      }
      var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
      request.topicData().add(data);
      requests.add(KafkaSocket.encode(request));
    }
    return new Requests(requests, payload);
  }

  @Override
  public Work run(Limit limit) throws IOException {
    long began = System.nanoTime();
    long sentBytes = 0;
    long batches = 0;
    int inFlight = 0;
    do {
      ByteBuffer request = requests.frames.get(next++ % requests.size());
      socket.send(request);
      sentBytes += request.limit();
      if (++inFlight == IN_FLIGHT) {
        batches += acknowledgedBatches();
        inFlight--;
      }
    } while (!limit.isReached(began, System.nanoTime(), sentBytes));
    for (; inFlight > 0; inFlight--) {
      batches += acknowledgedBatches();
    }
    return requests.payload.work(batches, System.nanoTime() - began);
  }

  private int acknowledgedBatches() throws IOException {
    var response = new ProduceResponseData(socket.receive(), KafkaSocket.VERSION);
    var partitions = response.responses().iterator().next().partitionResponses();
    for (var partition : partitions) {
      Errors.forCode(partition.errorCode()).maybeThrow();
    }
    return partitions.size();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
