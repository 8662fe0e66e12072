package io.minikafka.it.cluster;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Keeps a cluster nearly full. It writes large records while space is left, and deletes its oldest
 * ones as other traffic needs the space.
 */
public final class Filler implements Workload {
  private static final TopicPartition PARTITION = new TopicPartition("filler", 0);
  private static final int RECORD_BYTES = 256 << 10;
  private static final int RECORDS_PER_STEP = 16;
  private static final long WRITE_ABOVE_BYTES = 32 << 20;
  private static final long DELETE_BELOW_BYTES = 16 << 20;

  /** Deleted data takes about this long to leave the volumes. */
  private static final long DELETE_PAUSE_S = 10;

  private final Map<String, Object> config;
  private final Supplier<OptionalLong> usableBytes;
  private final Admin admin;
  private final KafkaProducer<byte[], byte[]> producer;
  private final AtomicLong start = new AtomicLong();
  private final AtomicLong end = new AtomicLong();
  private final Background regulating;
  private volatile boolean filled;
  private volatile boolean stopped;

  /**
   * @param usableBytes empty while the figure is unknown or lowered by a fault
   */
  public Filler(Map<String, Object> config, Supplier<OptionalLong> usableBytes) throws Exception {
    this.config = config;
    this.usableBytes = usableBytes;
    admin = Admin.create(new HashMap<>(config));
    NewTopic topic = new NewTopic(PARTITION.topic(), 1, (short) 1);
    topic.configs(Map.of("segment.bytes", "1048576", "remote.storage.enable", "false"));
    admin.createTopics(List.of(topic)).all().get();
    producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
    regulating = new Background("filler", this::regulate);
  }

  private void regulate() throws Exception {
    while (!stopped) {
      OptionalLong usable = usableBytes.get();
      if (usable.isPresent() && usable.getAsLong() > WRITE_ABOVE_BYTES) {
        write();
      } else if (usable.isPresent()) {
        filled = true;
        if (usable.getAsLong() < DELETE_BELOW_BYTES) {
          delete();
          TimeUnit.SECONDS.sleep(DELETE_PAUSE_S);
        }
      }
      TimeUnit.MILLISECONDS.sleep(filled ? 2_000 : 200);
    }
  }

  private void write() throws Exception {
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    for (int i = 0; i < RECORDS_PER_STEP; i++) {
      sent.add(producer.send(new ProducerRecord<>(PARTITION.topic(), value(end.get() + i))));
    }
    for (var record : sent) {
      assertEquals(end.get(), record.get().offset());
      end.incrementAndGet();
    }
  }

  private void delete() throws Exception {
    start.set(Math.min(start.get() + RECORDS_PER_STEP, end.get()));
    while (true) {
      try {
        admin
            .deleteRecords(Map.of(PARTITION, RecordsToDelete.beforeOffset(start.get())))
            .all()
            .get();
        return;
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof RetriableException)) {
          throw e;
        }
      }
    }
  }

  private static byte[] value(long offset) {
    byte[] value = new byte[RECORD_BYTES];
    new SplittableRandom(offset).nextBytes(value);
    return value;
  }

  /** Whether the cluster has been nearly full. */
  public boolean hasFilled() {
    return filled;
  }

  /** Once the cluster is nearly full, the filler has no need to write. */
  @Override
  public BooleanSupplier progress() {
    long mark = end.get();
    return () -> filled || end.get() > mark;
  }

  @Override
  public void check() {
    regulating.check();
  }

  @Override
  public BooleanSupplier finish() {
    stopped = true;
    return regulating::isDone;
  }

  @Override
  public String verify() throws Exception {
    check();
    try (var consumer =
        new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(List.of(PARTITION));
      consumer.seekToBeginning(List.of(PARTITION));
      AtomicLong next = new AtomicLong(start.get());
      Node.await(
          "the filler's records",
          () -> {
            for (var record : consumer.poll(Duration.ofMillis(200))) {
              assertEquals(next.getAndIncrement(), record.offset());
              assertArrayEquals(value(record.offset()), record.value());
            }
            return next.get() == end.get();
          });
    }
    return toString();
  }

  @Override
  public String toString() {
    return "filler: %d MiB written, %d MiB deleted"
        .formatted((end.get() * RECORD_BYTES) >> 20, (start.get() * RECORD_BYTES) >> 20);
  }

  @Override
  public void close() {
    regulating.close();
    producer.close(Duration.ZERO);
    admin.close(Duration.ZERO);
  }
}
