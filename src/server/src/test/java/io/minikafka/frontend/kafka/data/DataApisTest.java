package io.minikafka.frontend.kafka.data;

import static io.minikafka.frontend.kafka.DataRequests.batch;
import static io.minikafka.frontend.kafka.DataRequests.listed;
import static io.minikafka.frontend.kafka.DataRequests.produced;
import static io.minikafka.frontend.kafka.DataRequests.records;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataApisTest {
  private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
  private static final DataRequests MISSING = new DataRequests("missing", new Uuid(7, 7));
  @TempDir static Path directory;
  private static EmbeddedBroker broker;
  private KafkaWire wire;

  @BeforeAll
  static void start() {
    broker = EmbeddedBroker.start(directory);
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @BeforeEach
  void connect() throws IOException {
    wire = new KafkaWire(broker.port());
  }

  @AfterEach
  void releasesAllMemory() throws Exception {
    wire.close();
    broker.awaitGauge("minikafka.in.flight", 0);
  }

  private Errors error(ApiMessage request, int version) throws IOException {
    return DataRequests.error(wire.call(request, version));
  }

  @Test
  void everyFetchVersionReadsWhatEveryProduceVersionWrote() throws IOException {
    var topic = DataRequests.create(broker, "v", 1);
    List<String> expected = new ArrayList<>();
    for (int version = 3; version <= 13; version++) {
      var request = topic.produce(-1, batch(CODECS.get((version - 3) % 5), "v" + version));
      assertEquals(expected.size(), produced(wire.call(request, version), 0).baseOffset());
      expected.add(expected.size() + "=v" + version);
    }
    for (int version = 4; version <= 18; version++) {
      assertEquals(expected, records(wire.call(topic.fetch(0), version), 0));
    }
    assertEquals(
        1,
        broker
            .metrics()
            .get("minikafka.request")
            .tags("api", "kafka_produce", "version", "5")
            .timer()
            .count());
  }

  @Test
  void pipelinedBatchesKeepTheirOrderAcrossCodecsAndAcks() throws IOException {
    var topic = DataRequests.create(broker, "pipelined", 5);
    Random random = new Random(1);
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < 90; i++) {
      String value = "x".repeat(random.nextInt(200));
      MemoryRecords one = batch(random.nextBoolean() ? "none" : "gzip", value);
      var request = topic.produce(1 - i % 3, one, one, one, one, one);
      if (request.acks() == 0) {
        wire.write(KafkaWire.frame(request, 13, -1));
      } else {
        wire.send(request, 13);
      }
      expected.add(i + "=" + value);
    }
    wire.send(topic.fetch(0, 0, 0, 0, 0), 18);
    for (int i = 0; i < 90; i++) {
      if (i % 3 != 1) {
        assertEquals(i, produced(wire.receive(), 4).baseOffset());
      }
    }
    FetchResponseData response = wire.receive();
    for (int partition = 0; partition < 5; partition++) {
      assertEquals(expected, records(response, partition));
    }
  }

  @Test
  void acksZeroRecordsSurviveAnImmediateDisconnect() throws IOException {
    var topic = DataRequests.create(broker, "unacknowledged", 1);
    try (var producer = new KafkaWire(broker.port())) {
      for (int i = 0; i < 50; i++) {
        producer.send(topic.produce(0, batch("gzip", "a")), 13);
      }
    }
    for (int offset = 0; offset < 50; ) {
      var read = records(wire.call(topic.fetch(offset).setMinBytes(1).setMaxWaitMs(20_000), 18), 0);
      assertEquals(offset + "=a", read.getFirst());
      offset += read.size();
    }
  }

  @Test
  void aBadBatchFailsOnlyItsPartition() throws IOException {
    var topic = DataRequests.create(broker, "partial", 3);
    MemoryRecords corrupt = batch("none", "value");
    corrupt.buffer().put(corrupt.sizeInBytes() - 2, (byte) 0);
    MemoryRecords good = batch("none", "a");
    ProduceResponseData response = wire.call(topic.produce(-1, good, corrupt, null, good), 13);
    assertEquals(
        List.of(
            Errors.NONE,
            Errors.CORRUPT_MESSAGE,
            Errors.INVALID_RECORD,
            Errors.UNKNOWN_TOPIC_OR_PARTITION),
        IntStream.range(0, 4)
            .mapToObj(i -> Errors.forCode(produced(response, i).errorCode()))
            .toList());
    assertEquals(List.of("0=a"), records(wire.call(topic.fetch(0), 18), 0));
  }

  @Test
  void produceReportsKafkasErrorCodes() throws IOException {
    var topic = DataRequests.create(broker, "compacted", 1, "cleanup.policy", "compact");
    MemoryRecords keyless = batch("none", "a");
    assertEquals(Errors.INVALID_RECORD, error(topic.produce(1, keyless), 13));
    assertEquals(Errors.INVALID_REQUIRED_ACKS, error(topic.produce(2, keyless), 13));
    assertEquals(
        Errors.UNSUPPORTED_COMPRESSION_TYPE, error(topic.produce(1, batch("zstd", "a")), 6));
    assertEquals(Errors.UNKNOWN_TOPIC_OR_PARTITION, error(MISSING.produce(1, keyless), 12));
    assertEquals(Errors.UNKNOWN_TOPIC_ID, error(MISSING.produce(1, keyless), 13));
    wire.send(MISSING.produce(0, keyless), 13);
    assertTrue(wire.isClosedByBroker());
  }

  @Test
  void maxMessageBytesCountsTheBatchAsSent() throws IOException {
    MemoryRecords fits = batch("none", "x".repeat(2000));
    var topic =
        DataRequests.create(broker, "limited", 1, "max.message.bytes", "" + fits.sizeInBytes());
    assertEquals(Errors.NONE, error(topic.produce(1, fits), 13));
    assertEquals(
        Errors.MESSAGE_TOO_LARGE, error(topic.produce(1, batch("none", "x".repeat(2001))), 13));
  }

  @Test
  void fetchReportsKafkasErrorCodes() throws IOException {
    var topic = DataRequests.create(broker, "empty", 1);
    assertEquals(Errors.OFFSET_OUT_OF_RANGE, error(topic.fetch(1), 18));
    assertEquals(Errors.OFFSET_OUT_OF_RANGE, error(topic.fetch(-1), 18));
    assertEquals(Errors.UNKNOWN_TOPIC_OR_PARTITION, error(MISSING.fetch(0), 12));
    assertEquals(Errors.UNKNOWN_TOPIC_ID, error(MISSING.fetch(0), 13));
    FetchResponseData incremental =
        wire.call(topic.fetch(0).setSessionId(5).setSessionEpoch(1), 18);
    assertEquals(Errors.FETCH_SESSION_ID_NOT_FOUND.code(), incremental.errorCode());
    assertEquals(
        1,
        broker
            .metrics()
            .get("minikafka.request.errors")
            .tags("error", "fetch_session_id_not_found")
            .counter()
            .count());
  }

  @Test
  void aProduceWakesAParkedFetch() throws Exception {
    var topic = DataRequests.create(broker, "parked", 1);
    wire.send(topic.fetch(0).setMinBytes(1).setMaxWaitMs(60_000), 18);
    broker.awaitGauge("minikafka.parked.fetches", 1);
    try (var producer = new KafkaWire(broker.port())) {
      producer.call(topic.produce(1, batch("none", "a")), 13);
    }
    assertEquals(List.of("0=a"), records(wire.receive(), 0));
  }

  @Test
  void listsOffsetsAtEveryVersion() throws IOException {
    var topic = DataRequests.create(broker, "offsets", 1);
    wire.call(topic.produce(-1, batch("none", "a", "b", "c")), 13);
    for (int version = 1; version <= 11; version++) {
      List<Long> offsets = new ArrayList<>();
      for (long time : new long[] {-1, -2, -4, -5, 0, 3001}) {
        offsets.add(listed(wire.call(topic.listOffsets(time), version)).offset());
      }
      assertEquals(List.of(3L, 0L, version < 8 ? -1L : 0L, -1L, 0L, -1L), offsets);
      assertEquals(
          version < 7 ? Errors.UNSUPPORTED_VERSION : Errors.NONE,
          error(topic.listOffsets(-3), version));
      assertEquals(Errors.UNKNOWN_TOPIC_OR_PARTITION, error(MISSING.listOffsets(-1), version));
    }
    var twice = topic.listOffsets(-1);
    twice.topics().getFirst().partitions().add(new ListOffsetsPartition());
    assertEquals(Errors.INVALID_REQUEST, error(twice, 11));
  }

  @ParameterizedTest
  @CsvSource({"none, 100", "gzip, 100", "none, 1000"})
  void acksZeroRequestsSurviveADisconnectWhilePaused(String codec, int valueBytes)
      throws Exception {
    var topic = DataRequests.create(broker, "gone-" + codec + valueBytes, 1);
    int count = 50;
    byte[] produce =
        KafkaWire.frame(topic.produce(0, batch(codec, "x".repeat(valueBytes))), 13, -1);
    try (var producer = new Socket(InetAddress.getLoopbackAddress(), broker.port())) {
      producer.setSoTimeout(60_000);
      var out = producer.getOutputStream();
      // A request that waits for a parked fetch pauses the connection.
      out.write(KafkaWire.frame(topic.fetch(0).setMinBytes(1).setMaxWaitMs(300), 18, 1));
      out.write(KafkaWire.frame(topic.listOffsets(-1), 7, 2));
      for (int i = 0; i < count; i++) {
        out.write(produce);
      }
      producer.shutdownOutput();
      producer.getInputStream().readAllBytes();
    }
    broker.awaitGauge("minikafka.in.flight", 0);

    assertEquals(
        count, produced(wire.call(topic.produce(-1, batch("none", "last")), 13), 0).baseOffset());
  }

  @ParameterizedTest
  @CsvSource({
    "flush.policy, commit",
    "flush.policy, interval",
    "flush.policy, none",
    "flush.messages, 1",
    "flush.ms, 0",
    "flush.ms, 60000"
  })
  void acksOneRespondsOnceTheRecordIsVisible(String config, String value) throws IOException {
    var topic = DataRequests.create(broker, config + value, 1, config, value);
    for (int end = 1; end <= 20; end++) {
      wire.send(topic.produce(1, batch("none", "x")), 13);
      wire.send(topic.listOffsets(-1), 7);
      wire.receive();
      assertEquals(end, listed(wire.receive()).offset());
    }
  }
}
