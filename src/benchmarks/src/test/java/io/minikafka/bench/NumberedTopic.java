package io.minikafka.bench;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.minikafka.bench.LocalCluster.Signal;
import io.minikafka.bench.model.RecordValues;
import io.minikafka.it.cluster.Node;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * A topic that is written through failovers and then checked. Record n goes to partition n modulo
 * 16, so every offset has one correct value.
 */
final class NumberedTopic {
  private static final String TOPIC = "numbered";
  private static final int PARTITIONS = 16;
  private static final byte[] VALUE = RecordValues.value(1_000);
  private static final long SETTLE_MS = 500;

  /** The timeouts that docs/operate/cluster.md recommends. */
  private static final Map<String, Object> FAILOVER_SETTINGS =
      Map.of(
          ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, 3_000,
          ProducerConfig.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG, 1_000);

  private record Ack(long atNanos, long latencyNanos) {}

  private final LocalCluster cluster;

  // Each is written by one thread at a time.
  private volatile long records;
  private volatile Ack slowest = new Ack(0, 0);
  private volatile Exception failure;

  NumberedTopic(LocalCluster cluster) throws InterruptedException, ExecutionException {
    this.cluster = cluster;
    cluster.clients().create(TOPIC, PARTITIONS, Map.of());
  }

  /**
   * Signals the leader while 1,000 records/s are written, restarts it, and repeats.
   *
   * @return the seconds from each signal until the record that waited longest was acknowledged
   */
  List<Double> failOver(Signal signal, int times) throws Exception {
    List<Double> seconds = new ArrayList<>();
    try (var producer = producer(FAILOVER_SETTINGS);
        var sender = Executors.newSingleThreadScheduledExecutor()) {
      var sending = sender.scheduleAtFixedRate(() -> send(producer), 0, 1, MILLISECONDS);
      for (int i = 0; i < times; i++) {
        Node leader = cluster.leader(TOPIC);
        settle(producer);
        slowest = new Ack(0, 0);
        long signalled = System.nanoTime();
        signal.send(leader);
        settle(producer);
        if (sending.isDone()) {
          throw new IOException("cannot send", sending.exceptionNow());
        }
        seconds.add((slowest.atNanos() - signalled) / 1e9);
        System.err.printf("%s, SIG%s: %.2f s%n", cluster.name(), signal, seconds.getLast());
        leader.kill();
        leader.start();
        cluster.awaitCaughtUp(leader, TOPIC);
      }
    }
    checkWrites();
    return seconds;
  }

  /** Waits until every partition has acknowledged a record that was sent after this call. */
  private void settle(KafkaProducer<byte[], byte[]> producer) throws InterruptedException {
    Thread.sleep(SETTLE_MS);
    producer.flush();
  }

  private KafkaProducer<byte[], byte[]> producer(Map<String, Object> settings) {
    return cluster.clients().producer(new HashMap<>(settings));
  }

  private void send(KafkaProducer<byte[], byte[]> producer) {
    long number = records;
    records = number + 1;
    var record =
        new ProducerRecord<byte[], byte[]>(TOPIC, (int) (number % PARTITIONS), null, value(number));
    long sent = System.nanoTime();
    var _ =
        producer.send(
            record,
            (_, error) -> {
              long now = System.nanoTime();
              if (error != null) {
                failure = error;
              } else if (now - sent > slowest.latencyNanos()) {
                slowest = new Ack(now, now - sent);
              }
            });
  }

  private static byte[] value(long number) {
    return ByteBuffer.wrap(VALUE.clone()).putLong(number).array();
  }

  private void checkWrites() throws IOException {
    if (failure != null) {
      throw new IOException("a write to %s failed".formatted(cluster.name()), failure);
    }
  }

  /** Reads the topic from the beginning and compares every byte. Returns the number of records. */
  long verify() throws IOException {
    var partitions =
        IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(TOPIC, i)).toList();
    Map<String, Object> settings = Map.of(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
    try (var consumer = cluster.clients().consumer(new HashMap<>(settings))) {
      long stored = consumer.endOffsets(partitions).values().stream().mapToLong(end -> end).sum();
      if (stored != records) {
        throw new IOException(
            "%d records were acknowledged, but %d stored".formatted(records, stored));
      }
      consumer.assign(partitions);
      partitions.forEach(partition -> consumer.seek(partition, 0));
      for (long read = 0; read < stored; ) {
        var polled = consumer.poll(Duration.ofMinutes(1));
        if (polled.isEmpty()) {
          throw new IOException("only %d of %d records could be read".formatted(read, stored));
        }
        for (var record : polled) {
          if (!Arrays.equals(
              record.value(), value(record.offset() * PARTITIONS + record.partition()))) {
            throw new IOException(
                "wrong value in partition %d at offset %d"
                    .formatted(record.partition(), record.offset()));
          }
        }
        read += polled.count();
      }
      return stored;
    }
  }

  /** The median and the sorted samples. */
  static String summary(List<Double> seconds) {
    List<Double> sorted = seconds.stream().sorted().toList();
    double median = (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    return "median %.2f s of %s".formatted(median, sorted.stream().map("%.2f"::formatted).toList());
  }
}
