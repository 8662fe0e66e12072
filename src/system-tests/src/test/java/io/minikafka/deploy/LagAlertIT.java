package io.minikafka.deploy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.minikafka.FreePorts;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.suite.Interop;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A real Prometheus evaluates the shipped rules for 100 groups on 24 partitions, with the heap of a
 * 256 MiB container. The rules' 15 minutes are shortened; {@link AlertRulesTest} checks those.
 */
@Timeout(300)
@Interop
class LagAlertIT {
  private static final int PARTITIONS = 24;
  private static final List<String> GROUPS =
      IntStream.range(0, 100).mapToObj(n -> "group-" + n).toList();
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir Path dir;
  private final int prometheusPort = FreePorts.next();

  @Test
  void exactlyTheStoppedGroupsRaiseAnAlert() throws Exception {
    Tools.require("prometheus");
    try (var broker =
            BrokerProcess.startBy(List.of("env", "JAVA_OPTS=-Xmx64m"), dir.resolve("data"));
        var admin = Admin.create(client(broker));
        var producer =
            new KafkaProducer<>(client(broker), new StringSerializer(), new StringSerializer())) {
      Process prometheus = startPrometheus(broker);
      try {
        admin.createTopics(List.of(new NewTopic("orders", PARTITIONS, (short) 1))).all().get();
        long end = 0;
        commit(admin, GROUPS, end);
        for (int running : List.of(99, 100, 0)) {
          for (int partition = 0; partition < PARTITIONS; partition++) {
            producer.send(new ProducerRecord<>("orders", partition, "k", "v")).get();
          }
          commit(admin, GROUPS.subList(0, running), ++end);
          List<String> expected =
              GROUPS.stream()
                  .skip(running)
                  .map("MinikafkaConsumerLag firing "::concat)
                  .sorted()
                  .toList();
          new Poll(60, 500).untilEqual(expected, this::alerts, broker::output);
        }
      } finally {
        prometheus.destroyForcibly().waitFor();
      }
    }
  }

  private static Map<String, Object> client(BrokerProcess broker) {
    return Map.of("bootstrap.servers", "127.0.0.1:" + broker.port());
  }

  private static void commit(Admin admin, List<String> groups, long offset) throws Exception {
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    for (int partition = 0; partition < PARTITIONS; partition++) {
      offsets.put(new TopicPartition("orders", partition), new OffsetAndMetadata(offset));
    }
    for (String group : groups) {
      admin.alterConsumerGroupOffsets(group, offsets).all().get();
    }
  }

  /** Includes pending alerts, but not those that depend on this machine's disk. */
  private List<String> alerts() {
    URI url = URI.create("http://127.0.0.1:" + prometheusPort + "/api/v1/alerts");
    try (var body = url.toURL().openStream()) {
      return JSON.readTree(body).findParents("state").stream()
          .map(alert ->
              String.join(
                  " ",
                  alert.at("/labels/alertname").asText(),
                  alert.at("/state").asText(),
                  alert.at("/labels/group").asText()))
          .filter(alert -> !alert.matches("Minikafka(Disk|Fsync).*"))
          .sorted()
          .toList();
    } catch (IOException starting) {
      return List.of(starting.toString());
    }
  }

  private Process startPrometheus(BrokerProcess broker) throws IOException {
    String rules = Files.readString(Path.of("deploy/k8s/monitoring/rules.yaml"));
    Files.writeString(
        dir.resolve("rules.yaml"),
        rules
            .split("\nspec:\n", 2)[1]
            .replaceAll("(lag_seconds\\)?) > 300", "$1 > 2")
            .replace("for: 10m", "for: 2s"));
    Files.writeString(
        dir.resolve("prometheus.yml"),
        """
        global: {scrape_interval: 2s, evaluation_interval: 2s}
        rule_files: [rules.yaml]
        scrape_configs:
          - job_name: minikafka
            metrics_path: /q/metrics
            static_configs: [{targets: ["127.0.0.1:%d"]}]
        """
            .formatted(broker.httpPort()));
    return Tools.startPrometheus(dir, prometheusPort);
  }
}
