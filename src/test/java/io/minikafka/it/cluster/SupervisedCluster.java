package io.minikafka.it.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.it.cluster.TestCluster.Broker;
import io.minikafka.security.TestCertificate;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.SocketFactory;

/**
 * Three storage nodes and two brokers on a {@link PrivateNetwork}, with the timeouts of production,
 * and with frequent snapshots, archives, compactions and deletions. One thread.
 */
final class SupervisedCluster implements AutoCloseable {
  static final List<String> NODES =
      List.of("storage1", "storage2", "storage3", "broker1", "broker2");

  private static final String LEFT = "this broker left its cluster: ";
  private static final int PROBE_TIMEOUT_MS = 2_000;

  private static final String[] BROKER_FLAGS = {
    "-Dminikafka.cluster.connect-timeout-ms=600000",
    "-Dminikafka.cluster.snapshot-interval-ms=1000",
    "-Dminikafka.cluster.delete-delay-ms=4000",
    "-Dminikafka.cluster.cache-bytes=1MiB",
    "-Dminikafka.log.segment-bytes=64KiB",
    "-Dminikafka.group.offsets-segment-bytes=64KiB",
    "-Dminikafka.storage.retention-check-interval-ms=1000",
    "-Dminikafka.kafka.default-partitions=2",
    "-Dquarkus.log.category.\"io.minikafka.cluster.snapshot\".level=DEBUG"
  };

  private static final List<String> STORAGE_FLAGS =
      List.of("-Dbookie.gcWaitTime=2000", "-Dzookeeper.4lw.commands.whitelist=srvr,dump");

  private final TestCluster cluster;
  private final SocketFactory sockets;
  private final List<Broker> brokers = new ArrayList<>();
  private final Set<Node> keptDown = new HashSet<>();
  private final Set<Node> refilling = new HashSet<>();
  private int brokerExits;

  SupervisedCluster(Path root, PrivateNetwork network, boolean tls) throws Exception {
    cluster = new TestCluster(root, network::machine);
    if (tls) {
      TestCertificate ca = TestCertificate.ca(root, "ca", TestCertificate.EC);
      TestCertificate node = ca.issue("node", 1, network.addresses());
      cluster.tls(ca, node);
      sockets = node.context(ca).getSocketFactory();
    } else {
      sockets = SocketFactory.getDefault();
    }
  }

  /** Starts all nodes and does not wait for them. */
  void bootstrap() throws IOException {
    for (int i = 0; i < 3; i++) {
      cluster
          .addStorage()
          .start(
              Stream.concat(STORAGE_FLAGS.stream(), Stream.of("--bootstrap"))
                  .toArray(String[]::new));
    }
    for (int i = 0; i < 2; i++) {
      brokers.add(cluster.addBroker(BROKER_FLAGS));
      brokers.getLast().node().start();
    }
  }

  String dataAddresses() {
    return cluster.dataAddresses();
  }

  List<Node> storage() {
    return cluster.storage();
  }

  List<Node> brokers() {
    return brokers.stream().map(Broker::node).toList();
  }

  List<Node> nodes() {
    return Stream.concat(brokers().stream(), storage().stream()).toList();
  }

  /** The node's process is about to be ended on purpose. */
  void keepDown(Node node) {
    keptDown.add(node);
  }

  /** Deletes the data of a node that is kept down. */
  void wipe(Node node) throws IOException {
    node.wipe();
    if (storage().contains(node)) {
      refilling.add(node);
    }
  }

  /** Starts the nodes that were kept down. */
  void restart() throws IOException {
    for (Node node : keptDown) {
      node.start(storage().contains(node) ? STORAGE_FLAGS.toArray(String[]::new) : new String[0]);
    }
    keptDown.clear();
  }

  /** Restarts a broker that has left its cluster. No process may end for another reason. */
  void supervise() throws Exception {
    for (Node node : nodes()) {
      if (!node.isAlive() && !keptDown.contains(node)) {
        String output = node.output();
        assertTrue(output.contains(LEFT), () -> node + " has ended:\n" + output);
        assertEquals(1, node.exitCode(), output);
        ClusterChaosIT.log("  %s: %s", node, output.substring(output.lastIndexOf(LEFT)).strip());
        brokerExits++;
        node.start();
      }
    }
  }

  int brokerExits() {
    return brokerExits;
  }

  /** The broker that serves, if the other one stands by. */
  Optional<Node> leader() throws IOException {
    List<Node> leaders = new ArrayList<>();
    for (Broker broker : brokers) {
      if (broker.hasTakenOver()) {
        leaders.add(broker.node());
      } else if (!broker.node().output().contains(" stands by: ")) {
        return Optional.empty();
      }
    }
    return leaders.size() == 1 && brokers.stream().allMatch(SupervisedCluster::isReady)
        ? Optional.of(leaders.getFirst())
        : Optional.empty();
  }

  private static boolean isReady(Broker broker) {
    try {
      URI ready = URI.create("http://" + broker.adminAddress() + "/q/health/ready");
      var http = (HttpURLConnection) ready.toURL().openConnection(Proxy.NO_PROXY);
      http.setConnectTimeout(PROBE_TIMEOUT_MS);
      http.setReadTimeout(PROBE_TIMEOUT_MS);
      http.setRequestProperty("Connection", "close");
      try {
        return http.getResponseCode() == HttpURLConnection.HTTP_OK;
      } finally {
        http.disconnect();
      }
    } catch (IOException e) {
      return false;
    }
  }

  /** ZooKeeper's leader, if every storage node follows it, is registered and has all its data. */
  Optional<Node> zooKeeperLeader() throws IOException {
    for (Node node : storage()) {
      if (!node.output().contains(refilling.contains(node) ? "Refilled" : " serves: ")) {
        return Optional.empty();
      }
      refilling.remove(node);
    }
    List<String> states = cluster.voters().stream().map(peer -> ask(peer, "srvr")).toList();
    for (int i = 0; i < states.size(); i++) {
      if (states.get(i).contains("Mode: leader")
          && states.stream().filter(state -> state.contains("Mode: follower")).count() == 2
          && ask(cluster.voters().get(i), "dump").split("/available/[0-9]", -1).length == 4) {
        return Optional.of(storage().get(i));
      }
    }
    return Optional.empty();
  }

  /** Sends one of ZooKeeper's four-letter commands. */
  private String ask(Peer peer, String command) {
    try (Socket socket = sockets.createSocket()) {
      socket.setSoTimeout(PROBE_TIMEOUT_MS);
      socket.connect(new InetSocketAddress(peer.host(), peer.port()), PROBE_TIMEOUT_MS);
      socket.getOutputStream().write(command.getBytes(US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), US_ASCII);
    } catch (IOException e) {
      return e.toString();
    }
  }

  /** For the message of a stall. */
  String describe() {
    return cluster.voters().stream()
        .map(peer -> peer + ": " + ask(peer, "srvr") + ask(peer, "dump"))
        .toList()
        .toString();
  }

  @Override
  public void close() throws IOException {
    cluster.close();
  }
}
