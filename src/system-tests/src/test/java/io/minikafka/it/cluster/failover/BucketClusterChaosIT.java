package io.minikafka.it.cluster.failover;

import static io.minikafka.it.cluster.SupervisedCluster.log;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Stopwatch;
import io.minikafka.bucket.Azurite;
import io.minikafka.bucket.BucketProxy;
import io.minikafka.bucket.BucketServer;
import io.minikafka.bucket.Ceph;
import io.minikafka.bucket.Minio;
import io.minikafka.it.cluster.CheckedQueue;
import io.minikafka.it.cluster.CheckedTopic;
import io.minikafka.it.cluster.NameServer;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.PrivateNetwork;
import io.minikafka.it.cluster.StreamsTotals;
import io.minikafka.it.cluster.Workload;
import io.minikafka.it.cluster.failover.SupervisedBucketCluster.Member;
import io.minikafka.it.cluster.failover.SupervisedBucketCluster.Roles;
import io.minikafka.suite.Chaos;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Seeded faults of a cluster on a bucket, under idempotent, transactional, compacted, queue and
 * Streams traffic. The clients are never restarted, and an error that they cannot retry fails the
 * test. At the end, brokers with empty disks must serve exactly what was acknowledged.
 *
 * <p>Each broker has its own host on a {@link PrivateNetwork}, which needs root.
 *
 * <p>The properties {@code seed}, {@code faults} and {@code bucket.stopped-s} change a run, and
 * {@code faults.only=PAUSE,WIPE_BOTH} gives its faults in order. The seed decides the faults, but
 * not the timing of the processes. With {@code bucket.ceph=true}, the bucket is on {@link Ceph}.
 */
@Chaos
@Timeout(3600)
class BucketClusterChaosIT {
  private static final long SEED = Long.getLong("seed", 1);
  private static final int FAULTS = Integer.getInteger("faults", 30);
  private static final String ONLY = System.getProperty("faults.only", "");
  private static final long OUTAGE_MS = 1000 * Long.getLong("bucket.stopped-s", 300);
  private static final int SESSION_TIMEOUT_MS = 8_000;

  /** An outage would fill the output with failed connections. */
  private static final Logger CLIENT_LOG = Logger.getLogger("org.apache.kafka");

  private enum Action {
    KILL_LEADER,
    KILL_STANDBY,
    SIGTERM_LEADER,
    SIGTERM_STANDBY,
    WIPE_BOTH,
    /** The leader is suspended until its successor has deleted its ledgers. */
    PAUSE,
    /** Only the leader loses the bucket. */
    CUT_OFF_LEADER,
    /** The leader's requests reach the bucket only after the takeover. */
    LATE_REQUESTS,
    LOST_RESPONSES,
    HANDOVER_WITH_LOST_RESPONSES,
    /** The leader's pod is replaced while the bucket is down. */
    REPLACE_IN_OUTAGE,
    DNS_FAILS,
    DNS_IS_SILENT,
    /** Once in a run. */
    LONG_OUTAGE
  }

  @TempDir Path root;

  private final Random random = new Random(SEED);
  private final List<Workload> topics = new ArrayList<>();
  private final List<Workload> workloads = new ArrayList<>();
  private PrivateNetwork network;
  private BucketServer server;
  private SupervisedBucketCluster cluster;

  @AfterEach
  void stop() throws IOException {
    try (var _ = network;
        var _ = server;
        var _ = cluster) {
      log("%s", workloads);
      workloads.forEach(Workload::close);
    } finally {
      CLIENT_LOG.setLevel(null);
    }
  }

  @Test
  void nothingAcknowledgedIsLostDuplicatedOrReordered() throws Exception {
    Stopwatch watch = Stopwatch.createStarted();
    start();
    List<Action> faults = schedule();
    for (int i = 0; i < faults.size(); i++) {
      Roles roles = awaitRoles();
      runFor(random.nextInt(1_000));
      log("fault %d: %s, while %s leads", i + 1, faults.get(i), roles.leader().node());
      inject(faults.get(i), roles.leader(), roles.standby());
      cluster.members().forEach(member -> member.proxy().resume());
      cluster.restart();
      // Streams needs much longer, because it rebuilds its state.
      awaitAll("progress after the fault", i % 5 == 4 ? workloads : topics, Workload::progress);
    }
    // The checks need compacted and offloaded segments, which a run with few faults lacks so far.
    runFor(faults.size() < 10 ? 45_000 : 0);
    awaitAll("the end of the traffic", workloads, Workload::finish);
    wipeBoth();
    cluster.restart();
    verify(awaitRoles().leader());
    log(
        "seed %d, %d faults in %s, %d broker exits; %s",
        SEED,
        faults.size(),
        watch,
        cluster.exits(),
        faults.stream().collect(groupingBy(Action::name, TreeMap::new, counting())));
  }

  private List<Action> schedule() {
    if (!ONLY.isEmpty()) {
      return Stream.of(ONLY.split(",", -1)).map(Action::valueOf).toList();
    }
    List<Action> repeated = List.copyOf(EnumSet.complementOf(EnumSet.of(Action.LONG_OUTAGE)));
    List<Action> faults = new ArrayList<>(List.of(Action.LONG_OUTAGE));
    for (int i = 0; i < FAULTS - 1; i++) {
      faults.add(repeated.get(i % repeated.size()));
    }
    Collections.shuffle(faults, random);
    return List.copyOf(faults);
  }

  private void start() throws Exception {
    CLIENT_LOG.setLevel(Level.SEVERE);
    network = new PrivateNetwork(List.of("broker1", "broker2"));
    server =
        Azurite.startIfSelected(
            root.resolve("bucket"), Ceph.isSelected() ? Ceph::start : Minio::start);
    cluster = new SupervisedBucketCluster(root, server, Optional.of(network));
    cluster.restart();
    awaitRoles();
    Map<String, Object> config = new HashMap<>(Workload.clientConfig(cluster.dataAddresses()));
    config.putAll(Map.of("linger.ms", 200, "reconnect.backoff.max.ms", 1_000));
    for (CheckedTopic.Kind kind : CheckedTopic.Kind.values()) {
      topics.add(new CheckedTopic(kind, config));
      workloads.add(topics.getLast());
    }
    topics.add(new CheckedQueue(config));
    workloads.add(topics.getLast());
    workloads.add(
        new StreamsTotals(
            config,
            Files.createDirectory(root.resolve("streams")),
            "commit.interval.ms=1000",
            "producer.transaction.timeout.ms=10000",
            "task.timeout.ms=900000",
            "reconnect.backoff.max.ms=1000",
            "retry.backoff.max.ms=1000"));
    awaitAll("the first records", topics, Workload::progress);
  }

  private void inject(Action action, Member leader, Member standby) throws Exception {
    switch (action) {
      case KILL_LEADER -> cluster.keepDown(leader).kill();
      case KILL_STANDBY -> cluster.keepDown(standby).kill();
      case SIGTERM_LEADER -> terminate(leader);
      case SIGTERM_STANDBY -> terminate(standby);
      case WIPE_BOTH -> wipeBoth();
      case PAUSE -> pauseAcrossCleanup(leader);
      case CUT_OFF_LEADER -> isolate(leader, BucketProxy::stop);
      case LATE_REQUESTS -> isolate(leader, BucketProxy::stall);
      case LOST_RESPONSES -> loseResponses(leader);
      case HANDOVER_WITH_LOST_RESPONSES -> {
        loseResponses(leader);
        terminate(leader);
        awaitAll("progress without the leader", topics, Workload::progress);
      }
      case REPLACE_IN_OUTAGE -> replaceInOutage(leader);
      case DNS_FAILS -> outlastDnsFault(NameServer::fail, leader);
      case DNS_IS_SILENT -> outlastDnsFault(NameServer::silence, leader);
      case LONG_OUTAGE -> longOutage(leader);
    }
  }

  private void terminate(Member member) throws Exception {
    assertEquals(143, cluster.keepDown(member).terminate(), member.node().output());
  }

  private void wipeBoth() throws IOException {
    cluster.members().forEach(member -> cluster.keepDown(member).kill());
    for (Member member : cluster.members()) {
      member.node().wipe();
    }
  }

  private void pauseAcrossCleanup(Member leader) throws Exception {
    leader.node().suspend();
    List<String> open = cluster.openLedgers();
    awaitAll("progress without the leader", topics, Workload::progress);
    await("the deletion of " + open, () -> Collections.disjoint(open, cluster.ledgers()));
    List<Integer> left = new ArrayList<>();
    for (String ledger : open) {
      left.add(cluster.objectsOf(ledger));
    }
    assertEquals(1, Collections.max(left), "only a seal must be left of " + open);
    log("  ledgers %s are deleted", open);
    leader.node().resume();
    awaitExit();
  }

  private void isolate(Member leader, Consumer<BucketProxy> fault) throws Exception {
    fault.accept(leader.proxy());
    awaitAll("progress without the leader", topics, Workload::progress);
    assertFalse(cluster.passes(leader, "ready"), "the old leader is ready");
    leader.proxy().resume();
    awaitExit();
  }

  private void outlastDnsFault(Consumer<NameServer> fault, Member leader) throws Exception {
    long pid = leader.node().pid();
    fault.accept(network.nameServer());
    runFor(2L * SESSION_TIMEOUT_MS);
    awaitAll("progress without DNS", topics, Workload::progress);
    network.nameServer().resume();
    assertEquals(pid, awaitRoles().leader().node().pid(), "the leader's process");
  }

  private void awaitExit() throws Exception {
    int before = cluster.exits();
    await("the old leader's exit", () -> cluster.exits() > before);
  }

  private void loseResponses(Member leader) throws Exception {
    long before = leader.proxy().lostResponses();
    cluster.members().forEach(member -> member.proxy().loseResponses(5, random.nextLong()));
    await("lost responses", () -> leader.proxy().lostResponses() >= before + 10);
  }

  private void replaceInOutage(Member leader) throws Exception {
    cluster.members().forEach(member -> member.proxy().stop());
    log("  exit code %d", cluster.keepDown(leader).terminate());
    leader.node().wipe();
    cluster.restart();
    await(
        "a start without the bucket",
        () -> leader.node().output().contains("waiting for the bucket"));
    assertTrue(cluster.passes(leader, "live"));
    assertFalse(cluster.passes(leader, "ready"));
  }

  /** The bucket first hangs, and then closes every connection. */
  private void longOutage(Member leader) throws Exception {
    int exits = cluster.exits();
    Stopwatch outage = Stopwatch.createStarted();
    cluster.members().forEach(member -> member.proxy().stall());
    List<BooleanSupplier> progress = workloads.stream().map(Workload::progress).toList();
    runFor(SESSION_TIMEOUT_MS);
    while (outage.elapsed().toMillis() < OUTAGE_MS) {
      for (Member member : cluster.members()) {
        assertTrue(cluster.passes(member, "live"), "Kubernetes would restart " + member.node());
        if (outage.elapsed().toMillis() > OUTAGE_MS / 2) {
          member.proxy().stop();
        }
      }
      assertFalse(cluster.passes(leader, "ready"), "the leader is ready");
      runFor(2_000);
    }
    leader.operator().run(1, "cluster status --check");
    assertTrue(
        progress.stream().noneMatch(BooleanSupplier::getAsBoolean), "progress without the bucket");
    assertEquals(exits, cluster.exits(), "brokers that have exited");
  }

  private void verify(Member leader) throws Exception {
    for (Workload workload : workloads) {
      log("%s", workload.verify());
    }
    leader.operator().run(0, "log verify");
    leader.operator().awaitHealthy();
    String json = leader.operator().run(0, "bucket status --check --output json");
    assertTrue(new JsonObject(json).getLong("remoteBytes") > 0, json);
  }

  private Roles awaitRoles() throws Exception {
    List<Roles> found = new ArrayList<>();
    await("a leader and a standby", () -> cluster.roles().map(found::add).isPresent());
    return found.getFirst();
  }

  private void runFor(long ms) throws Exception {
    Stopwatch watch = Stopwatch.createStarted();
    await(ms + " ms", () -> watch.elapsed().toMillis() >= ms);
  }

  private void awaitAll(String what, List<Workload> some, Function<Workload, BooleanSupplier> goal)
      throws Exception {
    Stopwatch watch = Stopwatch.createStarted();
    List<Long> elapsedMs = new ArrayList<>();
    for (BooleanSupplier reached : some.stream().map(goal).toList()) {
      await(what, reached::getAsBoolean);
      elapsedMs.add(watch.elapsed().toMillis());
    }
    log("  %s: %s ms", what, elapsedMs);
  }

  private void await(String what, Callable<Boolean> condition) throws Exception {
    Node.await(
        what,
        () -> {
          cluster.supervise();
          workloads.forEach(Workload::check);
          boolean holds = condition.call();
          Thread.sleep(holds ? 0 : 150);
          return holds;
        });
  }
}
