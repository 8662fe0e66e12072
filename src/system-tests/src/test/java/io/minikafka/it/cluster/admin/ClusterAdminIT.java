package io.minikafka.it.cluster.admin;

import static io.minikafka.admin.v1.StorageNodeState.STORAGE_NODE_STATE_MISSING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.admin.v1.BrokerRole;
import io.minikafka.admin.v1.ClusterBroker;
import io.minikafka.admin.v1.ClusterServiceDescribeResponse;
import io.minikafka.admin.v1.StorageNode;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.Operator;
import io.minikafka.it.cluster.PatchAgent;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.cluster.TestCluster.Broker;
import io.minikafka.it.cluster.Traffic;
import io.minikafka.suite.Chaos;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator watches one cluster while its nodes are lost, replaced, added and removed. */
@Chaos
class ClusterAdminIT {
  /**
   * The test causes each snapshot by writing this much. A timer would also take snapshots while a
   * node's failure stalls the standby, and a standby that misses two of them exits for a restart.
   */
  private static final int SNAPSHOT_BYTES = 8 << 20;

  private static final String SNAPSHOTS = "-Dminikafka.cluster.snapshot-bytes=" + SNAPSHOT_BYTES;
  private static final String FILLER_TOPIC = "filler";
  private static final int FILLER_RECORD_BYTES = 512 << 10;

  @TempDir Path root;
  private TestCluster cluster;
  private Broker leader;
  private Broker standby;
  private Operator atLeader;
  private Operator atStandby;

  @Test
  void statusFollowsTheCluster() throws Exception {
    try (TestCluster started = new TestCluster(root).patient().bootstrap()) {
      cluster = started;
      leader = cluster.addBroker(SNAPSHOTS);
      standby = cluster.addBroker(SNAPSHOTS);
      atLeader = new Operator(leader.adminAddress());
      atStandby = new Operator(standby.adminAddress());
      leader.node().start().awaitOutput(" serves: ");
      assertEquals(
          List.of("no standby is ready to take over"), atLeader.status().getProblemsList());
      standby.node().start();
      try (Traffic traffic = new Traffic(cluster.dataAddresses())) {
        bothBrokersReportAHealthyCluster();
        aWipedNodeCountsOnlyOnceItHasRefilled();
        aNodeIsAddedAndDecommissioned();
        aHandoverIsCounted();
        traffic.awaitProgress();
        traffic.stopAndVerify();
      }
      withoutAQuorumTheBrokerSaysWhichNodesAreDown();
    }
  }

  private void bothBrokersReportAHealthyCluster() throws Exception {
    // Small segments are archived once, instead of being copied by every snapshot.
    atLeader.run(0, "topic create " + FILLER_TOPIC + " --partitions 1 --config segment.bytes=1MiB");
    takeSnapshot();
    var status = atStandby.await("a snapshot", s -> s.getHealthy() && s.hasSnapshotAt());
    assertEquals(
        List.of(leader.adminAddress(), standby.adminAddress()),
        status.getBrokersList().stream().map(ClusterBroker::getAddress).toList());
    assertEquals(BrokerRole.BROKER_ROLE_STANDBY, status.getBrokers(1).getRole());
    assertTrue(status.getUsableBytes() < status.getCapacityBytes(), status::toString);
    assertTrue(status.getStorageNodesList().stream().allMatch(StorageNode::getZookeeper));
    JsonObject json = new JsonObject(atLeader.run(0, "cluster status --check --output json"));
    assertEquals("up", json.getJsonArray("storageNodes").getJsonObject(2).getString("state"));

    String metrics = atStandby.metrics();
    assertTrue(metrics.contains("role=\"standby\"} 1.0"), metrics);
    assertTrue(metrics.contains("state=\"up\"} 3.0"), metrics);
    // Alerts would fire on these.
    for (String ofEngine : List.of("recovery_seconds", "groups_served", "disk_usable_bytes")) {
      assertFalse(metrics.contains("minikafka_" + ofEngine), ofEngine);
    }
  }

  private void aWipedNodeCountsOnlyOnceItHasRefilled() throws Exception {
    String address = cluster.voters().get(2).toString();
    Node wiped = cluster.storage().get(2);
    putLedgersOnEveryNode();
    wiped.wipe();
    assertFalse(atLeader.status().getHealthy(), "known before the node's session expires");
    var status = atLeader.await("ZooKeeper", s -> s.getStorageNodesCount() > 0);
    assertEquals(STORAGE_NODE_STATE_MISSING, node(status, address).getState());
    assertTrue(status.getUnderReplicated().getLedgerCount() > 0, status::toString);
    assertEquals(0, status.getUnavailable().getLedgerCount());
    assertTrue(atLeader.run(1, "cluster status --check").contains("do not stop another"));

    // Otherwise the refill could begin and end between two checks.
    wiped.javaOptions(PatchAgent.delayOnce(root, "io.minikafka.storagenode.Refill#run", 5_000));
    wiped.start();
    atLeader.awaitHealthy();
    assertTrue(wiped.output().contains("Refilled"));
    String log = leader.node().output();
    for (String change : List.of("is missing; too few copies", "is refilling", "is up")) {
      String line = "Storage node %s %s".formatted(address, change);
      assertTrue(log.contains(line), line);
    }
  }

  private void aNodeIsAddedAndDecommissioned() throws Exception {
    assertTrue(
        atLeader
            .run(1, "cluster decommission " + cluster.voters().getFirst())
            .contains("ZooKeeper"));
    Node added = cluster.addStorage().start();
    String address =
        atLeader
            .await("four nodes", s -> s.getHealthy() && s.getStorageNodesCount() == 4)
            .getStorageNodesList()
            .stream()
            .filter(node -> !node.getZookeeper())
            .findFirst()
            .orElseThrow()
            .getAddress();
    assertTrue(atLeader.run(1, "cluster decommission " + address).contains("still running"));
    atLeader.run(0, "cluster decommission --dry-run " + address);
    putLedgersOnEveryNode();

    added.terminate();
    assertTrue(node(atLeader.status(), address).getUnderReplicated().getLedgerCount() > 0);
    String output = atStandby.run(0, "cluster decommission " + address);
    assertTrue(output.contains("left to copy: ") && output.contains("removed " + address), output);
    assertEquals(3, atLeader.awaitHealthy().getStorageNodesCount());
    assertTrue(leader.node().output().contains("removed from the cluster by anonymous at 127."));
    added.start().assertRefused(1, "decommissioned");
  }

  private void aHandoverIsCounted() throws Exception {
    assertEquals(0, atLeader.status().getFailoverCount());
    leader.node().terminate();
    var status = atStandby.await("a failover", s -> s.getFailoverCount() == 1);
    assertEquals(List.of("no standby is ready to take over"), status.getProblemsList());
  }

  private void withoutAQuorumTheBrokerSaysWhichNodesAreDown() throws Exception {
    standby.node().kill();
    cluster.storage().get(0).kill();
    cluster.storage().get(1).kill();
    leader.node().start();
    String refused = cluster.voters().get(1) + ": Connection refused";
    var status = atLeader.await("the reason", s -> s.getProblems(0).contains(refused));
    assertFalse(status.hasUnderReplicated(), "unknown is not the same as none");
    assertEquals(BrokerRole.BROKER_ROLE_JOINING, status.getBrokers(0).getRole());
    atLeader.run(0, "cluster status");
  }

  /** Each snapshot creates two ledgers, and each of them avoids a node at most half of the time. */
  private void putLedgersOnEveryNode() throws Exception {
    for (int i = 0; i < 7; i++) {
      takeSnapshot();
    }
  }

  /** Returns once the standby knows the new snapshot. */
  private void takeSnapshot() throws Exception {
    var last = atLeader.status().getSnapshotAt();
    try (var producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", cluster.dataAddresses()),
            new ByteArraySerializer(),
            new ByteArraySerializer())) {
      for (int bytes = 0; bytes < SNAPSHOT_BYTES; bytes += FILLER_RECORD_BYTES) {
        producer.send(new ProducerRecord<>(FILLER_TOPIC, new byte[FILLER_RECORD_BYTES])).get();
      }
    }
    var taken = atLeader.await("a snapshot", s -> !s.getSnapshotAt().equals(last)).getSnapshotAt();
    atStandby.await("the leader's snapshot", s -> s.getSnapshotAt().equals(taken));
  }

  private static StorageNode node(ClusterServiceDescribeResponse status, String address) {
    return status.getStorageNodesList().stream()
        .filter(node -> node.getAddress().equals(address))
        .findFirst()
        .orElseThrow();
  }
}
