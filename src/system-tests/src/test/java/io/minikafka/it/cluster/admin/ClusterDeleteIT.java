package io.minikafka.it.cluster.admin;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.cluster.Operator;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.cluster.TestCluster.Broker;
import io.minikafka.it.cluster.TestCluster.Machine;
import io.minikafka.suite.Chaos;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code cluster delete}, with two clusters on the same storage nodes. */
@Chaos
class ClusterDeleteIT {
  @Test
  void onlyAStoppedClusterIsDeletedAndOnlyWithConsent(@TempDir Path root) throws Exception {
    // Both lead, so they need different addresses for the same data port.
    Machine second = new Machine("127.0.0.2", List.of());
    try (TestCluster cluster =
        new TestCluster(root, name -> name.equals("broker2") ? second : Machine.LOOPBACK)) {
      cluster.patient().bootstrap();
      // One ID begins with the other.
      Broker kept = cluster.addBroker("-Dminikafka.cluster-id=staging2");
      Broker abandoned = cluster.addBroker("-Dminikafka.cluster-id=staging");
      kept.node().start();
      abandoned.node().start().awaitOutput(" serves: ");
      kept.node().awaitOutput(" serves: ");
      Operator operator = new Operator(kept.adminAddress());
      Operator other = new Operator(abandoned.adminAddress());
      operator.run(0, "topic create orders");
      other.run(0, "topic create old");

      assertContains(
          "is the cluster of this broker", operator.run(1, "cluster delete staging2 --yes"));
      assertContains(
          "other cluster IDs: staging", operator.run(1, "cluster delete ../ledgers --yes"));
      assertContains("other cluster IDs  staging", operator.run(0, "cluster status"));
      assertContains(
          "\"otherClusterIds\":[\"staging\"]", operator.run(0, "cluster status --output json"));
      assertContains(abandoned.adminAddress(), operator.run(1, "cluster delete staging --yes"));
      abandoned.node().terminate();
      assertContains("add --yes", operator.run(2, "cluster delete staging"));
      assertContains(
          "would delete cluster staging (data: 1 ledger",
          operator.run(0, "cluster delete staging --dry-run"));
      assertContains("deleted cluster staging", operator.run(0, "cluster delete staging --yes"));
      assertContains("other cluster IDs: none", operator.run(1, "cluster delete staging --yes"));

      // A broker would refuse the ID if one of its ledgers were left.
      abandoned.node().start().awaitOutput(" serves: ");
      assertFalse(other.run(0, "topic list").contains("old"));
      kept.node().terminate();
      kept.node().start().awaitOutput(" serves: ");
      assertContains("orders", operator.run(0, "topic list"));
    }
  }

  private static void assertContains(String text, String output) {
    assertTrue(output.contains(text), output);
  }
}
