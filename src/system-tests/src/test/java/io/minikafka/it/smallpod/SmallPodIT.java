package io.minikafka.it.smallpod;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.minikafka.bucket.Azurite;
import io.minikafka.bucket.BucketServer;
import io.minikafka.bucket.Minio;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.cluster.TestCluster.Broker;
import io.minikafka.it.cluster.TestCluster.Machine;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.security.TestCertificate;
import io.minikafka.suite.Chaos;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A broker with default settings, in a pod of each size that we ship, survives demanding and
 * stalled clients, keeps serving well-behaved ones, and leaves a tenth of its memory limit unused.
 *
 * <p>{@code -Dsmallpod.seconds} sets the duration. For the first two tests, {@code -Dsmallpod.mib}
 * and {@code -Dsmallpod.cores} set the pod's size, and {@code -Dsmallpod.minio=true} or {@code
 * -Dbucket.azurite=true} adds a bucket.
 */
@Timeout(value = 4, unit = TimeUnit.HOURS)
class SmallPodIT {
  private static final Duration DURATION =
      Duration.ofSeconds(Long.getLong("smallpod.seconds", 900));
  private static final long MAX_WAIT_MS = 5_000;

  private final Workload load = new Workload();

  @TempDir Path dir;

  /** Starts clients. */
  private interface Mix {
    void start(Clients clients) throws Exception;
  }

  @Test
  @Chaos
  void staysUpAndKeepsServing() throws Exception {
    runSingle(smallPod(), Optional.empty(), wantsBucket());
  }

  @Test
  @Chaos
  void alsoWithTlsAclsSingleSignOnAndAudit() throws Exception {
    try (var setup = new SecureSetup(dir)) {
      runSingle(smallPod(), Optional.of(setup), wantsBucket());
    }
  }

  /** The short case. The number of producers ends it, and it has no limit on waits. */
  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void survivesBurstsOnSixteenCores() throws Exception {
    try (var pods = new Pods(1024, 16);
        var broker = BrokerProcess.startBy(pods.add("broker"), dir.resolve("data"))) {
      var endpoints = new Endpoints(broker.port(), broker.httpPort(), Optional.empty());
      List<Throwable> failures = run(pods, endpoints, Duration.ZERO, _ -> {});
      assertStoppedCleanly(broker.terminate(), broker.output(), failures);
      pods.assertPeaks();
    }
  }

  @Test
  @Chaos
  void largeNodePlain() throws Exception {
    runSingle(new Pods(1024, 16), Optional.empty(), false);
  }

  @ParameterizedTest
  @ValueSource(ints = {512, 1024})
  @Chaos
  void largeNodeWithSecurityAndBucket(int memoryMib) throws Exception {
    try (var setup = new SecureSetup(dir)) {
      runSingle(new Pods(memoryMib, 64), Optional.of(setup), true);
    }
  }

  @Test
  @Chaos
  void largeNodeClusterOnBucket() throws Exception {
    try (var bucket = startBucket();
        var pods = new Pods(512, 64);
        var cluster = newCluster(pods, "broker")) {
      Supplier<Broker> addBroker =
          () -> {
            Broker broker = cluster.addBrokerOn(bucket.location("pod"), List.of());
            broker.node().environment(bucket.environment());
            return broker;
          };
      runCluster(pods, addBroker, List.of());
    }
  }

  @Test
  @Chaos
  void largeNodeClusterWithStorageNodesAndTls() throws Exception {
    var ca = TestCertificate.ca(dir, "ca", TestCertificate.EC);
    try (var pods = new Pods(1024, 64);
        var cluster = newCluster(pods, "")) {
      cluster.tls(ca, ca.issue("node", 1)).bootstrap();
      runCluster(pods, cluster::addBroker, cluster.storage());
    }
  }

  private static Pods smallPod() {
    return new Pods(
        Integer.getInteger("smallpod.mib", 256), Integer.getInteger("smallpod.cores", 2));
  }

  private static boolean wantsBucket() {
    return Azurite.isSelected() || Boolean.getBoolean("smallpod.minio");
  }

  private BucketServer startBucket() throws Exception {
    return Azurite.startIfSelected(dir.resolve("bucket"), Minio::start);
  }

  private void runSingle(Pods pods, Optional<SecureSetup> secure, boolean withBucket)
      throws Exception {
    List<String> flags = secure.map(SecureSetup::flags).orElse(List.of());
    try (pods;
        var bucket = withBucket ? startBucket() : null;
        var broker = launch(pods, bucket, flags)) {
      broker.awaitReadyLine();
      var endpoints =
          new Endpoints(broker.port(), broker.httpPort(), secure.map(SecureSetup::caFile));
      if (secure.isPresent()) {
        secure.get().createUserAndAcls(endpoints);
      }
      List<Throwable> failures = run(pods, endpoints, DURATION, this::startAll);
      if (secure.isPresent()) {
        try {
          SecureSetup.assertAudited(
              endpoints, List.of("steady", "sink", "jobs", "wide", "large", "stalled"));
        } catch (RuntimeException | AssertionError e) {
          failures.add(e);
        }
      }
      assertStoppedCleanly(broker.terminate(), broker.output(), failures);
      pods.assertPeaks();
      assertFigures(load.figures());
    }
  }

  private BrokerProcess launch(Pods pods, @Nullable BucketServer bucket, List<String> flags)
      throws IOException {
    List<String> prefix = new ArrayList<>(pods.add("broker"));
    List<String> all = new ArrayList<>(flags);
    if (bucket != null) {
      prefix.addAll(0, BucketServer.env(bucket.environment()));
      all.add("--bucket=" + bucket.location("pod"));
    }
    return BrokerProcess.launchBy(prefix, dir.resolve("data"), all.toArray(String[]::new));
  }

  /**
   * @param nodes the start of the names of the nodes that will run
   */
  private TestCluster newCluster(Pods pods, String nodes) throws IOException {
    Map<String, Machine> machines = new HashMap<>();
    Function<String, Machine> inPod =
        name ->
            name.startsWith(nodes) ? new Machine("127.0.0.1", pods.add(name)) : Machine.LOOPBACK;
    return new TestCluster(dir, name -> machines.computeIfAbsent(name, inPod));
  }

  /** All nodes share this machine, so the load is lighter and its waits have no limit. */
  private void runCluster(Pods pods, Supplier<Broker> addBroker, List<Node> storage)
      throws Exception {
    Broker leader = addBroker.get();
    leader.node().start().awaitOutput(" serves: ");
    Broker standby = addBroker.get();
    standby.node().start();
    var endpoints =
        new Endpoints(port(leader.dataAddress()), port(leader.adminAddress()), Optional.empty());
    List<Throwable> failures = run(pods, endpoints, DURATION.dividedBy(3), this::startRecords);
    assertStoppedCleanly(standby.node().terminate(), standby.node().output(), List.of());
    assertStoppedCleanly(leader.node().terminate(), leader.node().output(), failures);
    assertTrue(storage.stream().allMatch(Node::isAlive), "a storage node has ended");
    pods.assertPeaks();
  }

  private static int port(String address) {
    return Integer.parseInt(address.substring(address.indexOf(':') + 1));
  }

  /** Runs the mix beside the bursts, at least until the first of those are verified. */
  private List<Throwable> run(Pods pods, Endpoints endpoints, Duration duration, Mix mix)
      throws Exception {
    ManagedChannel admin = endpoints.grpc(SecureSetup.USER);
    Clients clients = new Clients(load, endpoints, admin);
    // Sizing allows batches of 7 MiB in the smallest pod.
    var bursts = new BurstClients(load, clients, pods.memoryMib() < 512 ? 6_000_000 : 15_000_000);
    List<Throwable> failures = new ArrayList<>();
    try {
      createTopics(clients, bursts.largestBytes());
      mix.start(clients);
      load.start("burst producers", bursts::successiveProducers);
      long startNanos = System.nanoTime();
      Duration elapsed = Duration.ZERO;
      while (load.pause(20) && (elapsed.compareTo(duration) < 0 || !areFirstBurstsVerified())) {
        pods.sample(elapsed);
        elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
      }
    } finally {
      failures.addAll(load.stop());
      admin.shutdownNow();
      load.figures().forEach((name, value) -> System.out.println(name + ": " + value));
      pods.print();
    }
    if (failures.isEmpty()) {
      clients.verifySteadyRecords();
    }
    return failures;
  }

  private boolean areFirstBurstsVerified() {
    return load.figures().getOrDefault(BurstClients.VERIFIED, 0L) >= BurstClients.FIRST_PRODUCERS;
  }

  /** The broker's exit code and output come first, because they may explain the failures. */
  private static void assertStoppedCleanly(int exitCode, String output, List<Throwable> failures) {
    System.out.println(output);
    assertEquals(143, exitCode, output);
    assertAll(
        failures.stream()
            .map(failure ->
                () -> {
                  throw failure;
                }));
    assertFalse(output.contains("ERROR"), output);
  }

  private static void createTopics(Clients clients, int largestBytes) throws Exception {
    Map<String, String> large =
        Map.of(
            "max.message.bytes", "" + (largestBytes + 1_000_000),
            "segment.bytes", "67108864",
            "retention.bytes", "536870912");
    try (Admin admin = Admin.create(clients.config(Map.of()))) {
      admin
          .createTopics(
              List.of(
                  new NewTopic("steady", 1, (short) 1),
                  new NewTopic("sink", 1, (short) 1),
                  new NewTopic("jobs", 4, (short) 1),
                  new NewTopic("wide", Clients.WIDE_PARTITIONS, (short) 1),
                  new NewTopic("large", 1, (short) 1).configs(large),
                  new NewTopic("stalled", 1, (short) 1).configs(large),
                  new NewTopic(BurstClients.TOPIC, 1, (short) 1).configs(large)))
          .all()
          .get();
      var earliest = new ConfigEntry("share.auto.offset.reset", "earliest");
      for (String group : ShareClients.GROUPS) {
        var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
        var change = new AlterConfigOp(earliest, AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
      }
    }
    try (var producer = clients.producer(Map.of("max.request.size", 7_000_000))) {
      producer.send(new ProducerRecord<>("stalled", new byte[6_000_000])).get();
    }
  }

  private void startAll(Clients clients) throws Exception {
    startRecords(clients);
    startDemandingClients(clients);
    startConsoleAndSearches(clients.broker(), clients.admin());
    startSchemaClients(new RegistryClients(load, clients.broker()));
  }

  private void startRecords(Clients clients) throws InterruptedException {
    load.start("steady consumer", clients::steadyConsumer);
    // The first rebalance of a group waits for more members, which is not a stall.
    awaitProgress("steady consumer joined");
    load.start("steady producer", clients::steadyProducer);
    for (String codec : List.of("gzip", "snappy", "lz4", "zstd")) {
      load.start(codec + " producer", () -> clients.largeProducer(codec));
    }
    load.start("Kafka reader", clients::largeKafkaReader);
  }

  private void startDemandingClients(Clients clients) throws InterruptedException {
    load.start("gRPC reader", clients::largeGrpcReader);
    load.start("wide producer", clients::wideProducer);
    for (int i = 0; i < 2; i++) {
      load.start("native reader", () -> clients.largeNativeReader(0));
      load.start("stalled native reader", clients::stalledNativeReader);
      load.start("stalled gRPC reader", clients::stalledGrpcReader);
    }
    for (int i = 0; i < 4; i++) {
      load.start("stalled Kafka reader", clients::stalledKafkaReader);
    }
    for (int i = 0; i < 8; i++) {
      load.start("sessionless reader", clients::sessionlessReader);
    }
    startShareGroups(new ShareClients(load, clients));
    load.start("throwaway groups", clients::throwawayGroups);
    load.start("throwaway transactional ids", clients::throwawayTransactionalIds);
    load.start("checkpointing sink", clients::checkpointingSink);
  }

  private void startShareGroups(ShareClients share) throws InterruptedException {
    load.start("job producer", share::jobProducer);
    for (int i = 0; i < 3; i++) {
      load.start("job worker", share::jobWorker);
    }
    load.start("wide share worker", share::wideWorker);
    load.start("large share worker", share::largeWorker);
    // The groups must exist before throwaway groups take the memory for new ones.
    awaitProgress("jobs finished");
    awaitProgress("wide records read, share");
    awaitProgress("large records read, share");
  }

  private void startConsoleAndSearches(Endpoints endpoints, ManagedChannel admin)
      throws InterruptedException {
    var console = new ConsoleClients(load, endpoints);
    load.start("console visitor", console::visitor);
    // A browser starts its streams from a page that has loaded.
    awaitProgress("console pages");
    load.start("console record browser", console::recordBrowser);
    load.start("console tail", console::liveTail);
    load.start("stalled download", console::stalledDownload);
    var searches = new SearchClients(load, admin);
    load.start("large searcher", searches::largeSearcher);
    load.start("wide searcher", searches::wideSearcher);
    load.start("stalled searcher", searches::stalledSearcher);
  }

  private void startSchemaClients(RegistryClients clients) {
    load.start("schema registrar", clients::registrar);
    load.start("schema lister", clients::lister);
    load.start("stalled schema lister", clients::stalledLister);
  }

  /** Waits until a figure is above zero, or a client has failed. */
  private void awaitProgress(String figure) throws InterruptedException {
    while (load.figures().getOrDefault(figure, 0L) == 0) {
      if (!load.pause(20)) {
        return;
      }
    }
  }

  private static void assertFigures(Map<String, Long> figures) {
    for (String wait : List.of("send", "delivery", "commit", "sessionless fetch")) {
      assertTrue(figures.get("longest " + wait + " ms") <= MAX_WAIT_MS, figures::toString);
    }
    // Records from the last five seconds may be unread; the producer sends at most 20 a second.
    long unread = figures.get("steady records sent") - figures.get("steady records read");
    assertTrue(unread <= 100, figures::toString);
    // The same for jobs, at 10 a second.
    assertTrue(figures.get("jobs sent") - figures.get("jobs finished") <= 50, figures::toString);
    for (String progress :
        List.of(
            "large records read, Kafka",
            "large records read, native",
            "large records read, gRPC",
            "large records read, share",
            "large records searched",
            "wide records read",
            "wide records read, share",
            "wide records searched",
            "console pages",
            "console record lists",
            "console tail updates",
            "stalled downloads",
            "schemas registered",
            "schemas listed",
            "throwaway groups, NONE",
            "transactions")) {
      assertTrue(figures.getOrDefault(progress, 0L) > 0, () -> "no " + progress + " in " + figures);
    }
  }
}
