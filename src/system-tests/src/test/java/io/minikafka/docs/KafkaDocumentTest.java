package io.minikafka.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.frontend.kafka.KafkaWire;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KafkaDocumentTest {
  @Test
  void apiTableMatchesWhatTheBrokerAdvertises(@TempDir Path directory) throws IOException {
    try (var broker = EmbeddedBroker.start(directory);
        var wire = new KafkaWire(broker.port())) {
      ApiVersionsResponseData response = wire.call(new ApiVersionsRequestData(), 0);
      assertEquals(
          response.apiKeys().stream()
              .sorted(Comparator.comparingInt(ApiVersion::apiKey))
              .map(KafkaDocumentTest::entry)
              .toList(),
          Files.readAllLines(Path.of("docs/reference/kafka-differences.md")).stream()
              .dropWhile(line -> !line.equals("## APIs and versions"))
              .filter(line -> line.matches("\\| \\d.*"))
              .toList());
    }
  }

  private static String entry(ApiVersion api) {
    String versions =
        api.minVersion() + (api.maxVersion() > api.minVersion() ? "-" + api.maxVersion() : "");
    return "| %d | %s | %s |".formatted(api.apiKey(), ApiKeys.forId(api.apiKey()).name, versions);
  }
}
