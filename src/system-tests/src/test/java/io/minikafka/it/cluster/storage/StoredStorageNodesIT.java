package io.minikafka.it.cluster.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.FreePorts;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.Operator;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.suite.Chaos;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts the storage nodes that each release left with {@code write-fixture.sh}. */
@Chaos
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs further loopback addresses")
class StoredStorageNodesIT {
  private static final String PEERS = "127.3.0.1:12181,127.3.0.2:12181,127.3.0.3:12181";

  @TempDir Path root;
  private final List<Node> nodes = new ArrayList<>();

  @AfterEach
  void stop() throws IOException {
    for (Node node : nodes) {
      node.close();
      System.out.printf("--- %s%n%s", node, node.output());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0", "0.9.0", "0.10.0", "0.11.0", "0.12.0",
        "0.13.0"
      })
  void serveEveryRecordAndBecomeHealthy(String release) throws Exception {
    String fixture = "src/test-data/storage-node-formats/%s.tar.gz".formatted(release);
    assertEquals(0, new ProcessBuilder("tar", "-xzf", fixture, "-C", "" + root).start().waitFor());
    for (int id = 1; id <= 3; id++) {
      start(
          "storage" + id,
          "storage --id %d --peers %s -Dzookeeper.syncLimit=60 -Dzookeeper.initLimit=120 -Dbookie.zkTimeout=%d"
              .formatted(id, PEERS, TestCluster.PATIENT_SESSION_MS));
    }
    int port = FreePorts.next();
    int httpPort = FreePorts.next();
    startBroker("leader", port, httpPort).awaitOutput(" serves: ");
    startBroker("standby", port, FreePorts.next());

    Operator operator = new Operator("127.0.0.1:" + httpPort);
    Process consume =
        new ProcessBuilder(
                Node.launcher(),
                "consume",
                "numbers",
                "--broker",
                "127.0.0.1:" + port,
                "--from",
                "beginning")
            .redirectError(Redirect.INHERIT)
            .start();
    assertEquals(
        IntStream.rangeClosed(1, 1000).mapToObj(Integer::toString).toList(),
        consume.inputReader().lines().toList());
    operator.awaitHealthy();
    operator.run(0, "log verify");
  }

  private Node startBroker(String name, int port, int httpPort) throws IOException {
    return start(
        name,
        "serve --cluster %s --host 127.0.0.1 --port %d --http-port %d -Dminikafka.cluster.connect-timeout-ms=%d -Dminikafka.cluster.session-timeout-ms=%d"
            .formatted(PEERS, port, httpPort, Node.LIMIT_S * 1000, TestCluster.PATIENT_SESSION_MS));
  }

  private Node start(String name, String arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(Node.launcher()));
    command.addAll(List.of(arguments.split(" ", -1)));
    nodes.add(new Node(root.resolve(name), command));
    return nodes.getLast().start();
  }
}
