package io.minikafka.frontend.kafka.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.log.file.LogFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class TransactionRestartTest {
  private static final TopicPartition OUT = new TopicPartition("out", 0);

  @ParameterizedTest
  @ValueSource(strings = {"commit", "none"})
  void openTransactionCommitsAfterARestartAndATopicDeletion(String policy, @TempDir Path dir)
      throws Exception {
    try (var broker = EmbeddedBroker.start(dir);
        var producer = broker.producer("transactional.id", "tx");
        var consumer =
            broker.consumer(
                "group.id",
                "g",
                "isolation.level",
                "read_committed",
                "enable.auto.commit",
                "false");
        var admin = broker.admin()) {
      broker.createTopic("out", 1, "flush.policy", policy);
      broker.createTopic("deleted", 1);
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("out", new byte[1])).get();
      producer.abortTransaction();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("out", new byte[1])).get();
      producer.send(new ProducerRecord<>("deleted", new byte[1])).get();
      producer.sendOffsetsToTransaction(
          Map.of(OUT, new OffsetAndMetadata(1)), consumer.groupMetadata());

      broker.restart();
      admin.deleteTopics(List.of("deleted")).all().get();
      var open = admin.describeTransactions(List.of("tx")).description("tx").get();
      assertEquals(Set.of(OUT), open.topicPartitions());
      assertEquals(1, open.producerEpoch());
      var filter = new ListTransactionsOptions();
      assertEquals(
          1,
          admin.listTransactions(filter.filterOnTransactionalIdPattern("t.")).all().get().size());
      assertEquals(
          0, admin.listTransactions(filter.filterOnTransactionalIdPattern("t")).all().get().size());
      producer.send(new ProducerRecord<>("out", new byte[1])).get();
      producer.commitTransaction();

      assertEquals(Map.of(OUT, 5L), consumer.endOffsets(List.of(OUT)));
      assertEquals(Map.of(OUT, new OffsetAndMetadata(1)), consumer.committed(Set.of(OUT)));
      consumer.assign(List.of(OUT));
      consumer.seek(OUT, 0);
      List<Long> offsets = new ArrayList<>();
      while (consumer.position(OUT) < 5) {
        consumer.poll(Duration.ofMillis(100)).forEach(record -> offsets.add(record.offset()));
      }
      assertEquals(List.of(2L, 3L), offsets);
    }
  }

  @Test
  void restoreFencesIdleProducersOfAnyEpochOnce(@TempDir Path dir) throws Exception {
    try (var broker = EmbeddedBroker.start(dir)) {
      var init =
          new InitProducerIdRequestData().setTransactionalId("tx").setTransactionTimeoutMs(600_000);
      InitProducerIdResponseData old = call(broker, init);
      broker.stop();
      Files.createFile(LogFiles.restored(dir));
      broker.restart();
      assertEquals(Errors.PRODUCER_FENCED, begin(broker, old));
      assertEquals(Errors.PRODUCER_FENCED, begin(broker, old.setProducerEpoch((short) 1)));
      InitProducerIdResponseData restarted = call(broker, init);
      broker.restart();
      assertEquals(Errors.NONE, begin(broker, restarted));
    }
  }

  private static Errors begin(EmbeddedBroker broker, InitProducerIdResponseData producer)
      throws IOException {
    try (var wire = new KafkaWire(broker.port())) {
      AddOffsetsToTxnResponseData response =
          wire.call(
              new AddOffsetsToTxnRequestData()
                  .setTransactionalId("tx")
                  .setGroupId("g")
                  .setProducerId(producer.producerId())
                  .setProducerEpoch(producer.producerEpoch()),
              4);
      return Errors.forCode(response.errorCode());
    }
  }

  private static InitProducerIdResponseData call(
      EmbeddedBroker broker, InitProducerIdRequestData request) throws IOException {
    try (var wire = new KafkaWire(broker.port())) {
      return wire.call(request, 4);
    }
  }
}
