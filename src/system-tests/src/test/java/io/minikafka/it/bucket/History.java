package io.minikafka.it.bucket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.fail;

import io.minikafka.directory.ResumeOffsets;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** A topic whose record n is in partition n modulo their number, so each offset has one value. */
final class History {
  private static final int RECORD_BYTES = 10_000;

  final String topic;
  private final BucketBroker broker;
  private final List<TopicPartition> partitions;
  private final byte[] filler = new byte[RECORD_BYTES];
  private final List<Long> firstRecordsAfterGaps = new ArrayList<>();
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

  /** After a lossy restore, each partition's next record follows the default gap. */
  void expectGap() {
    firstRecordsAfterGaps.add(records);
  }

  /** Reads every record, in order, and compares every byte. */
  void verify() {
    try (var consumer = broker.consumer(Map.of())) {
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      consumer.assign(partitions);
      partitions.forEach(partition -> consumer.seek(partition, 0));
      long[] next = LongStream.range(0, partitions.size()).toArray();
      Map<TopicPartition, Long> readUpTo = new HashMap<>();
      partitions.forEach(partition -> readUpTo.put(partition, 0L));
      for (long read = 0; read < records; ) {
        var polled = consumer.poll(Duration.ofMinutes(2));
        assertFalse(polled.isEmpty(), "only " + read + " of " + records + " records arrived");
        for (var record : polled) {
          long number = next[record.partition()];
          next[record.partition()] += partitions.size();
          assertEquals(offset(number), record.offset());
          check(record.partition(), number / partitions.size(), record.value());
          readUpTo.put(partitions.get(record.partition()), record.offset() + 1);
        }
        read += polled.count();
      }
      assertEquals(readUpTo, ends);
    }
  }

  /** The index counts the partition's records, so it equals the offset before the first gap. */
  void check(int partition, long index, byte[] value) {
    if (!Arrays.equals(value(index * partitions.size() + partition), value)) {
      fail("wrong value in record %d of %s-%d".formatted(index, topic, partition));
    }
  }

  private long offset(long number) {
    long gaps = firstRecordsAfterGaps.stream().filter(first -> first <= number).count();
    return number / partitions.size() + gaps * ResumeOffsets.DEFAULT_GAP;
  }

  private byte[] value(long number) {
    return ByteBuffer.wrap(filler.clone()).putLong(number).array();
  }
}
