package io.minikafka.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.suite.Poll;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Uses Kafka's Java client from 127.0.0.1. Its transactional producer is never replaced, and its
 * consumers restart for each {@link #work}.
 */
final class HealthyApplication implements AutoCloseable {
  private static final String TOPIC = "orders";

  private final EmbeddedBroker broker;
  private final KafkaProducer<byte[], byte[]> producer;
  private long sent;

  HealthyApplication(EmbeddedBroker broker) {
    this.broker = broker;
    broker.createTopic(TOPIC, 1);
    producer = broker.producer("transactional.id", "prod-billing", "max.block.ms", "30000");
    producer.initTransactions();
  }

  /** Commits two transactions, whose records an old group and a new one read and commit. */
  void work() throws Exception {
    List<Long> offsets = List.of(commitRecord(), commitRecord());
    long offset = offsets.getLast();
    assertEquals(offsets, consume("prod-billing", offset));
    assertEquals(sent, consume("prod-report-" + sent, offset).size());
  }

  private long commitRecord() throws Exception {
    producer.beginTransaction();
    long offset = producer.send(new ProducerRecord<>(TOPIC, new byte[1])).get().offset();
    producer.commitTransaction();
    sent++;
    return offset;
  }

  private List<Long> consume(String group, long lastOffset) throws Exception {
    List<Long> offsets = new ArrayList<>();
    try (var consumer =
        broker.consumer(
            "group.id", group, "auto.offset.reset", "earliest", "fetch.max.wait.ms", "50")) {
      consumer.subscribe(List.of(TOPIC));
      new Poll(30, 0)
          .until(
              () -> "group %s to read offset %d".formatted(group, lastOffset),
              () -> {
                consumer.poll(Duration.ofMillis(50)).forEach(one -> offsets.add(one.offset()));
                return offsets.contains(lastOffset);
              });
      consumer.commitSync();
    }
    return offsets;
  }

  @Override
  public void close() {
    producer.close(Duration.ZERO);
  }
}
