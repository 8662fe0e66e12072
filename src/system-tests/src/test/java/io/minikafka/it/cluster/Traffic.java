package io.minikafka.it.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;

/**
 * One idempotent Kafka producer that sends 0, 1, 2 and so on in turn to the partitions of a topic,
 * through all faults. Each number therefore has exactly one correct partition and offset.
 */
public final class Traffic implements AutoCloseable {
  public static final String TOPIC = "numbers";

  private static final int PARTITIONS = 3;
  private static final int MAX_IN_FLIGHT = 100;

  private final String servers;
  private final KafkaProducer<Integer, Integer> producer;
  private final Semaphore window = new Semaphore(MAX_IN_FLIGHT);
  private final AtomicInteger sent = new AtomicInteger();
  private final AtomicInteger acknowledged = new AtomicInteger();
  private final Thread sender;
  private volatile Exception failure;
  private volatile boolean stopped;

  /** Creates the topic and starts sending. */
  public Traffic(String servers) throws Exception {
    this.servers = servers;
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 1))).all().get();
    }
    producer =
        new KafkaProducer<>(
            Map.of(
                "bootstrap.servers",
                servers,
                "request.timeout.ms",
                3_000,
                "socket.connection.setup.timeout.ms",
                1_000,
                "socket.connection.setup.timeout.max.ms",
                1_000,
                "delivery.timeout.ms",
                Integer.MAX_VALUE,
                "max.block.ms",
                Integer.MAX_VALUE),
            new IntegerSerializer(),
            new IntegerSerializer());
    sender = Thread.ofPlatform().daemon().start(this::send);
  }

  private void send() {
    try {
      while (!stopped) {
        if (window.tryAcquire(100, TimeUnit.MILLISECONDS)) {
          int number = sent.getAndIncrement();
          var _ =
              producer.send(
                  new ProducerRecord<>(TOPIC, number % PARTITIONS, null, number),
                  (_, error) -> settled(error));
          Thread.sleep(2);
        }
      }
    } catch (InterruptedException | RuntimeException e) {
      failure = e;
    }
  }

  private void settled(Exception error) {
    if (error == null) {
      acknowledged.incrementAndGet();
    } else {
      failure = error;
    }
    window.release();
  }

  /** Waits until records that were sent after this call have been acknowledged. */
  public void awaitProgress() throws Exception {
    awaitAcknowledged(sent.get() + PARTITIONS);
  }

  private void awaitAcknowledged(int count) throws Exception {
    Node.await(
        count + " acknowledgements",
        () -> {
          assertNull(failure);
          return acknowledged.get() >= count;
        });
  }

  /** Stops sending, and checks that the topic holds every number once and in order. */
  public void stopAndVerify() throws Exception {
    stopped = true;
    sender.join();
    awaitAcknowledged(sent.get());
    List<TopicPartition> partitions =
        IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(TOPIC, i)).toList();
    try (var consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", servers),
            new IntegerDeserializer(),
            new IntegerDeserializer())) {
      long stored = consumer.endOffsets(partitions).values().stream().mapToLong(end -> end).sum();
      assertEquals(sent.get(), stored, "records in the topic");
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      AtomicInteger read = new AtomicInteger();
      Node.await(
          "all records",
          () -> {
            for (var record : consumer.poll(Duration.ofMillis(200))) {
              assertEquals(
                  record.offset() * PARTITIONS + record.partition(), (long) record.value());
              read.incrementAndGet();
            }
            return read.get() == stored;
          });
    }
  }

  @Override
  public void close() {
    stopped = true;
    producer.close(Duration.ZERO);
  }
}
