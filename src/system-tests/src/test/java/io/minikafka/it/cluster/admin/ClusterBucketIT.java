package io.minikafka.it.cluster.admin;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.BucketProxy;
import io.minikafka.bucket.Garage;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.Operator;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.cluster.TestCluster.Broker;
import io.minikafka.it.cluster.Traffic;
import io.minikafka.suite.Chaos;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster whose history is in a bucket. Each record fills a segment, and {@code -Dsegments} sets
 * their number. Without a bucket, these brokers refuse writes at about 36,000 segments.
 */
@Chaos
@Timeout(7200)
class ClusterBucketIT {
  private static final int SEGMENTS = Integer.getInteger("segments", 4_000);
  private static final int PARTITIONS = 100;
  private static final int RECORD_BYTES = 900;
  private static final String TOPIC = "history";

  @TempDir Path root;

  @Test
  void theHistorySurvivesATakeoverWhileTheBucketIsDown() throws Exception {
    try (Garage garage = Garage.start(root.resolve("garage"));
        BucketProxy bucket = new BucketProxy(garage);
        TestCluster cluster = new TestCluster(root).bucket(bucket).bootstrap()) {
      Broker leader = start(cluster);
      leader.node().awaitOutput(" serves: ");
      Broker standby = start(cluster);
      Operator operator = new Operator(leader.adminAddress());
      operator.run(
          0,
          "topic create %s --partitions %d --config segment.bytes=1024"
              .formatted(TOPIC, PARTITIONS));
      writeHistory(cluster, operator);
      Node.await("the offload", () -> status(operator).getLong("offloadLagBytes") == 0);
      assertTrue(
          status(operator).getLong("remoteBytes") > (SEGMENTS - 2L * PARTITIONS) * RECORD_BYTES);

      operator.awaitHealthy();
      try (Traffic traffic = new Traffic(cluster.dataAddresses())) {
        traffic.awaitProgress();
        bucket.stall();
        long began = System.nanoTime();
        leader.node().wipe();
        traffic.awaitProgress();
        System.out.printf("writes resumed after %d ms%n", millisSince(began));
        traffic.stopAndVerify();
      }
      bucket.stop();
      Operator successor = new Operator(standby.adminAddress());
      successor.run(1, "bucket status --check");

      bucket.resume();
      assertHistory(cluster);
      Node.await("a recovery point", () -> status(successor).getBoolean("healthy"));
      successor.run(0, "bucket status --check");
      successor.run(0, "log verify");
    }
  }

  @Test
  void aRestoredTopicSurvivesATakeover() throws Exception {
    try (Garage garage = Garage.start(root.resolve("garage"));
        BucketProxy bucket = new BucketProxy(garage);
        TestCluster cluster = new TestCluster(root).bucket(bucket).bootstrap()) {
      Broker leader = start(cluster);
      leader.node().awaitOutput(" serves: ");
      Broker standby = start(cluster);
      Operator operator = new Operator(leader.adminAddress());
      operator.run(
          0,
          "topic create %s --partitions %d --config segment.bytes=1024"
              .formatted(TOPIC, PARTITIONS));
      writeHistory(cluster, operator);
      Node.await("the offload", () -> status(operator).getLong("remoteBytes") > 0);
      operator.run(0, "topic delete --yes " + TOPIC);
      operator.run(0, "topic create " + TOPIC);
      operator.run(0, "topic restore " + TOPIC);
      assertHistory(cluster);

      leader.node().wipe();
      standby.node().awaitOutput(" serves: ");
      assertHistory(cluster);
      new Operator(standby.adminAddress()).run(0, "log verify");
    }
  }

  private static Broker start(TestCluster cluster) throws Exception {
    Broker broker = cluster.addBroker();
    broker.node().javaOptions("-XX:MaxRAM=512m").start();
    return broker;
  }

  private static JsonObject status(Operator operator) throws Exception {
    return new JsonObject(operator.run(0, "bucket status --output json"));
  }

  private static void writeHistory(TestCluster cluster, Operator operator) throws Exception {
    long began = System.nanoTime();
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            cluster.dataAddresses(),
            "batch.size",
            0,
            "delivery.timeout.ms",
            600_000);
    try (var producer =
        new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
      List<Future<RecordMetadata>> inFlight = new ArrayList<>();
      for (int i = 0; i < SEGMENTS; i++) {
        inFlight.add(producer.send(new ProducerRecord<>(TOPIC, i % PARTITIONS, null, value(i))));
        if (inFlight.size() == 10_000 || i == SEGMENTS - 1) {
          for (var sent : inFlight) {
            sent.get();
          }
          inFlight.clear();
          // On a busy machine, the standby's one thread replays more slowly than this writes.
          operator.await(
              "the standby",
              status ->
                  status.getBrokersList().stream()
                          .filter(one -> one.getLagTime().getSeconds() < 30)
                          .count()
                      == 2);
          long lag = status(operator).getLong("offloadLagBytes");
          System.out.printf(
              "%d segments after %d ms, %d bytes of lag%n", i + 1, millisSince(began), lag);
        }
      }
    }
  }

  private static void assertHistory(TestCluster cluster) throws Exception {
    var partitions =
        IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(TOPIC, i)).toList();
    Map<String, Object> config =
        Map.of("bootstrap.servers", cluster.dataAddresses(), "auto.offset.reset", "none");
    try (var consumer =
        new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(partitions);
      partitions.forEach(partition -> consumer.seek(partition, 0));
      int[] next = new int[PARTITIONS];
      while (IntStream.of(next).sum() < SEGMENTS) {
        var records = consumer.poll(Duration.ofSeconds(Node.LIMIT_S));
        assertTrue(records.count() > 0, "stalled after " + IntStream.of(next).sum());
        for (var record : records) {
          assertEquals(next[record.partition()]++, record.offset());
          assertArrayEquals(
              value(record.offset() * PARTITIONS + record.partition()), record.value());
        }
      }
    }
  }

  private static byte[] value(long number) {
    byte[] value = new byte[RECORD_BYTES];
    new SplittableRandom(number).nextBytes(value);
    return value;
  }

  private static long millisSince(long nanos) {
    return NANOSECONDS.toMillis(System.nanoTime() - nanos);
  }
}
