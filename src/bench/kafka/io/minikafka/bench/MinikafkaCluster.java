package io.minikafka.bench;

import io.minikafka.FreePorts;
import io.minikafka.bench.process.Target;
import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.ServerAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Three storage nodes and two brokers, which advertise the name in {@code src/bench/kafka/hosts}.
 */
final class MinikafkaCluster extends LocalCluster {
  private static final String ADVERTISED_HOST = "brokers.test";
  private static final List<String> HOSTS = List.of("127.0.0.2", "127.0.0.3");
  private static final String SERVES = " serves: ";
  private static final String STANDS_BY = " stands by: ";

  /** What is added to the default commands. */
  record Extras(List<String> storageFlags, List<String> brokerPrefix, List<String> brokerFlags) {
    static final Extras NONE = new Extras(List.of(), List.of(), List.of());
  }

  private final String program;
  private final Extras extras;
  private final int dataPort = FreePorts.next();
  private final int httpPort = FreePorts.next();
  private final List<ServerProcess> brokers = new ArrayList<>();

  MinikafkaCluster(Path program, Path out, Extras extras) throws IOException {
    super("cluster", out);
    this.program = program.toAbsolutePath().toString();
    this.extras = extras;
  }

  @Override
  void start() throws IOException, InterruptedException {
    String peers = Peer.join(List.of(newPeer(), newPeer(), newPeer()));
    List<ServerProcess> storage = new ArrayList<>();
    for (int id = 1; id <= 3; id++) {
      List<String> words = new ArrayList<>(List.of(program, "storage", "--bootstrap"));
      words.addAll(List.of("--id=" + id, "--peers=" + peers));
      words.addAll(extras.storageFlags());
      storage.add(launch("storage" + id, words));
    }
    for (ServerProcess node : storage) {
      node.awaitOutput(SERVES);
    }
    for (String host : HOSTS) {
      List<String> words = new ArrayList<>(extras.brokerPrefix());
      words.addAll(List.of(program, "serve", "--cluster=" + peers, "--host=" + host));
      words.addAll(List.of("--port=" + dataPort, "--http-port=" + httpPort));
      words.add("-Dminikafka.advertised-host=" + ADVERTISED_HOST);
      words.add("-Dminikafka.kafka.advertise-loopback=false");
      words.addAll(extras.brokerFlags());
      brokers.add(launch("broker" + (brokers.size() + 1), words));
      brokers.getLast().awaitOutput(brokers.size() == 1 ? SERVES : STANDS_BY);
    }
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
