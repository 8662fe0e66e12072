package io.minikafka.app;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.minikafka.FreePorts;
import io.minikafka.app.cluster.TakeoverCheck;
import io.minikafka.app.kafkaenv.KafkaEnv;
import io.minikafka.app.process.NodeThreads;
import io.minikafka.broker.BucketStatus;
import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.caller.Caller;
import io.minikafka.cluster.LedgerReplica;
import io.minikafka.cluster.Replica;
import io.minikafka.cluster.ReplicaSettings;
import io.minikafka.cluster.ledger.MemoryStorage;
import io.minikafka.directory.FormatGate;
import io.minikafka.directory.FormatVersion;
import io.minikafka.directory.StoredFormat;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.LocalDisk;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.suite.Extended;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whole engines with their threads and Kafka clients, on ledgers in memory. */
@Timeout(120)
@Extended
class EngineFailoverTest {
  private static final Logger KAFKA_LOG = Logger.getLogger("org.apache.kafka");
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);

  /** Includes the reserve file of 1 MiB, which is never evicted. */
  private static final long CACHE_BYTES = 1_500_000;

  private final MemoryStorage storage = new MemoryStorage();
  private final Vertx vertx = Vertx.vertx();
  private final List<Node> nodes = new ArrayList<>();
  private final int port = FreePorts.next();
  private final int innerPort = FreePorts.next();

  private Optional<Supplier<Bucket>> bucket = Optional.empty();

  @TempDir Path temporary;

  private final class Node {
    final Path data = temporary.resolve("broker" + nodes.size());
    final MemoryStorage.Client client = storage.connect();
    final List<String> fatal = new CopyOnWriteArrayList<>();
    final NodeThreads threads = new NodeThreads(1, 1, UnaryOperator.identity());
    final Replica replica;
    Engine engine;
    FormatGate formats = FormatGate.OPEN;

    Node() throws IOException {
      nodes.add(this);
      replica =
          LedgerReplica.open(
              new ReplicaSettings(data, CACHE_BYTES, 100_000, 5_000_000, 60_000, 60_000, 16 << 20),
              new Replica.Dependencies(
                  client,
                  client,
                  new LocalDisk(),
                  InstantSource.system(),
                  threads.timers(),
                  threads.worker(),
                  fatal::add));
    }

    Node serve(Disk disk) {
      engine =
          new Engine(
              TestSettings.of(
                  data,
                  "port",
                  "" + port,
                  "cluster.peers",
                  "127.0.0.1",
                  "shutdown.delay-ms",
                  "0",
                  "storage.workers",
                  "1",
                  "listeners",
                  "INNER://:" + innerPort,
                  "bucket.url",
                  bucket.isPresent() ? "s3://memory/test" : "",
                  "bucket.recovery-point-interval-ms",
                  "200"),
              new Assembly.Dependencies(
                  "test",
                  vertx,
                  disk,
                  new SimpleMeterRegistry(),
                  List.of(),
                  _ -> false,
                  Optional.empty(),
                  KafkaEnv.NONE,
                  bucket.map(Supplier::get),
                  InstantSource.system(),
                  UnaryOperator.identity()),
              fatal::add);
      assertTrue(engine.start(() -> Optional.of(disk), () -> true, formats));
      return this;
    }

    BucketStatus bucketStatus() {
      return engine.controls().orElseThrow().bucket().orElseThrow().status();
    }

    /** Fences the old leader before it stops, so that it cannot shut down cleanly. */
    Node depose(Node old) throws IOException {
      Disk disk = replica.takeOver();
      old.client.releaseAppends();
      old.engine.stop();
      assertFalse(old.engine.hasEndedClean());
      return serve(disk);
    }

    void stop() throws IOException {
      if (engine != null) {
        engine.stop();
      }
      replica.close();
      threads.close();
    }
  }

  @BeforeEach
  void quietClients() {
    KAFKA_LOG.setLevel(Level.SEVERE);
  }

  @AfterEach
  void stopAll() throws IOException {
    for (Node node : nodes) {
      node.client.releaseAppends();
      node.stop();
    }
    vertx.close().toCompletionStage().toCompletableFuture().join();
  }

  private Node leadWithTopic(Map<String, String> configs) throws Exception {
    Node first = new Node();
    first.serve(first.replica.takeOver());
    try (Admin admin = Admin.create(config())) {
      admin.createTopics(List.of(new NewTopic("t", 1, (short) 1).configs(configs))).all().get();
    }
    return first;
  }

  @Test
  void anIdempotentProducerContinuesAndANewBrokerServesTenTimesItsCache() throws Exception {
    Node first = leadWithTopic(Map.of("flush.policy", "none"));
    List<String> values = IntStream.range(0, 1600).mapToObj("%-10000d"::formatted).toList();
    try (var producer = producer("linger.ms", "0");
        Admin admin = Admin.create(config())) {
      send(producer, values.subList(0, 1300)).get();
      admin.alterConsumerGroupOffsets("g", Map.of(PARTITION, new OffsetAndMetadata(7))).all().get();
      EngineBench.await(() -> first.replica.status().cachedBytes() <= CACHE_BYTES);
      EngineBench.await(() -> first.replica.status().snapshotTimeMs() > 0);
      Future<?> last = send(producer, values.subList(1300, 1600));
      Node second = new Node().depose(first);
      last.get();
      assertEquals(values, consume());
      assertEquals(
          7,
          admin
              .listConsumerGroupOffsets("g")
              .partitionsToOffsetAndMetadata()
              .get()
              .get(PARTITION)
              .offset());
      assertTrue(second.replica.status().storedBytes() > 10 * CACHE_BYTES);
      EngineBench.await(() -> second.replica.status().cachedBytes() <= CACHE_BYTES);
      assertEquals(List.of(), second.fatal);
    }
  }

  @Test
  void aSuccessorTakesOverWithoutTheBucketAndThenOwnsIt() throws Exception {
    var objects = new MemoryBucket();
    bucket = Optional.of(objects::newClient);
    Node first = leadWithTopic(Map.of("segment.bytes", "30000"));
    List<String> values = IntStream.range(0, 30).mapToObj("%-10000d"::formatted).toList();
    try (var producer = producer("linger.ms", "0")) {
      send(producer, values).get();
    }
    EngineBench.await(() -> first.bucketStatus().offload().remoteBytes() > 0);
    MemoryBucket client = objects.newClient().always(MemoryBucket.Fault.UNAVAILABLE);
    bucket = Optional.of(() -> client);

    Node second = new Node().depose(first);

    EngineBench.await(() -> second.bucketStatus().recoveryPoint().failures() > 0);
    assertTrue(second.bucketStatus().offload().remoteBytes() > 0);
    client.always(MemoryBucket.Fault.NONE);
    EngineBench.await(() -> second.bucketStatus().problems().isEmpty());
    assertEquals(values, consume());
    assertEquals(List.of(), second.fatal);
  }

  @Test
  void segmentsAreOffloadedBeforeEveryBrokerCanReadTheLatestFormat() throws Exception {
    bucket = Optional.of(new MemoryBucket()::newClient);
    Node leader = new Node();
    leader.formats =
        (_, version) -> {
          if (version > FormatVersion.BASELINE) {
            throw new IOException("upgrade the broker b:8080");
          }
        };
    leader.serve(leader.replica.takeOver());
    try (Admin admin = Admin.create(config());
        var producer = producer("linger.ms", "0")) {
      var topic = new NewTopic("t", 1, (short) 1).configs(Map.of("segment.bytes", "30000"));
      admin.createTopics(List.of(topic)).all().get();
      send(producer, Collections.nCopies(10, "x".repeat(10_000))).get();
    }

    EngineBench.await(() -> leader.bucketStatus().offload().remoteBytes() > 0);
  }

  @Test
  void aStalledReadOfEvictedDataDelaysNeitherProducersNorTailingConsumers() throws Exception {
    Node leader = leadWithTopic(Map.of());
    try (var producer = producer("linger.ms", "0")) {
      send(producer, Collections.nCopies(300, "x".repeat(10_000))).get();
    }
    EngineBench.await(() -> leader.replica.status().cachedBytes() <= CACHE_BYTES);
    Semaphore storageNode = new Semaphore(0);
    leader.client.observe(
        step -> storageNode.acquireUninterruptibly(step.equals("before read") ? 1 : 0));
    var behind = CompletableFuture.supplyAsync(() -> consume(0, 301), Thread.ofPlatform()::start);
    try (var producer = producer("compression.type", "gzip")) {
      EngineBench.await(storageNode::hasQueuedThreads);

      try {
        send(producer, List.of("new")).get(20, TimeUnit.SECONDS);
        assertEquals(List.of("new"), consume(300, 1));
      } finally {
        storageNode.release(1_000_000);
      }
    }
    assertEquals(301, behind.get().size());
  }

  @Test
  void aClientOfASecondListenerFollowsTheNewLeader() throws Exception {
    Node first = leadWithTopic(Map.of());
    try (var producer = producer("bootstrap.servers", "127.0.0.1:" + innerPort)) {
      send(producer, List.of("before")).get();
      new Node().depose(first);
      send(producer, List.of("after")).get();
      assertEquals(innerPort, producer.partitionsFor("t").getFirst().leader().port());
    }
    assertEquals(List.of("before", "after"), consume());
  }

  @Test
  void acksOneWaitsForTheStorageNodesAndUnconfirmedRecordsAreInvisible() throws Exception {
    Node first = leadWithTopic(Map.of("flush.policy", "none"));
    try (var producer = producer("acks", "1", "retries", "0")) {
      send(producer, List.of("confirmed")).get();
      long position = first.replica.status().position();
      first.client.holdAppends();
      Future<?> unconfirmed = send(producer, List.of("x".repeat(10_000)));
      EngineBench.await(() -> first.replica.status().queuedBytes() > 10_000);
      assertEquals(List.of("confirmed"), consume());
      assertTrue(first.replica.status().position() < position + 10_000);
      new Node().depose(first);
      assertThrows(Exception.class, unconfirmed::get);
    }
    assertEquals(List.of("confirmed"), consume());
  }

  @Test
  void aTransactionSpansAFailoverAndAHandover() throws Exception {
    Node first = leadWithTopic(Map.of());
    try (var producer = producer("transactional.id", "x")) {
      producer.initTransactions();
      producer.beginTransaction();
      send(producer, List.of("aborted")).get();
      producer.abortTransaction();
      producer.beginTransaction();
      send(producer, List.of("a")).get();
      Node second = new Node().depose(first);
      send(producer, List.of("b")).get();
      Node third = new Node();
      third.replica.catchUp();
      second.stop();
      assertTrue(second.engine.hasEndedClean());
      assertEquals(List.of(), second.fatal);
      third.serve(third.replica.takeOver());
      producer.commitTransaction();
      assertEquals(List.of("a", "b"), consume(0, 2));
    }
  }

  @Test
  void finalizingIsRefusedUntilEveryBrokerCanReadTheLatestFormat() throws Exception {
    Map<StoredFormat, Integer> readable =
        new ConcurrentHashMap<>(Map.of(StoredFormat.DIRECTORY, 6, StoredFormat.CATALOG, 6));
    Node leader = new Node();
    leader.formats =
        (format, version) -> {
          if (version > readable.get(format)) {
            throw new IOException("no " + format.text() + " " + version);
          }
        };
    leader.serve(leader.replica.takeOver());
    List<NewTopic> topic =
        List.of(
            new NewTopic("t", 1, (short) 1)
                .configs(Map.of("cleanup.policy", "", "message.timestamp.type", "LogAppendTime")));
    try (Admin admin = Admin.create(config("retries", "0"))) {
      admin.createTopics(topic).all().get();
    }

    var upgrade = leader.engine.controls().orElseThrow().upgrade();
    for (boolean dryRun : List.of(true, false)) {
      assertEquals(
          Result.refused(BrokerError.NOT_POSSIBLE, "no directory " + FormatVersion.LATEST),
          upgrade.finalizeUpgrade(Caller.BROKER, dryRun).join());
    }
    readable.put(StoredFormat.DIRECTORY, FormatVersion.LATEST);
    assertEquals(
        6, EmbeddedBroker.value(upgrade.finalizeUpgrade(Caller.BROKER, false).join()).format());
    assertTrue(EmbeddedBroker.value(upgrade.status().join()).isFinalized());
    assertEquals(List.of(), leader.fatal);
  }

  @ParameterizedTest
  @CsvSource({"meta/format, MKM1, directory", "meta/topics, MKT1, catalog"})
  void aStandbyNoticesAFormatThatItCannotRead(String file, String magic, String format)
      throws Exception {
    Node first = leadWithTopic(Map.of("message.timestamp.type", "LogAppendTime"));
    first.stop();
    Node newer = new Node();
    Disk disk = newer.replica.takeOver();
    assertEquals(Optional.empty(), TakeoverCheck.formatError(newer.replica));
    int at = ISO_8859_1.decode(newer.replica.peek(file, 64)).toString().indexOf(magic);
    try (DiskFile out = disk.open(newer.data.resolve(file), Disk.Mode.WRITE)) {
      out.write(ByteBuffer.wrap(new byte[] {99}), at + magic.length());
    }
    newer.stop();

    Node standby = new Node();
    while (!standby.replica.catchUp()) {}
    String error = TakeoverCheck.formatError(standby.replica).orElseThrow();
    assertTrue(error.contains(format + " format 99"), error);
  }

  private Map<String, Object> config(String... pairs) {
    Map<String, Object> all = new HashMap<>(Map.of("bootstrap.servers", "127.0.0.1:" + port));
    for (int i = 0; i < pairs.length; i += 2) {
      all.put(pairs[i], pairs[i + 1]);
    }
    return all;
  }

  private KafkaProducer<String, String> producer(String... pairs) {
    return new KafkaProducer<>(config(pairs), new StringSerializer(), new StringSerializer());
  }

  private static Future<?> send(KafkaProducer<String, String> producer, List<String> values) {
    return values.stream().map(v -> producer.send(new ProducerRecord<>("t", v))).toList().getLast();
  }

  private List<String> consume() {
    return consume(0, 0);
  }

  /** Reads the committed records to the end, and on until there are {@code atLeast}. */
  private List<String> consume(long from, int atLeast) {
    try (var consumer =
        new KafkaConsumer<>(
            config("isolation.level", "read_committed", "fetch.max.wait.ms", "20"),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.assign(Set.of(PARTITION));
      consumer.seek(PARTITION, from);
      long end = consumer.endOffsets(Set.of(PARTITION)).get(PARTITION);
      List<String> values = new ArrayList<>();
      while (consumer.position(PARTITION) < end || values.size() < atLeast) {
        consumer.poll(Duration.ofMillis(50)).forEach(record -> values.add(record.value()));
      }
      return values;
    }
  }
}
