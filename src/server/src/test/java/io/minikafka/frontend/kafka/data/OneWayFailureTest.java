package io.minikafka.frontend.kafka.data;

import static io.minikafka.frontend.kafka.DataRequests.batch;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.LogLines;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class OneWayFailureTest {
  /** Version 13 names topics by ID. */
  @ParameterizedTest
  @ValueSource(ints = {12, 13})
  void theWarningNamesTheTopicAndTheClient(int version, @TempDir Path dir) throws Exception {
    try (var broker = EmbeddedBroker.start(dir.resolve("data"));
        var wire = new KafkaWire(broker.port());
        var log = new LogLines("io.minikafka.frontend.kafka.KafkaProtocol")) {
      var topic = DataRequests.create(broker, "keyed", 1, "cleanup.policy", "compact");

      wire.send(topic.produce(0, batch("none", "no key")), version);

      assertTrue(wire.isClosedByBroker());
      assertLinesMatch(
          List.of(".*acks=0 to keyed-0 by client 'test' failed with INVALID_RECORD"), log.lines());
    }
  }
}
