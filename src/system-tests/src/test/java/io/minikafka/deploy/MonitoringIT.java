package io.minikafka.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.minikafka.FreePorts;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.suite.Interop;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real Prometheus, without credentials, scrapes a broker configured as in production. */
@Timeout(240)
@Interop
class MonitoringIT {
  private static final Path DASHBOARD = Path.of("deploy/k8s/monitoring/minikafka-dashboard.json");
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String PASSWORD = "a test password";

  @TempDir Path dir;
  private final int prometheusPort = FreePorts.next();

  @Test
  void everyDashboardQueryReturnsDataAndLogsAreJson() throws Exception {
    Tools.require("prometheus");
    try (BrokerProcess broker = startBroker()) {
      Process prometheus = startPrometheus(broker);
      try {
        while (!broker.output().contains(" serves: ")) {
          assertTrue(ProcessHandle.of(broker.pid()).isPresent(), broker.output());
          Thread.sleep(50);
        }
        loadUntilAllReturnData(broker, queries(broker));
      } finally {
        prometheus.destroyForcibly().waitFor();
      }
      broker.terminate();
      assertTrue(broker.output().contains("stopped cleanly"), broker.output());
      for (String line : broker.output().lines().toList()) {
        assertTrue(line.startsWith("{") && JSON.readTree(line).has("message"), line);
      }
    }
  }

  private static List<String> queries(BrokerProcess broker) throws IOException {
    List<String> queries =
        new ArrayList<>(JSON.readTree(DASHBOARD.toFile()).findValuesAsText("expr"));
    // A single node without a bucket has no such metrics. AlertRulesTest checks their names.
    queries.removeIf(query -> query.matches(".*minikafka_(cluster_(?!role.*== 0)|bucket_).*"));
    assertFalse(queries.isEmpty());
    queries.replaceAll(query ->
        query
            .replaceAll("\\$(instance|brokers)", "127.0.0.1:" + broker.httpPort())
            .replace("$__rate_interval", "1m"));
    for (String counter :
        List.of("produced_records", "produced_bytes", "fetched_records", "fetched_bytes")) {
      queries.add("minikafka_topic_%s_total{topic='orders'} > 0".formatted(counter));
      queries.add(
          "sum(minikafka_topic_%s_total) == sum(minikafka_%s_total)".formatted(counter, counter));
    }
    return queries;
  }

  private void loadUntilAllReturnData(BrokerProcess broker, List<String> pending) throws Exception {
    try (var refused = consumer(client(broker, "wrong"))) {
      assertThrows(AuthenticationException.class, refused::listTopics);
    }
    Map<String, Object> settings = client(broker, PASSWORD);
    try (var producer =
            new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        var consumer = consumer(settings)) {
      consumer.subscribe(List.of("orders"));
      long deadline = System.nanoTime() + Duration.ofSeconds(90).toNanos();
      while (!pending.isEmpty() && System.nanoTime() < deadline) {
        producer.send(new ProducerRecord<>("orders", "x".repeat(10_000))).get();
        consumer.poll(Duration.ofMillis(200));
        consumer.commitSync();
        pending.removeIf(this::returnsData);
        Thread.sleep(100);
      }
    }
    assertEquals(List.of(), pending, Files.readString(dir.resolve("prometheus.log")));
  }

  private boolean returnsData(String query) {
    String url =
        "http://127.0.0.1:%d/api/v1/query?query=%s"
            .formatted(prometheusPort, URLEncoder.encode(query, StandardCharsets.UTF_8));
    try (var body = URI.create(url).toURL().openStream()) {
      return JSON.readTree(body).findValues("value").stream()
          .anyMatch(sample -> !sample.get(1).asText().equals("NaN"));
    } catch (IOException e) {
      return false; // Prometheus is still starting, or the query is invalid and stays pending.
    }
  }

  private static KafkaConsumer<String, String> consumer(Map<String, Object> settings) {
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }

  private Map<String, Object> client(BrokerProcess broker, String password) {
    return Map.of(
        "bootstrap.servers",
        "127.0.0.1:" + broker.port(),
        "group.id",
        "billing",
        "security.protocol",
        "SASL_SSL",
        "ssl.truststore.type",
        "PEM",
        "ssl.truststore.location",
        dir.resolve("tls.crt").toString(),
        "sasl.mechanism",
        "PLAIN",
        "sasl.jaas.config",
        "org.apache.kafka.common.security.plain.PlainLoginModule required username='admin' password='%s';"
            .formatted(password));
  }

  private BrokerProcess startBroker() throws Exception {
    String certificate =
        "openssl req -x509 -newkey rsa:2048 -nodes -keyout tls.key -out tls.crt -subj /CN=minikafka"
            + " -addext subjectAltName=DNS:minikafka,IP:127.0.0.1";
    Tools.run(dir, certificate.split(" ", -1));
    return BrokerProcess.launch(
        dir.resolve("data"),
        "-Dminikafka.tls.cert-file=" + dir.resolve("tls.crt"),
        "-Dminikafka.tls.key-file=" + dir.resolve("tls.key"),
        "-Dminikafka.security.enabled=true",
        "-Dminikafka.security.admin-password-file="
            + Files.writeString(dir.resolve("password"), PASSWORD),
        "-Dquarkus.log.console.json.enabled=true");
  }

  private Process startPrometheus(BrokerProcess broker) throws IOException {
    Files.writeString(
        dir.resolve("prometheus.yml"),
        """
        scrape_configs:
          - job_name: minikafka
            scrape_interval: 1s
            metrics_path: /q/metrics
            scheme: https
            tls_config: {ca_file: tls.crt, server_name: minikafka}
            static_configs: [{targets: ["127.0.0.1:%d"]}]
        """
            .formatted(broker.httpPort()));
    return Tools.startPrometheus(dir, prometheusPort);
  }
}
