package io.minikafka.cli.importer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.client.ServerAddress;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Extended
class ClientPropertiesTest {
  private static final String JAAS =
      "org.apache.kafka.common.security.plain.PlainLoginModule required"
          + " username=\"app\" password=\"example\";";

  @TempDir Path dir;

  private Map<String, Object> read(String... lines) throws IOException {
    Path file = Files.write(dir.resolve("client.properties"), List.of(lines));
    return Endpoint.source(List.of(new ServerAddress("127.0.0.1", 1)), file, 1).security();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "consumer.",
        "producer.",
        "admin.",
        "kafka.",
        "spring.kafka.properties.",
        "spring.kafka.consumer.properties."
      })
  void prefixedSettingsApply(String prefix) throws IOException {
    var settings =
        read(
            prefix + "security.protocol=SASL_SSL",
            prefix + "sasl.mechanism=PLAIN",
            prefix + "sasl.jaas.config=" + JAAS);
    assertEquals("SASL_SSL", settings.get("security.protocol"));
    assertEquals("PLAIN", settings.get("sasl.mechanism"));
    assertEquals(JAAS, settings.get("sasl.jaas.config"));
  }

  @Test
  void springsOwnNamesAreTranslatedAndItsOtherSettingsIgnored() throws IOException {
    var settings =
        read(
            "server.ssl.key-store=web.p12",
            "spring.datasource.password=${DATABASE}",
            "spring.kafka.security.protocol=SSL",
            "spring.kafka.ssl.trust-store-location=file:/etc/ca.p12",
            "spring.kafka.ssl.keyStorePassword=Secret",
            "spring.kafka.ssl.key-password=other",
            "spring.kafka.producer.ssl.key-store-location=producer.p12",
            "spring.kafka.consumer.ssl.key-store-location=consumer.p12");
    settings.keySet().removeIf(name -> !name.matches("(ssl|security)\\..*"));
    assertEquals(
        Map.of(
            "security.protocol", "SSL",
            "ssl.truststore.location", "/etc/ca.p12",
            "ssl.keystore.password", "Secret",
            "ssl.key.password", "other",
            "ssl.keystore.location", "consumer.p12"),
        settings);
  }

  @Test
  void aSettingWithoutAPrefixWins() throws IOException {
    var settings = read("consumer.security.protocol=PLAINTEXT", "security.protocol=SSL");
    assertEquals("SSL", settings.get("security.protocol"));
  }

  @Test
  void aFileThatAsksForPlaintextIsAccepted() throws IOException {
    assertFalse(
        read("source.security.protocol=PLAINTEXT", "group.id=g").containsKey("security.protocol"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a+hidden;", "12hidden;", "a hidden;", "a;b hidden;", "\"a\"hidden\";"})
  void aMalformedJaasPasswordIsNotEchoed(String password) throws IOException {
    Path file =
        Files.write(
            dir.resolve("client.properties"),
            List.of(
                "security.protocol=SASL_PLAINTEXT",
                "sasl.mechanism=PLAIN",
                "sasl.jaas.config=" + JAAS.replace("\"example\";", password)));
    var servers = List.of(new ServerAddress("127.0.0.1", FreePorts.next()));
    var error =
        assertThrows(
            IOException.class, () -> new Network(Endpoint.source(servers, file, 1)).close());
    for (Throwable e = error; e != null; e = e.getCause()) {
      assertFalse(e.toString().contains("hidden"), e.toString());
    }
    assertTrue(error.toString().contains("in double quotes"), error.toString());
  }

  @Test
  void jaasThatKafkaAcceptsOrIgnoresIsAccepted() throws IOException {
    String unquoted = JAAS.replace("\"", "");
    assertEquals(
        unquoted,
        read("security.protocol=sasl_ssl", "sasl.jaas.config=" + unquoted).get("sasl.jaas.config"));
    assertEquals(
        "SSL", read("security.protocol=SSL", "sasl.jaas.config=").get("security.protocol"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "source.cluster.security.protocol=SSL | the prefix 'source.cluster.'",
        "flink.sasl.jaas.config=hidden | the prefix 'flink.'",
        "KAFKA_SECURITY_PROTOCOL=SASL_SSL | KAFKA_SECURITY_PROTOCOL is not a setting",
        "export KAFKA_SECURITY_PROTOCOL=SSL | export is not a setting",
        "Security.Protocol=SSL | Security.Protocol is not a setting",
        "security:~  protocol: SSL | protocol is not a setting",
        "{\"security.protocol\":\"SSL\",\"ssl.key.password\":\"hidden\"} | is not a setting",
        "sasl.jaas.config,hidden | but not security.protocol",
        "consumer.sasl.mechanism=PLAIN | but not security.protocol",
        "kafka.sasl.username=app | a setting of librdkafka",
        "spring.kafka.properties.sasl.jaas.config=hidden ${PASSWORD} | only Spring can resolve",
        "spring.kafka.ssl.bundle=kafka | only Spring can resolve"
      })
  void securitySettingsAreNeverIgnored(String lines, String error) {
    String message = assertThrows(IOException.class, () -> read(lines.split("~", -1))).getMessage();
    assertTrue(message.contains(error), message);
    assertFalse(message.contains("hidden"), message);
  }
}
