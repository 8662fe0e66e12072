package io.minikafka.frontend.kafka.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaWire;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetadataTest {
  @TempDir Path directory;

  private static MetadataRequestData request(String... names) {
    return new MetadataRequestData()
        .setTopics(Stream.of(names).map(name -> new MetadataRequestTopic().setName(name)).toList());
  }

  private static Errors error(KafkaWire wire, MetadataRequestData request) throws IOException {
    MetadataResponseData response = wire.call(request, 13);
    return Errors.forCode(response.topics().iterator().next().errorCode());
  }

  @Test
  void listsTopicsAtEveryVersionAfterARestart() throws Exception {
    try (var broker = EmbeddedBroker.start(directory)) {
      broker.createTopic("orders", 3);
      broker.restart();
      try (var wire = new KafkaWire(broker.port());
          var admin = broker.admin()) {
        for (int version = 0; version <= 13; version++) {
          MetadataResponseData all =
              wire.call(version == 0 ? request() : request().setTopics(null), version);
          assertEquals(1, all.topics().size());
          assertEquals(3, all.topics().find("orders").partitions().size());
          assertEquals(broker.port(), all.brokers().find(1).port());
        }
        assertEquals(Set.of("orders"), admin.listTopics().names().get());
      }
    }
  }

  @Test
  void everyClientThatRacesToCreateATopicSeesIt() throws Exception {
    try (var broker = EmbeddedBroker.start(directory, "kafka.default-partitions", "4")) {
      List<KafkaWire> wires = new ArrayList<>();
      for (int i = 0; i < 8; i++) {
        wires.add(new KafkaWire(broker.port()));
        wires.getLast().send(request("new", "new"), 13);
      }
      Set<Uuid> ids = new HashSet<>();
      for (KafkaWire wire : wires) {
        try (wire) {
          MetadataResponseData response = wire.receive();
          assertEquals(4, response.topics().find("new").partitions().size());
          ids.add(response.topics().find("new").topicId());
        }
      }
      assertEquals(1, ids.size());
    }
  }

  @Test
  void reportsWhyATopicIsMissing() throws Exception {
    try (var broker = EmbeddedBroker.start(directory)) {
      try (var wire = new KafkaWire(broker.port())) {
        assertEquals(
            Errors.UNKNOWN_TOPIC_OR_PARTITION,
            error(wire, request("a").setAllowAutoTopicCreation(false)));
        assertEquals(Errors.UNKNOWN_TOPIC_OR_PARTITION, error(wire, request("__consumer_offsets")));
        assertEquals(Errors.INVALID_TOPIC_EXCEPTION, error(wire, request("a b")));
        MetadataRequestData byId = request("");
        byId.topics().getFirst().setTopicId(new Uuid(7, 7));
        assertEquals(Errors.UNKNOWN_TOPIC_ID, error(wire, byId));
        byId.topics().getFirst().setTopicId(KafkaBroker.uuid(broker.createTopic("b", 1)));
        assertEquals(Errors.NONE, error(wire, byId));
      }
      broker.restart("kafka.auto-create-topics", "false");
      try (var wire = new KafkaWire(broker.port())) {
        assertEquals(Errors.UNKNOWN_TOPIC_OR_PARTITION, error(wire, request("a")));
      }
    }
  }
}
