package io.minikafka.it.cluster.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.PatchAgent;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.suite.Chaos;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two nodes commit a change while the third is down. Then one of the two is wiped and the other is
 * down. The wiped node must not elect the one that missed the change.
 *
 * <p>Either of two checks prevents that. An empty node starts ZooKeeper only once the others have a
 * quorum, and {@code db.autocreate=false} denies an empty ZooKeeper its vote.
 */
@Chaos
class WipedVoterIT {
  private static final String WAITING = "Waiting for ZooKeeper";

  @TempDir Path root;
  private TestCluster cluster;
  private Node wiped;
  private Node complete;
  private Node broker;

  @BeforeEach
  void leaveOnlyTheLaggingNode() throws Exception {
    cluster = new TestCluster(root).patient();
    cluster.bootstrap();
    wiped = cluster.storage().get(0);
    complete = cluster.storage().get(1);
    Node lagging = cluster.storage().get(2);
    broker = cluster.addBroker().node();

    assertEquals(143, lagging.terminate());
    broker.start().awaitOutput(" serves: ");
    try (Admin admin = admin()) {
      admin.createTopics(List.of(new NewTopic("kept", 1, (short) 1))).all().get();
    }
    assertEquals(143, broker.terminate());
    wiped.wipe();
    complete.kill();
    lagging.start().awaitOutput(WAITING);
  }

  @AfterEach
  void stop() throws Exception {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void eitherCheckAloneKeepsTheData() throws Exception {
    wiped.start("-Dzookeeper.db.autocreate=true").awaitOutput("is empty and waits for its cluster");
    wiped.kill();
    startZooKeeperAtOnce().awaitOutput(WAITING);
    assertFalse(wiped.output().contains(" serves: "));

    complete.start();
    wiped.awaitOutput("Refilled");
    assertEquals(Set.of("kept"), topics());
  }

  @Test
  void negativeControlWithAutocreateTheTopicIsLost() throws Exception {
    startZooKeeperAtOnce("-Dzookeeper.db.autocreate=true").awaitOutput("Refilled");
    assertEquals(Set.of(), topics());
  }

  private Node startZooKeeperAtOnce(String... flags) throws Exception {
    String check = "io.minikafka.storagenode.NodeDirectory#hasZooKeeperData";
    wiped.javaOptions(PatchAgent.returnTrue(root, check)).start(flags);
    wiped.awaitOutput(PatchAgent.APPLIED);
    return wiped;
  }

  private Set<String> topics() throws Exception {
    broker.start().awaitOutput(" serves: ");
    try (Admin admin = admin()) {
      return admin.listTopics().names().get();
    }
  }

  private Admin admin() {
    return Admin.create(Map.of("bootstrap.servers", cluster.dataAddresses()));
  }
}
