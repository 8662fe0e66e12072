package io.minikafka.it.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.bucket.BucketProxy;
import io.minikafka.bucket.Minio;
import io.minikafka.bucket.S3Server;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.Operator;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.cluster.TestCluster.Broker;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.suite.Chaos;
import io.minikafka.suite.Upgrade;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Rolls a cluster that has finalized no upgrade from the previous release to this one, and back.
 * The previous release has raised its data to format 6, which it must keep.
 */
@Chaos
@Upgrade
@Timeout(900)
class OldFormatUpgradeIT {
  private static final Path FIXTURE = Path.of("src/test-data/formats/v2-backup/archive.backup.gz");

  @TempDir Path root;

  private final String previous =
      Path.of(System.getProperty("it.previous.launcher")).toAbsolutePath().toString();

  @Test
  void withStorageNodes() throws Exception {
    try (var cluster = new TestCluster(root).patient().useLauncher(previous)) {
      cluster.bootstrap();
      String peers = Peer.join(cluster.voters());
      restore(List.of(), peers);
      rollThereAndBack(cluster.addBroker(), cluster.addBroker());
    }
  }

  @Test
  void onABucket() throws Exception {
    try (var server = Minio.start(root.resolve("minio"));
        var proxy = new BucketProxy(server);
        var cluster = new TestCluster(root).useLauncher(previous)) {
      String url = S3Server.url("cluster");
      restore(S3Server.env(proxy.environment()), url);
      var flags =
          List.of("-Dminikafka.cluster.session-timeout-ms=" + TestCluster.PATIENT_SESSION_MS);
      Broker first = cluster.addBrokerOn(url, flags);
      Broker second = cluster.addBrokerOn(url, flags);
      first.node().environment(proxy.environment());
      second.node().environment(proxy.environment());
      rollThereAndBack(first, second);
    }
  }

  private void restore(List<String> environment, String cluster) throws Exception {
    Path archive = root.resolve("archive.backup");
    try (var in = new GZIPInputStream(Files.newInputStream(FIXTURE))) {
      Files.copy(in, archive);
    }
    List<String> command = new ArrayList<>(environment);
    command.addAll(List.of(previous, "backup", "restore", "" + archive, "--cluster=" + cluster));
    try (var restore = new Node(root.resolve("restore"), command)) {
      assertEquals(0, restore.start().exitCode(), restore.output());
    }
  }

  private void rollThereAndBack(Broker first, Broker second) throws Exception {
    first.node().start().awaitOutput(" serves: ");
    String records = orders(first);
    assertTrue(records.contains("order 2"), records);

    second.node().useLauncher(Node.launcher()).start().awaitOutput(" stands by: ");
    assertOldFormat(first);

    handOver(first, second);
    assertOldFormat(second);
    // The previous release must be able to follow what this one writes.
    first.node().start().awaitOutput(" stands by: ");
    run(second, "topic create new");
    run(second, "log append orders 0 --value upgraded");
    assertEquals(records + "upgraded\n", orders(second));

    handOver(second, first);
    assertOldFormat(first);
    assertEquals(records + "upgraded\n", orders(first));
    run(first, "log append new 0 --value returned");
    run(first, "log verify");
  }

  private static void handOver(Broker leader, Broker standby) throws Exception {
    assertEquals(143, leader.node().terminate());
    standby.node().awaitOutput(" serves: ");
  }

  private static void assertOldFormat(Broker leader) throws Exception {
    String status = run(leader, "upgrade status");
    assertTrue(status.contains(" 6 of "), status);
  }

  private static String orders(Broker leader) throws Exception {
    var result =
        Launcher.run("consume", "orders", "--partition=0", "--broker=" + leader.dataAddress());
    assertEquals(0, result.exitCode(), result::err);
    return result.out();
  }

  private static String run(Broker leader, String command) throws Exception {
    return new Operator(leader.adminAddress()).run(0, command);
  }
}
