package io.minikafka.app.settings.reader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.app.settings.Setting;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnreadVariablesTest {
  @Test
  void misspeltVariableIsReportedWithTheNearestName() {
    assertEquals(
        List.of(
            "Ignoring unknown environment variable MINIKAFKA_LOG_SEGMNT_BYTES; did you mean "
                + "MINIKAFKA_LOG_SEGMENT_BYTES?",
            "Ignoring unknown environment variable MINIKAFKA_SEGMENT_BYTES; did you mean "
                + "MINIKAFKA_LOG_SEGMENT_BYTES?",
            "Ignoring unknown environment variable MINIKAFKA_ZOOKEEPER; see docs/reference/settings.md"),
        UnreadVariables.warnings(
            Map.of(
                "MINIKAFKA_LOG_SEGMNT_BYTES", "2048",
                "MINIKAFKA_SEGMENT_BYTES", "2048",
                "MINIKAFKA_ZOOKEEPER", "2048",
                "PATH", "/bin")));
  }

  @ParameterizedTest
  @CsvSource({
    "KAFKA_NODE_ID, did you mean MINIKAFKA_NODE_ID?",
    "KAFKA_ADVERTISED_LISTENERS, did you mean MINIKAFKA_ADVERTISED_HOST?",
    "KAFKA_AUTO_CREATE_TOPICS_ENABLE, did you mean MINIKAFKA_KAFKA_AUTO_CREATE_TOPICS?",
    "KAFKA_CFG_NUM_PARTITIONS, did you mean MINIKAFKA_KAFKA_DEFAULT_PARTITIONS?",
    "KAFKA_LOG_RETENTION_HOURS, did you mean MINIKAFKA_LOG_RETENTION_MS?",
    "KAFKA_LOG_DIRS, did you mean MINIKAFKA_DATA_DIR?",
    "KAFKA_SASL_ENABLED_MECHANISMS, did you mean MINIKAFKA_SECURITY_ENABLED?",
    "KAFKA_PROCESS_ROLES, see docs/reference/settings.md"
  })
  void warnsOfKafkasVariables(String name, String hint) {
    assertEquals(
        List.of("Ignoring unknown environment variable %s; %s".formatted(name, hint)),
        UnreadVariables.warnings(Map.of(name, "1")));
  }

  @Test
  void variableOfEachSettingIsKnown() {
    Map<String, String> all = new TreeMap<>();
    for (String name : Setting.ALL.keySet()) {
      all.put(name.replaceAll("[.-]", "_").toUpperCase(java.util.Locale.ROOT), "1");
    }
    all.put("MINIKAFKA_BROKER", "localhost:9092");
    all.put("MINIKAFKA_TRACE", "1");
    all.put("MINIKAFKA_DEFAULT_DATA_DIR", "d");
    all.put("KAFKA_HOME", "/opt/kafka");
    assertEquals(List.of(), UnreadVariables.warnings(all));
  }

  /** As Kubernetes sets them in each pod of a namespace with Services called so. */
  @Test
  void kubernetesServiceVariablesCauseNoWarning() {
    Map<String, String> links = new TreeMap<>();
    for (String service :
        List.of("KAFKA", "MINIKAFKA", "MINIKAFKA_HEADLESS", "MINIKAFKA_ADVERTISED")) {
      links.put(service + "_SERVICE_HOST", "10.0.0.1");
      links.put(service + "_SERVICE_PORT", "9092");
      links.put(service + "_SERVICE_PORT_DATA", "9092");
      links.put(service + "_PORT", "tcp://10.0.0.1:9092");
      links.put(service + "_PORT_9092_TCP", "tcp://10.0.0.1:9092");
      links.put(service + "_PORT_9092_TCP_PROTO", "tcp");
      links.put(service + "_PORT_9092_TCP_PORT", "9092");
      links.put(service + "_PORT_9092_TCP_ADDR", "10.0.0.1");
    }
    assertEquals(List.of(), UnreadVariables.warnings(links));
  }

  @Test
  void portVariableThatIsNotAServiceAddressCausesAWarning() {
    assertEquals(1, UnreadVariables.warnings(Map.of("MINIKAFKA_NET_PORT", "9092")).size());
  }
}
