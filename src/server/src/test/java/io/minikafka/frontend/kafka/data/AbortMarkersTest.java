package io.minikafka.frontend.kafka.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Reads like aiokafka 0.7, which fails at an abort marker whose producer is not listed. */
@Timeout(120)
class AbortMarkersTest {
  private static final int END = 13;

  @TempDir Path directory;
  private EmbeddedBroker broker;
  private DataRequests topic;
  private KafkaWire wire;

  /** Only offsets 3 and 7 are committed. Offset 12 ends a transaction without records. */
  @BeforeEach
  void start() throws IOException {
    broker = EmbeddedBroker.start(directory);
    topic = DataRequests.create(broker, "t", 1);
    wire = new KafkaWire(broker.port());
    try (var first = producer("first");
        var second = producer("second")) {
      begin(first, 2);
      first.abortTransaction();
      begin(first, 1);
      first.commitTransaction();
      begin(first, 1);
      first.abortTransaction();
      begin(first, 1);
      begin(second, 1);
      first.commitTransaction();
      second.abortTransaction();
    }
    abortWithoutRecords();
    abortWithoutRecords();
  }

  @AfterEach
  void stop() throws IOException {
    wire.close();
    broker.close();
  }

  @Test
  void everyMarkerIsListedAndNoCommittedRecordIsHidden() throws IOException {
    assertReadableFrom(0);
  }

  @Test
  void markersAreListedAfterTheirRecordsWereDeleted() throws Exception {
    try (var admin = broker.admin()) {
      admin
          .deleteRecords(Map.of(new TopicPartition("t", 0), RecordsToDelete.beforeOffset(2)))
          .all()
          .get();
    }
    assertReadableFrom(2);
  }

  @Test
  void uncommittedReadsHaveNoList() throws IOException {
    assertNull(DataRequests.fetched(wire.call(topic.fetch(0), 12), 0).abortedTransactions());
  }

  private void assertReadableFrom(long start) throws IOException {
    for (long offset = start; offset < END; offset++) {
      long from = offset;
      var expected = List.of(3L, 7L).stream().filter(one -> one >= from).toList();
      assertEquals(expected, read(from, 1 << 20));
      assertEquals(expected, read(from, 1));
    }
  }

  private List<Long> read(long offset, int maxBytes) throws IOException {
    List<Long> offsets = new ArrayList<>();
    while (offset < END) {
      var request = topic.fetch(offset).setIsolationLevel((byte) 1).setMaxBytes(maxBytes);
      PartitionData fetched = DataRequests.fetched(wire.call(request, 4), 0);
      assertTrue(fetched.records().sizeInBytes() > 0, "no progress at " + offset);
      var listed = new ArrayDeque<>(fetched.abortedTransactions());
      Set<Long> aborted = new HashSet<>();
      for (var batch : ((MemoryRecords) fetched.records()).batches()) {
        while (!listed.isEmpty() && listed.element().firstOffset() <= batch.baseOffset()) {
          aborted.add(listed.remove().producerId());
        }
        if (batch.isControlBatch()) {
          var type = ControlRecordType.parse(batch.iterator().next().key());
          assertEquals(type == ControlRecordType.ABORT, aborted.remove(batch.producerId()));
        } else if (!aborted.contains(batch.producerId())) {
          batch.forEach(record -> offsets.add(record.offset()));
        }
        offset = batch.nextOffset();
      }
    }
    return offsets;
  }

  private KafkaProducer<byte[], byte[]> producer(String id) {
    var producer = broker.producer("transactional.id", id, "retry.backoff.ms", "5");
    producer.initTransactions();
    return producer;
  }

  private static void begin(KafkaProducer<byte[], byte[]> producer, int batches) {
    producer.beginTransaction();
    for (int i = 0; i < batches; i++) {
      var _ = producer.send(new ProducerRecord<>("t", "v".getBytes(UTF_8)));
      producer.flush();
    }
  }

  private void abortWithoutRecords() throws IOException {
    InitProducerIdResponseData producer =
        wire.call(
            new InitProducerIdRequestData()
                .setTransactionalId("empty")
                .setTransactionTimeoutMs(60_000),
            1);
    var add =
        new AddPartitionsToTxnRequestData()
            .setV3AndBelowTransactionalId("empty")
            .setV3AndBelowProducerId(producer.producerId())
            .setV3AndBelowProducerEpoch(producer.producerEpoch());
    add.v3AndBelowTopics()
        .add(new AddPartitionsToTxnTopic().setName("t").setPartitions(List.of(0)));
    wire.call(add, 1);
    wire.call(
        new EndTxnRequestData()
            .setTransactionalId("empty")
            .setProducerId(producer.producerId())
            .setProducerEpoch(producer.producerEpoch()),
        1);
  }
}
