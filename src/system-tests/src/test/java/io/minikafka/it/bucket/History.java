package io.minikafka.it.bucket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.fail;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** A topic whose record n is in partition n modulo their number, so each offset has one value. */
final class History {
  private static final int RECORD_BYTES = 10_000;

  final String topic;
  private final BucketBroker broker;
  private final List<TopicPartition> partitions;
  private final byte[] filler = new byte[RECORD_BYTES];
  private long records;

  History(BucketBroker broker, String topic, int partitions, Map<String, String> config)
      throws InterruptedException, ExecutionException {
    this.broker = broker;
    this.topic = topic;
    this.partitions =
        IntStream.range(0, partitions).mapToObj(i -> new TopicPartition(topic, i)).toList();
    new Random(1).nextBytes(filler);
    broker.createTopic(topic, partitions, config);
  }

  List<TopicPartition> partitions() {
    return partitions;
  }

  long records() {
    return records;
  }

  /** Writes at full speed. The producer retries while the volume is full. */
  void fillTo(long megabytes) {
    AtomicReference<Exception> failure = new AtomicReference<>();
    try (var producer = broker.producer(Map.of("batch.size", 64 << 10))) {
      while (records * RECORD_BYTES < megabytes * 1_000_000 && failure.get() == null) {
        var _ = producer.send(next(), (_, error) -> failure.compareAndSet(null, error));
      }
    }
    assertNull(failure.get());
  }

  ProducerRecord<byte[], byte[]> next() {
    long number = records++;
    return new ProducerRecord<>(topic, (int) (number % partitions.size()), null, value(number));
  }

  /** Reads every record, in order, and compares every byte. */
  void verify() {
    try (var consumer = broker.consumer(Map.of())) {
      assertEquals(
          records, consumer.endOffsets(partitions).values().stream().mapToLong(end -> end).sum());
      consumer.assign(partitions);
      partitions.forEach(partition -> consumer.seek(partition, 0));
      long[] next = new long[partitions.size()];
      for (long read = 0; read < records; ) {
        var polled = consumer.poll(Duration.ofMinutes(2));
        assertFalse(polled.isEmpty(), "only " + read + " of " + records + " records arrived");
        for (var record : polled) {
          assertEquals(next[record.partition()]++, record.offset());
          check(record.partition(), record.offset(), record.value());
        }
        read += polled.count();
      }
    }
  }

  void check(int partition, long offset, byte[] value) {
    if (!Arrays.equals(value(offset * partitions.size() + partition), value)) {
      fail("wrong value in %s-%d at offset %d".formatted(topic, partition, offset));
    }
  }

  private byte[] value(long number) {
    return ByteBuffer.wrap(filler.clone()).putLong(number).array();
  }
}
