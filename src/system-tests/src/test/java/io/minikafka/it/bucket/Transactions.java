package io.minikafka.it.bucket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Transactions back to back. Transaction n writes n to each partition of a topic and commits n as a
 * group's offset. Every fifth is aborted. The topic, group and producer share one name.
 */
final class Transactions implements AutoCloseable {
  private static final int PARTITIONS = 3;

  private final BucketBroker broker;
  private final String name;
  private final List<TopicPartition> partitions;
  private final KafkaProducer<byte[], byte[]> producer;
  private final NavigableMap<Long, Long> committedAtNanos = new ConcurrentSkipListMap<>();
  private final CompletableFuture<Void> running;
  private final Thread thread;

  Transactions(BucketBroker broker, String name) throws InterruptedException, ExecutionException {
    this.broker = broker;
    this.name = name;
    partitions = IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(name, i)).toList();
    // Small segments, so that transactions also span the boundary to the bucket.
    broker.createTopic(name, PARTITIONS, Map.of("segment.bytes", "16384"));
    producer = broker.producer(Map.of("transactional.id", name, "retry.backoff.ms", 5));
    running = new CompletableFuture<>();
    thread = Thread.ofPlatform().daemon().name(name).start(this::run);
  }

  /** Fails if the producer has. */
  int committed() {
    running.getNow(null);
    return committedAtNanos.size();
  }

  /**
   * Checks, after a restore, that the partitions and the group's offset hold the same transactions,
   * and that these are the first ones.
   *
   * @return how long before the last commit the first lost one was acknowledged
   */
  Duration verifyRestored() {
    // This aborts the transaction that was open at the recovery point.
    try (var successor = broker.producer(Map.of("transactional.id", name))) {
      successor.initTransactions();
    }
    List<List<Long>> read = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    long last;
    try (var consumer =
        broker.consumer(Map.of("isolation.level", "read_committed", "group.id", name))) {
      OffsetAndMetadata offset =
          consumer.committed(Set.of(partitions.getFirst())).get(partitions.getFirst());
      assertTrue(offset != null, "the group's offset is lost");
      last = offset.offset();
      consumer.assign(partitions);
      partitions.forEach(partition -> consumer.seek(partition, 0));
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
      while (partitions.stream().anyMatch(one -> consumer.position(one) < ends.get(one))) {
        assertFalse(System.nanoTime() > deadline, "cannot read up to " + ends);
        consumer
            .poll(Duration.ofMillis(100))
            .forEach(one -> read.get(one.partition()).add(ByteBuffer.wrap(one.value()).getLong()));
      }
    }
    List<Long> expected =
        LongStream.rangeClosed(1, last).filter(n -> !isAborted(n)).boxed().toList();
    read.forEach(partition -> assertEquals(expected, partition));
    Map.Entry<Long, Long> firstLost = committedAtNanos.higherEntry(last);
    return firstLost == null
        ? Duration.ZERO
        : Duration.ofNanos(committedAtNanos.lastEntry().getValue() - firstLost.getValue());
  }

  /** Abandons the open transaction, as a crash of the client would. */
  void stop() {
    producer.close(Duration.ZERO);
    thread.interrupt();
    running.exceptionally(_ -> null).join();
  }

  @Override
  public void close() {
    stop();
  }

  @SuppressWarnings("removal") // The public constructor is the simplest group without members.
  private void run() {
    try {
      producer.initTransactions();
      for (long n = 1; ; n++) {
        producer.beginTransaction();
        byte[] value = ByteBuffer.allocate(500).putLong(n).array();
        for (int partition = 0; partition < PARTITIONS; partition++) {
          producer.send(new ProducerRecord<>(name, partition, null, value)).get();
        }
        producer.sendOffsetsToTransaction(
            Map.of(partitions.getFirst(), new OffsetAndMetadata(n)),
            new ConsumerGroupMetadata(name));
        if (isAborted(n)) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
          committedAtNanos.put(n, System.nanoTime());
        }
      }
    } catch (InterruptedException | ExecutionException | RuntimeException e) {
      running.completeExceptionally(e);
    }
  }

  private static boolean isAborted(long number) {
    return number % 5 == 0;
  }
}
