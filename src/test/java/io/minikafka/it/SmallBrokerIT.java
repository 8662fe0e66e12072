package io.minikafka.it;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.kafka.DataRequests;
import io.minikafka.kafka.KafkaWire;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kafka clients that together need more heap than a broker with 256 MiB has for requests. */
class SmallBrokerIT {
  @Test
  void consumersOfManyPartitionsWithoutSessionsWaitTheirTurn(@TempDir Path dir) throws Exception {
    List<KafkaWire> consumers = new ArrayList<>();
    try (var broker =
        BrokerProcess.startBy(List.of("env", "JAVA_OPTS=-XX:MaxRAM=256m"), dir.resolve("data"))) {
      String create = "topic create t --partitions 1000 --admin 127.0.0.1:" + broker.httpPort();
      assertEquals(0, WarmCommands.run(create.split(" ")).exitCode());
      var fetch =
          new DataRequests("t", Uuid.ZERO_UUID)
              .fetch(new long[1000])
              .setMinBytes(1)
              .setMaxWaitMs(2000);
      for (int i = 0; i < 30; i++) {
        consumers.add(new KafkaWire(broker.port()));
        consumers.getLast().send(fetch, 12);
      }
      for (KafkaWire consumer : consumers) {
        assertEquals(Errors.NONE, DataRequests.error(consumer.receive()));
      }
    } finally {
      for (KafkaWire consumer : consumers) {
        consumer.close();
      }
    }
  }
}
