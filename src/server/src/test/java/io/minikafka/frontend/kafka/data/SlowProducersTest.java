package io.minikafka.frontend.kafka.data;

import static io.minikafka.frontend.kafka.DataRequests.batch;
import static io.minikafka.frontend.kafka.DataRequests.listed;
import static io.minikafka.frontend.kafka.DataRequests.produced;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.suite.Poll;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Producers that pause in the middle of requests that together exceed the memory. */
class SlowProducersTest {
  private static final String MEMORY_BYTES = String.valueOf(4 << 20);
  private static final int PRODUCERS = 10;
  private static final int SENT_BYTES = 20_000;

  @TempDir static Path directory;
  private static EmbeddedBroker broker;

  @BeforeAll
  static void start() {
    broker =
        EmbeddedBroker.start(
            directory,
            "net.max-frame-bytes",
            "1048576",
            "net.connection-in-flight-bytes",
            MEMORY_BYTES,
            "net.total-in-flight-bytes",
            MEMORY_BYTES);
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  /** A request of three batches is stored in parts. */
  @ParameterizedTest
  @CsvSource({"-1, 1", "1, 1", "0, 1", "-1, 3", "0, 3"})
  void fastProducerPassesThemAndTheirRecordsAreStoredOnce(int acks, int batches) throws Exception {
    var topic = DataRequests.create(broker, "slow" + acks + "-" + batches, batches);
    String value = "0123456789".repeat(60_000);
    var records = Collections.nCopies(batches, batch("none", value));
    byte[] request =
        KafkaWire.frame(topic.produce(acks, records.toArray(MemoryRecords[]::new)), 13, 1);
    List<KafkaWire> slow = new ArrayList<>();
    try (var fast = new KafkaWire(broker.port())) {
      for (int i = 0; i < PRODUCERS; i++) {
        slow.add(new KafkaWire(broker.port()));
        slow.getLast().write(Arrays.copyOf(request, SENT_BYTES));
      }

      ProduceResponseData first = fast.call(topic.produce(-1, batch("none", value)), 13);
      assertEquals(0, produced(first, 0).baseOffset());

      for (KafkaWire producer : slow) {
        producer.write(Arrays.copyOfRange(request, SENT_BYTES, request.length));
        if (acks != 0) {
          producer.readFrame();
        }
        producer.close();
        int stored = slow.indexOf(producer) + 1;
        for (int partition = 0; partition < batches; partition++) {
          long end = partition == 0 ? stored + 1 : stored;
          var list = topic.listOffsets(-1);
          list.topics().getFirst().partitions().getFirst().setPartitionIndex(partition);
          Poll.await(() -> listed(fast.call(list, 7)).offset() == end);
        }
      }
      long[] offsets = new long[batches];
      Arrays.fill(offsets, PRODUCERS - 1);
      offsets[0] = PRODUCERS;
      assertEquals(
          List.of(PRODUCERS + "=" + value),
          DataRequests.records(fast.call(topic.fetch(offsets), 13), 0));
    } finally {
      for (KafkaWire producer : slow) {
        producer.close();
      }
    }
  }
}
