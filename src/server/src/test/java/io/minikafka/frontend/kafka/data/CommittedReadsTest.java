package io.minikafka.frontend.kafka.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.app.EngineBench;
import io.minikafka.broker.api.Feed;
import io.minikafka.broker.logs.Tail;
import io.minikafka.broker.logs.TailStart;
import io.minikafka.broker.records.scan.TailItem;
import io.minikafka.caller.Caller;
import io.minikafka.codec.Bytes;
import io.minikafka.disk.LocalDisk;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.kafkabatch.NativeCall;
import io.minikafka.kafkabatch.NativeReader;
import io.minikafka.log.backup.ArchiveReader;
import io.minikafka.log.backup.Restore;
import io.minikafka.protocol.Fetch;
import io.minikafka.record.RecordReader;
import io.minikafka.record.RecordView;
import io.minikafka.result.Result;
import io.minikafka.suite.Extended;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.message.FetchResponseData;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What consumers and operators see of a log with transactions. */
@Timeout(120)
@Extended
class CommittedReadsTest {
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);
  private static final List<String> COMMITTED = List.of("3:=yes", "4:=yes");

  @TempDir Path directory;
  private EmbeddedBroker broker;
  private DataRequests topic;
  private KafkaProducer<byte[], byte[]> producer;

  /** Offsets 0-2 are aborted, 3-5 committed, 6-8 aborted, and 9-10 open. */
  @BeforeEach
  void start() {
    broker = EmbeddedBroker.start(directory);
    topic = new DataRequests("t", KafkaBroker.uuid(broker.createTopic("t", 1)));
    producer =
        broker.producer(
            "transactional.id", "id", "transaction.timeout.ms", "600000", "retry.backoff.ms", "5");
    producer.initTransactions();
    begin("no");
    producer.abortTransaction();
    begin("yes");
    producer.commitTransaction();
    begin("no");
    producer.abortTransaction();
    begin("open");
  }

  @AfterEach
  void stop() {
    producer.close(Duration.ZERO);
    broker.close();
  }

  @Test
  void kafkaConsumersReachTheEndOfTheirIsolationLevel() {
    assertEquals(COMMITTED, consume("read_committed", 0, 1 << 20, 9));
    assertEquals(COMMITTED, consume("read_committed", 1, 1, 9));
    assertEquals(List.of("7:=no", "9:=open", "10:=open"), consume("read_uncommitted", 7, 1, 11));
  }

  @Test
  void nativeConsumersAndTailSeeOnlyCommittedRecords() throws Exception {
    URL jar = Path.of("src/test-data/released/minikafka-client.jar").toUri().toURL();
    URL tests = NativeReader.class.getProtectionDomain().getCodeSource().getLocation();
    try (var released =
        new URLClassLoader(new URL[] {jar, tests}, ClassLoader.getPlatformClassLoader())) {
      var read =
          released
              .loadClass(NativeReader.class.getName())
              .getMethod("read", String.class, String.class, long.class, int.class);
      for (int maxBytes : List.of(140, 1 << 20)) {
        for (long from : List.of(0L, 1L, 5L)) {
          List<String> expected = from < 3 ? COMMITTED : List.of();
          assertEquals(expected, read.invoke(null, broker.address(), "t", from, maxBytes));
          assertEquals(expected, NativeReader.read(broker.address(), "t", from, maxBytes));
        }
      }
    }
    assertEquals(List.of(3L, 4L), tail(new TailStart.At(0)));
    assertEquals(List.of(4L), tail(new TailStart.Newest(1)));
  }

  @Test
  void version0EndsWithTheLastCommittedRecord() throws IOException {
    var request = new Fetch.RequestV0(0, List.of(new Fetch.PartitionV0("t", 0, 0, 1 << 20)));
    Fetch.AnswerV0 response =
        NativeCall.send(broker.port(), Fetch.V0, request).answers().getFirst();
    RecordReader reader = new RecordReader(((Bytes) response.records()).buffer(), 0, true);
    assertEquals(
        List.of(3L, 4L),
        Stream.generate(reader::next)
            .takeWhile(one -> one != null)
            .map(RecordView::offset)
            .toList());
    assertEquals(5, response.logEnd());
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 0})
  void aCommitCompletesAParkedFetch(int sessionEpoch) throws Exception {
    try (KafkaWire wire = new KafkaWire(broker.port())) {
      wire.send(
          topic
              .fetch(9)
              .setIsolationLevel((byte) 1)
              .setSessionEpoch(sessionEpoch)
              .setMinBytes(1)
              .setMaxWaitMs(600_000),
          12);
      broker.awaitGauge("minikafka.parked.fetches", 1);
      producer.commitTransaction();
      FetchResponseData response = wire.receive();
      assertEquals(12, DataRequests.fetched(response, 0).lastStableOffset());
      assertTrue(DataRequests.fetched(response, 0).records().sizeInBytes() > 0);
    }
  }

  @Test
  void controlBatchesAndAbortedRecordsAtTheEndAreNotLag() {
    try (var consumer = broker.consumer("group.id", "g")) {
      consumer.commitSync(Map.of(PARTITION, new OffsetAndMetadata(5)));
    }
    assertEquals(2, lag());
    producer.abortTransaction();
    assertEquals(0, lag());
  }

  @Test
  void deleteRecordsStopsAtAnOpenTransaction() throws Exception {
    try (var admin = broker.admin()) {
      var failure =
          assertThrows(
              ExecutionException.class,
              () ->
                  admin
                      .deleteRecords(Map.of(PARTITION, RecordsToDelete.beforeOffset(10)))
                      .all()
                      .get());
      assertInstanceOf(OffsetOutOfRangeException.class, failure.getCause());
      assertEquals(
          9,
          admin
              .deleteRecords(Map.of(PARTITION, RecordsToDelete.beforeOffset(-1)))
              .lowWatermarks()
              .get(PARTITION)
              .get()
              .lowWatermark());
    }
  }

  @Test
  void aRestoreAbortsTheTransactionThatWasOpen(@TempDir Path restored) throws IOException {
    var archive = new ByteArrayOutputStream();
    drain(broker.controls().logs().backup(Caller.BROKER))
        .forEach(chunk -> archive.writeBytes(chunk.data().array()));
    producer.commitTransaction();
    stop();
    new Restore(new LocalDisk(), restored)
        .run(new ByteArrayInputStream(archive.toByteArray()), new ArchiveReader.Listener() {});
    broker = EmbeddedBroker.start(restored);
    assertEquals(COMMITTED, consume("read_committed", 0, 1 << 20, 12));
  }

  @Test
  void abortedRecordsStayHiddenWithoutTheTransactionFiles() throws Exception {
    restartWithout("transactional", "transactions");
    assertEquals(COMMITTED, NativeReader.read(broker.address(), "t", 0, 1 << 20));
    assertEquals(COMMITTED, consume("read_committed", 0, 1 << 20, 9));
  }

  @Test
  void aFetchRebuildsAnIndexThatHasLeftNoTrace() throws Exception {
    restartWithout("transactional", "transactions", "kafka-batches");
    assertEquals(COMMITTED, consume("read_committed", 0, 1 << 20, 9));
  }

  @Test
  void aVerificationRebuildsAnIndexThatHasLeftNoTrace() throws Exception {
    Path partition = restartWithout("transactional", "transactions", "kafka-batches");
    drain(broker.controls().logs().verify("t", OptionalInt.empty()));
    EngineBench.await(() -> Files.exists(partition.resolve("transactional")));
  }

  private Path restartWithout(String... files) throws IOException {
    broker.stop();
    var id = new UUID(topic.id().getMostSignificantBits(), topic.id().getLeastSignificantBits());
    Path partition = directory.resolve(id + "/0");
    for (String name : files) {
      Files.delete(partition.resolve(name));
    }
    broker.restart();
    return partition;
  }

  private void begin(String value) {
    producer.beginTransaction();
    for (int i = 0; i < 2; i++) {
      var _ = producer.send(new ProducerRecord<>("t", value.getBytes(UTF_8)));
    }
    producer.flush();
  }

  private List<String> consume(String isolation, long from, int maxBytes, long end) {
    List<String> records = new ArrayList<>();
    try (var consumer =
        broker.consumer(
            "isolation.level",
            isolation,
            "max.partition.fetch.bytes",
            "" + maxBytes,
            "fetch.max.wait.ms",
            "10")) {
      consumer.assign(List.of(PARTITION));
      consumer.seek(PARTITION, from);
      while (consumer.position(PARTITION) < end) {
        consumer
            .poll(Duration.ofMillis(20))
            .forEach(one -> records.add(one.offset() + ":=" + new String(one.value(), UTF_8)));
      }
      assertEquals(end, consumer.endOffsets(List.of(PARTITION)).get(PARTITION));
    }
    return records;
  }

  private long lag() {
    return value(broker.controls().groups().describe("g").join()).lag().totalRecords();
  }

  private List<Long> tail(TailStart start) {
    return drain(
            broker
                .controls()
                .logs()
                .tail(Caller.BROKER, "t", 0, new Tail(start, false, 100, Tail.MAX_RATE)))
        .stream()
        .map(item -> ((TailItem.Record) item).offset())
        .toList();
  }

  private static <T> List<T> drain(Result<Feed<T>> feed) {
    return Stream.generate(() -> value(value(feed).next().join()))
        .takeWhile(Optional::isPresent)
        .map(Optional::get)
        .toList();
  }

  private static <T> T value(Result<T> result) {
    return ((Result.Done<T>) result).value();
  }
}
