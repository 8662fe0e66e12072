package io.minikafka.interop.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.interop.KafkaNode;
import io.minikafka.suite.Interop;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;

/**
 * Each client runs five transactions, which write their number to two partitions and commit it as a
 * group offset. 1 and 4 commit, 2 and 5 abort, and a new producer fences 3. The client then reads
 * to the end, past the last control batch.
 */
class ClientTransactionsIT extends ClientFixture {
  @Test
  void librdkafka() throws Exception {
    assertScenario(python(), broker.address());
  }

  @Test
  void kafkajs() throws Exception {
    assertScenario(node(), broker.address());
  }

  @Test
  @Interop
  void apacheKafkaGivesTheSameResults() throws Exception {
    List<Program> clients = List.of(python(), node());
    Integer port = Integer.getInteger("interop.kafka.port");
    var config =
        Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "1");
    try (KafkaNode kafka = port == null ? KafkaNode.start(dir, config) : null) {
      for (Program client : clients) {
        assertScenario(client, kafka == null ? "127.0.0.1:" + port : kafka.bootstrap());
      }
    }
  }

  private void assertScenario(Program client, String address) throws Exception {
    String name = "t-" + UUID.randomUUID();
    try (Admin target = Admin.create(Map.of("bootstrap.servers", address))) {
      target.createTopics(List.of(new NewTopic(name, 2, (short) 1))).all().get();
      // Kafka loads its coordinators on first use, and kafkajs does not retry every request.
      target.listConsumerGroupOffsets(name).all().get();
      target.fenceProducers(List.of("warm-up")).all().get();
    }
    assertEquals(
        List.of("fenced", "0@0=1", "0@6=4", "1@0=1", "1@6=4", "committed 4"),
        start(client.with(address, name)).output());
  }

  private static Program python() throws InterruptedException {
    return Program.python("python/confluent_transactions.py", "confluent_kafka");
  }

  private static Program node() throws InterruptedException {
    return Program.node("node/kafkajs-transactions.js", "kafkajs");
  }
}
