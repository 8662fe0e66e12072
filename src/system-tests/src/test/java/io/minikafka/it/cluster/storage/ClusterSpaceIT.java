package io.minikafka.it.cluster.storage;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.admin.v1.ClusterServiceDescribeResponse;
import io.minikafka.admin.v1.StorageNodeState;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.Operator;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.cluster.TestCluster.Broker;
import io.minikafka.it.cluster.Volume;
import io.minikafka.suite.Chaos;
import io.minikafka.suite.Upgrade;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deleted data leaves the storage nodes' disks, and full disks stop nothing but producers. */
@Chaos
class ClusterSpaceIT {
  private static final long MIB = 1 << 20;
  private static final int RECORD_BYTES = 256 << 10;

  /** Per topic: 32 MiB. */
  private static final int RECORDS = 128;

  @TempDir Path root;
  private final List<Volume> volumes = new ArrayList<>();
  private final List<Broker> brokers = new ArrayList<>();
  private int peakPercent;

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
      operator.run(0, "topic alter expired --config retention.ms=1ms --yes");
      awaitSpaceOfTopics(cluster, 3);
      operator.run(0, "topic alter compacted --config cleanup.policy=compact --yes");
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
    return cluster.storage().stream().mapToLong(ClusterSpaceIT::entryLogBytes).sum();
  }

  private static long entryLogBytes(Node node) {
    return Stream.of(node.dataDir().resolve("ledgers/current").toFile().listFiles())
        .filter(file -> file.getName().endsWith(".log"))
        .mapToLong(File::length)
        .sum();
  }

  /** No snapshot or compaction is due by its interval here; only the lack of space starts them. */
  @Test
  void fullStorageRefusesOnlyProducersAndRecoversAfterADeletion() throws Exception {
    try (TestCluster cluster = new TestCluster(root).patient()) {
      mount(cluster, 3, 320);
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
      operator.run(0, "topic create filler --config segment.bytes=4194304");
      // The leader frees space early only while it is low, so only writes show that it returns.
      // BookKeeper keeps a file until a fifth of it is deleted.
      int most = filled * 3 / 4;
      try (var producer = producer(cluster)) {
        Node.await("a write", () -> trySend(producer, "kept", RECORDS));
        sendAll(producer, "filler", most);
      }
      assertHolds(cluster, "filler", fillTopic(cluster, most));
      assertHolds(cluster, "kept", RECORDS + 1);
    }
  }

  @Test
  void fullStorageRefusesWritesEarlyEnoughToSurviveLeaderCrashesAndALostNode() throws Exception {
    try (TestCluster cluster = new TestCluster(root).patient().smallVolumes()) {
      startOnSmallVolumes(cluster);
      int filled = fill(cluster);
      int before = usedPercentInAll();
      for (int i = 0; i < 4; i++) {
        // Longer than a leader lives here.
        failOver("-Dminikafka.cluster.delete-delay-ms=300000");
        System.out.printf("after a takeover: %s%%%n", usedPercents());
        assertTrue(usedPercentInAll() <= before + 12, before + " then " + usedPercents());
      }

      cluster.storage().getFirst().kill();
      awaitStatus("the loss", status -> status.getUnderReplicated().getLedgerCount() > 0);
      awaitStatus(
          "the repair",
          status ->
              status.hasUnderReplicated() && status.getUnderReplicated().getLedgerCount() == 0);
      System.out.printf("after the repair: %s%%%n", usedPercents());
      assertTrue(peakPercent <= 85, "peak: " + peakPercent);
      failOver();
      // The volume's usage would include 90 MiB that RocksDB and the journal preallocate.
      long withOldCopies = entryLogBytes(cluster.storage().getFirst());
      cluster.storage().getFirst().start();
      awaitStatus(
          "the returned node to delete its old copies",
          _ -> entryLogBytes(cluster.storage().getFirst()) < withOldCopies / 4);
      cluster.storage().getFirst().kill();
      assertServesAndDeletes(cluster, filled);
    }
  }

  @Test
  void largerNodesTakeTheNewData() throws Exception {
    try (TestCluster cluster = new TestCluster(root).patient().smallVolumes()) {
      startOnSmallVolumes(cluster);
      int filled = fill(cluster);
      System.out.printf("three nodes: %s%%, peak %d%%%n", usedPercents(), peakPercent);
      mount(cluster, 2, 512);
      cluster.addStorage().start().awaitOutput(" serves: ");
      cluster.addStorage().start().awaitOutput(" serves: ");
      awaitStatus("more space", status -> status.getUsableBytes() > 64 * MIB);
      int more = fillTopic(cluster, filled) - filled;
      System.out.printf(
          "five nodes: %s%%, peak %d%%, after %d MiB more%n",
          usedPercents(), peakPercent, more / 4);
      assertTrue(more > filled, "only " + more + " more records fit");
      assertTrue(peakPercent <= 85, "peak: " + peakPercent);
      failOver();
      assertHolds(cluster, "kept", RECORDS);
      assertHolds(cluster, "filler", filled + more);
    }
  }

  @Test
  void voterOnAFullVolumeSaysSoAndJoinsOnceTheVolumeHasGrown() throws Exception {
    try (TestCluster cluster = new TestCluster(root).patient().smallVolumes()) {
      startOnSmallVolumes(cluster);
      try (var producer = producer(cluster)) {
        send(producer, "kept", 0);
      }
      brokers.getFirst().node().kill();
      cluster.storage().forEach(Node::kill);

      // The first node loses the election. As the leader, it would exit with ZooKeeper's own error.
      Node full = cluster.storage().getFirst().start();
      Node other = cluster.storage().getLast().start();
      // It waits for the absent voter before it starts ZooKeeper.
      full.awaitOutput("Waiting for ZooKeeper");
      volumes.getFirst().fill();
      full.awaitOutput("The volume of %s is full".formatted(full.dataDir()));
      assertFalse(other.output().contains("is full"), other.output());

      volumes.getFirst().resize(384 * MIB);
      full.awaitOutput(" serves: ");
      brokers.getFirst().node().start().awaitOutput(" serves: ");
      assertHolds(cluster, "kept", 1);
    }
  }

  @Test
  @Upgrade
  void nodesThatTheReleaseHasFilledServeAndDeleteAfterAnUpgrade() throws Exception {
    try (TestCluster cluster = new TestCluster(root).patient().smallVolumes()) {
      cluster.useLauncher(System.getProperty("it.previous.launcher"));
      startOnSmallVolumes(cluster);
      // The release can overfill a volume and crash, so the volumes shrink after it has written.
      for (Volume volume : volumes) {
        volume.resize(1024 * MIB);
      }
      int filled = 3 * RECORDS;
      try (var producer = producer(cluster)) {
        sendAll(producer, "kept", RECORDS);
        cluster.storage().getFirst().kill();
        sendAll(producer, "filler", filled);
      }
      List<Node> survivors = cluster.storage().subList(1, 3);
      long liveBytes = (long) (RECORDS + filled) * RECORD_BYTES;
      Node.await(
          "the deletion of garbage",
          () -> survivors.stream().allMatch(node -> entryLogBytes(node) < liveBytes + 40 * MIB));
      brokers.getFirst().node().kill();
      survivors.forEach(Node::kill);
      // The release turns read-only at 95%.
      for (Volume volume : volumes.subList(1, 3)) {
        volume.resize(volume.usedBytes() * 100 / 96);
      }
      System.out.printf("filled by the release: %s%%%n", usedPercents());

      for (Node node : survivors) {
        node.useLauncher(Node.launcher()).start();
      }
      brokers.getFirst().node().useLauncher(Node.launcher()).start().awaitOutput(" serves: ");
      System.out.printf("after the upgrade: %s%%%n", usedPercents());
      assertFalse(operator().status().getHealthy());
      assertServesAndDeletes(cluster, filled);
    }
  }

  /** One of the three nodes is the one that BookKeeper would have elected as its auditor. */
  @Test
  void theRecoveryDelayHoldsWhicheverNodeIsLost() throws Exception {
    try (TestCluster cluster = new TestCluster(root).patient().bootstrap()) {
      brokers.add(cluster.addBroker("-Dminikafka.cluster.snapshot-interval-ms=1000"));
      brokers.getFirst().node().start().awaitOutput(" serves: ");
      // Each snapshot leaves ledgers behind, so that every node gets some.
      try (var producer = producer(cluster)) {
        operator().run(0, "topic create kept");
        for (int i = 0; i < 10; i++) {
          var snapshotAt = operator().status().getSnapshotAt();
          send(producer, "kept", i);
          awaitStatus("a snapshot", status -> !status.getSnapshotAt().equals(snapshotAt));
        }
      }
      for (Node node : cluster.storage()) {
        node.kill();
        long bytes = bytesOnMissingNode();
        assertTrue(bytes > 0, node + " has no copies");
        // Nothing marks the absence of a repair. It took a session timeout and a few seconds.
        Thread.sleep(TestCluster.PATIENT_SESSION_MS + 20_000);
        assertTrue(bytesOnMissingNode() >= bytes, "the copies of " + node + " were replaced");
        node.start().awaitOutput(" serves: ");
        awaitStatus(
            "its return",
            status ->
                status.hasUnderReplicated() && status.getUnderReplicated().getLedgerCount() == 0);
      }
    }
  }

  /** Not the number of ledgers: an empty log ledger leaves the node at its first write. */
  private long bytesOnMissingNode() throws Exception {
    return awaitStatus(
            "the loss",
            status ->
                status.hasUnderReplicated()
                    && status.getProblemsList().toString().contains("is missing"))
        .getUnderReplicated()
        .getSizeBytes();
  }

  private void mount(TestCluster cluster, int nodes, int mebibytes) throws IOException {
    for (int i = 0; i < nodes; i++) {
      volumes.add(cluster.tmpfs("storage" + (volumes.size() + 1), mebibytes));
    }
  }

  /** The first of {@link #brokers} leads. */
  private void startOnSmallVolumes(TestCluster cluster) throws Exception {
    mount(cluster, 3, 256);
    cluster.bootstrap();
    brokers.addAll(List.of(cluster.addBroker(), cluster.addBroker()));
    brokers.getFirst().node().start().awaitOutput(" serves: ");
    operator().run(0, "topic create kept --config segment.bytes=4194304");
    operator().run(0, "topic create filler --config segment.bytes=4194304");
  }

  private void failOver(String... flags) throws Exception {
    brokers.getLast().node().start(flags).awaitOutput(" stands by: ");
    brokers.getFirst().node().kill();
    Collections.reverse(brokers);
    brokers.getFirst().node().awaitOutput(" serves: ");
  }

  private void assertServesAndDeletes(TestCluster cluster, int filled) throws Exception {
    assertHolds(cluster, "kept", RECORDS);
    assertHolds(cluster, "filler", filled);
    operator().run(0, "topic delete filler --yes");
    awaitStatus("the topic's space", status -> status.getUsableBytes() > 32 * MIB);
    System.out.printf("after the deletion: %s%%%n", usedPercents());
    try (var producer = producer(cluster)) {
      Node.await("a write", () -> trySend(producer, "kept", RECORDS));
    }
    assertHolds(cluster, "kept", RECORDS + 1);
  }

  private Operator operator() {
    return new Operator(brokers.getFirst().adminAddress());
  }

  private ClusterServiceDescribeResponse awaitStatus(
      String what, Predicate<ClusterServiceDescribeResponse> condition) throws Exception {
    return operator()
        .await(
            what,
            status -> {
              var _ = usedPercents();
              return condition.test(status);
            });
  }

  /** Also raises {@link #peakPercent}. */
  private List<Integer> usedPercents() {
    List<Integer> percents = new ArrayList<>();
    for (Volume volume : volumes) {
      try {
        percents.add(volume.usedPercent());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      peakPercent = Math.max(peakPercent, percents.getLast());
    }
    return percents;
  }

  private int usedPercentInAll() {
    return usedPercents().stream().mapToInt(Integer::intValue).sum();
  }

  /**
   * Writes until no garbage is left to make space. Returns the number of records in the filler
   * topic.
   */
  private int fill(TestCluster cluster) throws Exception {
    try (var producer = producer(cluster)) {
      sendAll(producer, "kept", RECORDS);
    }
    int filled = fillTopic(cluster, 0);
    assertTrue(filled > RECORDS, "only " + filled + " records fit");
    return filled;
  }

  /** Returns the filler topic's end offset. */
  private int fillTopic(TestCluster cluster, int endOffset) throws Exception {
    int filled = endOffset;
    try (var producer = producer(cluster)) {
      for (int refusals = 0; refusals < 48; ) {
        var _ = usedPercents();
        if (trySend(producer, "filler", filled)) {
          filled++;
          refusals = 0;
        } else {
          refusals++;
          Thread.sleep(250);
        }
      }
    }
    System.out.printf("full after %d MiB: %s%%%n", (RECORDS + filled) / 4, usedPercents());
    return filled;
  }

  /** Sends the first records of a topic, and waits for space whenever storage is full. */
  private static void sendAll(KafkaProducer<byte[], byte[]> producer, String topic, int count)
      throws Exception {
    for (int i = 0; i < count; i++) {
      int offset = i;
      Node.await(
          "space for record " + offset + " of " + count, () -> trySend(producer, topic, offset));
    }
  }

  /** Returns false if storage is full. */
  private static boolean trySend(KafkaProducer<byte[], byte[]> producer, String topic, int offset)
      throws Exception {
    try {
      send(producer, topic, offset);
      return true;
    } catch (ExecutionException e) {
      assertInstanceOf(KafkaStorageException.class, e.getCause());
      assertTrue(e.getMessage().contains("is full"), e::toString);
      return false;
    }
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
}
