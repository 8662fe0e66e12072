package io.minikafka.it.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.WarmCommands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kafka consumers that together need more memory than a broker with 256 MiB has for them. */
class SmallBrokerIT {
  private static BrokerProcess broker;
  private final List<KafkaWire> clients = new ArrayList<>();

  @BeforeAll
  static void start(@TempDir Path dir) throws Exception {
    broker =
        BrokerProcess.startBy(
            List.of("env", "JAVA_OPTS=-XX:MaxRAM=256m"),
            dir.resolve("data"),
            "-Dminikafka.net.send-buffer-bytes=65536");
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @AfterEach
  void disconnect() throws IOException {
    for (KafkaWire client : clients) {
      client.close();
    }
  }

  private static DataRequests create(String name, String options) throws Exception {
    String line =
        "topic create %s %s --admin 127.0.0.1:%d".formatted(name, options, broker.httpPort());
    assertEquals(0, WarmCommands.run(line.split(" ")).exitCode());
    return new DataRequests(name, Uuid.ZERO_UUID);
  }

  private KafkaWire send(ApiMessage request) throws IOException {
    KafkaWire client = new KafkaWire(broker.port());
    clients.add(client);
    client.send(request, 12);
    return client;
  }

  @Test
  void consumersOfManyPartitionsWithoutSessionsWaitTheirTurn() throws Exception {
    var fetch =
        create("wide", "--partitions 1000").fetch(new long[1000]).setMinBytes(1).setMaxWaitMs(2000);
    for (int i = 0; i < 30; i++) {
      send(fetch);
    }
    for (KafkaWire consumer : clients) {
      assertEquals(Errors.NONE, DataRequests.error(consumer.receive()));
    }
  }

  @Test
  void stalledConsumersOfALargeRecordDelayNobodyAndStayConnected() throws Exception {
    String value = "x".repeat(6_000_000);
    DataRequests topic = create("large", "--config max.message.bytes=7000000");
    KafkaWire producer = send(topic.produce(-1, DataRequests.batch("none", value)));
    assertEquals(Errors.NONE, DataRequests.error(producer.receive()));
    List<KafkaWire> consumers = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      consumers.add(send(topic.fetch(0)));
      consumers.getLast().awaitResponse();
    }
    for (KafkaWire consumer : consumers.reversed()) {
      assertTrue(DataRequests.records(consumer.receive(), 0).contains("0=" + value));
    }
  }
}
