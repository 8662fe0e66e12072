package io.minikafka.it.bucket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.BucketProxy;
import io.minikafka.bucket.Garage;
import io.minikafka.suite.Chaos;
import io.minikafka.suite.Upgrade;
import java.nio.file.Files;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The procedures of docs/operate/convert.md and docs/recover/bucket-cluster.md, on MinIO. */
@Chaos
class ConversionIT extends BrokersOnMinio {
  /** Lets a running owner show itself soon. */
  private static final String BUSY = "-Dminikafka.bucket.recovery-point-interval-ms=1000";

  private static final String ACCEPT_LOSS = "-Dminikafka.bucket.restore-accept-loss=true";

  @Test
  void aConversionThatAcceptsALossStillRefusesARunningBroker() throws Exception {
    Broker single = new Broker("disk", "--bucket", BUSY).serves().produce(5);
    await(() -> !keys("owner/").isEmpty());
    String[] command = {"backup", "restore", "--bucket", URL, "--cluster", URL, "--accept-loss"};
    assertContains("a broker is running on", run(1, command));
    new Broker("a", "--cluster", RESTORE, ACCEPT_LOSS).refuses("another broker is running");
    single.produce(5).stop();
    new Broker("a", "--cluster", RESTORE).refuses("refused-as-copy");

    single = new Broker("disk", "--bucket", BUSY).serves().hasAllRecords();
    single.kill();
    new Broker("b", "--cluster", RESTORE, BUSY).refuses("did not stop cleanly");
    new Broker("b", "--cluster", RESTORE, BUSY, ACCEPT_LOSS).serves().hasAllRecords();
    new Broker("a", "--cluster", RESTORE, BUSY).prints(" stands by: ");
    new Broker("new", "--bucket", RESTORE).refuses("refused-as-copy");
  }

  @Test
  void aSingleBrokerConvertsToAClusterAndBackAndAgain() throws Exception {
    Broker single = new Broker("disk", "--bucket", "--segment-bytes=65536", BUSY).serves();
    single.produce(300);
    await(() -> !keys("data/").isEmpty());
    new Broker("a", "--cluster").refuses("belongs to a single broker");
    new Broker("a", "--cluster", RESTORE).refuses("another broker is running");
    single.produce(5).stop();
    Files.delete(root.resolve("a/refused-as-copy"));
    List<String> history = keys("data/");

    List<Broker> both =
        List.of(new Broker("a", "--cluster", RESTORE), new Broker("b", "--cluster", RESTORE));
    Broker leader = leaderOf(both);
    Broker standby = both.get(1 - both.indexOf(leader)).prints(" stands by: ");
    standby.produce(5).hasAllRecords();
    assertEquals(history, keys("data/"));
    new Broker("disk", "--bucket").refuses("belongs to a cluster");
    new Broker("new", "--bucket").refuses("belongs to a cluster");
    new Broker("c", "--cluster", "-Dminikafka.cluster-id=other").refuses("belongs to the cluster");

    leader.produce(5);
    standby.signal("STOP");
    leader.kill();
    new Broker("new", "--bucket", RESTORE).refuses("may lack acknowledged records");
    new Broker("c", "--cluster", RESTORE).serves().hasAllRecords().produce(5).stop();
    single =
        new Broker("new", "--bucket", RESTORE, BUSY)
            .serves()
            .prints("has lost nothing")
            .hasAllRecords();
    assertEquals(List.of("cluster/state"), keys("cluster/"));
    standby.signal("CONT");
    standby.exits("");
    assertFalse(standby.output().contains(" serves: "));
    new Broker("c", "--cluster", RESTORE).refuses("another broker is running");
    new Broker("disk", "--bucket").refuses("has newer data");

    single.produce(5).stop();
    assertContains("Restored", run(0, "backup", "restore", "--bucket", URL, "--cluster", URL));
    new Broker("d", "--cluster").serves().hasAllRecords();
    assertTrue(keys("data/").containsAll(history));
  }

  @Test
  void anEarlierPointReplacesALogThatHasLostObjects() throws Exception {
    Broker first = new Broker("a", "--cluster").serves().produce(5);
    first.stop();
    String at = Instant.now().plusSeconds(1).toString();
    await(() -> Instant.now().isAfter(Instant.parse(at)));
    Broker second = new Broker("a", "--cluster").serves().produce(5);
    String[] restore = {
      "backup", "restore", "--bucket", URL, "--cluster", URL, "--at", at, "--accept-loss"
    };
    assertContains("is running on the cluster", run(1, restore));
    second.signal("STOP");
    for (String key : keys("cluster/1/entries/")) {
      bucket.delete(key);
    }
    Broker stuck = new Broker("b", "--cluster").prints("cluster/1/entries/");
    stuck.kill();
    assertContains("add --accept-loss", run(1, Arrays.copyOf(restore, restore.length - 1)));
    run(0, restore);
    assertEquals(List.of(), keys("cluster/1/"));
    acknowledged.subList(5, 10).clear();
    second.signal("CONT");
    assertEquals(1, second.exitCode());
    new Broker("b", "--cluster").serves().produce(5).hasAllRecords();
  }

  @Test
  void anArchiveIsRestoredIntoAnUnusedPrefix() throws Exception {
    Broker first = new Broker("a", "--cluster").serves().produce(5);
    String archive = root.resolve("archive").toString();
    run(0, "backup", "create", archive, first.admin());
    assertContains("is in use", run(1, "backup", "restore", archive, "--cluster", URL));
    first.kill();
    for (String key : keys("")) {
      bucket.delete(key);
    }
    run(0, "backup", "restore", archive, "--cluster", URL);
    new Broker("b", "--cluster").serves().hasAllRecords();
  }

  @Test
  void brokersWaitOutAnOutageAndReportIt() throws Exception {
    proxy.stop();
    Broker leader = new Broker("a", "--cluster").prints("waiting for the bucket");
    proxy.resume();
    leader.serves().produce(5);
    Broker standby = new Broker("b", "--cluster").prints(" stands by: ");
    await(() -> run(0, "cluster", "status", leader.admin()).contains("healthy"));
    assertContains("has no storage nodes", run(1, "cluster", "decommission", "s4", leader.admin()));

    assertContains("127.0.0.1:" + leader.httpPort, standby.get("/ui/broker").body());
    String metrics = leader.get("/q/metrics").body();
    assertContains("minikafka_cluster_standbys{cluster_id=\"minikafka\"} 1", metrics);
    assertContains(
        "minikafka_cluster_storage_nodes{cluster_id=\"minikafka\",state=\"missing\"} NaN", metrics);
    assertContains("minikafka_cluster_clock_skew_seconds{cluster_id=\"minikafka\"} 0.", metrics);

    proxy.stall();
    for (Broker broker : List.of(leader, standby)) {
      await(() -> broker.health("ready") == 503);
      assertEquals(200, broker.health("live"));
      assertContains(
          "the bucket cannot be used", run(1, "cluster", "status", "--check", broker.admin()));
    }
    proxy.resume();
    await(() -> leader.health("ready") == 200 && standby.health("ready") == 200);
    leader.produce(5);
    bucket.delete("cluster/state");
    await(() -> !keys("cluster/state").isEmpty());
    leader.stop();
    standby.serves().produce(5).hasAllRecords();
    proxy.stall();
    standby.stop();
  }

  @Test
  void aDeletedLogIsNotTakenForANewCluster() throws Exception {
    new Broker("a", "--cluster").serves().produce(5).stop();
    for (String key : keys("cluster/1/")) {
      bucket.delete(key);
    }
    Broker next = new Broker("a", "--cluster");
    await(() -> next.hasPrinted("no root record") || next.hasPrinted(" serves: "));
    assertFalse(next.hasPrinted(" serves: "));
    next.stop();
    run(0, "backup", "restore", "--bucket", URL, "--cluster", URL);
    new Broker("a", "--cluster").serves().hasAllRecords();
  }

  @Test
  void aServerWithoutConditionalWritesIsRefused() throws Exception {
    proxy.close();
    server.close();
    server = Garage.start(root.resolve("garage"));
    proxy = new BucketProxy(server);
    new Broker("a", "--cluster").refuses("does not enforce conditional writes");
  }

  @Test
  @Upgrade
  void neitherTheCollectorNorTheLastReleaseDeletesTheLog() throws Exception {
    String[] eager = {
      "-Dminikafka.bucket.delete-delay-ms=1000", "-Dminikafka.bucket.recovery-point-interval-ms=500"
    };
    String current = launcher;
    // A cluster that this build creates can have a format that the last release cannot open.
    launcher = System.getProperty("it.previous.launcher");
    new Broker("a", "--cluster", eager).serves().stop();
    launcher = current;
    Broker leader =
        new Broker("a", "--cluster", eager).serves().produce(5).prints("This broker owns");
    List<String> log = keys("cluster/");
    List<String> points = keys("recovery/");
    run(0, "bucket", "erase-history", "--yes", leader.produce(5).admin());
    await(() -> !keys("recovery/").containsAll(points));

    launcher = System.getProperty("it.previous.launcher");
    new Broker("old", "--bucket", eager).refuses("belongs to a cluster");
    run(1, "backup", "restore", "--bucket", URL, "--data-dir=" + root.resolve("restored"));
    assertTrue(keys("cluster/").containsAll(log));
  }
}
