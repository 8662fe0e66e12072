package io.minikafka.frontend.kafka.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

abstract class CleanupScenarios extends Scenarios {
  CleanupScenarios(Target target) {
    super(target);
  }

  @Test
  void deleteRecordsOnlyMovesTheStartForward() throws Exception {
    createTopic(1);
    append(Batches.of("a", "b", "c"));
    assertEquals(2, deleteRecords(2).get());
    assertEquals(2, deleteRecords(1).get());
    assertError(Errors.OFFSET_OUT_OF_RANGE, deleteRecords(4));
    assertError(Errors.OFFSET_OUT_OF_RANGE, deleteRecords(-2));
    var consumer = consumer();
    consumer.assign(List.of(partition));
    consumer.seek(partition, 0);
    assertEquals("c", poll(consumer, 1).getFirst().value());
    assertEquals(2, produce(Batches.of("d")).logStartOffset());
  }

  @Test
  void deleteRecordsIsRejectedOnACompactedTopic() throws Exception {
    createTopic(1, "cleanup.policy=compact");
    append(Batches.of(CompressionType.NONE, Batches.keyed("k", "v")));
    assertError(Errors.POLICY_VIOLATION, deleteRecords(1));
  }

  @Test
  void retentionEmptiesAnIdlePartitionAndItsProducerContinues() throws Exception {
    createTopic(1, "retention.ms=1");
    var producer = producer("compression.type=lz4");
    producer.send(new ProducerRecord<>(topic, "a")).get();
    eventually(1L, () -> listOffset(0, EARLIEST).offset());
    assertError(Errors.OFFSET_OUT_OF_RANGE, fetch(0).errorCode());
    assertEquals(1, producer.send(new ProducerRecord<>(topic, "b")).get().offset());
  }

  @ParameterizedTest
  @EnumSource
  void compactionRemovesRecordsInsideBatches(CompressionType codec) throws Exception {
    createTopic(1, "cleanup.policy=compact", "segment.ms=100", "min.cleanable.dirty.ratio=0");
    append(
        Batches.of(
            codec,
            Batches.keyed("a", "old"),
            Batches.keyed("b", "kept"),
            Batches.keyed("c", "old")));
    append(Batches.of(codec, Batches.keyed("a", "older")));
    append(Batches.of(codec, Batches.keyed("a", "new"), Batches.keyed("c", null)));
    // Kafka rolls the segment when a record with a later timestamp arrives.
    append(
        Batches.of(
            codec, new SimpleRecord(Batches.T0 + 1000, Batches.bytes("d"), Batches.bytes("last"))));
    var consumer = consumer();
    consumer.assign(List.of(partition));
    eventually(List.of("1:kept", "4:new", "5:null", "6:last"), () -> read(consumer, 0));
    assertEquals(List.of("4:new", "5:null", "6:last"), read(consumer, 2));
    assertEquals(codec, ((MemoryRecords) fetch(0).records()).firstBatch().compressionType());
    assertEquals(0, listOffset(0, EARLIEST).offset());
    assertEquals(1, listOffset(0, Batches.T0).offset());
  }

  private List<String> read(KafkaConsumer<String, String> consumer, long from) throws Exception {
    consumer.seek(partition, from);
    List<String> records = new ArrayList<>();
    eventually(
        endOffset(),
        () -> {
          consumer
              .poll(Duration.ofMillis(50))
              .forEach(r -> records.add(r.offset() + ":" + r.value()));
          return consumer.position(partition);
        });
    return records;
  }
}
