package io.minikafka.it.cluster.failover;

import static io.minikafka.it.cluster.SupervisedCluster.log;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.BucketProxy;
import io.minikafka.bucket.Garage;
import io.minikafka.it.cluster.CheckedTopic;
import io.minikafka.it.cluster.EntryLogs;
import io.minikafka.it.cluster.Fault;
import io.minikafka.it.cluster.Fault.Action;
import io.minikafka.it.cluster.Fault.Moment;
import io.minikafka.it.cluster.Filler;
import io.minikafka.it.cluster.NameServer;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.PrivateNetwork;
import io.minikafka.it.cluster.StreamsTotals;
import io.minikafka.it.cluster.SupervisedCluster;
import io.minikafka.it.cluster.Workload;
import io.minikafka.suite.Chaos;
import io.vertx.core.json.JsonObject;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Seeded faults under idempotent, transactional, compacted and Streams traffic, on volumes that are
 * kept nearly full. After each fault all traffic must go on and the cluster must become whole
 * again. At the end, brokers with empty disks must serve exactly what was acknowledged.
 *
 * <p>The nodes know each other and the bucket by name, and each run begins with outages of DNS.
 *
 * <p>The properties {@code seed}, {@code faults}, {@code faults.skip} and {@code tls} change a run,
 * and {@code faults.only=RESTORE,FREEZE} selects actions. A run with TLS does not fill the volumes.
 * The brokers have a bucket, which is down during some faults, unless {@code bucket=false}. The
 * seed decides the faults, but not the timing of the processes.
 */
@Chaos
@Timeout(7200)
class ClusterChaosIT {
  private static final long SEED = Long.getLong("seed", 1);
  private static final int FAULTS = Integer.getInteger("faults", 50);
  private static final int SKIPPED = Integer.getInteger("faults.skip", 0);
  private static final String ONLY = System.getProperty("faults.only", "");
  private static final boolean TLS = Boolean.getBoolean("tls");
  private static final boolean BUCKET = Boolean.parseBoolean(System.getProperty("bucket", "true"));

  /** Well above the 85% that a repair may reach, and below where a node turns read-only. */
  private static final int MAX_USED_PERCENT = 95;

  private static final int CORRUPT_ONE_IN = 250;
  private static final int BUCKET_OUTAGE_MS = 7_000;
  private static final int DNS_OUTAGE_MS = 30_000;

  /** The command reads the whole history, which grows during a run, in 64 KiB segments. */
  private static final int VERIFY_TIMEOUT_S = 600;

  @TempDir Path root;

  private final List<Workload> topics = new ArrayList<>();
  private final List<Workload> workloads = new ArrayList<>();
  private PrivateNetwork network;
  private Garage garage;
  private BucketProxy bucket;
  private SupervisedCluster cluster;
  private Closeable frozenCache = () -> {};

  @AfterEach
  void stop() throws IOException {
    try (var _ = network;
        var _ = garage;
        var _ = bucket;
        var _ = cluster) {
      frozenCache.close();
      workloads.forEach(Workload::close);
    }
  }

  @Test
  void nothingAcknowledgedIsLostDuplicatedOrReordered() throws Exception {
    long began = System.nanoTime();
    start();
    outlastDnsFault(NameServer::fail);
    outlastDnsFault(NameServer::silence);
    List<Fault> faults =
        Fault.schedule(SEED, SKIPPED + FAULTS).stream()
            .skip(SKIPPED)
            .filter(fault -> ONLY.isEmpty() || ONLY.contains(fault.action().name()))
            .toList();
    for (int i = 0; i < faults.size(); i++) {
      log("fault %d: %s", SKIPPED + i + 1, faults.get(i));
      inject(faults.get(i), BUCKET && i % 3 == 0 && !faults.get(i).brief());
    }
    awaitHealthy();
    awaitAll("the end of the traffic", workloads, Workload::finish);
    for (Node broker : cluster.brokers()) {
      cluster.keepDown(broker);
      cluster.wipe(broker);
    }
    cluster.restart();
    Node leader = awaitWhole().broker();
    for (Workload workload : workloads) {
      log("%s", workload.verify());
    }
    verifyLogs(leader);
    if (BUCKET) {
      String json = cluster.operator(leader).run(0, "bucket status --check --output json");
      assertTrue(new JsonObject(json).getLong("remoteBytes") > 0, json);
      log("%s", json);
    }
    assertTrue(cluster.fullestPercent() < MAX_USED_PERCENT, cluster.fullestPercent() + "% full");
    log(
        "seed %d, TLS %s, bucket %s, %d faults in %d s, %d broker exits, volumes up to %d%% full; %s %s %s",
        SEED,
        TLS,
        BUCKET,
        faults.size(),
        millisSince(began) / 1000,
        cluster.brokerExits(),
        cluster.fullestPercent(),
        count(faults, Fault::action),
        count(faults, Fault::target),
        count(faults, Fault::moment));
  }

  private void start() throws Exception {
    network = new PrivateNetwork(SupervisedCluster.NODES);
    cluster = new SupervisedCluster(root, network, TLS);
    if (BUCKET) {
      garage = Garage.start(root.resolve("garage"));
      bucket = new BucketProxy(garage, network.clientAddress());
    }
    cluster.bootstrap(bucket);
    awaitWhole();
    Map<String, Object> config = Workload.clientConfig(cluster.dataAddresses());
    // Without C2, which the tests' processes lack, TLS is too slow for that much data.
    if (!TLS) {
      fillVolumes(config);
    }
    for (CheckedTopic.Kind kind : CheckedTopic.Kind.values()) {
      topics.add(new CheckedTopic(kind, config));
      workloads.add(topics.getLast());
    }
    workloads.add(new StreamsTotals(config, Files.createDirectory(root.resolve("streams"))));
    awaitAll("the first records", workloads, Workload::progress);
    for (Node node : cluster.storage()) {
      node.copyData(root.resolve(node + ".old"));
    }
  }

  private void fillVolumes(Map<String, Object> config) throws Exception {
    Filler filler = new Filler(config, cluster::usableBytes);
    workloads.add(filler);
    while (!filler.hasFilled()) {
      awaitAll("fuller volumes", workloads, Workload::progress);
    }
    log("%s, volumes %s%% full", filler, cluster.usedPercent());
  }

  private void outlastDnsFault(Consumer<NameServer> fault) throws Exception {
    awaitHealthy();
    int exits = cluster.brokerExits();
    long failed = network.nameServer().failedQueries();
    long began = System.nanoTime();
    fault.accept(network.nameServer());
    await("a failed query", () -> network.nameServer().failedQueries() > failed);
    await("the outage's end", () -> millisSince(began) >= DNS_OUTAGE_MS);
    awaitAll("progress without DNS", topics, Workload::progress);
    log("without DNS: %s", cluster.status().map(status -> status.getProblemsList()));
    network.nameServer().resume();
    assertEquals(exits, cluster.brokerExits(), "brokers that have exited");
  }

  private void inject(Fault fault, boolean stopsBucket) throws Exception {
    if (fault.action() == Action.RESTORE && fault.brief()) {
      awaitHealthy();
      storageNode(fault).copyData(copyToRestore(fault));
      awaitAll("records that the copy lacks", topics, Workload::progress);
    }
    if (fault.action().needsHealthyCluster()) {
      awaitHealthy();
    }
    Leaders leaders = awaitMoment(fault);
    List<Node> victims = victims(fault, leaders);
    long began = System.nanoTime();
    if (stopsBucket) {
      bucket.stop();
    }
    strike(fault, victims, leaders);
    log("  struck %s", victims);
    if (stopsBucket) {
      // Longer than a takeover. A consumer that lags by a segment needs the bucket to go on.
      await("the bucket's return", () -> millisSince(began) >= BUCKET_OUTAGE_MS);
      bucket.resume();
    }
    if (!fault.brief()) {
      awaitAll("progress without " + victims, topics, Workload::progress);
      log("  progress after %d ms", millisSince(began));
    }
    await("the fault's end", () -> millisSince(began) >= fault.durationMs());
    switch (fault.action()) {
      case KILL, WIPE, SIGTERM, OUTAGE, RESTORE -> cluster.restart();
      case CORRUPT -> awaitRepair();
      case FREEZE -> {
        frozenCache.close();
        frozenCache = () -> {};
      }
      case PARTITION, CUT_LINK -> network.heal();
      case SIGSTOP -> {
        for (Node victim : victims) {
          victim.resume();
        }
      }
    }
    awaitAll("progress after " + fault, workloads, Workload::progress);
    log("  all traffic after %d ms, volumes %s%% full", millisSince(began), cluster.usedPercent());
  }

  private Node storageNode(Fault fault) {
    return cluster.storage().get(fault.storageNode());
  }

  /** A brief fault restores a copy that is seconds old, and another one that of the run's start. */
  private Path copyToRestore(Fault fault) {
    return root.resolve(storageNode(fault) + (fault.brief() ? ".recent" : ".old"));
  }

  /** Does at once what the background scrub would do within days. */
  private void awaitRepair() throws Exception {
    String report = verifyLogs(awaitWhole().broker());
    assertTrue(report.contains("repaired"), report);
  }

  private String verifyLogs(Node leader) throws Exception {
    long began = System.nanoTime();
    try {
      String report = cluster.operator(leader).run(0, "log verify", VERIFY_TIMEOUT_S);
      log("  verified in %d ms", millisSince(began));
      return report;
    } catch (AssertionError e) {
      throw logged(e);
    }
  }

  /** Waits until {@code cluster status --check} passes. */
  private void awaitHealthy() throws Exception {
    awaitWhole();
    await(
        "a healthy cluster",
        () -> {
          boolean healthy = cluster.status().filter(status -> status.getHealthy()).isPresent();
          Thread.sleep(healthy ? 0 : 500);
          return healthy;
        });
  }

  private record Leaders(Node broker, Node zooKeeper) {}

  private Leaders awaitWhole() throws Exception {
    AtomicReference<Leaders> found = new AtomicReference<>();
    await(
        "a whole cluster",
        () -> {
          Thread.sleep(200);
          Optional<Node> broker = cluster.leader();
          Optional<Node> zooKeeper = broker.isEmpty() ? broker : cluster.zooKeeperLeader();
          zooKeeper.ifPresent(node -> found.set(new Leaders(broker.orElseThrow(), node)));
          return zooKeeper.isPresent();
        });
    return found.get();
  }

  /** Unless any moment will do, returns with the leader suspended in the middle of that work. */
  private Leaders awaitMoment(Fault fault) throws Exception {
    AtomicReference<Leaders> leaders = new AtomicReference<>(awaitWhole());
    if (fault.moment() != Moment.ANY) {
      int[] delayMs = {fault.moment() == Moment.SNAPSHOT ? fault.delayMs() : 0};
      await(
          "the leader's next " + fault.moment(),
          () -> {
            if (suspendDuring(fault.moment(), leaders.get().broker(), delayMs[0])) {
              return true;
            }
            delayMs[0] /= 2;
            leaders.set(awaitWhole());
            return false;
          });
    }
    return leaders.get();
  }

  /** The log of the suspended process proves that the work has begun and has not ended. */
  private static boolean suspendDuring(Moment moment, Node leader, int delayMs) throws Exception {
    int from = leader.output().length();
    long began = System.nanoTime();
    while (!leader.output().substring(from).contains(moment.begin)) {
      if (!leader.isAlive() || millisSince(began) > 15_000) {
        return false;
      }
      MILLISECONDS.sleep(1);
    }
    MILLISECONDS.sleep(delayMs);
    leader.suspend();
    String output = leader.output();
    String since = output.substring(output.lastIndexOf(moment.begin));
    if (since.contains(moment.end) || since.contains("will retry")) {
      leader.resume();
      return false;
    }
    return true;
  }

  private List<Node> victims(Fault fault, Leaders leaders) {
    return switch (fault.target()) {
      case LEADER -> List.of(leaders.broker());
      case STANDBY -> without(cluster.brokers(), List.of(leaders.broker()));
      case STORAGE_NODE -> List.of(storageNode(fault));
      case LEADER_AND_STORAGE_NODE -> List.of(leaders.broker(), storageNode(fault));
      case ZOOKEEPER_LEADER -> List.of(leaders.zooKeeper());
      case BOTH_LEADERS -> List.of(leaders.broker(), leaders.zooKeeper());
      case ALL_NODES -> cluster.nodes();
    };
  }

  private void strike(Fault fault, List<Node> victims, Leaders leaders) throws Exception {
    switch (fault.action()) {
      case PARTITION -> network.partition(victims, without(cluster.nodes(), victims));
      case CUT_LINK -> {
        List<Node> others = without(cluster.storage(), victims);
        network.partition(victims, List.of(others.get(fault.storageNode() % others.size())));
      }
      case SIGSTOP -> {
        for (Node victim : victims) {
          victim.suspend();
        }
      }
      case FREEZE -> frozenCache = cluster.freeze(victims.getFirst());
      case CORRUPT -> {
        Node victim = victims.getFirst();
        victim.suspend();
        int changed = EntryLogs.corrupt(victim, CORRUPT_ONE_IN, new Random(fault.delayMs()));
        victim.resume();
        log("  changed %d entries", changed);
      }
      case KILL, WIPE, OUTAGE, RESTORE -> {
        victims.forEach(cluster::keepDown);
        victims.forEach(Node::kill);
      }
      case SIGTERM -> {
        victims.forEach(cluster::keepDown);
        victims.getFirst().signal("-TERM");
      }
    }
    boolean staysSuspended = fault.action() == Action.SIGSTOP && victims.contains(leaders.broker());
    if (fault.moment() != Moment.ANY && leaders.broker().isAlive() && !staysSuspended) {
      leaders.broker().resume();
    }
    for (Node victim : victims) {
      if (fault.action() == Action.WIPE) {
        cluster.wipe(victim);
      } else if (fault.action() == Action.SIGTERM) {
        assertEquals(143, victim.exitCode(), victim.output());
      }
    }
    if (fault.action() == Action.RESTORE) {
      cluster.restore(storageNode(fault), copyToRestore(fault));
      if (fault.brief()) {
        Node.delete(copyToRestore(fault));
      }
    }
  }

  private void awaitAll(String what, List<Workload> some, Function<Workload, BooleanSupplier> goal)
      throws Exception {
    List<BooleanSupplier> goals = some.stream().map(goal).toList();
    await(what, () -> goals.stream().allMatch(BooleanSupplier::getAsBoolean));
  }

  private void await(String what, Callable<Boolean> condition) throws Exception {
    try {
      Node.await(
          what,
          () -> {
            cluster.supervise();
            workloads.forEach(Workload::check);
            return condition.call();
          });
    } catch (AssertionError e) {
      throw logged(e);
    }
  }

  /** Logs a failure together with the state of the workloads and the nodes. */
  private AssertionError logged(AssertionError failure) throws Exception {
    log("failed: %s%n%s%n%s", failure.getMessage(), workloads, cluster.describe());
    return failure;
  }

  private static List<Node> without(List<Node> nodes, List<Node> excluded) {
    return nodes.stream().filter(node -> !excluded.contains(node)).toList();
  }

  private static Map<String, Long> count(List<Fault> faults, Function<Fault, Enum<?>> by) {
    return faults.stream()
        .collect(groupingBy(fault -> by.apply(fault).name(), TreeMap::new, counting()));
  }

  private static long millisSince(long nanos) {
    return NANOSECONDS.toMillis(System.nanoTime() - nanos);
  }
}
