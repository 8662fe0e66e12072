package io.minikafka.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.frontend.kafka.KafkaWire;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** A transactional producer that writes no records, and never reconnects or registers again. */
record WireProducer(KafkaWire wire, String id, long producerId) {
  private static final String GROUP = "clicks";

  /** Registers an id that must be new. */
  WireProducer(KafkaWire wire, String id) {
    this(wire, id, register(wire, id));
  }

  private static long register(KafkaWire wire, String id) {
    InitProducerIdResponseData response = init(wire, id);
    assertEquals(0, response.errorCode());
    return response.producerId();
  }

  static InitProducerIdResponseData init(KafkaWire wire, String id) {
    var request =
        new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(900_000);
    return (InitProducerIdResponseData) call(wire, request, 2);
  }

  WireProducer over(KafkaWire other) {
    return new WireProducer(other, id, producerId);
  }

  Errors begin() {
    var request =
        new AddOffsetsToTxnRequestData()
            .setTransactionalId(id)
            .setProducerId(producerId)
            .setGroupId(GROUP);
    return Errors.forCode(((AddOffsetsToTxnResponseData) call(wire, request, 3)).errorCode());
  }

  /** Since version 5, this request alone begins a transaction. */
  Errors beginWithOffset(String topic) {
    var offsets = new TxnOffsetCommitRequestTopic().setName(topic);
    offsets.partitions().add(new TxnOffsetCommitRequestPartition());
    var request =
        new TxnOffsetCommitRequestData()
            .setTransactionalId(id)
            .setProducerId(producerId)
            .setGroupId(GROUP)
            .setTopics(List.of(offsets));
    var response = (TxnOffsetCommitResponseData) call(wire, request, 5);
    return Errors.forCode(response.topics().getFirst().partitions().getFirst().errorCode());
  }

  Errors commit() {
    var request =
        new EndTxnRequestData().setTransactionalId(id).setProducerId(producerId).setCommitted(true);
    return Errors.forCode(((EndTxnResponseData) call(wire, request, 3)).errorCode());
  }

  /** Must succeed. */
  void transact() {
    assertEquals(Errors.NONE, begin(), id);
    assertEquals(Errors.NONE, commit(), id);
  }

  private static ApiMessage call(KafkaWire wire, ApiMessage request, int version) {
    try {
      return wire.call(request, version);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
