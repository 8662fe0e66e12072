package io.minikafka.it.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.PrivateNetwork;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.Launcher.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Who can reach a broker whose host is not set. Needs root, for two network namespaces. */
@NullMarked
@Timeout(300)
class DefaultHostIT {
  private final PrivateNetwork network = new PrivateNetwork(List.of("broker", "client"));
  private final String address = network.machine("broker").host();
  private final List<Node> brokers = new ArrayList<>();
  private final Path dir;

  DefaultHostIT(@TempDir Path dir) throws IOException {
    this.dir = dir;
  }

  @AfterEach
  void stop() throws IOException {
    brokers.forEach(Node::close);
    network.close();
  }

  @Test
  void aPlainBrokerServesOnlyItsOwnMachineOverBothIpVersions() throws Exception {
    Node broker = serve(Map.of("MINIKAFKA_LISTENERS", "OTHER://:9093"));
    assertEquals(List.of(), openPorts("client", address));
    assertEquals(List.of(8080, 9092, 9093), openPorts("broker", "127.0.0.1"));
    broker.awaitOutput("Only this machine can connect");

    Result overIpv6 =
        run(
            "broker",
            """
            $0 topic create orders --admin '[::1]:8080' >&2
            echo hello | $0 produce orders --broker '[::1]:9093' >&2
            $0 consume orders --broker '[::1]:9092'
            """);
    assertEquals("hello\n", overIpv6.out(), overIpv6.err());

    String hint = "listens only on localhost";
    for (String command :
        List.of("topic list --admin broker:8080", "consume t --broker broker:9092")) {
      String error = run("client", "$0 " + command).err();
      assertTrue(error.contains(hint), error);
    }
    assertEquals(143, broker.terminate());
    String local = run("broker", "$0 topic list").err();
    assertTrue(local.contains("Connection refused") && !local.contains(hint), local);
  }

  @Test
  void aPlainBrokerStartsWithoutIpv6() throws Exception {
    network.configure("broker", "address delete ::1/128 dev lo");
    serve(Map.of());
    assertEquals(List.of(8080, 9092), openPorts("broker", "127.0.0.1"));
  }

  @Test
  void theImagesDefaultServesOtherMachinesOnlyFromExistingData() throws Exception {
    String name = "MINIKAFKA_DEFAULT_HOST";
    String value =
        Files.readString(Path.of("deploy/container/Containerfile"))
            .replaceFirst("(?s).*\nENV " + name + "=(\\S+).*", "$1");
    broker(Map.of(name, value)).start().assertRefused(1, "MINIKAFKA_HOST=0.0.0.0");
    assertEquals(143, serve(Map.of(name, value, "MINIKAFKA_HOST", "0.0.0.0")).terminate());

    Node broker = serve(Map.of(name, value, "MINIKAFKA_ADVERTISED_HOST", "broker"));
    assertEquals(List.of(8080, 9092), openPorts("client", address));
    broker.awaitOutput("Authentication is disabled");
    assertFalse(broker.output().contains(name), broker.output());
  }

  @Test
  void aSecuredBrokerServesOtherMachines() throws Exception {
    Path password = Path.of("src/test-data/password.txt").toAbsolutePath();
    serve(
        Map.of(
            "MINIKAFKA_SECURITY_ENABLED", "true",
            "MINIKAFKA_SECURITY_ADMIN_PASSWORD_FILE", password.toString(),
            "MINIKAFKA_ADVERTISED_HOST", "broker"));
    assertEquals(List.of(8080, 9092), openPorts("client", address));
  }

  @Test
  void anAdvertisedNameNeedsSecurityOrAHost() throws Exception {
    broker(Map.of("MINIKAFKA_ADVERTISED_HOST", "broker"))
        .start()
        .assertRefused(2, "MINIKAFKA_HOST=0.0.0.0");
    assertFalse(Files.exists(dir.resolve("data")));
    serve(Map.of("MINIKAFKA_ADVERTISED_HOST", "broker", "MINIKAFKA_HOST", "0.0.0.0"));
    assertEquals(List.of(8080, 9092), openPorts("client", address));
  }

  private Node broker(Map<String, String> variables) {
    List<String> words = new ArrayList<>(network.machine("broker").prefix());
    words.addAll(List.of(Node.launcher(), "serve"));
    brokers.add(new Node(dir.resolve("data"), words).environment(variables));
    return brokers.getLast();
  }

  private Node serve(Map<String, String> variables) throws Exception {
    Node broker = broker(variables);
    broker.start().awaitOutput(" serves: ");
    return broker;
  }

  private List<Integer> openPorts(String machine, String host) throws Exception {
    String script =
        "for port in 8080 9092 9093; do (: >/dev/tcp/%s/$port) && echo $port; done".formatted(host);
    return run(machine, script).out().lines().map(Integer::valueOf).toList();
  }

  /** The script's $0 is the launcher. */
  private Result run(String machine, String script) throws Exception {
    List<String> words = new ArrayList<>(network.machine(machine).prefix());
    words.addAll(List.of("bash", "-c", script, Node.launcher()));
    return Launcher.runCommand(Map.of(), words);
  }
}
