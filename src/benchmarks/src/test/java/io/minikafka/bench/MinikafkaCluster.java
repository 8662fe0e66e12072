package io.minikafka.bench;

import io.minikafka.FreePorts;
import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.cluster.TestCluster.Broker;
import io.minikafka.it.cluster.TestCluster.Machine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Three storage nodes and two brokers, which advertise the name in {@code src/benchmarks/hosts}.
 */
final class MinikafkaCluster extends LocalCluster {
  private static final String ADVERTISED_HOST = "brokers.test";
  private static final List<String> HOSTS = List.of("127.0.0.2", "127.0.0.3");
  static final String SERVES = " serves: ";
  private static final String STANDS_BY = " stands by: ";

  /** What is added to the default commands. */
  record Extras(List<String> storagePrefix, List<String> brokerPrefix, List<String> brokerFlags) {
    static final Extras NONE = new Extras(List.of(), List.of(), List.of());
  }

  private final TestCluster nodes;
  private final Extras extras;
  private final int directPort = FreePorts.next();
  private final List<Broker> brokers = new ArrayList<>();

  MinikafkaCluster(Path program, Path out, Extras extras) throws IOException {
    super("cluster", out);
    this.extras = extras;
    var machines =
        Map.of(
            "broker1",
            new Machine(HOSTS.get(0), extras.brokerPrefix()),
            "broker2",
            new Machine(HOSTS.get(1), extras.brokerPrefix()));
    var storage = new Machine(Machine.LOOPBACK.host(), extras.storagePrefix());
    this.nodes =
        new TestCluster(data(""), name -> machines.getOrDefault(name, storage))
            .useLauncher(program.toAbsolutePath().toString());
  }

  @Override
  void start() throws Exception {
    for (int i = 0; i < 3; i++) {
      add(nodes.addStorage()).start("--bootstrap");
    }
    for (Node node : nodes.storage()) {
      node.awaitOutput(SERVES);
    }
    startBrokers(Peer.join(nodes.voters()));
  }

  /** The second part of {@link #start}, and the only one for a cluster on a bucket. */
  void startBrokers(String location) throws Exception {
    for (String host : HOSTS) {
      List<String> flags = new ArrayList<>();
      flags.add("-Dminikafka.advertised-host=" + ADVERTISED_HOST);
      flags.add("-Dminikafka.kafka.advertise-loopback=false");
      flags.add("-Dminikafka.listeners=PLAINTEXT://%s:%d".formatted(host, directPort));
      flags.addAll(extras.brokerFlags());
      brokers.add(nodes.addBrokerOn(location, flags));
      add(brokers.getLast().node()).start().awaitOutput(brokers.size() == 1 ? SERVES : STANDS_BY);
    }
  }

  /** The first one leads until a failover. */
  List<Broker> brokers() {
    return List.copyOf(brokers);
  }

  Node standby() throws IOException {
    return brokers.get(1 - leaderIndex()).node();
  }

  @Override
  KafkaClients clients() {
    return new KafkaClients(
        brokers.getFirst().dataAddress().replace(HOSTS.getFirst(), ADVERTISED_HOST));
  }

  /** The current leader, for clients that do not read the JVM's hosts file. */
  String directAddress() throws IOException {
    return HOSTS.get(leaderIndex()) + ":" + directPort;
  }

  @Override
  Node leader(String topic) throws IOException {
    return brokers.get(leaderIndex()).node();
  }

  private int leaderIndex() throws IOException {
    return brokers.getFirst().hasTakenOver() ? 0 : 1;
  }

  @Override
  void awaitCaughtUp(Node restarted, String topic) throws Exception {
    restarted.awaitOutput(STANDS_BY);
  }
}
