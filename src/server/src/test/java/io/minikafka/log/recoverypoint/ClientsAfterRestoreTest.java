package io.minikafka.log.recoverypoint;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.app.EngineBench;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.client.Consumer;
import io.minikafka.client.ConsumerSettings;
import io.minikafka.client.LogTruncatedException;
import io.minikafka.client.Producer;
import io.minikafka.client.ProducerSettings;
import io.minikafka.client.RebalanceListener;
import io.minikafka.client.ServerAddress;
import io.minikafka.disk.Disk;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.backup.ArchiveSource;
import io.minikafka.log.backup.Restore;
import io.minikafka.log.recoverypoint.restore.BucketRestore;
import io.minikafka.log.recoverypoint.store.CrashedOwner;
import io.minikafka.log.recoverypoint.store.OwnerKey;
import io.minikafka.log.recoverypoint.store.Prefix;
import io.minikafka.suite.Extended;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clients that outlive a restore. Each of two partitions has 3 records in the recovery point and
 * loses 4. Then partition 0 gets more than it has lost, and partition 1 fewer.
 */
@Timeout(180)
@Extended
class ClientsAfterRestoreTest {
  private static final List<TopicPartition> PARTITIONS =
      List.of(new TopicPartition("t", 0), new TopicPartition("t", 1));
  private static final Duration POLL = Duration.ofMillis(20);

  @TempDir Path root;
  private final MemoryBucket bucket = new MemoryBucket();
  private final Deque<AutoCloseable> clients = new ArrayDeque<>();
  private final Map<String, Reader> readers = new LinkedHashMap<>();
  private final Map<String, Set<String>> seen = new TreeMap<>();
  private final List<String> errors = new ArrayList<>();
  private volatile boolean outage;
  private EmbeddedBroker broker;
  private KafkaProducer<byte[], byte[]> producer;

  private interface Reader {
    void poll(Collection<String> values) throws Exception;
  }

  @BeforeEach
  void start() {
    broker =
        EmbeddedBroker.start(
            root.resolve("data"),
            () ->
                bucket
                    .newClient()
                    .hook((_, _) ->
                        outage ? MemoryBucket.Fault.UNAVAILABLE : MemoryBucket.Fault.NONE),
            "bucket.recovery-point-interval-ms",
            "100");
    broker.createTopic("t", 2);
    producer = track(broker.producer("linger.ms", "0"));
  }

  @AfterEach
  void stop() throws Exception {
    while (!clients.isEmpty()) {
      clients.pop().close();
    }
    outage = false;
    broker.close();
  }

  @Test
  void javaAndNativeConsumersSkipNothing() throws Exception {
    Set<String> kept = produce("kept", 3, 3);
    addAssigned("latest");
    addAssigned("none");
    addGroup("classic");
    addGroup("consumer");
    addShareGroup();
    addNative("native", consumer -> consumer.assign(nativePartitions()));
    addNative(
        "native group",
        consumer -> consumer.subscribe(List.of("t"), "native", new RebalanceListener() {}));
    readAll(kept);
    takeLastRecoveryPoint();
    readAll(produce("lost", 4, 4));

    loseTheDiskAndRestore();

    readAll(produce("new", 6, 2));
    assertTrue(
        errors.containsAll(List.of("none t-0@3", "none t-1@3", "native t-0@3", "native t-1@3")),
        errors::toString);
  }

  @Test
  void consumersSkipNothingAfterAnArchiveIsRestoredTwiceWithoutABucket() throws Exception {
    producer.close();
    broker.close();
    Path data = root.resolve("plain");
    broker = EmbeddedBroker.start(data);
    broker.createTopic("t", 2);
    producer = track(broker.producer("linger.ms", "0"));
    addAssigned("latest");
    addNative("native", consumer -> consumer.assign(nativePartitions()));
    readAll(produce("kept", 3, 3));
    byte[] archive = broker.archive();
    readAll(produce("lost", 2, 2));

    for (int i = 1; i <= 2; i++) {
      broker.stop();
      Disk.deleteTree(new LocalDisk(), data);
      Instant now = Instant.parse("2026-12-01T00:0%d:00Z".formatted(i));
      new Restore(new LocalDisk(), data)
          .run(new ArchiveSource(new ByteArrayInputStream(archive), now));
      broker.restart();
      Set<String> added = produce("new" + i, 6 * i, 6 * i);
      readAll(Set.of("new%d-0-%d".formatted(i, 6 * i - 1), "new%d-1-%d".formatted(i, 6 * i - 1)));
      assertTrue(
          seen.values().stream().allMatch(values -> values.containsAll(added)), seen::toString);
    }
  }

  @Test
  void skippedRecordsWithoutLeaderEpochsOrAGapAreFound() throws Exception {
    addAssigned("latest");
    addNative("native", consumer -> consumer.assign(nativePartitions()));
    readAll(produce("kept", 3, 3));
    takeLastRecoveryPoint();
    readAll(produce("lost", 4, 4));
    broker.stopWithoutRecoveryPoint();
    Path data = root.resolve("data");
    Disk.deleteTree(new LocalDisk(), data);
    new BucketRestore(bucket, Runnable::run, System::nanoTime).runIfEmpty(new LocalDisk(), data);
    Files.delete(data.resolve("meta/leader-epochs"));
    broker.restart("storage.offset-gap", "0");
    produce("new", 6, 6);

    readAll(Set.of("new-0-5"));

    assertTrue(
        seen.values().stream().noneMatch(values -> values.contains("new-0-0")), seen::toString);
  }

  @Test
  void producersContinueOrFailAndTransactionsStayWhole() throws Exception {
    var transactional = track(broker.producer("transactional.id", "known"));
    transactional.initTransactions();
    transactional.beginTransaction();
    send(transactional, "committed");
    transactional.commitTransaction();
    transactional.beginTransaction();
    send(transactional, "open at the point");
    send(producer, "idempotent kept");
    Producer nativeProducer = track(Producer.open(ProducerSettings.of(address())));
    send(nativeProducer, "native kept");
    takeLastRecoveryPoint();
    transactional.commitTransaction();
    transactional.beginTransaction();
    send(transactional, "lost half");
    var late = track(broker.producer("transactional.id", "unknown"));
    late.initTransactions();
    late.beginTransaction();
    send(late, "lost half");
    send(producer, "lost");
    send(nativeProducer, "lost");
    Set<Long> oldIds = producerIds();

    loseTheDiskAndRestore();

    Set<Long> restoredIds = producerIds();
    for (var survivor : List.of(transactional, late)) {
      assertThrows(
          KafkaException.class,
          () -> {
            var _ =
                survivor.send(new ProducerRecord<>("t", 1, null, "second half".getBytes(UTF_8)));
            survivor.commitTransaction();
          });
    }
    send(producer, "idempotent new");
    send(nativeProducer, "native new");
    var successor = track(broker.producer("transactional.id", "known"));
    successor.initTransactions();
    successor.beginTransaction();
    send(successor, "successor");
    send(track(broker.producer()), "fresh");
    Set<Long> newIds = producerIds();
    successor.commitTransaction();
    newIds.removeAll(restoredIds);
    assertEquals(2, newIds.size());
    assertTrue(newIds.stream().noneMatch(oldIds::contains));
    for (TopicPartition partition : PARTITIONS) {
      assertEquals(
          List.of(
              "committed",
              "idempotent kept",
              "native kept",
              "idempotent new",
              "native new",
              "successor",
              "fresh"),
          readCommitted(partition));
    }
  }

  @Test
  void consumersThatStartAfterTheRestoreGetNoError() throws Exception {
    Set<String> all = new HashSet<>(produce("kept", 3, 3));
    var transactional = track(broker.producer("transactional.id", "open"));
    transactional.initTransactions();
    transactional.beginTransaction();
    send(transactional, "aborted by the restore");
    takeLastRecoveryPoint();
    loseTheDiskAndRestore();
    // The abort marker after the restored end reaches it as a gap, which has no epoch.
    addNative("native", consumer -> consumer.assign(nativePartitions()));
    addAssigned("none");
    readAll(all);
    all.addAll(produce("new", 2, 2));
    readAll(all);
    broker.restart();

    readAll(produce("later", 1, 1));

    assertEquals(List.of(), errors);
  }

  private void takeLastRecoveryPoint() throws Exception {
    long nowMs = System.currentTimeMillis();
    Prefix prefix = new Prefix(bucket);
    EngineBench.await(() -> {
      try {
        List<OwnerKey> heads = prefix.heads();
        return !heads.isEmpty() && prefix.readHead(heads.getLast()).timeMs() > nowMs;
      } catch (IOException deletedMeanwhile) {
        return false;
      }
    });
    outage = true;
  }

  private void loseTheDiskAndRestore() throws IOException {
    broker.stopWithoutRecoveryPoint();
    Disk.deleteTree(new LocalDisk(), root.resolve("data"));
    outage = false;
    CrashedOwner.skipWait(bucket);
    broker.restart("bucket.restore", "true");
  }

  private Set<String> produce(String prefix, int... counts) throws Exception {
    Set<String> values = new HashSet<>();
    for (int partition = 0; partition < counts.length; partition++) {
      for (int i = 0; i < counts[partition]; i++) {
        String value = "%s-%d-%d".formatted(prefix, partition, i);
        producer.send(new ProducerRecord<>("t", partition, null, value.getBytes(UTF_8))).get();
        values.add(value);
      }
    }
    return values;
  }

  private static void send(KafkaProducer<byte[], byte[]> from, String value) throws Exception {
    for (TopicPartition to : PARTITIONS) {
      from.send(new ProducerRecord<>("t", to.partition(), null, value.getBytes(UTF_8))).get();
    }
  }

  private static void send(Producer from, String value) throws Exception {
    for (TopicPartition to : PARTITIONS) {
      var record = io.minikafka.client.ProducerRecord.of("t", value.getBytes(UTF_8));
      from.send(record.inPartition(to.partition())).get();
    }
  }

  private void readAll(Set<String> values) throws Exception {
    long deadline = System.nanoTime() + Duration.ofSeconds(45).toNanos();
    Set<String> behind = new HashSet<>(readers.keySet());
    while (!behind.isEmpty()) {
      assertTrue(System.nanoTime() < deadline, () -> behind + " skipped records: " + seen);
      for (String name : List.copyOf(behind)) {
        readers.get(name).poll(seen.computeIfAbsent(name, _ -> new HashSet<>()));
        if (seen.get(name).containsAll(values)) {
          behind.remove(name);
        }
      }
      Thread.sleep(5);
    }
  }

  private KafkaConsumer<byte[], byte[]> consumer(String... configs) {
    var consumer = broker.consumer(configs);
    clients.push(() -> consumer.close(CloseOptions.timeout(Duration.ZERO)));
    return consumer;
  }

  private void addAssigned(String reset) {
    var consumer =
        consumer(
            "auto.offset.reset",
            reset,
            "fetch.max.wait.ms",
            "20",
            "isolation.level",
            "read_committed");
    consumer.assign(PARTITIONS);
    consumer.seekToBeginning(PARTITIONS);
    readers.put(
        reset,
        values -> {
          try {
            consumer.poll(POLL).forEach(record -> values.add(new String(record.value(), UTF_8)));
          } catch (LogTruncationException e) {
            e.divergentOffsets()
                .forEach((partition, offset) -> {
                  errors.add("%s %s@%d".formatted(reset, partition, offset.offset()));
                  consumer.seek(partition, offset);
                });
          }
        });
  }

  private void commitLogStart(String group) throws Exception {
    try (var admin = broker.admin()) {
      var start = new OffsetAndMetadata(0);
      admin
          .alterConsumerGroupOffsets(
              group, Map.of(PARTITIONS.get(0), start, PARTITIONS.get(1), start))
          .all()
          .get();
    }
  }

  private void addGroup(String protocol) throws Exception {
    commitLogStart(protocol);
    var consumer =
        consumer(
            "group.id",
            protocol,
            "group.protocol",
            protocol,
            "auto.commit.interval.ms",
            "20",
            "fetch.max.wait.ms",
            "20");
    consumer.subscribe(List.of("t"));
    readers.put(
        protocol,
        values ->
            consumer.poll(POLL).forEach(record -> values.add(new String(record.value(), UTF_8))));
  }

  private void addShareGroup() throws Exception {
    try (var admin = broker.admin()) {
      var earliest =
          new AlterConfigOp(
              new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
      admin
          .incrementalAlterConfigs(
              Map.of(new ConfigResource(ConfigResource.Type.GROUP, "share"), List.of(earliest)))
          .all()
          .get();
    }
    var consumer =
        new KafkaShareConsumer<>(
            broker.clientConfig("group.id", "share", "fetch.max.wait.ms", "20"),
            new StringDeserializer(),
            new StringDeserializer());
    clients.push(() -> consumer.close(Duration.ZERO));
    consumer.subscribe(List.of("t"));
    readers.put(
        "share", values -> consumer.poll(POLL).forEach(record -> values.add(record.value())));
  }

  private void addNative(String name, java.util.function.Consumer<Consumer> setup) {
    Consumer consumer = track(Consumer.open(ConsumerSettings.of(address())));
    setup.accept(consumer);
    readers.put(
        name,
        values -> {
          try {
            consumer
                .poll(POLL)
                .forEach(record ->
                    values.add(UTF_8.decode(record.value().orElseThrow().buffer()).toString()));
          } catch (LogTruncatedException e) {
            errors.add("%s %s@%d".formatted(name, e.partition(), e.validTo()));
          }
        });
  }

  private static List<io.minikafka.TopicPartition> nativePartitions() {
    return IntStream.range(0, 2).mapToObj(i -> new io.minikafka.TopicPartition("t", i)).toList();
  }

  private ServerAddress address() {
    return new ServerAddress("127.0.0.1", broker.port());
  }

  private Set<Long> producerIds() throws Exception {
    try (var admin = broker.admin()) {
      Set<Long> ids = new HashSet<>();
      admin
          .describeProducers(PARTITIONS)
          .partitionResult(PARTITIONS.getFirst())
          .get()
          .activeProducers()
          .forEach(state -> ids.add(state.producerId()));
      return ids;
    }
  }

  private List<String> readCommitted(TopicPartition partition) {
    var consumer =
        consumer(
            "isolation.level",
            "read_committed",
            "auto.offset.reset",
            "earliest",
            "fetch.max.wait.ms",
            "20");
    consumer.assign(List.of(partition));
    List<String> values = new ArrayList<>();
    while (!values.contains("fresh")) {
      consumer.poll(POLL).forEach(record -> values.add(new String(record.value(), UTF_8)));
    }
    return values;
  }

  private <T extends AutoCloseable> T track(T client) {
    clients.push(client);
    return client;
  }
}
