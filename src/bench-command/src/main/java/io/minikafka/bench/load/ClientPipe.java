package io.minikafka.bench.load;

import io.minikafka.TopicPartition;
import io.minikafka.bench.model.Lane;
import io.minikafka.bench.model.ProduceShape;
import io.minikafka.bench.model.RecordValues;
import io.minikafka.client.Ack;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.Consumer;
import io.minikafka.client.ConsumerRecord;
import io.minikafka.client.ConsumerSettings;
import io.minikafka.client.Durability;
import io.minikafka.client.MinikafkaException;
import io.minikafka.client.Producer;
import io.minikafka.client.ProducerRecord;
import io.minikafka.client.ProducerSettings;
import io.minikafka.client.SendCallback;
import io.minikafka.client.WakeupException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;

/** A {@link Pipe} that uses the Java client. */
public final class ClientPipe implements Pipe {
  /**
   * Long enough that a batch is sent only when it is full. This adds no delay, because the caller
   * sends all records of a batch at once.
   */
  private static final int LINGER_MS = 1000;

  private static final Duration POLL = Duration.ofSeconds(1);

  private final Producer producer;
  private final Consumer consumer;
  private final String topic;
  private final List<TopicPartition> partitions;
  private final boolean keyed;
  private long sent;
  private volatile Durability reached = Durability.TOPIC_POLICY;

  public ClientPipe(ClientSettings client, Lane lane, ProducerSettings producer) {
    this(client, List.of(lane), producer, false);
  }

  private ClientPipe(
      ClientSettings client, List<Lane> lanes, ProducerSettings producer, boolean keyed) {
    this.topic = lanes.getFirst().topic();
    this.partitions = lanes.stream().map(Lane::topicPartition).toList();
    this.keyed = keyed;
    this.consumer = Consumer.open(ConsumerSettings.builder(client).build());
    this.producer = Producer.open(producer);
  }

  /**
   * Returns a pipe whose batches have exactly the shape's size. The exception is a shape of single
   * records with several requests in flight. There the client batches the records that arrive while
   * others are in flight, as it does for applications.
   */
  public static ClientPipe of(ClientSettings client, Lane lane, ProduceShape shape) {
    ProducerSettings.Builder producer =
        ProducerSettings.builder(client).maxInFlight(shape.inFlight());
    boolean single = shape.batchRecords() == 1;
    if (!single || shape.inFlight() == 1) {
      producer.batchRecords(shape.batchRecords()).lingerMs(single ? 0 : LINGER_MS);
    }
    return new ClientPipe(client, lane, producer.build());
  }

  /** Keyed records over all partitions of a topic, with default client settings. */
  public static ClientPipe keyed(ClientSettings client, List<Lane> lanes) {
    return new ClientPipe(client, lanes, ProducerSettings.builder(client).build(), true);
  }

  @Override
  public void open() {
    if (consumer.assignment().isEmpty()) {
      consumer.assign(partitions);
      consumer.endOffsets(partitions).forEach(consumer::seek);
      producer.partitionCount(topic);
    }
  }

  @Override
  public void send(byte[] value, Callback callback) {
    ProducerRecord record =
        keyed
            ? ProducerRecord.of(topic, RecordValues.key(sent++), value)
            : ProducerRecord.of(topic, value).inPartition(partitions.getFirst().partition());
    producer.send(
        record,
        new SendCallback() {
          @Override
          public void acknowledged(Ack ack) {
            reached = ack.durability();
            callback.acknowledged();
          }

          @Override
          public void failed(MinikafkaException why) {
            callback.failed(why);
          }
        });
  }

  @Override
  public void flush() throws InterruptedException {
    producer.flush();
  }

  @Override
  public boolean poll(java.util.function.Consumer<ByteBuffer> values) {
    try {
      for (ConsumerRecord record : consumer.poll(POLL)) {
        values.accept(record.value().orElseThrow().buffer());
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
    return Durabilities.text(reached);
  }

  @Override
  public void close() {
    producer.close();
    consumer.close();
  }
}
