package io.minikafka.it.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.FreePorts;
import io.minikafka.bucket.Minio;
import io.minikafka.bucket.S3Server;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.Operator;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.cluster.TestCluster.Broker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * A single broker or a cluster with two brokers, at default settings. While it waits, it restarts
 * the processes that have ended, as the supervisor of a deposed leader must. One thread.
 */
public final class DefaultDeployment implements AutoCloseable {
  public enum Setup {
    SINGLE,
    CLUSTER_ON_BUCKET,
    CLUSTER_WITH_STORAGE_NODES
  }

  private final Path root;
  private final TestCluster cluster;
  private final List<Broker> brokers = new ArrayList<>();
  private @Nullable S3Server bucket;

  public DefaultDeployment(Path root) throws IOException {
    this.root = Files.createDirectories(root);
    this.cluster = new TestCluster(root);
  }

  /**
   * @param bucketFlags for the brokers of a cluster on a bucket
   */
  public void start(Setup setup, String launcher, String... bucketFlags) throws Exception {
    cluster.useLauncher(launcher);
    switch (setup) {
      case SINGLE -> brokers.add(singleBroker(launcher));
      case CLUSTER_ON_BUCKET -> {
        bucket = Minio.start(root.resolve("minio"));
        while (brokers.size() < 2) {
          brokers.add(cluster.addBrokerOn(S3Server.url("cluster"), List.of(bucketFlags)));
          brokers.getLast().node().environment(bucket.environment());
        }
      }
      case CLUSTER_WITH_STORAGE_NODES -> {
        cluster.bootstrap();
        brokers.addAll(List.of(cluster.addBroker(), cluster.addBroker()));
      }
    }
    brokers.getFirst().node().start().awaitOutput(" serves: ");
    awaitAllBrokers();
  }

  private Broker singleBroker(String launcher) {
    int port = FreePorts.next();
    int httpPort = FreePorts.next();
    var serve =
        List.of(
            Node.launcher(),
            "serve",
            "--host=127.0.0.1",
            "--port=" + port,
            "--http-port=" + httpPort);
    Node node = new Node(root.resolve("broker"), serve).useLauncher(launcher);
    return new Broker(node, "127.0.0.1:" + port, "127.0.0.1:" + httpPort);
  }

  /** Returns a new client that knows every broker. */
  public HttpWorker newWorker() {
    return new HttpWorker(brokers.stream().map(Broker::adminAddress).toList());
  }

  /** Runs an admin command that must succeed. */
  public String run(String command) throws Exception {
    return new Operator(leader().adminAddress()).run(0, command);
  }

  /** Runs an admin command that the broker must refuse. */
  public String runRefused(String command) throws Exception {
    return new Operator(leader().adminAddress()).run(1, command);
  }

  public void terminateLeader() throws Exception {
    terminate(leader().node());
    awaitSuccessor();
  }

  public void killLeader() throws Exception {
    leader().node().kill();
    awaitSuccessor();
  }

  /** The standby must take over, so the old leader stays down until it has. */
  private void awaitSuccessor() throws Exception {
    if (brokers.size() > 1) {
      List<Node> standbys = brokers.stream().map(Broker::node).filter(Node::isAlive).toList();
      await("a failover", standbys, () -> findLeader() != null);
    }
    awaitAllBrokers();
  }

  /** Replaces one broker at a time, the leader last. Storage nodes keep their release. */
  public void replaceBrokers(String launcher) throws Exception {
    Broker leader = leader();
    for (Broker broker : brokers) {
      broker.node().useLauncher(launcher);
      if (!broker.equals(leader)) {
        terminate(broker.node());
        awaitAllBrokers();
      }
    }
    terminateLeader();
  }

  /** Stops all brokers, the leader last. Returns the leader's node. */
  public Node stopBrokers() throws Exception {
    Broker leader = leader();
    for (Broker broker : brokers) {
      if (!broker.equals(leader)) {
        terminate(broker.node());
      }
    }
    terminate(leader.node());
    return leader.node();
  }

  /** Starts the brokers that are down, and waits until one leads and the other stands by. */
  public void awaitAllBrokers() throws Exception {
    await(
        "all brokers",
        () -> {
          for (Broker broker : brokers) {
            if (!broker.hasTakenOver() && !broker.node().output().contains(" stands by: ")) {
              return false;
            }
          }
          return findLeader() != null;
        });
  }

  public void await(String what, Callable<Boolean> condition) throws Exception {
    await(what, brokers.stream().map(Broker::node).toList(), condition);
  }

  private void await(String what, List<Node> supervised, Callable<Boolean> condition)
      throws Exception {
    List<Node> nodes = new ArrayList<>(cluster.storage());
    nodes.addAll(supervised);
    Node.await(
        what,
        () -> {
          for (Node node : nodes) {
            if (!node.isAlive()) {
              node.start();
            }
          }
          return condition.call();
        });
  }

  private Broker leader() throws Exception {
    for (; ; ) {
      awaitAllBrokers();
      Broker leader = findLeader();
      if (leader != null) {
        return leader;
      }
    }
  }

  private @Nullable Broker findLeader() throws IOException {
    for (Broker broker : brokers) {
      if (broker.hasTakenOver()) {
        return broker;
      }
    }
    return null;
  }

  private static void terminate(Node node) throws Exception {
    assertEquals(143, node.terminate(), node.output());
  }

  @Override
  public void close() throws IOException {
    try (var _ = bucket;
        var _ = cluster) {
      brokers.forEach(broker -> broker.node().close());
    }
  }
}
