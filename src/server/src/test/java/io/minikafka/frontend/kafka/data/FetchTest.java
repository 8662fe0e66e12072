package io.minikafka.frontend.kafka.data;

import static io.minikafka.frontend.kafka.DataRequests.batch;
import static io.minikafka.frontend.kafka.DataRequests.error;
import static io.minikafka.frontend.kafka.DataRequests.records;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.append.Destinations;
import io.minikafka.broker.logs.NewRecord;
import io.minikafka.caller.Caller;
import io.minikafka.codec.Bytes;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.partition.Durability;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.record.Entry;
import io.minikafka.record.Header;
import io.minikafka.result.Result;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What Kafka consumers get from native records, limits, corruption and gaps. */
@Timeout(120)
class FetchTest {
  @TempDir Path directory;
  private EmbeddedBroker broker;
  private DataRequests topic;
  private Path segment;

  @BeforeEach
  void start() {
    broker = EmbeddedBroker.start(directory);
    UUID id = broker.createTopic("t", 2);
    topic = new DataRequests("t", KafkaBroker.uuid(id));
    segment = directory.resolve("%s/0/%020d.log".formatted(id, 0));
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  private void appendNative(List<NewRecord> records) {
    assertInstanceOf(
        Result.Done.class,
        broker
            .controls()
            .logs()
            .append(
                Caller.BROKER,
                Destinations.at(broker.controls().security(), "t", 0),
                records,
                Durability.FLUSHED)
            .join());
  }

  private void appendNative(String... values) {
    appendNative(
        Stream.of(values)
            .map(value ->
                new NewRecord(
                    Optional.empty(),
                    Optional.of(value.getBytes(UTF_8)),
                    List.of(),
                    OptionalLong.empty()))
            .toList());
  }

  /** Flips a bit at a distance from a text in the log. */
  private void corrupt(String text, int distance) throws IOException {
    String content = Files.readString(segment, ISO_8859_1);
    int at = content.indexOf(text) + distance;
    try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.seek(at);
      file.write(content.charAt(at) ^ 4);
    }
  }

  private static Optional<byte[]> field(Random random) {
    byte[] bytes = new byte[random.nextBoolean() ? random.nextInt(3) : random.nextInt(500)];
    random.nextBytes(bytes);
    return random.nextInt(4) == 0 ? Optional.empty() : Optional.of(bytes);
  }

  @Test
  void nativeRecordsArriveUnchangedFromEveryOffset() throws IOException {
    Random random = new Random(3);
    List<SimpleRecord> expected = new ArrayList<>();
    try (var wire = new KafkaWire(broker.port())) {
      for (int size = 1; size <= 12; size++) {
        List<NewRecord> batch = new ArrayList<>();
        for (int i = 0; i < size; i++) {
          var headers =
              Stream.generate(() -> new Header("é", field(random).map(Bytes::of)))
                  .limit(random.nextInt(3))
                  .toList();
          long time = random.nextLong(1L << 40);
          var one = new NewRecord(field(random), field(random), headers, OptionalLong.of(time));
          batch.add(one);
          expected.add(
              new SimpleRecord(
                  time,
                  one.key().orElse(null),
                  one.value().orElse(null),
                  headers.stream()
                      .map(h ->
                          new RecordHeader(h.key(), h.value().map(Bytes::toArray).orElse(null)))
                      .toArray(RecordHeader[]::new)));
        }
        appendNative(batch);
        if (size % 4 == 0) {
          wire.call(topic.produce(-1, batch("gzip", "k")), 13);
          expected.add(new SimpleRecord(1000, "k".getBytes(UTF_8)));
        }
      }
      for (int from = 0; from < expected.size(); from++) {
        int offset = from;
        for (var batch :
            ((MemoryRecords) DataRequests.fetched(wire.call(topic.fetch(from), 18), 0).records())
                .batches()) {
          batch.ensureValid();
          for (var record : batch) {
            assertEquals(offset, record.offset());
            assertEquals(expected.get(offset++), new SimpleRecord(record));
          }
        }
        assertEquals(expected.size(), offset);
      }
    }
  }

  @Test
  void theFirstPartitionOfTheRequestMayExceedMaxBytesByOneBatch() throws IOException {
    try (var wire = new KafkaWire(broker.port())) {
      for (int i = 0; i < 3; i++) {
        wire.call(topic.produce(-1, batch("none", "a"), batch("none", "b")), 13);
        FetchResponseData response = wire.call(topic.fetch(0, 0).setMaxBytes(10), 18);
        assertEquals(List.of("0=a"), records(response, 0));
        assertEquals(List.of(), records(response, 1));
      }
    }
  }

  @Test
  void noPartitionStarvesUnderTheBrokersLimit() throws IOException {
    broker.restart("net.max-fetch-bytes", "1024");
    try (var wire = new KafkaWire(broker.port())) {
      MemoryRecords large = batch("none", "x".repeat(700));
      wire.call(topic.produce(-1, large, large), 13);
      assertEquals(
          1,
          records(wire.call(topic.fetch(0, 0), 18), 1).size()
              + records(wire.call(topic.fetch(0, 0), 18), 1).size());
    }
  }

  @ParameterizedTest
  @ValueSource(bytes = {0, 1})
  void aStalledConsumerOfALargeBatchDoesNotHoldUpOthers(byte isolation) throws Exception {
    broker.restart("net.total-in-flight-bytes", "2000000", "net.send-buffer-bytes", "65536");
    try (var wire = new KafkaWire(broker.port())) {
      wire.call(
          topic.produce(-1, batch("none", "x".repeat(1_800_000)), batch("none", "small")), 13);
      try (var stalled = new Socket()) {
        stalled.setReceiveBufferSize(4096);
        stalled.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), broker.port()));
        stalled.getOutputStream().write(KafkaWire.frame(topic.fetch(0), 18, 1));
        assertEquals(0, stalled.getInputStream().read());
        FetchResponseData response = wire.call(topic.fetch(0, 0).setIsolationLevel(isolation), 18);
        assertEquals(1, records(response, 0).size());
      }
      broker.awaitGauge("minikafka.in.flight", 0);
      assertEquals(1, records(wire.call(topic.fetch(0), 18), 0).size());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void corruptionIsReportedUntilARepairSkipsIt(boolean atTheEnd) throws IOException {
    appendNative("first");
    try (var wire = new KafkaWire(broker.port());
        var consumer = broker.consumer("fetch.max.wait.ms", "10")) {
      wire.call(topic.produce(-1, batch("none", "second")), 13);
      if (!atTheEnd) {
        appendNative("third");
      }
      corrupt("second", 0);
      assertEquals(List.of("0=first"), records(wire.call(topic.fetch(0), 18), 0));
      // The fetch alone must make the range known, and so repairable.
      do {
        assertEquals(Errors.CORRUPT_MESSAGE, error(wire.call(topic.fetch(1), 18)));
        assertFalse(Thread.interrupted());
      } while (broker
              .controls()
              .logs()
              .repair(Caller.BROKER, "t", 0, RepairAction.SKIP, 1, false)
              .join()
          instanceof Result.Refused<?>);
      var partition = new TopicPartition("t", 0);
      consumer.assign(List.of(partition));
      consumer.seek(partition, 0);
      List<Long> offsets = new ArrayList<>();
      while (consumer.position(partition) < (atTheEnd ? 2 : 3)) {
        consumer.poll(Duration.ofMillis(50)).forEach(record -> offsets.add(record.offset()));
      }
      assertEquals(atTheEnd ? List.of(0L) : List.of(0L, 2L), offsets);
      assertTrue(broker.metrics().get("minikafka.fetch.lost.offsets").counter().count() >= 1);
    }
  }

  @Test
  void aCorruptOffsetDoesNotMakeTheConsumerSkipRecords() throws IOException {
    appendNative("first", "second", "third", "fourth", "e", "f", "g", "h");
    corrupt("third", -Entry.BODY);
    try (var wire = new KafkaWire(broker.port())) {
      assertEquals(List.of("1=second"), records(wire.call(topic.fetch(1), 18), 0));
      assertEquals(Errors.CORRUPT_MESSAGE, error(wire.call(topic.fetch(2), 18)));
    }
  }

  @Test
  void anOfflinePartitionReportsAStorageError() throws IOException {
    appendNative("a");
    broker.stop();
    broker.failToOpen(segment);
    broker.restart();
    try (var wire = new KafkaWire(broker.port())) {
      var produce = topic.produce(-1, batch("none", "a"), batch("none", "b"));
      assertEquals(Errors.KAFKA_STORAGE_ERROR, error(wire.call(produce, 13)));
      assertEquals(Errors.KAFKA_STORAGE_ERROR, error(wire.call(topic.listOffsets(-1), 11)));
      assertEquals(Errors.KAFKA_STORAGE_ERROR, error(wire.call(topic.fetch(1), 18)));
      assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, error(wire.call(topic.fetch(1), 5)));
      assertEquals(List.of("0=b"), records(wire.call(topic.fetch(0, 0), 18), 1));
      MetadataResponseData metadata = wire.call(new MetadataRequestData().setTopics(null), 13);
      assertEquals(
          List.of(-1, 1),
          metadata.topics().find("t").partitions().stream()
              .map(MetadataResponsePartition::leaderId)
              .toList());
    }
  }
}
