package io.minikafka.frontend.kafka.data;

import static io.minikafka.frontend.kafka.DataRequests.batch;
import static io.minikafka.frontend.kafka.DataRequests.produced;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Produce requests above the frame limit. */
class LargeRecordsTest {
  private static final String LARGE = "x".repeat(1_500_000);
  private static final String OVERSIZED = "x".repeat(3_000_000);

  @TempDir static Path directory;
  private static EmbeddedBroker broker;

  @BeforeAll
  static void start() {
    broker = EmbeddedBroker.start(directory, "net.max-frame-bytes", "2097152");
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static DataRequests topic(String name, int partitions) {
    return DataRequests.create(broker, name, partitions, "max.message.bytes", "2000000");
  }

  private static List<Errors> errors(ProduceResponseData response, int partitions) {
    return IntStream.range(0, partitions)
        .mapToObj(partition -> Errors.forCode(produced(response, partition).errorCode()))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 8, 9, 12, 13})
  void onlyTheOversizedBatchOfARequestFails(int version) throws IOException {
    DataRequests topic = topic("oversized" + version, 3);
    var request =
        topic.produce(-1, batch("none", "a"), batch("none", OVERSIZED), batch("none", "c"));
    if (version >= 9) {
      request.unknownTaggedFields().add(new RawTaggedField(7, new byte[200]));
    }
    try (var wire = new KafkaWire(broker.port())) {
      wire.send(request, version);
      wire.send(topic.produce(-1, batch("none", "next")), version);
      assertEquals(
          List.of(Errors.NONE, Errors.MESSAGE_TOO_LARGE, Errors.NONE), errors(wire.receive(), 3));
      assertEquals(1, produced(wire.receive(), 0).baseOffset());
      assertEquals(List.of("0=c"), DataRequests.records(wire.call(topic.fetch(0, 0, 0), 13), 2));
    }
  }

  /** KafkaJS repeats the whole request if any partition has a retriable error. */
  @ParameterizedTest
  @ValueSource(ints = {3, 8, 9, 12, 13})
  void batchesThatFitOnlyOneAtATimeAreAllStored(int version) throws IOException {
    var large = batch("none", LARGE);
    DataRequests first = topic("first" + version, 4);
    DataRequests second = topic("second" + version, 2);
    var request = first.produce(-1, large, batch("none", OVERSIZED), large, batch("gzip", "d"));
    request
        .topicData()
        .add(second.produce(-1, large, large).topicData().iterator().next().duplicate());
    try (var wire = new KafkaWire(broker.port())) {
      wire.send(request, version);
      wire.send(second.produce(-1, large, large), version);
      assertEquals(
          "[[0 NONE 0, 1 MESSAGE_TOO_LARGE -1, 2 NONE 0, 3 NONE 0], [0 NONE 0, 1 NONE 0]]",
          results(wire.receive()));
      assertEquals("[[0 NONE 1, 1 NONE 1]]", results(wire.receive()));
      assertEquals(
          List.of("1=" + LARGE), DataRequests.records(wire.call(second.fetch(2, 1), 13), 1));
    }
  }

  private static String results(ProduceResponseData response) {
    return response.responses().stream()
        .map(topic ->
            topic.partitionResponses().stream()
                .map(one ->
                    one.index() + " " + Errors.forCode(one.errorCode()) + " " + one.baseOffset())
                .toList())
        .toList()
        .toString();
  }

  /** Sarama sends up to 100 MB. More than 127 partitions make their count a longer varint. */
  @Test
  void aRequestOf60MegabytesIsStoredWithAndWithoutAcks() throws IOException {
    DataRequests topic = topic("wide", 150);
    var batches = new MemoryRecords[150];
    Arrays.fill(batches, batch("none", "x".repeat(400_000)));
    try (var wire = new KafkaWire(broker.port())) {
      wire.write(KafkaWire.frame(topic.produce(0, Arrays.copyOf(batches, 20)), 9, 0));
      ProduceResponseData response = wire.call(topic.produce(-1, batches), 9);
      for (int partition = 0; partition < batches.length; partition++) {
        assertEquals(partition < 20 ? 1 : 0, produced(response, partition).baseOffset());
      }
    }
  }

  @Test
  void theJavaProducerReportsAnOversizedRecordAndSendsTheNext() throws Exception {
    topic("java", 1);
    try (var producer =
        broker.producer(
            "max.request.size",
            "10000000",
            "request.timeout.ms",
            "10000",
            "delivery.timeout.ms",
            "15000")) {
      var oversized = producer.send(new ProducerRecord<>("java", new byte[3_000_000]));
      var next = producer.send(new ProducerRecord<>("java", new byte[1000]));
      assertInstanceOf(
          RecordTooLargeException.class,
          assertThrows(ExecutionException.class, oversized::get).getCause());
      assertEquals(0, next.get().offset());
    }
  }

  @Test
  void anOversizedProduceThatEndsTooEarlyClosesTheConnection() throws IOException {
    byte[] frame = KafkaWire.frame(topic("short", 1).produce(-1, batch("none", OVERSIZED)), 13, 0);
    ByteBuffer.wrap(frame).putInt(0, 2_500_000);
    try (var wire = new KafkaWire(broker.port())) {
      wire.write(Arrays.copyOf(frame, 1000));
      assertTrue(wire.isClosedByBroker());
    }
  }
}
