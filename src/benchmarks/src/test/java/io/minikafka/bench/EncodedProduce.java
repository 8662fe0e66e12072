package io.minikafka.bench;

import io.minikafka.bench.load.Load;
import io.minikafka.bench.model.Limit;
import io.minikafka.bench.model.RecordValues;
import io.minikafka.bench.model.Work;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** One connection that repeats pre-encoded Produce requests, five at a time. */
final class EncodedProduce implements Load {
  static final int MAX_RESPONSE_BYTES = 64 << 10;

  private static final int IN_FLIGHT = 5;
  private static final int PARTITIONS_PER_REQUEST = 60;
  private static final int RECORDS_PER_BATCH = 16;
  private static final int RECORD_BYTES = 1_000;
  private static final MemoryRecords BATCH = batch();

  private final KafkaSocket socket;
  private final List<ByteBuffer> requests;
  private int next;

  EncodedProduce(KafkaSocket socket, List<ByteBuffer> requests, int first) {
    this.socket = socket;
    this.requests = requests;
    this.next = first;
  }

  private static MemoryRecords batch() {
    SimpleRecord[] records = new SimpleRecord[RECORDS_PER_BATCH];
    Arrays.fill(
        records, new SimpleRecord(System.currentTimeMillis(), RecordValues.value(RECORD_BYTES)));
    return MemoryRecords.withRecords(Compression.NONE, records);
  }

  /** Requests that together carry one batch for each partition. */
  static List<ByteBuffer> requests(String topic, int partitions, Optional<Certificate> tls) {
    return requests(topic, partitions, tls, BATCH);
  }

  static List<ByteBuffer> requests(
      String topic, int partitions, Optional<Certificate> tls, MemoryRecords batch) {
    List<ByteBuffer> requests = new ArrayList<>();
    for (int first = 0; first < partitions; first += PARTITIONS_PER_REQUEST) {
      var data = new TopicProduceData().setName(topic);
      for (int i = first; i < Math.min(partitions, first + PARTITIONS_PER_REQUEST); i++) {
        data.partitionData().add(new PartitionProduceData().setIndex(i).setRecords(batch));
      }
      var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
      request.topicData().add(data);
      requests.add(KafkaSocket.encode(request, tls));
    }
    return requests;
  }

  /** The work of writing or reading so many of this workload's batches. */
  static Work work(long batches, long nanos) {
    long records = batches * RECORDS_PER_BATCH;
    return new Work(records, records * RECORD_BYTES, batches * BATCH.sizeInBytes(), nanos);
  }

  @Override
  public Work run(Limit limit) throws IOException {
    long began = System.nanoTime();
    long sentBytes = 0;
    long batches = 0;
    int inFlight = 0;
    do {
      ByteBuffer request = requests.get(next++ % requests.size());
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
    return work(batches, System.nanoTime() - began);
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
