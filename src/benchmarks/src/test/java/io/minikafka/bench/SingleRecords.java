package io.minikafka.bench;

import io.minikafka.bench.model.RecordValues;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** One connection that produces one pre-encoded record at a time, to each partition in turn. */
final class SingleRecords implements AutoCloseable {
  /** The time from sending a record to its acknowledgement. */
  record Latency(double p50Ms, double p99Ms) {}

  private final KafkaSocket socket;
  private final List<ByteBuffer> requests = new ArrayList<>();
  private int next;

  SingleRecords(String bootstrap, String topic, int partitions, int recordBytes)
      throws IOException {
    var record = new SimpleRecord(System.currentTimeMillis(), RecordValues.value(recordBytes));
    MemoryRecords batch = MemoryRecords.withRecords(Compression.NONE, record);
    for (int i = 0; i < partitions; i++) {
      var data = new TopicProduceData().setName(topic);
      data.partitionData().add(new PartitionProduceData().setIndex(i).setRecords(batch));
      var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
      request.topicData().add(data);
      requests.add(KafkaSocket.encode(request));
    }
    socket = new KafkaSocket(bootstrap, Optional.empty(), EncodedProduce.MAX_RESPONSE_BYTES);
  }

  /** Returns when the record is acknowledged. */
  void produce() throws IOException {
    socket.send(requests.get(next++ % requests.size()));
    var response = new ProduceResponseData(socket.receive(), KafkaSocket.VERSION);
    var partition = response.responses().iterator().next().partitionResponses().getFirst();
    Errors.forCode(partition.errorCode()).maybeThrow();
  }

  Latency measure(long nanos) throws IOException {
    LongStream.Builder samples = LongStream.builder();
    long began = System.nanoTime();
    long sent = began;
    do {
      produce();
      long now = System.nanoTime();
      samples.add(now - sent);
      sent = now;
    } while (sent - began < nanos);
    long[] sorted = samples.build().sorted().toArray();
    return new Latency(sorted[sorted.length / 2] / 1e6, sorted[sorted.length * 99 / 100] / 1e6);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
