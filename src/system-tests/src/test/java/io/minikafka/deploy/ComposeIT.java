package io.minikafka.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.FreePorts;
import io.minikafka.it.fixture.BrokerProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Starts the broker of the Compose example with its variables. */
@Timeout(120)
class ComposeIT {
  @Test
  void otherServicesReachTheBrokerAndItsRegistry(@TempDir Path dir) throws Exception {
    int servicesPort = FreePorts.next();
    var compose =
        ComposeFile.read(
            "compose.yaml",
            yaml ->
                yaml.replace("19092", "" + servicesPort)
                    .replace("://:", "://127.0.0.1:")
                    .replaceAll("\\bkafka:(?=\\d{4})", "localhost:"));
    List<String> prefix = new ArrayList<>(List.of("env"));
    compose.environment("kafka").forEach((name, value) -> prefix.add(name + "=" + value));

    String bootstrap = "localhost:" + servicesPort;

    try (var process = BrokerProcess.startBy(prefix, dir.resolve("data"), "--kafka-env");
        Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
      Node broker = admin.describeCluster().nodes().get().iterator().next();
      assertEquals(bootstrap, broker.host() + ":" + broker.port());
      assertEquals(Set.of("orders"), admin.listTopics().names().get());
      var orders = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
      Config config = admin.describeConfigs(Set.of(orders)).all().get().get(orders);
      assertEquals("-1", config.get("retention.ms").value());
      assertEquals("[]", process.body("/subjects"));
    }
  }
}
