package io.minikafka.it.cluster;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.minikafka.FreePorts;
import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.bucket.BucketProxy;
import io.minikafka.bucket.S3Server;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.security.TestCertificate;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Storage nodes and brokers as real processes. A test injects faults through their {@link Node}s,
 * and {@link #close} kills what is left. One thread.
 */
public final class TestCluster implements AutoCloseable {
  /** The timeouts of production would depose a leader that only waits for a busy test machine. */
  public static final int PATIENT_SESSION_MS = 12_000;

  /**
   * Where a node runs.
   *
   * @param prefix a command that becomes the one after it, such as {@code ip netns exec NAME}
   */
  public record Machine(String host, List<String> prefix) {
    public static final Machine LOOPBACK = new Machine("127.0.0.1", List.of());
  }

  /** A broker with its addresses, as {@code HOST:PORT}. */
  public record Broker(Node node, String dataAddress, String adminAddress) {
    /** Whether its current process has become the leader. It may have been deposed since. */
    public boolean hasTakenOver() throws IOException {
      return node.isAlive() && node.output().contains(" serves: ");
    }
  }

  private final Path root;
  private final Function<String, Machine> machines;
  private final List<Peer> peers = new ArrayList<>();
  private final List<Node> storage = new ArrayList<>();
  private final List<Broker> brokers = new ArrayList<>();
  private final List<String> storageFlags = new ArrayList<>();
  private final List<String> brokerFlags = new ArrayList<>();
  private final List<Volume> volumes = new ArrayList<>();
  private List<String> environment = List.of();
  private boolean asShipped;
  private boolean usesNames;
  private String launcher = Node.launcher();

  /** All brokers share it. On one host, only the leader opens it. */
  private final int dataPort = FreePorts.next();

  /** A cluster on loopback. */
  public TestCluster(Path root) throws IOException {
    this(root, _ -> Machine.LOOPBACK);
  }

  /**
   * @param machines by the name of a node: storage1, broker1 and so on
   */
  public TestCluster(Path root, Function<String, Machine> machines) throws IOException {
    FileStore disk = Files.getFileStore(root);
    assumeTrue(
        disk.getUsableSpace() > disk.getTotalSpace() / 6,
        "a cluster refuses writes unless 15% of its disks are free");
    this.root = root;
    this.machines = machines;
    for (int id = 1; id <= 3; id++) {
      peers.add(newPeer(id));
    }
  }

  /** Sets timeouts that a loaded machine meets. Call it before adding nodes. */
  public TestCluster patient() {
    storageFlags.addAll(
        List.of(
            "-Dzookeeper.syncLimit=60",
            "-Dzookeeper.initLimit=120",
            "-Dzookeeper.leaderConnectDelayDuringRetryMs=1500",
            "-Dbookie.zkTimeout=" + PATIENT_SESSION_MS));
    brokerFlags.add("-Dminikafka.cluster.session-timeout-ms=" + PATIENT_SESSION_MS);
    brokerFlags.add("-Dminikafka.cluster.connect-timeout-ms=" + Node.LIMIT_S * 1000);
    return this;
  }

  /**
   * On a {@link PrivateNetwork}, lets nodes listen on all addresses and find each other by name.
   * Call it before adding nodes.
   */
  public TestCluster hostNames() {
    usesNames = true;
    for (int id = 1; id <= peers.size(); id++) {
      peers.set(id - 1, newPeer(id));
    }
    return storageFlags("--host=0.0.0.0");
  }

  /** Adds flags to every start of a storage node. Call it before adding nodes. */
  public TestCluster storageFlags(String... flags) {
    storageFlags.addAll(List.of(flags));
    return this;
  }

  /** Scales sizes and intervals down to volumes of 256 to 512 MiB. Call it before adding nodes. */
  public TestCluster smallVolumes() {
    brokerFlags.addAll(
        List.of(
            "-Dminikafka.cluster.snapshot-bytes=32MiB",
            "-Dminikafka.cluster.active-bytes=16MiB",
            "-Dminikafka.cluster.delete-delay-ms=5000",
            "-Dminikafka.storage.reserved-disk-bytes=8MiB"));
    return storageFlags(
        "-Dbookie.logSizeLimit=8388608",
        "-Dbookie.diskCheckInterval=1000",
        "-Dbookie.flushInterval=1000",
        "-Dbookie.gcWaitTime=2000",
        "-Dbookie.gcOverreplicatedLedgerWaitTime=10000",
        "-Dbookie.journalMaxSizeMB=4",
        "-Dbookie.journalPreAllocSizeMB=1",
        "-Dbookie.dbStorage_writeCacheMaxSizeMb=4",
        "-Dbookie.minorCompactionInterval=4",
        "-Dbookie.majorCompactionInterval=10",
        "-Dbookie.lostBookieRecoveryDelay=10");
  }

  /** Gives the brokers a bucket. Call it before adding nodes. */
  public TestCluster bucket(BucketProxy proxy) {
    return bucket(proxy.environment());
  }

  public TestCluster bucket(Map<String, String> variables) {
    environment = S3Server.env(variables);
    brokerFlags.add("--bucket=" + S3Server.url("cluster"));
    return this;
  }

  /** Runs the nodes without the build's JVM options, under which their TLS is 20 times slower. */
  public TestCluster asShipped() {
    asShipped = true;
    return this;
  }

  /** Sets the launcher of the nodes that are added from now on. */
  public TestCluster useLauncher(String path) {
    launcher = path;
    return this;
  }

  /** Mounts a {@link Volume#tmpfs} for a node, such as storage1, until {@link #close}. */
  public Volume tmpfs(String node, int mebibytes) throws IOException {
    volumes.add(Volume.tmpfs(root.resolve(node), mebibytes));
    return volumes.getLast();
  }

  /** Mounts a {@link Volume#loop} for a node, such as broker1, until {@link #close}. */
  public Volume loopVolume(String node, int mebibytes) throws IOException {
    volumes.add(Volume.loop(root.resolve(node), mebibytes));
    return volumes.getLast();
  }

  /** Turns on mutual TLS. Call it before adding nodes. */
  public TestCluster tls(TestCertificate ca, TestCertificate node) {
    storageFlags.addAll(
        List.of("--tls-cert=" + node.cert(), "--tls-key=" + node.key(), "--tls-ca=" + ca.cert()));
    brokerFlags.add("-Dminikafka.cluster.tls-cert-file=" + node.cert());
    brokerFlags.add("-Dminikafka.cluster.tls-key-file=" + node.key());
    brokerFlags.add("-Dminikafka.cluster.tls-ca-file=" + ca.cert());
    return this;
  }

  /** The same for the storage nodes alone, from a key store and a trust store. */
  public TestCluster storageTls(Path keyStore, Path trustStore, Path passwordFile) {
    storageFlags.addAll(
        List.of(
            "--tls-cert=" + keyStore,
            "--tls-password-file=" + passwordFile,
            "--tls-ca=" + trustStore,
            "--tls-ca-password-file=" + passwordFile));
    return this;
  }

  private Peer newPeer(int id) {
    int first = FreePorts.next();
    int last = first;
    while (last - first + 1 < Peer.PORTS) {
      int next = FreePorts.next();
      first = next == last + 1 ? first : next;
      last = next;
    }
    String name = "storage" + id;
    return new Peer(usesNames ? name : machines.apply(name).host(), first);
  }

  /** Creates the cluster's three first nodes, and waits until they serve. */
  public TestCluster bootstrap() throws Exception {
    for (int i = 0; i < 3; i++) {
      addStorage().start("--bootstrap");
    }
    for (Node node : storage) {
      node.awaitOutput(" serves: ");
    }
    return this;
  }

  /** The next storage node, not started. */
  public Node addStorage() {
    int id = storage.size() + 1;
    if (id > peers.size()) {
      peers.add(newPeer(id));
    }
    List<String> flags = new ArrayList<>(storageFlags);
    flags.addAll(List.of("--id", "" + id, "--peers", Peer.join(peers)));
    storage.add(node("storage" + id, "storage", flags));
    return storage.getLast();
  }

  /** The next broker, not started. */
  public Broker addBroker(String... moreFlags) {
    return addBrokerOn(Peer.join(voters()), List.of(moreFlags));
  }

  /** The same with another {@code --cluster}, such as a bucket's URL. */
  public Broker addBrokerOn(String location, List<String> moreFlags) {
    String name = "broker" + (brokers.size() + 1);
    String host = machines.apply(name).host();
    int httpPort = FreePorts.next();
    List<String> flags = new ArrayList<>(brokerFlags);
    flags.addAll(List.of("--cluster", location));
    flags.addAll(hostFlags(host, usesNames));
    flags.addAll(List.of("--port", "" + dataPort, "--http-port", "" + httpPort));
    flags.addAll(moreFlags);
    brokers.add(
        new Broker(node(name, "serve", flags), host + ":" + dataPort, host + ":" + httpPort));
    return brokers.getLast();
  }

  /** The flags of a broker that clients reach at {@code host}. */
  public static List<String> hostFlags(String host, boolean onAllAddresses) {
    return onAllAddresses
        ? List.of("--host=0.0.0.0", "-Dminikafka.advertised-host=" + host)
        : List.of("--host=" + host);
  }

  private Node node(String name, String command, List<String> flags) {
    List<String> words = new ArrayList<>(machines.apply(name).prefix());
    words.addAll(asShipped ? Launcher.AS_SHIPPED : List.of());
    words.addAll(environment);
    words.addAll(List.of(Node.launcher(), command));
    words.addAll(flags);
    return new Node(root.resolve(name), words).useLauncher(launcher);
  }

  public List<Peer> voters() {
    return List.copyOf(peers.subList(0, 3));
  }

  /** In the order of their IDs. */
  public List<Node> storage() {
    return List.copyOf(storage);
  }

  /** For a client's {@code bootstrap.servers}. */
  public String dataAddresses() {
    return brokers.stream().map(Broker::dataAddress).distinct().collect(joining(","));
  }

  /** The storage node that leads ZooKeeper, as far as the logs tell. */
  public Optional<Node> zooKeeperLeader() throws IOException {
    for (Node node : storage) {
      String log = node.output();
      int leads = log.lastIndexOf("ZooKeeper is the leader");
      if (node.isAlive()
          && leads > log.lastIndexOf("ZooKeeper has no quorum")
          && leads > log.lastIndexOf("ZooKeeper is a follower")) {
        return Optional.of(node);
      }
    }
    return Optional.empty();
  }

  /** Prints the output of every process of the nodes in this directory. */
  public static void printLogs(Path root) throws IOException {
    try (Stream<Path> files = Files.list(root)) {
      for (Path log : files.filter(file -> file.toString().endsWith(".out")).sorted().toList()) {
        System.out.printf("--- %s%n%s", log.getFileName(), Files.readString(log));
      }
    }
  }

  /** Kills all processes, prints the output of every one there was, and unmounts the volumes. */
  @Override
  public void close() throws IOException {
    brokers.forEach(broker -> broker.node().close());
    storage.forEach(Node::close);
    try {
      printLogs(root);
    } finally {
      for (Volume volume : volumes) {
        volume.close();
      }
    }
  }
}
