package io.minikafka.frontend.kafka.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

abstract class IdempotenceScenarios extends Scenarios {
  private long id;

  IdempotenceScenarios(Target target) {
    super(target);
  }

  @BeforeEach
  void initProducer() throws Exception {
    createTopic(1);
    // Kafka reserves its first block of ids in the background.
    settles(Errors.NONE, () -> Errors.forCode(init(-1, -1).errorCode()));
    id = init(-1, -1).producerId();
  }

  @Test
  void everyInitReturnsANewIdWithEpochZero() throws Exception {
    var again = init(id, 0);
    assertTrue(again.producerId() > id);
    assertEquals(0, again.producerEpoch());
    assertError(Errors.INVALID_REQUEST, init(id, -1).errorCode());
  }

  @Test
  void lastFiveBatchesReturnTheirOriginalOffsets() throws Exception {
    append(Batches.of("other"));
    for (int i = 0; i < 6; i++) {
      append(batch(0, 2 * i));
    }
    for (int i = 1; i < 6; i++) {
      assertEquals(1 + 2 * i, append(batch(0, 2 * i)));
    }
    assertError(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, produce(batch(0, 0)).errorCode());
    assertEquals(13, endOffset());
  }

  @Test
  void sequenceGapAndOverlapAreRejected() throws Exception {
    append(batch(0, 0));
    assertError(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, produce(batch(0, 3)).errorCode());
    assertError(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, produce(batch(0, 1)).errorCode());
    assertEquals(2, append(batch(0, 2)));
  }

  @Test
  void newEpochStartsAtZeroAndFencesTheOldOne() throws Exception {
    append(batch(0, 0));
    assertError(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, produce(batch(1, 2)).errorCode());
    assertEquals(2, append(batch(1, 0)));
    assertError(Errors.INVALID_PRODUCER_EPOCH, produce(batch(0, 2)).errorCode());
  }

  @Test
  void concurrentRetriesOnTwoConnectionsAppendOnce() throws Exception {
    var connections = List.of(wire, connect());
    for (int i = 0; i < 5; i++) {
      for (var connection : connections) {
        connection.send(produceRequest(batch(0, 2 * i)), 12);
      }
    }
    for (var connection : connections) {
      for (int i = 0; i < 5; i++) {
        ProduceResponseData response = connection.receive();
        assertEquals(
            2L * i,
            response.responses().iterator().next().partitionResponses().getFirst().baseOffset());
      }
    }
    assertEquals(10, endOffset());
  }

  @Test
  void sequenceContinuesAfterItsRecordsAreDeleted() throws Exception {
    append(batch(0, 0));
    deleteRecords(-1).get();
    assertEquals(2, append(batch(0, 2)));
    assertEquals(2, append(batch(0, 2)));
  }

  @Test
  void sequenceContinuesAfterTheTopicIsRecreated() throws Exception {
    append(batch(0, 0));
    deleteTopic();
    createTopic(1);
    assertError(Errors.NONE, produce(batch(0, 2)).errorCode());
  }

  @Test
  void defaultProducerSurvivesRejectionAndTopicRecreation() throws Exception {
    var producer = producer();
    assertEquals(0, producer.send(new ProducerRecord<>(topic, "a")).get().offset());
    deleteTopic();
    createTopic(1, "max.message.bytes=2000");
    assertEquals(0, producer.send(new ProducerRecord<>(topic, "b")).get().offset());
    assertError(
        Errors.MESSAGE_TOO_LARGE, producer.send(new ProducerRecord<>(topic, "x".repeat(3000))));
    assertEquals(1, producer.send(new ProducerRecord<>(topic, "c")).get().offset());
  }

  @Test
  void producerStateIsDescribed() throws Exception {
    append(batch(3, 0));
    var state =
        admin
            .describeProducers(List.of(partition))
            .partitionResult(partition)
            .get()
            .activeProducers()
            .getFirst();
    assertEquals(id, state.producerId());
    assertEquals(List.of(3, 1), List.of(state.producerEpoch(), state.lastSequence()));
  }

  private MemoryRecords batch(int epoch, int sequence) {
    return Batches.idempotent(id, epoch, sequence, "a", "b");
  }

  private InitProducerIdResponseData init(long producerId, int epoch) throws IOException {
    return wire.call(
        new InitProducerIdRequestData()
            .setTransactionalId(null)
            .setProducerId(producerId)
            .setProducerEpoch((short) epoch),
        4);
  }
}
