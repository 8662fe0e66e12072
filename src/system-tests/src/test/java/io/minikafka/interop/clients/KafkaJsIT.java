package io.minikafka.interop.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.suite.Interop;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** kafkajs on Node.js. */
class KafkaJsIT extends ClientContract {
  @Override
  Program client(Path classes) throws Exception {
    return Program.node("node/kafkajs-client.js", "kafkajs");
  }

  /** The other codecs are third-party plugins. */
  @Override
  List<String> codecs() {
    return List.of("none", "gzip");
  }

  @Interop
  @Test
  void resetsAGroupToTheLatestAndTheEarliestOffset(@TempDir Path classes) throws Exception {
    broker.createTopic("events", 1);
    write("events", 0, "none", List.of(TIME + "|a|1|", TIME + "|b|2|"));

    Program reset = client(classes).with(List.of(broker.address(), "reset", "events", "readers"));

    assertEquals(List.of("2", "0"), start(reset, List.of()).output());
    assertEquals(Map.of("events-0", 0L), committed("readers"));
  }
}
