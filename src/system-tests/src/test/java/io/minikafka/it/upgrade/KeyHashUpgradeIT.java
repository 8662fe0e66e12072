package io.minikafka.it.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.client.Admin;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.ServerAddress;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.suite.Chaos;
import io.minikafka.suite.Upgrade;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** This release's {@code produce} with a broker of 0.11.0, which cannot report a key hash. */
@Chaos
@Upgrade
@Timeout(180)
class KeyHashUpgradeIT {
  @TempDir Path root;

  private final int port = FreePorts.next();

  @Test
  void keysNeedAPartitionerOnceTheTopicHasRecords() throws Exception {
    String previous =
        Path.of(System.getProperty("it.previous.launcher")).toAbsolutePath().toString();
    List<String> serve =
        List.of(previous, "serve", "--host=127.0.0.1", "--port=" + port, "--http-port=0");
    try (var node = new Node(root.resolve("data"), serve)) {
      node.start().awaitOutput(" serves: ");
      try (var admin =
          Admin.open(ClientSettings.builder(ServerAddress.parse("127.0.0.1:" + port)).build())) {
        admin.createTopic("t", 2, Map.of());
      }

      produce(0, "--key k");
      String refusal = produce(1, "--key k");
      assertTrue(refusal.contains("too old") && refusal.contains("--partitioner"), refusal);
      produce(0, "--key k --partitioner fnv1a");
    }
  }

  private String produce(int exitCode, String options) throws Exception {
    Path value = Files.writeString(root.resolve("value"), "v");
    Launcher.Result result =
        Launcher.run(
            "produce t --file %s --broker 127.0.0.1:%d %s"
                .formatted(value, port, options)
                .split(" "));
    assertEquals(exitCode, result.exitCode(), result::err);
    return result.err();
  }
}
