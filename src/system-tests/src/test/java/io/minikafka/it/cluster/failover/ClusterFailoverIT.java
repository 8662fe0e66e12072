package io.minikafka.it.cluster.failover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.FreePorts;
import io.minikafka.admin.v1.GroupServiceGrpc;
import io.minikafka.admin.v1.GroupServiceWatchLagRequest;
import io.minikafka.admin.v1.TopicServiceDescribeRequest;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.Operator;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.cluster.TestCluster.Broker;
import io.minikafka.it.cluster.Traffic;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
        assertForwardsCalls(second);

        Node wiped = cluster.storage().getFirst();
        first.node().wipe();
        wiped.wipe();
        wiped.start("--bootstrap").assertRefused(1, "start without --bootstrap");
        int probes = FreePorts.next();
        wiped.start("--http-port", "" + probes);
        first.node().start();
        Node.await("readiness", () -> status(probes, "ready") == 200);
        assertTrue(wiped.output().contains("Refilled"), wiped.output());
        String metrics = new Operator("127.0.0.1:" + probes).metrics();
        for (String sample : List.of("ready 1", "zookeeper_quorum 1", "refill_ledgers 0")) {
          assertTrue(metrics.contains("\nminikafka_storage_node_" + sample + "\n"), metrics);
        }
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
      cluster
          .addStorage()
          .javaOptions("-XX:MaxRAM=4g")
          .start("--bootstrap", "--http-port", "" + probes);
      Node.await("liveness", () -> status(probes, "live") == 200);
      assertEquals(503, status(probes, "ready"));
      String metrics = new Operator("127.0.0.1:" + probes).metrics();
      assertTrue(metrics.contains("\nminikafka_storage_node_zookeeper_quorum 0\n"), metrics);
      Matcher heap = Pattern.compile("jvm_memory_max_bytes\\S+ (\\d+)\n").matcher(metrics);
      assertTrue(heap.find(), metrics);
      // The collector does not count one survivor space.
      assertEquals(1024, Double.parseDouble(heap.group(1)) / (1 << 20), 50);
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
  }

  /** As grpcurl does, this client follows no referral. */
  private static void assertForwardsCalls(Broker standby) throws Exception {
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget("dns:///" + standby.adminAddress()).usePlaintext().build();
    try {
      var topics =
          TopicServiceGrpc.newBlockingStub(channel).withDeadlineAfter(Node.LIMIT_S, SECONDS);
      var describe = TopicServiceDescribeRequest.newBuilder().setName(Traffic.TOPIC);
      Node.await(
          "a forwarded call",
          () -> {
            try {
              return topics.describe(describe.build()).getTopic().getName().equals(Traffic.TOPIC);
            } catch (StatusRuntimeException e) {
              // On a busy machine, the standby's first connection to the leader can time out.
              assertEquals(Status.Code.UNAVAILABLE, e.getStatus().getCode());
              return false;
            }
          });
      var unknown = describe.setName("unknown").build();
      var refusal = assertThrows(StatusRuntimeException.class, () -> topics.describe(unknown));
      assertEquals(Status.Code.NOT_FOUND, refusal.getStatus().getCode());

      var groups =
          GroupServiceGrpc.newBlockingStub(channel).withDeadlineAfter(Node.LIMIT_S, SECONDS);
      var reports = groups.watchLag(GroupServiceWatchLagRequest.getDefaultInstance());
      assertNotEquals(reports.next(), reports.next());
    } finally {
      channel.shutdownNow();
    }
  }
}
