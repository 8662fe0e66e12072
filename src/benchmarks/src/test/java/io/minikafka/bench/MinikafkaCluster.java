package io.minikafka.bench;

import io.minikafka.FreePorts;
import io.minikafka.bench.process.LinuxProcess;
import io.minikafka.bench.process.Target;
import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.ServerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * Three storage nodes and two brokers, which advertise the name in {@code src/benchmarks/hosts}.
 */
final class MinikafkaCluster extends LocalCluster {
  private static final String ADVERTISED_HOST = "brokers.test";
  private static final List<String> HOSTS = List.of("127.0.0.2", "127.0.0.3");
  static final String SERVES = " serves: ";
  private static final String STANDS_BY = " stands by: ";

  /** What is added to the default commands. */
  record Extras(List<String> storageFlags, List<String> brokerPrefix, List<String> brokerFlags) {
    static final Extras NONE = new Extras(List.of(), List.of(), List.of());
  }

  record Leader(ServerProcess process, String dataAddress) {}

  private final String program;
  private final Extras extras;
  private final int dataPort = FreePorts.next();
  private final int directPort = FreePorts.next();
  private final int httpPort = FreePorts.next();
  private final String peers = Peer.join(List.of(newPeer(), newPeer(), newPeer()));
  private final List<ServerProcess> storage = new ArrayList<>();
  private final List<ServerProcess> brokers = new ArrayList<>();

  MinikafkaCluster(Path program, Path out, Extras extras) throws IOException {
    super("cluster", out);
    this.program = program.toAbsolutePath().toString();
    this.extras = extras;
  }

  @Override
  void start() throws IOException, InterruptedException {
    startStorage();
    startBrokers(peers);
  }

  /** The second part of {@link #start}, and the only one for a cluster on a bucket. */
  void startBrokers(String location) throws IOException, InterruptedException {
    for (String host : HOSTS) {
      launchBroker(location, host, "-Dminikafka.advertised-host=" + ADVERTISED_HOST)
          .awaitOutput(brokers.size() == 1 ? SERVES : STANDS_BY);
    }
  }

  /** The first part of {@link #start}. */
  void startStorage() throws IOException, InterruptedException {
    for (int id = 1; id <= 3; id++) {
      List<String> words = new ArrayList<>(List.of(program, "storage", "--bootstrap"));
      words.addAll(List.of("--id=" + id, "--peers=" + peers));
      words.addAll(extras.storageFlags());
      storage.add(launch("storage" + id, words));
    }
    for (ServerProcess node : storage) {
      node.awaitOutput(SERVES);
    }
  }

  /** Starts the only broker of a cluster ID, in place of those of {@link #start}. */
  Leader startLeader(String clusterId) throws IOException, InterruptedException {
    String host = HOSTS.get(brokers.size());
    ServerProcess broker = launchBroker(peers, host, "-Dminikafka.cluster-id=" + clusterId);
    broker.awaitOutput(SERVES);
    return new Leader(broker, host + ":" + dataPort);
  }

  private ServerProcess launchBroker(String location, String host, String flag) throws IOException {
    List<String> words = new ArrayList<>(extras.brokerPrefix());
    words.addAll(List.of(program, "serve", "--cluster=" + location, "--host=" + host, flag));
    words.addAll(List.of("--port=" + dataPort, "--http-port=" + httpPort));
    words.add("-Dminikafka.kafka.advertise-loopback=false");
    words.add("-Dminikafka.listeners=PLAINTEXT://%s:%d".formatted(host, directPort));
    words.addAll(extras.brokerFlags());
    brokers.add(launch("broker" + (brokers.size() + 1), words));
    return brokers.getLast();
  }

  List<ServerProcess> storageNodes() {
    return List.copyOf(storage);
  }

  ServerProcess standby() throws IOException {
    return brokers.get(1 - leaderIndex());
  }

  private ServerProcess launch(String server, List<String> words) throws IOException {
    words.add("--data-dir=" + data(server));
    return launch(server, new ProcessBuilder(words));
  }

  private static Peer newPeer() {
    int first = FreePorts.next();
    for (int i = 1; i < Peer.PORTS; i++) {
      if (FreePorts.next() != first + i) {
        return newPeer();
      }
    }
    return new Peer("127.0.0.1", first);
  }

  @Override
  KafkaClients clients() {
    return new KafkaClients(ADVERTISED_HOST + ":" + dataPort);
  }

  @Override
  String firstAddress() {
    return HOSTS.getFirst() + ":" + dataPort;
  }

  @Override
  Path firstDataDirectory() {
    return data("broker1");
  }

  @Override
  NewTopic topicOnFirstBroker(String name, int partitions) {
    return new NewTopic(name, Optional.of(partitions), Optional.empty());
  }

  /** What the storage nodes have sent to their disk so far, without the file system's metadata. */
  long storageWriteBytes() throws IOException {
    long bytes = 0;
    for (ServerProcess node : storage) {
      List<String> io = Files.readAllLines(Path.of("/proc", "" + node.pid(), "io"));
      bytes += (long) LinuxProcess.number(io, "write_bytes:").orElseThrow();
    }
    return bytes;
  }

  /** The current leader, for clients that do not read the JVM's hosts file. */
  String directAddress() throws IOException {
    return HOSTS.get(leaderIndex()) + ":" + directPort;
  }

  /** The current leader, for minikafka's own client. */
  Target target() throws IOException {
    String host = HOSTS.get(leaderIndex());
    return Target.running(
        ClientSettings.builder(new ServerAddress(host, dataPort)),
        Optional.of(new ServerAddress(host, httpPort)),
        OurSide::remove);
  }

  @Override
  ServerProcess leader(String topic) throws IOException {
    return brokers.get(leaderIndex());
  }

  private int leaderIndex() throws IOException {
    return brokers.getFirst().hasPrinted(SERVES) ? 0 : 1;
  }

  @Override
  void awaitCaughtUp(ServerProcess restarted, String topic)
      throws IOException, InterruptedException {
    restarted.awaitOutput(STANDS_BY);
  }
}
