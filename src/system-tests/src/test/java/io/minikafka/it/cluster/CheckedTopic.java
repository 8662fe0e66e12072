package io.minikafka.it.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A producer that sends records 0, 1, 2 and so on in turn to the partitions of a topic, and a
 * consumer that follows it. A record's number decides its key, its value and whether its
 * transaction is aborted, so the consumer knows which record must come next. Neither client ever
 * gives up, and any error that reaches one is a failure.
 */
public final class CheckedTopic implements Workload {
  private static final int PARTITIONS = 3;
  private static final int TRANSACTION = 10 * PARTITIONS;
  private static final int KEY_PERIOD = 100 * PARTITIONS;
  private static final int MAX_IN_FLIGHT = 100;

  public enum Kind {
    IDEMPOTENT,
    /** Every third transaction is aborted after its records were acknowledged. */
    TRANSACTIONAL,
    /** Every tenth key is written once. The others are overwritten, some with tombstones. */
    COMPACTED
  }

  private final Kind kind;
  private final String topic;
  private final Map<String, Object> config;
  private final KafkaProducer<Integer, String> producer;
  private final Semaphore window = new Semaphore(MAX_IN_FLIGHT);
  private final AtomicInteger sent = new AtomicInteger();
  private final AtomicInteger acknowledged = new AtomicInteger();
  private final Reader follower;
  private final Background writing;
  private final Background reading;
  private volatile boolean stopped;

  /** Creates the topic and starts both clients. */
  public CheckedTopic(Kind kind, Map<String, Object> config) throws Exception {
    this.kind = kind;
    this.topic = kind.name().toLowerCase(Locale.ROOT);
    this.config = config;
    NewTopic created = new NewTopic(topic, PARTITIONS, (short) 1);
    if (kind == Kind.COMPACTED) {
      created.configs(Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0.01"));
    }
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", config.get("bootstrap.servers")))) {
      admin.createTopics(List.of(created)).all().get();
    }
    Map<String, Object> writer = new HashMap<>(config);
    if (kind == Kind.TRANSACTIONAL) {
      writer.putAll(Map.of("transactional.id", topic, "transaction.timeout.ms", 600_000));
    }
    producer = new KafkaProducer<>(writer, new IntegerSerializer(), new StringSerializer());
    follower = new Reader();
    writing = new Background(topic + "-producer", this::write);
    reading = new Background(topic + "-consumer", this::follow);
  }

  private int key(int number) {
    return isOverwritten(number) ? -(number % KEY_PERIOD) : number;
  }

  private String value(int number) {
    return isOverwritten(number) && number % 7 == 0 ? null : "%09d ".formatted(number).repeat(10);
  }

  private boolean isOverwritten(int number) {
    return kind == Kind.COMPACTED && number % 10 != 0;
  }

  private boolean isAborted(int number) {
    return kind == Kind.TRANSACTIONAL && number / TRANSACTION % 3 == 1;
  }

  private void write() throws InterruptedException {
    boolean transactional = kind == Kind.TRANSACTIONAL;
    if (transactional) {
      producer.initTransactions();
    }
    while (!stopped) {
      if (transactional) {
        producer.beginTransaction();
      }
      for (int i = 0; i < TRANSACTION; i++) {
        send();
      }
      if (isAborted(sent.get() - 1)) {
        producer.flush();
        producer.abortTransaction();
      } else if (transactional) {
        producer.commitTransaction();
      }
    }
    producer.flush();
  }

  private void send() throws InterruptedException {
    window.acquire();
    int number = sent.getAndIncrement();
    var _ =
        producer.send(
            new ProducerRecord<>(topic, number % PARTITIONS, key(number), value(number)),
            (stored, error) -> settled(number, stored, error));
    TimeUnit.MILLISECONDS.sleep(6);
  }

  private void settled(int number, RecordMetadata stored, Exception error) {
    if (error != null) {
      writing.fail(error);
    } else if (kind != Kind.TRANSACTIONAL && stored.offset() != number / PARTITIONS) {
      writing.fail(new AssertionError("record %d is at %s".formatted(number, stored)));
    }
    acknowledged.incrementAndGet();
    window.release();
  }

  private void follow() {
    try (follower) {
      while (!Thread.currentThread().isInterrupted()) {
        follower.poll();
      }
    }
  }

  @Override
  public BooleanSupplier progress() {
    int mark = sent.get() + TRANSACTION;
    return () -> acknowledged.get() > mark && follower.checkedBelow > mark;
  }

  @Override
  public void check() {
    writing.check();
    reading.check();
  }

  @Override
  public BooleanSupplier finish() {
    stopped = true;
    return () -> writing.isDone() && follower.checkedBelow >= sent.get();
  }

  @Override
  public String verify() throws Exception {
    check();
    assertEquals(sent.get(), acknowledged.get());
    try (Reader again = new Reader()) {
      Map<TopicPartition, Long> ends = again.consumer.endOffsets(again.consumer.assignment());
      Node.await(
          "the end of " + topic,
          () -> {
            again.poll();
            return ends.keySet().stream().allMatch(p -> again.consumer.position(p) >= ends.get(p));
          });
      assertTrue(again.checkedBelow >= sent.get(), topic + " ends at " + again.checkedBelow);
      assertEquals(kind == Kind.IDEMPOTENT, again.records == sent.get(), "all records visible");
      return "%s: %d acknowledged, %d visible".formatted(topic, sent.get(), again.records);
    }
  }

  @Override
  public String toString() {
    return "%s (sent %d, acknowledged %d, read %d)"
        .formatted(topic, sent.get(), acknowledged.get(), follower.checkedBelow);
  }

  @Override
  public void close() {
    writing.close();
    producer.close(Duration.ZERO);
    reading.close();
  }

  /** Reads the topic from its beginning. One thread. */
  private final class Reader implements AutoCloseable {
    private final KafkaConsumer<Integer, String> consumer;

    /** The number that each partition must continue with. */
    private final int[] next = IntStream.range(0, PARTITIONS).toArray();

    private int records;
    private volatile int checkedBelow;

    Reader() {
      Map<String, Object> reader = new HashMap<>(config);
      // An "offset out of range" from a stale leader must not go unnoticed.
      reader.putAll(Map.of("auto.offset.reset", "none", "isolation.level", "read_committed"));
      consumer = new KafkaConsumer<>(reader, new IntegerDeserializer(), new StringDeserializer());
      consumer.assign(
          IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(topic, i)).toList());
      consumer.assignment().forEach(partition -> consumer.seek(partition, 0));
    }

    void poll() {
      consumer.poll(Duration.ofMillis(200)).forEach(this::accept);
      checkedBelow = IntStream.of(next).min().orElseThrow();
    }

    private void accept(ConsumerRecord<Integer, String> record) {
      int number = next[record.partition()];
      if (kind != Kind.TRANSACTIONAL) {
        while (number / PARTITIONS < record.offset()
            && isOverwritten(number)
            && number + KEY_PERIOD < sent.get()) {
          number += PARTITIONS;
        }
        assertEquals(number / PARTITIONS, record.offset(), record::toString);
      }
      assertTrue(number < sent.get(), record::toString);
      assertEquals(key(number), record.key(), record::toString);
      assertEquals(value(number), record.value(), record::toString);
      records++;
      do {
        number += PARTITIONS;
      } while (isAborted(number));
      next[record.partition()] = number;
    }

    @Override
    public void close() {
      Thread.interrupted();
      consumer.close();
    }
  }
}
