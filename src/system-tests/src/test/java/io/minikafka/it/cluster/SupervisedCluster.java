package io.minikafka.it.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.minikafka.admin.v1.ClusterServiceDescribeResponse;
import io.minikafka.admin.v1.StorageNodeState;
import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.bucket.BucketProxy;
import io.minikafka.it.cluster.TestCluster.Broker;
import io.minikafka.security.TestCertificate;
import java.io.Closeable;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.SocketFactory;

/**
 * Three storage nodes and two brokers on a {@link PrivateNetwork}, with the timeouts of production,
 * and with frequent snapshots, archives, compactions and deletions. The storage nodes have small
 * volumes, and the brokers' caches can be frozen. One thread.
 */
public final class SupervisedCluster implements AutoCloseable {
  public static final List<String> NODES =
      List.of("storage1", "storage2", "storage3", "broker1", "broker2");

  private static final Pattern LEFT = Pattern.compile("broker (left|is leaving) its cluster: .*");
  private static final int STORAGE_MIB = Integer.getInteger("storage.mib", 384);
  private static final int CACHE_MIB = 1024;
  private static final int STATUS_TIMEOUT_S = 5;
  private static final int PROBE_TIMEOUT_MS = 2_000;

  private static final String[] BROKER_FLAGS = {
    "-Dminikafka.cluster.connect-timeout-ms=600000",
    "-Dminikafka.cluster.snapshot-interval-ms=2500",
    // A tenth of it applies, because space is low. A starting standby needs that long.
    "-Dminikafka.cluster.delete-delay-ms=120000",
    "-Dminikafka.cluster.cache-bytes=1MiB",
    "-Dminikafka.bucket.recovery-point-interval-ms=5000",
    "-Dminikafka.bucket.delete-delay-ms=5000",
    "-Dminikafka.log.segment-bytes=64KiB",
    "-Dminikafka.group.offsets-segment-bytes=64KiB",
    "-Dminikafka.storage.retention-check-interval-ms=1000",
    "-Dminikafka.kafka.default-partitions=2",
    "-Dquarkus.log.category.\"io.minikafka.cluster.snapshot\".level=DEBUG"
  };

  private final PrivateNetwork network;
  private final TestCluster cluster;
  private final SocketFactory sockets;
  private final List<Broker> brokers = new ArrayList<>();
  private final Set<Node> keptDown = new HashSet<>();
  private final Set<Node> refilling = new HashSet<>();
  private final Map<Node, Volume> volumes = new HashMap<>();
  private int brokerExits;
  private int fullestPercent;

  public SupervisedCluster(Path root, PrivateNetwork network, boolean tls) throws Exception {
    this.network = network;
    cluster = new TestCluster(root, network::machine).hostNames().smallVolumes();
    // Most restarts end before the others replace a node's copies, and an outage does not.
    cluster.storageFlags(
        "-Dzookeeper.4lw.commands.whitelist=srvr,dump", "-Dbookie.lostBookieRecoveryDelay=20");
    if (tls) {
      TestCertificate ca = TestCertificate.ca(root, "ca", TestCertificate.EC);
      TestCertificate node = ca.issue("node", 1, NODES);
      cluster.tls(ca, node);
      sockets = node.context(ca).getSocketFactory();
    } else {
      sockets = SocketFactory.getDefault();
    }
  }

  /**
   * Starts all nodes and does not wait for them.
   *
   * @param bucket null for none
   */
  public void bootstrap(BucketProxy bucket) throws IOException {
    if (bucket != null) {
      cluster.bucket(network.nameBucket(bucket, network.clientAddress()));
    }
    for (int i = 0; i < 3; i++) {
      Node node = cluster.addStorage();
      volumes.put(node, cluster.tmpfs(node.toString(), STORAGE_MIB));
      node.start("--bootstrap");
    }
    for (int i = 0; i < 2; i++) {
      // Brokers that advertise their own addresses need their own IDs (docs/operate/cluster.md,
      // Clients).
      List<String> flags = new ArrayList<>(List.of(BROKER_FLAGS));
      flags.add("-Dminikafka.node-id=" + (i + 1));
      brokers.add(cluster.addBroker(flags.toArray(String[]::new)));
      Node node = brokers.getLast().node();
      volumes.put(node, cluster.loopVolume(node.toString(), CACHE_MIB));
      node.start();
    }
  }

  public String dataAddresses() {
    return cluster.dataAddresses();
  }

  public List<Node> storage() {
    return cluster.storage();
  }

  public List<Node> brokers() {
    return brokers.stream().map(Broker::node).toList();
  }

  public List<Node> nodes() {
    return Stream.concat(brokers().stream(), storage().stream()).toList();
  }

  /** The node's process is about to be ended on purpose. */
  public void keepDown(Node node) {
    keptDown.add(node);
  }

  /** Deletes the data of a node that is kept down. */
  public void wipe(Node node) throws IOException {
    node.wipe();
    if (storage().contains(node)) {
      refilling.add(node);
    }
  }

  /** Puts an earlier copy on the volume of a storage node that is kept down. */
  public void restore(Node node, Path copy) throws Exception {
    node.restoreData(copy);
    refilling.add(node);
  }

  /** Blocks all writes to a broker's cache until the result is closed. */
  public Closeable freeze(Node broker) throws IOException {
    return volumes.get(broker).freeze();
  }

  /** Starts the nodes that were kept down. */
  public void restart() throws IOException {
    for (Node node : keptDown) {
      node.start();
    }
    keptDown.clear();
  }

  /** Restarts a broker that has left its cluster. No process may end for another reason. */
  public void supervise() throws Exception {
    for (Node node : nodes()) {
      if (!node.isAlive() && !keptDown.contains(node)) {
        String output = node.output();
        Matcher left = LEFT.matcher(output);
        assertTrue(left.find(), () -> node + " has ended:\n" + output);
        assertEquals(1, node.exitCode(), output);
        log("  %s: %s", node, left.group());
        brokerExits++;
        node.start();
      }
    }
    for (Node node : storage()) {
      fullestPercent = Math.max(fullestPercent, volumes.get(node).usedPercent());
    }
  }

  /** The highest usage of a storage node's volume that {@link #supervise} has seen. */
  public int fullestPercent() {
    return fullestPercent;
  }

  public List<Integer> usedPercent() throws IOException {
    List<Integer> used = new ArrayList<>();
    for (Node node : storage()) {
      used.add(volumes.get(node).usedPercent());
    }
    return used;
  }

  /** What {@code cluster status} prints, if a broker responds. Any thread. */
  public Optional<ClusterServiceDescribeResponse> status() {
    for (Broker broker : brokers) {
      try {
        return Optional.of(new Operator(broker.adminAddress()).status(STATUS_TIMEOUT_S));
      } catch (StatusRuntimeException _) {
        // It is a victim, or starting.
      }
    }
    return Optional.empty();
  }

  /** Empty unless all storage nodes are up. Any thread. */
  public OptionalLong usableBytes() {
    return status().stream()
        .filter(status -> status.hasUsableBytes() && status.getStorageNodesCount() == 3)
        .filter(status ->
            status.getStorageNodesList().stream()
                .allMatch(node -> node.getState() == StorageNodeState.STORAGE_NODE_STATE_UP))
        .mapToLong(ClusterServiceDescribeResponse::getUsableBytes)
        .findAny();
  }

  public Operator operator(Node broker) {
    return new Operator(brokers.get(brokers().indexOf(broker)).adminAddress());
  }

  public int brokerExits() {
    return brokerExits;
  }

  /** The broker that serves, if the other one stands by. */
  public Optional<Node> leader() throws IOException {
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
  public Optional<Node> zooKeeperLeader() throws IOException {
    for (Node node : storage()) {
      String output = node.output();
      boolean refilled = output.contains("this node has all its data");
      if (!output.contains(" serves: ") || (refilling.contains(node) && !refilled)) {
        return Optional.empty();
      }
      refilling.remove(node);
    }
    List<String> states = cluster.voters().stream().map(peer -> ask(peer, "srvr")).toList();
    for (int i = 0; i < states.size(); i++) {
      if (states.get(i).contains("Mode: leader")
          && states.stream().filter(state -> state.contains("Mode: follower")).count() == 2
          && ask(cluster.voters().get(i), "dump").split("/available/storage", -1).length == 4) {
        return Optional.of(storage().get(i));
      }
    }
    return Optional.empty();
  }

  /** Sends one of ZooKeeper's four-letter commands. */
  private String ask(Peer peer, String command) {
    try (Socket socket = sockets.createSocket()) {
      socket.setSoTimeout(PROBE_TIMEOUT_MS);
      socket.connect(
          new InetSocketAddress(network.machine(peer.host()).host(), peer.port()),
          PROBE_TIMEOUT_MS);
      socket.getOutputStream().write(command.getBytes(US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), US_ASCII);
    } catch (IOException e) {
      return e.toString();
    }
  }

  /** For the message of a stall. */
  public String describe() throws IOException {
    List<String> zooKeeper =
        cluster.voters().stream()
            .map(peer -> peer + ": " + ask(peer, "srvr") + ask(peer, "dump"))
            .toList();
    return "volumes %s%% full%n%s%n%s".formatted(usedPercent(), status(), zooKeeper);
  }

  @Override
  public void close() throws IOException {
    cluster.close();
  }

  @SuppressWarnings("AnnotateFormatMethod")
  public static void log(String format, Object... arguments) {
    System.out.printf(
        "%s chaos: %s%n",
        LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.MILLIS),
        format.formatted(arguments));
  }
}
