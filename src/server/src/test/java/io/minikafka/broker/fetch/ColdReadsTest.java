package io.minikafka.broker.fetch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.app.EngineBench;
import io.minikafka.broker.api.Feed;
import io.minikafka.broker.logs.Tail;
import io.minikafka.broker.logs.TailStart;
import io.minikafka.broker.offsets.OffsetPlan;
import io.minikafka.broker.offsets.PartitionSelection;
import io.minikafka.broker.offsets.ResetTarget;
import io.minikafka.broker.records.scan.Location;
import io.minikafka.broker.records.scan.Skipped;
import io.minikafka.broker.records.scan.Visibility;
import io.minikafka.broker.records.search.Display;
import io.minikafka.broker.records.search.Search;
import io.minikafka.broker.records.search.SearchPage;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.bucket.MemoryBucket.Fault;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.caller.Caller;
import io.minikafka.cli.importer.ImportRun;
import io.minikafka.cli.importer.ShareWorker;
import io.minikafka.client.Consumer;
import io.minikafka.client.ConsumerSettings;
import io.minikafka.client.Producer;
import io.minikafka.client.ProducerSettings;
import io.minikafka.client.ServerAddress;
import io.minikafka.disk.LocalDisk;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.log.backup.Restore;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.suite.Extended;
import io.minikafka.text.DisplayFormat;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Every kind of reader, on records that are only in the bucket. */
@Timeout(120)
@Extended
class ColdReadsTest {
  private static final Display AS_STORED =
      new Display(DisplayFormat.AUTO, DisplayFormat.AUTO, false);
  private static final int RECORDS = 60;
  private static final long HOUR_MS = 3_600_000;
  private static final long FIRST_MS = 1_700_000_000_000L;

  /** Written in transactions of five records, of which every third is aborted. */
  private static final TopicPartition KAFKA = new TopicPartition("kafka", 0);

  private static final TopicPartition NATIVE = new TopicPartition("native", 0);
  private static final TopicPartition LOCAL = new TopicPartition("local", 0);

  private static final List<String> ALL =
      IntStream.range(0, RECORDS).mapToObj(ColdReadsTest::value).toList();
  private static final List<String> COMMITTED =
      IntStream.range(0, RECORDS)
          .filter(i -> i / 5 % 3 != 1)
          .mapToObj(ColdReadsTest::value)
          .toList();

  @TempDir static Path directory;
  private static final MemoryBucket BUCKET = new MemoryBucket();
  private static volatile Supplier<Fault> reads = () -> Fault.NONE;
  private static EmbeddedBroker broker;
  private static Admin admin;

  private final CompletableFuture<Void> stallEnded = new CompletableFuture<>();

  private static String value(int number) {
    return "%0300d".formatted(number);
  }

  @BeforeAll
  static void write() throws Exception {
    // With one worker, anything that waits for the bucket there would stop the producers.
    broker =
        EmbeddedBroker.start(
            directory.resolve("data"),
            () ->
                BUCKET
                    .newClient()
                    .hook((operation, key) -> isRead(operation, key) ? reads.get() : Fault.NONE),
            "storage.workers",
            "1");
    admin = broker.admin();
    broker.createTopic("kafka", 1, "segment.bytes", "4096", "remote.storage.enable", "true");
    broker.createTopic("native", 1, "segment.bytes", "4096");
    broker.createTopic("local", 1, "segment.bytes", "4096", "remote.storage.enable", "false");
    try (var producer = broker.producer("transactional.id", "t")) {
      producer.initTransactions();
      for (int from = 0; from < RECORDS; from += 5) {
        producer.beginTransaction();
        for (int i = from; i < from + 5; i++) {
          var _ =
              producer.send(
                  new ProducerRecord<>(
                      "kafka", 0, FIRST_MS + i * 1000L, null, value(i).getBytes(UTF_8)));
        }
        producer.flush();
        if (from / 5 % 3 == 1) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
        }
      }
    }
    try (var producer = Producer.open(ProducerSettings.of(address()))) {
      for (int i = 0; i < RECORDS; i++) {
        var record = io.minikafka.client.ProducerRecord.of("native", value(i).getBytes(UTF_8));
        producer.send(record.at(FIRST_MS + i * HOUR_MS)).get();
      }
    }
    EngineBench.await(() -> isOffloaded("kafka") && isOffloaded("native"));
  }

  private static boolean isOffloaded(String topic) {
    var page = done(broker.controls().logs().segments(topic, 0, 100, 0).join());
    return page.segments().stream().allMatch(segment -> segment.remote() || segment.active());
  }

  @BeforeEach
  void emptyTheCache() {
    broker.restart();
  }

  @AfterEach
  void endTheOutage() {
    stallEnded.complete(null);
    failReads(Fault.NONE);
  }

  @AfterAll
  static void stop() {
    admin.close(Duration.ZERO);
    broker.close();
  }

  private static void failReads(Fault fault) {
    reads = () -> fault;
  }

  private static boolean isRead(Operation operation, String key) {
    return operation == Operation.GET && key.startsWith("data/");
  }

  private static ServerAddress address() {
    return ServerAddress.parse(broker.address());
  }

  private static <T> T done(Result<T> result) {
    if (result instanceof Result.Done<T>(T value)) {
      return value;
    }
    throw new AssertionError(result);
  }

  private static BrokerError error(Result<?> result) {
    return assertInstanceOf(Result.Refused.class, result).refusal().error();
  }

  private static <T> List<T> drain(Result<Feed<T>> opened) {
    Feed<T> feed = done(opened);
    List<T> items = new ArrayList<>();
    for (Optional<T> item = done(feed.next().join());
        item.isPresent();
        item = done(feed.next().join())) {
      items.add(item.get());
    }
    feed.close();
    return items;
  }

  private static KafkaConsumer<byte[], byte[]> consumer(
      EmbeddedBroker from, TopicPartition partition) {
    var consumer =
        from.consumer(
            "isolation.level",
            "read_committed",
            "auto.offset.reset",
            "none",
            "fetch.max.wait.ms",
            "50");
    consumer.assign(List.of(partition));
    consumer.seek(partition, 0);
    return consumer;
  }

  private static List<String> poll(KafkaConsumer<byte[], byte[]> consumer, int count) {
    List<String> values = new ArrayList<>();
    while (values.size() < count) {
      consumer
          .poll(Duration.ofMillis(50))
          .forEach(record -> values.add(new String(record.value(), UTF_8)));
    }
    return values;
  }

  private static List<String> poll(Consumer consumer, int count) {
    List<String> values = new ArrayList<>();
    while (values.size() < count) {
      for (var record : consumer.poll(Duration.ofMillis(50))) {
        values.add(new String(record.value().orElseThrow().toArray(), UTF_8));
      }
    }
    return values;
  }

  private static Consumer nativeConsumer(String... topics) {
    Consumer consumer = Consumer.open(ConsumerSettings.of(address()));
    var partitions =
        List.of(topics).stream().map(topic -> new io.minikafka.TopicPartition(topic, 0)).toList();
    consumer.assign(partitions);
    partitions.forEach(partition -> consumer.seek(partition, 0));
    return consumer;
  }

  private static long offset(TopicPartition partition, OffsetSpec spec) throws Exception {
    return admin.listOffsets(Map.of(partition, spec)).partitionResult(partition).get().offset();
  }

  private static FetchResponseData.PartitionData fetch(int maxWaitMs) throws Exception {
    var request =
        new DataRequests("native", Uuid.ZERO_UUID).fetch(0).setMaxWaitMs(maxWaitMs).setMinBytes(1);
    try (KafkaWire wire = new KafkaWire(broker.port())) {
      FetchResponseData response = wire.call(request, 12);
      return response.responses().getFirst().partitions().getFirst();
    }
  }

  private static Result<OffsetPlan> planReset() {
    return broker
        .controls()
        .resets()
        .plan(
            Access.UNRESTRICTED,
            "g",
            List.of(new PartitionSelection("native", List.of())),
            new ResetTarget.Time((FIRST_MS + 7 * HOUR_MS) / 1000, 0))
        .join();
  }

  private static List<SearchPage> search() {
    var none = OptionalLong.empty();
    return drain(
        broker
            .controls()
            .records()
            .search(
                Caller.BROKER,
                new Search(
                    "native",
                    List.of(),
                    none,
                    none,
                    new Search.Conditions(
                        OptionalLong.of(FIRST_MS + 7 * HOUR_MS),
                        none,
                        Optional.empty(),
                        Optional.empty(),
                        List.of(),
                        Optional.empty(),
                        Optional.empty()),
                    Search.Order.ANY,
                    false,
                    new Visibility(false, false),
                    new Search.Limits(1000, Long.MAX_VALUE, Duration.ofMinutes(1).toNanos(), 100),
                    AS_STORED,
                    List.of())));
  }

  @Test
  void consumersGetTheCommittedRecords() throws Exception {
    // It would outlast the test unless the download woke it.
    assertTrue(fetch(600_000).records().sizeInBytes() > 0);
    try (var kafka = consumer(broker, KAFKA);
        var own = nativeConsumer("kafka");
        var plain = nativeConsumer("native")) {
      assertEquals(COMMITTED, poll(kafka, COMMITTED.size()));
      assertEquals(COMMITTED, poll(own, COMMITTED.size()));
      assertEquals(ALL, poll(plain, RECORDS));
    }
  }

  @Test
  void lookupsAndSearchesFindRemoteRecords() throws Exception {
    long localStart = offset(NATIVE, OffsetSpec.earliestLocal());
    assertTrue(localStart > RECORDS / 2 && localStart < RECORDS);
    assertEquals(0, offset(NATIVE, OffsetSpec.earliest()));
    assertEquals(localStart - 1, offset(NATIVE, OffsetSpec.latestTiered()));
    assertEquals(localStart, offset(NATIVE, OffsetSpec.earliestPendingUpload()));
    assertEquals(0, offset(LOCAL, OffsetSpec.earliestLocal()));
    assertEquals(-1, offset(LOCAL, OffsetSpec.latestTiered()));
    assertEquals(-1, offset(LOCAL, OffsetSpec.earliestPendingUpload()));
    assertEquals(3, offset(KAFKA, OffsetSpec.forTimestamp(FIRST_MS + 3000)));

    assertEquals(OptionalLong.of(7), done(planReset()).partitions().getFirst().newOffset());
    assertEquals(RECORDS - 7, search().stream().mapToInt(page -> page.records().size()).sum());

    var topic = new ConfigResource(ConfigResource.Type.TOPIC, "native");
    var config = admin.describeConfigs(List.of(topic)).all().get().get(topic);
    assertEquals("true", config.get("remote.storage.enable").value());
  }

  @Test
  void shareGroupStartsAtItsTimeAlthoughALookupFails() throws Exception {
    long ageMs = System.currentTimeMillis() - FIRST_MS - HOUR_MS / 2;
    startAt("workers", "by_duration:" + Duration.ofMillis(ageMs));
    AtomicInteger requests = new AtomicInteger();
    reads = () -> requests.incrementAndGet() == 1 ? Fault.UNAVAILABLE : Fault.NONE;

    List<ConsumerRecord<byte[], byte[]>> records =
        ShareWorker.accept(broker.address(), "workers", "native", all -> all.size() == RECORDS - 1);

    assertEquals(
        ALL.subList(1, RECORDS),
        records.stream().map(record -> new String(record.value(), UTF_8)).toList());
    records.forEach(record -> assertEquals(Optional.of((short) 1), record.deliveryCount()));
  }

  private static void startAt(String group, String where) throws Exception {
    var reset =
        new AlterConfigOp(
            new ConfigEntry("share.auto.offset.reset", where), AlterConfigOp.OpType.SET);
    admin
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), List.of(reset)))
        .all()
        .get();
  }

  @Test
  void shareGroupServesOtherPartitionsDuringADownload() throws Exception {
    broker.createTopic("mixed", 2, "segment.bytes", "1024");
    try (var producer = broker.producer("linger.ms", "0")) {
      // More than one fetch acquires.
      for (int i = 0; i < 600; i++) {
        var _ = producer.send(new ProducerRecord<>("mixed", 0, null, new byte[8]));
      }
      producer.flush();
      producer.send(new ProducerRecord<>("mixed", 0, null, new byte[1024])).get();
    }
    EngineBench.await(() -> isOffloaded("mixed"));
    broker.restart();
    startAt("mixed", "earliest");
    CompletableFuture<Void> stalled = new CompletableFuture<>();
    reads =
        () -> {
          stalled.complete(null);
          stallEnded.join();
          return Fault.NONE;
        };

    try (var producer = broker.producer()) {
      var _ =
          stalled.thenRunAsync(() -> {
            var _ = producer.send(new ProducerRecord<>("mixed", 1, null, new byte[1]));
          });
      var records =
          ShareWorker.accept(
              broker.address(),
              "mixed",
              "mixed",
              all -> {
                stallEnded.complete(null);
                return all.size() == 602;
              });
      assertEquals(1, records.getFirst().partition());
      records.forEach(record -> assertEquals(Optional.of((short) 1), record.deliveryCount()));
    }
  }

  @Test
  void stalledAndFailingBucketAffectsOnlyColdReads() throws Exception {
    admin.alterConsumerGroupOffsets("late", Map.of(NATIVE, new OffsetAndMetadata(3))).all().get();
    AtomicInteger stalled = new AtomicInteger();
    reads =
        () -> {
          stalled.incrementAndGet();
          stallEnded.join();
          return Fault.UNAVAILABLE;
        };
    var reset = CompletableFuture.supplyAsync(ColdReadsTest::planReset);
    EngineBench.await(() -> stalled.get() > 0);

    try (var producer = broker.producer("linger.ms", "0");
        var kafka = consumer(broker, KAFKA);
        var own = nativeConsumer("native", "local")) {
      kafka.assign(List.of(KAFKA, LOCAL));
      kafka.seek(LOCAL, 0);
      for (int i = 0; i < 24; i++) {
        if (i == 20) {
          assertFalse(reset.isDone());
          assertEquals(0, fetch(0).records().sizeInBytes());
          var lag = done(broker.controls().groups().describe("late").join()).lag();
          assertTrue(lag.partitions().getFirst().lagMs().isPresent());
          stallEnded.complete(null);
          EngineBench.await(() -> fetch(10).errorCode() == Errors.KAFKA_STORAGE_ERROR.code());
        }
        producer.send(new ProducerRecord<>("local", value(i).getBytes(UTF_8))).get();
        assertEquals(List.of(value(i)), poll(kafka, 1));
        assertEquals(List.of(value(i)), poll(own, 1));
      }

      var controls = broker.controls();
      assertEquals(BrokerError.BUCKET_UNAVAILABLE, error(reset.get()));
      var tail =
          done(
              controls
                  .logs()
                  .tail(Caller.BROKER, "native", 0, new Tail(new TailStart.At(0), false, 1, 1)));
      assertEquals(BrokerError.BUCKET_UNAVAILABLE, error(tail.next().join()));
      var read =
          done(controls.records().read(Caller.BROKER, new Location("native", 0, 1), AS_STORED));
      assertEquals(BrokerError.BUCKET_UNAVAILABLE, error(read.next().join()));
      long localStart = offset(NATIVE, OffsetSpec.earliestLocal());
      List<SearchPage> pages = search();
      Skipped skipped =
          pages.stream().flatMap(page -> page.skipped().stream()).findFirst().orElseThrow();
      assertEquals(List.of(0L, localStart), List.of(skipped.from(), skipped.to()));
      assertEquals(
          RECORDS - localStart, pages.stream().mapToLong(page -> page.records().size()).sum());

      // The lookup fails, and the client repeats it.
      int before = stalled.get();
      own.seekToTime(new io.minikafka.TopicPartition("native", 0), FIRST_MS);
      EngineBench.await(
          () -> own.poll(Duration.ofMillis(50)).isEmpty() && stalled.get() > before + 3);

      failReads(Fault.NONE);
      assertEquals(COMMITTED, poll(kafka, COMMITTED.size()));
      assertEquals(ALL, poll(own, RECORDS));
    }
  }

  @Test
  void backupAndImportCarryRemoteRecordsToABrokerWithoutABucket() throws Exception {
    var archive = new ByteArrayOutputStream();
    drain(broker.controls().logs().backup(Caller.BROKER))
        .forEach(chunk -> archive.writeBytes(chunk.data().array()));
    Path restored = directory.resolve("restored");
    new Restore(new LocalDisk(), restored).run(new ByteArrayInputStream(archive.toByteArray()));
    try (var copy = EmbeddedBroker.start(restored);
        var consumer = consumer(copy, KAFKA)) {
      assertEquals(COMMITTED, poll(consumer, COMMITTED.size()));
    }

    broker.restart();
    try (var target = EmbeddedBroker.start(directory.resolve("target"))) {
      String[] topics = {"--pattern", "kafka|native"};
      new ImportRun(broker.address(), target.address(), topics)
          .expect(0, "remote.storage.enable is not copied");
      broker.restart();
      new ImportRun(broker.address(), target.address(), topics[0], topics[1], "--verify").expect(0);
    }
  }
}
