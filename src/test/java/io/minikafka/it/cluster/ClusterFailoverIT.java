package io.minikafka.it.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.it.cluster.TestCluster.Broker;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The one failover of the default build. {@link ClusterFaultsIT} has the longer ones. */
class ClusterFailoverIT {
  @TempDir Path root;

  @Test
  void nothingIsLostWithTheLeaderAndAStorageNodeAndTheirDisks() throws Exception {
    try (TestCluster cluster = new TestCluster(root).patient().bootstrap()) {
      Broker first = cluster.addBroker();
      Broker second = cluster.addBroker();
      first.node().start().awaitOutput(" serves: ");
      second.node().start();
      try (Traffic traffic = new Traffic(cluster.dataAddresses())) {
        second.node().awaitOutput(" stands by: ");
        assertIsReadyAndRefersTo(second, first);
        traffic.awaitProgress();

        Node wiped = cluster.storage().getFirst();
        first.node().wipe();
        wiped.wipe();
        wiped.start("--bootstrap").assertRefused(1, "start without --bootstrap");
        int probes = FreePorts.next();
        wiped.start("--http-port", "" + probes);
        first.node().start();
        Node.await("readiness", () -> status(probes, "ready") == 200);
        assertTrue(wiped.output().contains("Refilled"), wiped.output());
        traffic.awaitProgress();

        // Either broker may have won. The other one has only what the storage nodes gave it.
        Node.await("a leader", () -> first.hasTakenOver() || second.hasTakenOver());
        Broker leader = first.hasTakenOver() ? first : second;
        assertEquals(143, leader.node().terminate());
        traffic.awaitProgress();
        traffic.stopAndVerify();
      }
    }
  }

  @Test
  void storageNodeWithoutItsPeersIsLiveButNotReady() throws Exception {
    try (TestCluster cluster = new TestCluster(root)) {
      int probes = FreePorts.next();
      cluster.addStorage().start("--bootstrap", "--http-port", "" + probes);
      Node.await("liveness", () -> status(probes, "live") == 200);
      assertEquals(503, status(probes, "ready"));
    }
  }

  /** 0 while the port is closed. */
  private static int status(int port, String probe) throws IOException {
    URI uri = URI.create("http://127.0.0.1:%d/q/health/%s".formatted(port, probe));
    try {
      return ((HttpURLConnection) uri.toURL().openConnection()).getResponseCode();
    } catch (ConnectException e) {
      return 0;
    }
  }

  private static void assertIsReadyAndRefersTo(Broker standby, Broker leader) throws Exception {
    URI ready = URI.create("http://" + standby.adminAddress() + "/q/health/ready");
    try (InputStream body = ready.toURL().openStream()) {
      assertTrue(new String(body.readAllBytes(), UTF_8).contains(leader.adminAddress()));
    }
    Process list =
        new ProcessBuilder(Node.launcher(), "topic", "list", "--admin", standby.adminAddress())
            .redirectErrorStream(true)
            .start();
    String output = new String(list.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, list.waitFor(), output);
    assertTrue(output.contains(Traffic.TOPIC), output);
  }
}
