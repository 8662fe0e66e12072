package io.minikafka.bench;

import io.minikafka.bench.load.Pipe;
import io.minikafka.bench.model.RecordValues;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;

/** A pipe through Kafka's clients. */
final class KafkaPipe implements Pipe {
  private static final Duration POLL = Duration.ofSeconds(1);

  private final KafkaProducer<byte[], byte[]> producer;
  private final KafkaConsumer<byte[], byte[]> consumer;
  private final String topic;
  private final List<TopicPartition> partitions;
  private long sent;

  /** Keyed records over all partitions, with default client settings. */
  KafkaPipe(KafkaClients clients, String topic, int partitions) {
    this.producer = clients.producer(new HashMap<>());
    this.consumer = clients.consumer(new HashMap<>());
    this.topic = topic;
    this.partitions =
        IntStream.range(0, partitions).mapToObj(i -> new TopicPartition(topic, i)).toList();
  }

  @Override
  public void open() {
    if (consumer.assignment().isEmpty()) {
      consumer.assign(partitions);
      consumer.seekToEnd(partitions);
      partitions.forEach(consumer::position);
      producer.partitionsFor(topic);
    }
  }

  @Override
  public void send(byte[] value, Callback callback) {
    var _ =
        producer.send(
            new ProducerRecord<>(topic, RecordValues.key(sent++), value),
            (metadata, why) -> {
              if (why == null) {
                callback.acknowledged();
              } else {
                callback.failed(why);
              }
            });
  }

  @Override
  public void flush() {
    producer.flush();
  }

  @Override
  public boolean poll(Consumer<ByteBuffer> values) {
    try {
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
        values.accept(ByteBuffer.wrap(record.value()));
      }
      return true;
    } catch (WakeupException e) {
      return false;
    }
  }

  @Override
  public void wakeup() {
    consumer.wakeup();
  }

  @Override
  public String durability() {
    return "";
  }

  @Override
  public void close() {
    producer.close();
    consumer.close();
  }
}
