package io.minikafka.it.cluster.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bookkeeper.StorageClient;
import io.minikafka.bookkeeper.StorageOptions;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.OnCluster;
import io.minikafka.it.cluster.SharedStorage;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.cluster.TestCluster.Broker;
import io.minikafka.it.cluster.Traffic;
import io.minikafka.it.fixture.BrokerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sharing the storage nodes, and restarting them. */
@OnCluster
class ClusterStorageIT {
  private static final String DELETE_AT_ONCE = "-Dminikafka.cluster.delete-delay-ms=0";

  private final TestCluster cluster = SharedStorage.cluster();

  @TempDir Path dir;

  @Test
  void clustersDeleteOnlyTheirOwnLedgers() throws Exception {
    // One ID is a prefix of the other, and both clusters have a topic of the same name.
    try (var eu = BrokerProcess.start(dir.resolve("eu"), flags("eu"));
        var eu2 = BrokerProcess.start(dir.resolve("eu2"), flags("eu2"));
        var euTraffic = new Traffic("127.0.0.1:" + eu.port());
        var eu2Traffic = new Traffic("127.0.0.1:" + eu2.port());
        var euStorage = connect("eu");
        var eu2Storage = connect("eu2")) {
      awaitAllLedgersReplaced(euStorage);
      euTraffic.awaitProgress();
      assertEquals(143, eu.terminate());
      Set<Long> idle = euStorage.ledgers().list();
      assertFalse(idle.isEmpty());
      awaitAllLedgersReplaced(eu2Storage);
      assertEquals(idle, euStorage.ledgers().list());

      assertEquals(143, eu2.terminate());
      try (var _ = eu.restart(dir.resolve("eu-empty"), flags("eu"));
          var _ = eu2.restart(dir.resolve("eu2-empty"), flags("eu2"))) {
        euTraffic.stopAndVerify();
        eu2Traffic.stopAndVerify();
      }
    }
  }

  /** These follow the flags of {@link SharedStorage}, and so replace its cluster ID. */
  private static String[] flags(String clusterId) {
    return new String[] {"-Dminikafka.cluster-id=" + clusterId, DELETE_AT_ONCE};
  }

  private StorageClient connect(String clusterId) throws IOException {
    return StorageClient.connect(
        new StorageOptions(
            cluster.voters(),
            "/ledgers",
            clusterId,
            2,
            TestCluster.PATIENT_SESSION_MS,
            Optional.empty()));
  }

  private static void awaitAllLedgersReplaced(StorageClient storage) throws Exception {
    Set<Long> before = storage.ledgers().list();
    assertFalse(before.isEmpty());
    Node.await("ledger deletion", () -> Collections.disjoint(before, storage.ledgers().list()));
  }

  @Test
  void aRollingRestartOfAllProcessesLosesNothing() throws Exception {
    Broker first = cluster.addBroker();
    Broker second = cluster.addBroker();
    try (Node leader = first.node();
        Node standby = second.node()) {
      leader.start().awaitOutput(" serves: ");
      standby.start();
      try (Traffic traffic = new Traffic(cluster.dataAddresses())) {
        standby.awaitOutput(" stands by: ");
        for (Node node : cluster.storage()) {
          assertEquals(143, node.terminate());
          traffic.awaitProgress();
          node.start().awaitOutput(" serves: ");
          traffic.awaitProgress();
          assertTrue(leader.isAlive() && standby.isAlive(), "a broker ended with " + node);
        }
        for (Node broker : List.of(leader, standby)) {
          assertEquals(143, broker.terminate());
          broker.start().awaitOutput(" stands by: ");
          traffic.awaitProgress();
        }
        traffic.stopAndVerify();
      }
    }
  }
}
