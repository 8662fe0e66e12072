package io.minikafka.bench;

import io.minikafka.bench.load.Subject;
import io.minikafka.bench.load.Throughput;
import io.minikafka.bench.model.Policy;
import io.minikafka.bench.model.ProduceShape;
import io.minikafka.bench.model.RecordValues;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Kafka's clients, set as the Java client of the same point is: as many bytes in a batch, as many
 * batches under way, the same wait for a full batch, the same fetches.
 */
final class KafkaClients {
  static final String NAME = "kafka-clients";

  /** The default of both clients: where a schedule sends, nothing should wait for memory. */
  private static final long DEFAULT_BUFFER_BYTES = 32L << 20;

  /** Kafka's default. */
  static final int PIPE_BATCH_BYTES = 16 << 10;

  /** Lets the kernel size socket buffers; Kafka's fixed defaults are smaller than one fetch. */
  static final int AUTOTUNED = -1;

  /**
   * For consumers that rewind at the log end. The client has already prefetched there, and would
   * wait for that long poll to expire before it fetches from the start.
   */
  static final int NO_FETCH_WAIT = 0;

  private final String bootstrap;

  KafkaClients(String bootstrap) {
    this.bootstrap = bootstrap;
  }

  /** What a producer of this shape is told. */
  static Map<String, Object> producerSettings(ProduceShape shape, int lingerMs, long bufferBytes) {
    long batchBytes = RecordValues.entryBytes(shape.recordBytes()) * shape.batchRecords();
    Map<String, Object> settings = new HashMap<>();
    settings.put(ProducerConfig.ACKS_CONFIG, "all");
    // The Java client of minikafka keeps no sequences either.
    settings.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, false);
    settings.put(
        ProducerConfig.BATCH_SIZE_CONFIG, shape.batchRecords() == 1 ? 0 : (int) batchBytes);
    settings.put(ProducerConfig.LINGER_MS_CONFIG, lingerMs);
    settings.put(ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, shape.inFlight());
    settings.put(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, 32 << 20);
    settings.put(ProducerConfig.BUFFER_MEMORY_CONFIG, bufferBytes);
    settings.put(ProducerConfig.SEND_BUFFER_CONFIG, AUTOTUNED);
    return settings;
  }

  /**
   * Where a schedule sends: nothing waits for a batch, and none is larger than {@code batch.size}.
   */
  static Map<String, Object> pipeSettings(ProduceShape shape) {
    Map<String, Object> settings = producerSettings(shape, 0, DEFAULT_BUFFER_BYTES);
    settings.put(ProducerConfig.BATCH_SIZE_CONFIG, PIPE_BATCH_BYTES);
    return settings;
  }

  static Map<String, Object> consumerSettings(int fetchBytes, int maxWaitMs) {
    Map<String, Object> settings = new HashMap<>();
    settings.put(ConsumerConfig.FETCH_MAX_BYTES_CONFIG, fetchBytes);
    settings.put(ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG, fetchBytes);
    settings.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, Integer.MAX_VALUE);
    settings.put(ConsumerConfig.FETCH_MIN_BYTES_CONFIG, 1);
    settings.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, maxWaitMs);
    settings.put(ConsumerConfig.RECEIVE_BUFFER_CONFIG, AUTOTUNED);
    settings.put(ConsumerConfig.CHECK_CRCS_CONFIG, true);
    settings.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
    return settings;
  }

  static Map<String, String> topicSettings(Policy policy) {
    return policy == Policy.COMMIT ? Map.of("flush.messages", "1") : Map.of();
  }

  /** A producer for a pipe. */
  KafkaProducer<byte[], byte[]> pipe(ProduceShape shape) {
    return producer(pipeSettings(shape));
  }

  KafkaProducer<byte[], byte[]> producer(Map<String, Object> settings) {
    settings.put(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap);
    return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
  }

  KafkaConsumer<byte[], byte[]> consumer(int fetchBytes, int maxWaitMs) {
    return consumer(consumerSettings(fetchBytes, maxWaitMs));
  }

  KafkaConsumer<byte[], byte[]> consumer(Map<String, Object> settings) {
    settings.put(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap);
    return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  void create(String topic, int partitions, Map<String, String> config)
      throws InterruptedException, ExecutionException {
    try (Admin admin = admin()) {
      NewTopic made =
          new NewTopic(topic, Optional.of(partitions), Optional.empty()).configs(config);
      admin.createTopics(List.of(made)).all().get();
      // Wait for the leaders, or the first produce request would pay for a retry.
      Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
      for (int i = 0; i < partitions; i++) {
        ends.put(new TopicPartition(topic, i), OffsetSpec.latest());
      }
      while (!admin.listTopics().names().get().contains(topic)) {
        Thread.sleep(10);
      }
      admin.listOffsets(ends).all().get();
    }
  }

  void delete(String topic) throws InterruptedException, ExecutionException {
    try (Admin admin = admin()) {
      admin.deleteTopics(List.of(topic)).all().get();
    }
  }

  Subject subject(String system, Throughput.BrokerUsage usage) {
    return new Subject(system, NAME, this::createKeyedTopic, usage);
  }

  private Subject.Topic createKeyedTopic(int partitions) throws IOException, InterruptedException {
    String topic = "bench-" + System.currentTimeMillis();
    try {
      create(topic, partitions, Map.of());
    } catch (ExecutionException e) {
      throw new IOException("cannot create topic " + topic, e);
    }
    return new Subject.Topic(
        () -> new KafkaPipe(this, topic, partitions),
        () -> {
          try {
            delete(topic);
          } catch (ExecutionException e) {
            throw new IOException("cannot delete topic " + topic, e);
          }
        });
  }

  Admin admin() {
    return Admin.create(Map.of("bootstrap.servers", bootstrap));
  }
}
