package io.minikafka.it.cluster;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.minikafka.admin.v1.StorageNodeState;
import io.minikafka.it.cluster.TestCluster.Broker;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Deleted data leaves the storage nodes' disks, and full disks stop nothing but producers. */
@EnabledIfSystemProperty(named = "chaos", matches = "true")
class ClusterSpaceIT {
  private static final long MIB = 1 << 20;
  private static final int RECORD_BYTES = 256 << 10;

  /** Per topic: 32 MiB. */
  private static final int RECORDS = 128;

  @TempDir Path root;
  private final List<Path> mounts = new ArrayList<>();

  @AfterEach
  void unmount() throws Exception {
    for (Path mount : mounts) {
      run("umount", "-l", mount.toString());
    }
  }

  @Test
  void retentionCompactionAndTopicDeletionFreeSpace() throws Exception {
    try (TestCluster cluster = new TestCluster(root).patient()) {
      bootstrap(
          cluster,
          "-Dbookie.logSizeLimit=" + 2 * MIB,
          "-Dbookie.flushInterval=1000",
          "-Dbookie.gcWaitTime=1000",
          "-Dbookie.minorCompactionInterval=1",
          "-Dbookie.majorCompactionInterval=2");
      Broker broker =
          cluster.addBroker(
              "-Dminikafka.cluster.snapshot-interval-ms=2000",
              "-Dminikafka.cluster.delete-delay-ms=1000",
              "-Dminikafka.storage.retention-check-interval-ms=500");
      broker.node().start().awaitOutput(" serves: ");
      Operator operator = new Operator(broker.adminAddress());
      try (var producer = producer(cluster)) {
        for (String topic : List.of("expired", "compacted", "deleted", "kept")) {
          operator.run(0, "topic create %s --config segment.bytes=1048576".formatted(topic));
          for (int i = 0; i < RECORDS; i++) {
            send(producer, topic, i);
          }
        }
      }
      awaitSpaceOfTopics(cluster, 4);
      operator.run(0, "topic alter expired --config retention.ms=1");
      awaitSpaceOfTopics(cluster, 3);
      operator.run(0, "topic alter compacted --config cleanup.policy=compact");
      awaitSpaceOfTopics(cluster, 2);
      operator.run(0, "topic delete deleted --yes");
      awaitSpaceOfTopics(cluster, 1);

      // Without its cache, the broker reads what the storage nodes have compacted.
      broker.node().terminate();
      broker.node().start().awaitOutput(" serves: ");
      assertHolds(cluster, "kept", RECORDS);
    }
  }

  /** Two copies of each topic, and less than one more topic's worth of garbage. */
  private static void awaitSpaceOfTopics(TestCluster cluster, int topics) throws Exception {
    long topicBytes = 2L * RECORDS * RECORD_BYTES;
    long began = System.nanoTime();
    Node.await(
        "the entry logs to have the size of %d topics".formatted(topics),
        () -> entryLogBytes(cluster) / topicBytes == topics);
    System.out.printf(
        "%d topics: %d MiB after %d s%n",
        topics, entryLogBytes(cluster) / MIB, secondsSince(began));
  }

  private static long entryLogBytes(TestCluster cluster) {
    return cluster.storage().stream()
        .flatMap(node -> Stream.of(node.dataDir().resolve("ledgers/current").toFile().listFiles()))
        .filter(file -> file.getName().endsWith(".log"))
        .mapToLong(File::length)
        .sum();
  }

  /** No snapshot or compaction is due by its interval here; only the lack of space starts them. */
  @Test
  void fullStorageRefusesOnlyProducersAndRecoversAfterADeletion() throws Exception {
    for (int id = 1; id <= 3; id++) {
      Path volume = Files.createDirectory(root.resolve("storage" + id));
      assumeTrue(
          run("mount", "-t", "tmpfs", "-o", "size=320m", "tmpfs", volume.toString()) == 0,
          "may not mount a tmpfs");
      mounts.add(volume);
    }
    try (TestCluster cluster = new TestCluster(root).patient()) {
      bootstrap(
          cluster,
          "-Dbookie.logSizeLimit=" + 8 * MIB,
          "-Dbookie.diskCheckInterval=1000",
          "-Dbookie.flushInterval=1000",
          "-Dbookie.gcWaitTime=2000",
          "-Dbookie.journalMaxSizeMB=4",
          "-Dbookie.journalPreAllocSizeMB=1",
          "-Dbookie.dbStorage_writeCacheMaxSizeMb=4");
      String[] sizes = {
        "-Dminikafka.cluster.snapshot-bytes=64MiB",
        "-Dminikafka.cluster.active-bytes=32MiB",
        "-Dminikafka.cluster.delete-delay-ms=10000"
      };
      Broker first = cluster.addBroker(sizes);
      Broker second = cluster.addBroker(sizes);
      first.node().start().awaitOutput(" serves: ");
      second.node().start();
      Operator operator = new Operator(first.adminAddress());
      operator.run(0, "topic create kept --config segment.bytes=4194304");
      operator.run(0, "topic create filler --config segment.bytes=4194304");
      int filled = fill(cluster);
      assertIsFull(operator);
      first.node().awaitOutput("see minikafka cluster status");

      second.node().awaitOutput(" stands by: ");
      first.node().wipe();
      second.node().awaitOutput(" serves: ");
      operator = new Operator(second.adminAddress());
      assertHolds(cluster, "kept", RECORDS);
      assertHolds(cluster, "filler", filled);

      operator.run(0, "topic delete filler --yes");
      long began = System.nanoTime();
      long freedBytes = (long) filled * RECORD_BYTES;
      operator.await("the topic's space", status -> status.getUsableBytes() > freedBytes / 2);
      System.out.printf("%d MiB: half usable after %d s%n", freedBytes / MIB, secondsSince(began));
      try (var producer = producer(cluster)) {
        send(producer, "kept", RECORDS);
      }
      assertHolds(cluster, "kept", RECORDS + 1);
    }
  }

  /**
   * Writes until no garbage is left to make space. Returns the number of records in the filler
   * topic.
   */
  private static int fill(TestCluster cluster) throws Exception {
    int filled = 0;
    try (var producer = producer(cluster)) {
      for (int i = 0; i < RECORDS; i++) {
        send(producer, "kept", i);
      }
      for (int refusals = 0; refusals < 32; ) {
        try {
          send(producer, "filler", filled);
          filled++;
          refusals = 0;
        } catch (ExecutionException e) {
          assertInstanceOf(KafkaStorageException.class, e.getCause());
          assertTrue(e.getMessage().contains("is full"), e::toString);
          refusals++;
          Thread.sleep(250);
        }
      }
    }
    assertTrue(filled > RECORDS, "only " + filled + " records fit");
    return filled;
  }

  private static void assertIsFull(Operator operator) throws Exception {
    var status = operator.status();
    assertTrue(status.getProblemsList().toString().contains("storage is full"), status::toString);
    for (var node : status.getStorageNodesList()) {
      assertEquals(StorageNodeState.STORAGE_NODE_STATE_UP, node.getState());
    }
    operator.run(0, "cluster status");
  }

  private static void bootstrap(TestCluster cluster, String... flags) throws Exception {
    for (int i = 0; i < 3; i++) {
      cluster
          .addStorage()
          .start(Stream.concat(Stream.of("--bootstrap"), Stream.of(flags)).toArray(String[]::new));
    }
    for (Node node : cluster.storage()) {
      node.awaitOutput(" serves: ");
    }
  }

  /** Does not retry, so that a refusal is seen. */
  private static KafkaProducer<byte[], byte[]> producer(TestCluster cluster) {
    return new KafkaProducer<>(
        Map.of("bootstrap.servers", cluster.dataAddresses(), "retries", 0, "linger.ms", 0),
        new ByteArraySerializer(),
        new ByteArraySerializer());
  }

  /** All records have the same key. */
  private static void send(KafkaProducer<byte[], byte[]> producer, String topic, int offset)
      throws Exception {
    producer.send(new ProducerRecord<>(topic, new byte[1], value(offset))).get();
  }

  private static byte[] value(long offset) {
    byte[] value = new byte[RECORD_BYTES];
    new SplittableRandom(offset).nextBytes(value);
    return value;
  }

  private static void assertHolds(TestCluster cluster, String topic, int records) throws Exception {
    try (var consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", cluster.dataAddresses(), "auto.offset.reset", "earliest"),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer())) {
      consumer.assign(List.of(new TopicPartition(topic, 0)));
      AtomicInteger read = new AtomicInteger();
      Node.await(
          "the records of " + topic,
          () -> {
            for (var record : consumer.poll(Duration.ofMillis(200))) {
              assertArrayEquals(value(read.getAndIncrement()), record.value());
            }
            return read.get() >= records;
          });
    }
  }

  private static long secondsSince(long nanos) {
    return NANOSECONDS.toSeconds(System.nanoTime() - nanos);
  }

  private static int run(String... command) throws Exception {
    return new ProcessBuilder(command).inheritIO().start().waitFor();
  }
}
