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

  @Test
  void batchesThatFitOnlyOneAtATimeGetARetriableError() throws IOException {
    var request = topic("many", 2).produce(-1, batch("none", LARGE), batch("none", LARGE));
    try (var wire = new KafkaWire(broker.port())) {
      assertEquals(
          List.of(Errors.NONE, Errors.NOT_ENOUGH_REPLICAS), errors(wire.call(request, 13), 2));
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
