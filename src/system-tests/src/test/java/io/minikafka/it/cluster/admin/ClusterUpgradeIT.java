package io.minikafka.it.cluster.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.cluster.CheckedTopic;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.Operator;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.cluster.TestCluster.Broker;
import io.minikafka.it.cluster.Workload;
import io.minikafka.suite.Chaos;
import io.minikafka.suite.Upgrade;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the upgrade steps of docs/operate/upgrade.md#cluster under idempotent, transactional and
 * compacted traffic: from the previous release to this build, back, and forward again.
 */
@Chaos
@Upgrade
@Timeout(1800)
class ClusterUpgradeIT {
  private static final String PREVIOUS = "it.previous.launcher";

  @TempDir Path root;

  private final List<Workload> workloads = new ArrayList<>();
  private TestCluster cluster;
  private Broker leader;
  private Broker standby;

  @AfterEach
  void stop() throws Exception {
    try (var _ = cluster) {
      workloads.forEach(Workload::close);
    }
  }

  @Test
  void nothingIsLostInARollingUpgradeOrOnTheWayBack() throws Exception {
    String previous = Path.of(System.getProperty(PREVIOUS)).toAbsolutePath().toString();
    start(previous);

    upgrade();

    // No feature of the traffic raises a format, so the same steps in reverse lead back.
    replaceBrokers(previous);
    replaceStorageNodes(previous);

    upgrade();

    // Only the storage nodes can supply the data now.
    awaitAll("the end of the traffic", Workload::finish);
    standby.node().wipe();
    leader.node().wipe();
    leader.node().start().awaitOutput(" serves: ");
    for (Workload workload : workloads) {
      System.out.println(workload.verify());
    }
    new Operator(leader.adminAddress()).run(0, "log verify");
  }

  private void start(String launcher) throws Exception {
    cluster = new TestCluster(root).patient().useLauncher(launcher).bootstrap();
    String[] frequentSnapshots = {
      "-Dminikafka.cluster.snapshot-interval-ms=5000",
      "-Dminikafka.cluster.delete-delay-ms=15000",
      "-Dminikafka.log.segment-bytes=64KiB"
    };
    leader = cluster.addBroker(frequentSnapshots);
    standby = cluster.addBroker(frequentSnapshots);
    leader.node().start().awaitOutput(" serves: ");
    standby.node().start().awaitOutput(" stands by: ");
    for (CheckedTopic.Kind kind : CheckedTopic.Kind.values()) {
      workloads.add(new CheckedTopic(kind, Workload.clientConfig(cluster.dataAddresses())));
    }
    awaitProgressAndHealth();
  }

  private void upgrade() throws Exception {
    replaceStorageNodes(Node.launcher());
    replaceBrokers(Node.launcher());
  }

  private void replaceStorageNodes(String launcher) throws Exception {
    for (Node node : cluster.storage()) {
      assertEquals(143, node.terminate(), node.output());
      awaitAll("progress without " + node, Workload::progress);
      node.useLauncher(launcher).start().awaitOutput(" serves: ");
      awaitProgressAndHealth();
      assertFalse(node.output().contains("Refilling"), node + " does not trust its data");
    }
  }

  private void replaceBrokers(String launcher) throws Exception {
    assertEquals(143, standby.node().terminate(), standby.node().output());
    standby.node().useLauncher(launcher).start().awaitOutput(" stands by: ");
    awaitProgressAndHealth();

    Broker former = leader;
    assertEquals(143, former.node().terminate(), former.node().output());
    leader = standby;
    standby = former;
    leader.node().awaitOutput(" serves: ");
    standby.node().useLauncher(launcher).start().awaitOutput(" stands by: ");
    awaitProgressAndHealth();
  }

  private void awaitProgressAndHealth() throws Exception {
    awaitAll("progress", Workload::progress);
    Operator operator = new Operator(leader.adminAddress());
    operator.awaitHealthy();
    operator.run(0, "cluster status --check");
  }

  private void awaitAll(String what, Function<Workload, BooleanSupplier> goal) throws Exception {
    List<BooleanSupplier> goals = workloads.stream().map(goal).toList();
    Node.await(
        what,
        () -> {
          workloads.forEach(Workload::check);
          assertTrue(leader.node().isAlive(), "the leader has ended");
          return goals.stream().allMatch(BooleanSupplier::getAsBoolean);
        });
  }
}
