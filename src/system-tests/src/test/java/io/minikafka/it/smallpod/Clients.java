package io.minikafka.it.smallpod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.admin.v1.LogServiceGrpc;
import io.minikafka.admin.v1.LogServiceTailRequest;
import io.minikafka.client.Consumer;
import io.minikafka.client.ConsumerSettings;
import io.minikafka.frontend.kafka.DataRequests;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** The clients of {@link SmallPodIT}. Each method is the loop of one client. */
record Clients(Workload load, Endpoints broker, ManagedChannel admin) {
  static final int WIDE_PARTITIONS = 1_000;
  static final int LARGE_BYTES = 5_000_000;
  private static final int STALL_MS = 40_000;
  private static final int FETCH_VERSION = 12;
  private static final Duration POLL = Duration.ofMillis(200);

  /** Sends numbered records with their send time, one at a time. */
  void steadyProducer() throws Exception {
    try (var producer = producer(Map.of())) {
      for (long number = 0; load.pause(50); number++) {
        long start = System.nanoTime();
        byte[] value = ByteBuffer.allocate(1_000).putLong(number).putLong(start).array();
        producer.send(new ProducerRecord<>("steady", value)).get();
        load.maxMsSince("longest send ms", start);
        load.count("steady records sent", 1);
      }
    }
  }

  void steadyConsumer() throws Exception {
    try (var consumer = consumer(Map.of("group.id", "steady"))) {
      consumer.subscribe(List.of("steady"));
      long expected = 0;
      while (load.pause(0)) {
        var records = consumer.poll(POLL);
        if (!consumer.assignment().isEmpty()) {
          load.max("steady consumer joined", 1);
        }
        for (var record : records) {
          ByteBuffer value = ByteBuffer.wrap(record.value());
          assertEquals(expected++, value.getLong());
          load.maxMsSince("longest delivery ms", value.getLong());
          load.count("steady records read", 1);
        }
        long start = System.nanoTime();
        consumer.commitSync();
        load.maxMsSince("longest commit ms", start);
      }
    }
  }

  /** Once the steady producer has stopped, checks that each of its records is there once. */
  void verifySteadyRecords() {
    var partition = new org.apache.kafka.common.TopicPartition("steady", 0);
    long sent = load.figures().getOrDefault("steady records sent", 0L);
    try (var consumer = consumer(Map.of())) {
      consumer.assign(List.of(partition));
      assertEquals(sent, consumer.endOffsets(List.of(partition)).get(partition));
      long expected = 0;
      while (expected < sent) {
        var records = consumer.poll(Duration.ofMinutes(1));
        assertFalse(records.isEmpty(), "no steady record " + expected);
        for (var record : records) {
          assertEquals(expected++, ByteBuffer.wrap(record.value()).getLong());
        }
      }
    }
  }

  /** Alternates between records that shrink to about half and to almost nothing. */
  void largeProducer(String codec) throws Exception {
    Random random = new Random(codec.hashCode());
    try (var producer =
        producer(Map.of("compression.type", codec, "max.request.size", 2 * LARGE_BYTES))) {
      byte[] value = new byte[LARGE_BYTES];
      for (int i = 0; load.pause(2_000 + random.nextInt(2_000)); i++) {
        byte[] noise = new byte[LARGE_BYTES / 2];
        if (i % 2 == 0) {
          random.nextBytes(noise);
        }
        System.arraycopy(noise, 0, value, 0, noise.length);
        producer.send(new ProducerRecord<>("large", value)).get();
        load.count("large records sent", 1);
      }
    }
  }

  void largeKafkaReader() throws Exception {
    try (var consumer = consumer(Map.of("max.poll.records", 1))) {
      consumer.assign(List.of(new org.apache.kafka.common.TopicPartition("large", 0)));
      while (load.pause(0)) {
        for (var record : consumer.poll(POLL)) {
          assertEquals(LARGE_BYTES, record.value().length);
          load.count("large records read, Kafka", 1);
        }
      }
    }
  }

  /** With a pause, it leaves prefetched records unread. */
  void largeNativeReader(int pauseMs) throws Exception {
    var settings = ConsumerSettings.builder(broker.nativeClient()).build();
    try (Consumer consumer = Consumer.open(settings)) {
      consumer.assign(List.of(new io.minikafka.TopicPartition("large", 0)));
      do {
        for (var record : consumer.poll(POLL)) {
          assertEquals(LARGE_BYTES, record.value().orElseThrow().toArray().length);
          load.count("large records read, native", 1);
        }
      } while (load.pause(pauseMs));
    }
  }

  void stalledNativeReader() throws Exception {
    largeNativeReader(STALL_MS);
  }

  void largeGrpcReader() throws Exception {
    while (load.pause(2_000)) {
      try {
        LogServiceGrpc.newBlockingStub(admin)
            .tail(tail().setNewest(3).build())
            .forEachRemaining(item -> load.count("large records read, gRPC", 1));
      } catch (StatusRuntimeException e) {
        assertEquals(Status.Code.RESOURCE_EXHAUSTED, e.getStatus().getCode(), e::toString);
        load.count("gRPC reads rejected", 1);
      }
    }
  }

  void stalledGrpcReader() throws Exception {
    while (load.pause(0)) {
      try (var call = Context.current().withCancellation()) {
        call.call(() -> LogServiceGrpc.newBlockingStub(admin).tail(tail().setFollow(true).build()));
        load.pause(STALL_MS);
      }
    }
  }

  private static LogServiceTailRequest.Builder tail() {
    return LogServiceTailRequest.newBuilder().setTopic("large").setMaxPayloadBytes(65_536);
  }

  /** Requests an uncompressed record, which is too large for the socket buffers to absorb. */
  void stalledKafkaReader() throws Exception {
    while (load.pause(0)) {
      try (var wire = broker.wire()) {
        wire.send(new DataRequests("stalled", Uuid.ZERO_UUID).fetch(0), FETCH_VERSION);
        load.count("stalled fetches", 1);
        load.pause(STALL_MS);
      }
    }
  }

  void wideProducer() throws Exception {
    Random random = new Random(1);
    try (var producer = producer(Map.of())) {
      while (load.pause(20)) {
        int partition = random.nextInt(WIDE_PARTITIONS);
        producer.send(new ProducerRecord<>("wide", partition, null, new byte[1_000])).get();
      }
    }
  }

  /** Lists every partition in every request, as Sarama and older librdkafka do. */
  void sessionlessReader() throws Exception {
    long[] offsets = new long[WIDE_PARTITIONS];
    DataRequests wide = new DataRequests("wide", Uuid.ZERO_UUID);
    try (var wire = broker.wire()) {
      while (load.pause(100)) {
        var request = wide.fetch(offsets).setMaxWaitMs(500).setMinBytes(1);
        long start = System.nanoTime();
        FetchResponseData response = wire.call(request, FETCH_VERSION);
        load.maxMsSince("longest sessionless fetch ms", start);
        assertEquals(Errors.NONE, Errors.forCode(response.errorCode()));
        for (var topic : response.responses()) {
          for (var partition : topic.partitions()) {
            assertEquals(Errors.NONE, Errors.forCode(partition.errorCode()));
            for (var batch : FetchResponse.recordsOrFail(partition).batches()) {
              offsets[partition.partitionIndex()] = batch.nextOffset();
              load.count("wide records read", batch.countOrNull());
            }
          }
        }
      }
    }
  }

  /** Offsets within their retention are never dropped, so new groups are rejected at the limit. */
  void throwawayGroups() throws Exception {
    var topic = new OffsetCommitRequestTopic().setName("wide");
    for (int i = 0; i < 50; i++) {
      topic.partitions().add(new OffsetCommitRequestPartition().setPartitionIndex(i));
    }
    try (var wire = broker.wire()) {
      for (int i = 0; load.pause(50); i++) {
        var request = new OffsetCommitRequestData().setGroupId("throwaway-" + i);
        OffsetCommitResponseData response = wire.call(request.setTopics(List.of(topic)), 8);
        short error = response.topics().getFirst().partitions().getFirst().errorCode();
        load.count("throwaway groups, " + Errors.forCode(error), 1);
      }
    }
  }

  void throwawayTransactionalIds() throws Exception {
    try (var wire = broker.wire()) {
      for (int i = 0; load.pause(20); i++) {
        var request = new InitProducerIdRequestData().setTransactionalId("unused-" + i);
        InitProducerIdResponseData response = wire.call(request.setTransactionTimeoutMs(60_000), 4);
        assertEquals(Errors.NONE, Errors.forCode(response.errorCode()), "id number " + i);
        load.count("transactional ids", 1);
      }
    }
  }

  /** Takes a new transactional id for each transaction, as Flink's sink does. */
  void checkpointingSink() throws Exception {
    for (int i = 0; load.pause(1_000); i++) {
      try (var producer = producer(Map.of("transactional.id", "sink-" + i))) {
        producer.initTransactions();
        producer.beginTransaction();
        var sent = producer.send(new ProducerRecord<>("sink", new byte[100]));
        producer.commitTransaction();
        assertEquals("sink", sent.get().topic());
        load.count("transactions", 1);
      }
    }
  }

  KafkaProducer<byte[], byte[]> producer(Map<String, Object> settings) {
    return new KafkaProducer<>(
        config(settings), new ByteArraySerializer(), new ByteArraySerializer());
  }

  KafkaConsumer<byte[], byte[]> consumer(Map<String, Object> settings) {
    Map<String, Object> config = config(settings);
    config.putAll(Map.of("auto.offset.reset", "earliest", "enable.auto.commit", false));
    return new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  Map<String, Object> config(Map<String, Object> settings) {
    Map<String, Object> config = new HashMap<>(settings);
    config.putAll(broker.kafkaConfig());
    return config;
  }
}
