package io.minikafka.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.record.Partitioner;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Idempotent producers of both protocols against the real engine. */
@Timeout(60)
class IdempotentProducerTest {
  private EmbeddedBroker broker;
  private DroppingProxy proxy;
  private DataRequests topic;

  @BeforeEach
  void start(@TempDir Path dir) throws IOException {
    broker = EmbeddedBroker.start(dir);
    topic = DataRequests.create(broker, "t", 1, "max.message.bytes", "2048");
    proxy = new DroppingProxy(broker.port());
  }

  @AfterEach
  void stop() throws IOException {
    proxy.close();
    broker.close();
  }

  @Test
  void resendsAfterLostResponsesWhileSplittingBatches() throws Exception {
    Random random = new Random(1);
    AtomicInteger losses = new AtomicInteger();
    proxy.closeBeforeResponse(() -> random.nextInt(8) == 0 && losses.incrementAndGet() > 0);
    // A short metadata age makes the producer forget the size limit and split again.
    try (Producer producer =
        Producer.open(
            settings(proxy.address(), 30_000).batchBytes(8192).metadataMaxAgeMs(5).build())) {
      assertConsecutive(send(producer, 4_000));
    }
    assertTrue(losses.get() > 10);
  }

  @Test
  void continuesThroughABrokerRestart() throws Exception {
    try (Producer producer =
        Producer.open(settings(broker.address(), 30_000).batchRecords(2).build())) {
      var acks = send(producer, 3_000);
      acks.getFirst().get();
      broker.restart();
      acks.addAll(send(producer, 10));
      assertConsecutive(acks);
    }
  }

  @Test
  void aRejectedRecordFailsAlone() throws Exception {
    try (Producer producer = Producer.open(settings(broker.address(), 0).batchRecords(1).build())) {
      List<CompletableFuture<Ack>> acks = new ArrayList<>();
      for (int round = 0; round < 3; round++) {
        var tooLarge = producer.send(ProducerRecord.of("t", new byte[3_000]));
        acks.addAll(send(producer, 8));
        assertInstanceOf(ServerException.class, failure(tooLarge));
      }
      assertConsecutive(acks);
    }
  }

  @Test
  void theOutcomeIsUnknownWhenRetriesAreOffOrTimeOut() throws Exception {
    for (var settings :
        List.of(
            settings(proxy.address(), 0),
            settings(proxy.address(), 50),
            settings(proxy.address(), 30_000).idempotence(false))) {
      try (Producer producer = Producer.open(settings.build())) {
        long before = send(producer, 1).getFirst().get().offset();
        proxy.closeBeforeResponse(() -> true);
        assertInstanceOf(UnknownOutcomeException.class, failure(send(producer, 1).getFirst()));
        proxy.closeBeforeResponse(() -> false);
        assertEquals(before + 2, send(producer, 1).getFirst().get().offset());
      }
    }
  }

  @Test
  void theOutcomeIsUnknownWhenTheProducerClosesDuringRetries() throws Exception {
    try (Producer producer = Producer.open(settings(proxy.address(), 30_000).build())) {
      assertConsecutive(send(producer, 1));
      var lost = new CompletableFuture<Void>();
      proxy.closeBeforeResponse(() -> {
        lost.complete(null);
        return true;
      });
      var ack = send(producer, 1).getFirst();
      lost.get();
      producer.close(Duration.ZERO);
      assertInstanceOf(UnknownOutcomeException.class, failure(ack));
    }
  }

  @Test
  void murmur2AgreesWithKafka() throws Exception {
    broker.createTopic("keyed", 7);
    Random random = new Random(1);
    try (Producer producer =
        Producer.open(settings(broker.address(), 0).partitioner(Partitioner.MURMUR2).build())) {
      for (int length = 0; length < 40; length++) {
        byte[] key = new byte[length];
        random.nextBytes(key);
        Ack ack = producer.send(ProducerRecord.of("keyed", key, key)).get();
        assertEquals(Utils.toPositive(Utils.murmur2(key)) % 7, ack.partition().partition());
      }
    }
  }

  @Test
  void aKafkaProducerKeepsItsOrderAndStateAcrossARestart() throws Exception {
    long id;
    try (KafkaWire wire = new KafkaWire(broker.port())) {
      id = newId(wire);
      assertEquals(Errors.MESSAGE_TOO_LARGE, produce(wire, id, 0, 3_000));
      assertEquals(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, produce(wire, id, 1, 1));
      assertEquals(Errors.NONE, produce(wire, id, 0, 1));
      assertEquals(Errors.NONE, produce(wire, id, 1, 1));
    }
    broker.restart();
    try (KafkaWire wire = new KafkaWire(broker.port())) {
      assertNotEquals(id, newId(wire));
      assertEquals(Errors.NONE, produce(wire, id, 0, 1));
      assertEquals(2, DataRequests.listed(wire.call(topic.listOffsets(-1), 5)).offset());
      var asked =
          new DescribeProducersRequestData.TopicRequest()
              .setName("t")
              .setPartitionIndexes(List.of(0, 1));
      var request = new DescribeProducersRequestData();
      request.topics().add(asked);
      DescribeProducersResponseData response = wire.call(request, 0);
      var partitions = response.topics().getFirst().partitions();
      assertEquals(id, partitions.getFirst().activeProducers().getFirst().producerId());
      assertEquals(1, partitions.getFirst().activeProducers().getFirst().lastSequence());
      assertEquals(Errors.UNKNOWN_TOPIC_OR_PARTITION.code(), partitions.getLast().errorCode());
    }
  }

  private static long newId(KafkaWire wire) throws IOException {
    InitProducerIdResponseData response =
        wire.call(new InitProducerIdRequestData().setTransactionalId(null), 5);
    return response.producerId();
  }

  private Errors produce(KafkaWire wire, long id, int sequence, int bytes) throws IOException {
    var batch =
        MemoryRecords.withIdempotentRecords(
            Compression.NONE, id, (short) 0, sequence, new SimpleRecord(1, new byte[bytes]));
    return DataRequests.error(wire.call(topic.produce(-1, batch), 9));
  }

  private static ProducerSettings.Builder settings(String address, int outageMs) {
    return ProducerSettings.builder(
        ClientSettings.builder(ServerAddress.parse(address))
            .outageMs(outageMs)
            .backoffMs(1, 5)
            .build());
  }

  private static List<CompletableFuture<Ack>> send(Producer producer, int records) {
    List<CompletableFuture<Ack>> acks = new ArrayList<>();
    for (int i = 0; i < records; i++) {
      acks.add(producer.send(ProducerRecord.of("t", new byte[50])));
    }
    return acks;
  }

  private static void assertConsecutive(List<CompletableFuture<Ack>> acks) throws Exception {
    for (int i = 0; i < acks.size(); i++) {
      assertEquals(i, acks.get(i).get().offset());
    }
  }

  private static Throwable failure(CompletableFuture<Ack> ack) {
    return assertThrows(ExecutionException.class, ack::get).getCause();
  }
}
