package io.minikafka.it.jobs;

import static io.minikafka.security.TestAcls.PASSWORD;
import static java.util.stream.Collectors.groupingBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.cluster.TestCluster.Broker;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.it.jobs.ClientProcess.Language;
import io.minikafka.it.smallpod.Workload;
import io.minikafka.security.TestCertificate;
import io.minikafka.suite.Chaos;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The Node and Python clients and a Java share consumer work off one queue, with TLS, users and
 * ACLs. First all workers are replaced, as in a deploy. Then each of two brokers is killed as the
 * leader, and then the HTTP workers. One client starts at each broker, so they work with a leader,
 * through a standby, and without their broker.
 */
@Chaos
@Timeout(900)
class SharedQueueFailoverIT {
  private static final List<Language> LANGUAGES = List.of(Language.NODE, Language.NEWEST_PYTHON);
  private static final int CONCURRENCY = 16;

  /** One delivery of a job. Its worker may not know whether the broker has stored the accept. */
  private record Run(String position, int attempt, boolean isFinished, boolean isConfirmed) {}

  private static final String RESOURCES =
      """
      topics: [{name: mails, partitions: 3}]
      users: [{name: shop, passwordFile: password}, {name: mailer, passwordFile: password}]
      acls:
        - {principal: "User:shop", topic: mails, operations: [write]}
        - {principal: "User:mailer", topic: mails, operations: [read]}
        - {principal: "User:mailer", group: mailers, operations: [read]}
      """;

  private final Workload load = new Workload();
  private final List<ClientProcess> senders = new ArrayList<>();
  private final List<ClientProcess> allWorkers = new ArrayList<>();
  private final List<ClientProcess> killedWorkers = new ArrayList<>();
  private final Queue<Run> javaRuns = new ConcurrentLinkedQueue<>();
  private final AtomicInteger submitted = new AtomicInteger();
  private volatile boolean sending = true;

  private List<Broker> brokers = List.of();
  private List<ClientProcess> workers = List.of();
  private AtomicBoolean javaShouldStop = new AtomicBoolean();

  @TempDir Path dir;
  private TestCertificate ca;
  private Path password;

  @BeforeEach
  void createSecrets() throws IOException {
    ca = TestCertificate.ca(dir, "ca", TestCertificate.EC);
    password = Files.writeString(dir.resolve("password"), PASSWORD);
  }

  @Test
  void everyStoredJobIsAcceptedAndNoneReturns() throws Exception {
    try (var cluster = new TestCluster(dir).patient()) {
      String[] flags = secureFlags();
      brokers = List.of(cluster.addBroker(flags), cluster.addBroker(flags));
      cluster.bootstrap();
      brokers.getFirst().node().start().awaitOutput(" serves: ");
      brokers.getLast().node().start().awaitOutput(" stands by: ");
      run("apply", "-f", Files.writeString(dir.resolve("resources.yaml"), RESOURCES).toString());
      try {
        for (Language language : LANGUAGES) {
          senders.add(start(language, Map.of("user", "shop")));
        }
        load.start("the shop", this::send);
        deploy(cluster);
        killEachLeader();
        killedWorkers.addAll(workers);
        workers.forEach(ClientProcess::close);
        startHttpWorkers(true);
        awaitEveryWorker();
        drain();
        stopWorkers();
      } finally {
        List<Throwable> failures = load.stop();
        senders.forEach(ClientProcess::close);
        allWorkers.forEach(ClientProcess::close);
        assertEquals(List.of(), failures.stream().map(Throwable::getCause).toList());
      }
    }
    verifyRuns();
  }

  private void deploy(TestCluster cluster) throws Exception {
    startHttpWorkers(false);
    startJavaWorker(cluster);
    awaitEveryWorker();
    // These jobs outlast the grace period, so their workers must hand them back.
    await(
        "a long job in each HTTP worker",
        () -> {
          submit(senders.getFirst(), "hold");
          return workers.stream().allMatch(one -> one.values("started", "text").contains("hold"));
        });
    stopWorkers();
    startHttpWorkers(true);
    startJavaWorker(cluster);
    awaitEveryWorker();
    drain();
    assertEquals(List.of(), runs().stream().filter(run -> run.attempt() > 1).toList());
    sending = true;
  }

  private void killEachLeader() throws Exception {
    for (Broker leader : brokers) {
      Broker standby = brokers.get(1 - brokers.indexOf(leader));
      awaitEveryWorker();
      leader.node().kill();
      await("a failover", standby::hasTakenOver);
      assertFalse(standby.node().output().contains("ERROR"), standby.node().output());
      awaitEveryWorker();
      leader.node().start().awaitOutput(" stands by: ");
    }
  }

  private void drain() throws Exception {
    synchronized (this) {
      sending = false;
    }
    await("all sends", () -> stored().size() == submitted.get());
    await("an empty queue", () -> ClientRig.isZeroLag(run("lag", "mailers", "--output=json")));
  }

  private void verifyRuns() {
    Map<String, List<Run>> byJob = runs().stream().collect(groupingBy(Run::position));
    for (String position : stored()) {
      List<Run> runs = byJob.getOrDefault(position, List.of());
      assertTrue(runs.stream().anyMatch(Run::isFinished), () -> position + " never ran: " + runs);
    }
    for (List<Run> runs : byJob.values()) {
      for (Run accepted : runs.stream().filter(Run::isConfirmed).toList()) {
        // A run that was handed back has the same attempt as the next, but has not finished.
        List<Run> last =
            runs.stream()
                .filter(run -> run.attempt() >= accepted.attempt() + (run.isFinished() ? 0 : 1))
                .toList();
        assertEquals(List.of(accepted), last, "a job has returned after its accept");
      }
    }
    System.out.printf(
        "%d jobs got a 200; %d are stored; %d runs, of which %d have a confirmed accept%n",
        stored().size(),
        byJob.size(),
        runs().size(),
        runs().stream().filter(Run::isConfirmed).count());
  }

  private List<String> stored() {
    senders.forEach(sender -> assertEquals(List.of(), sender.events("failed")));
    return senders.stream().flatMap(sender -> sender.values("sent", "position").stream()).toList();
  }

  /** A client reports every accept that the broker has not confirmed, unless it is killed. */
  private List<Run> runs() {
    List<Run> runs = new ArrayList<>(javaRuns);
    for (ClientProcess worker : allWorkers) {
      Set<String> finished = Set.copyOf(worker.values("finished", "position"));
      Set<String> doubtful = new HashSet<>(worker.values("error", "position"));
      if (killedWorkers.contains(worker)) {
        // A job keeps its slot until its accept is sent, and one request of accepts is in flight.
        List<String> inOrder = worker.values("finished", "position");
        doubtful.addAll(
            inOrder.subList(Math.max(0, inOrder.size() - 2 * CONCURRENCY), inOrder.size()));
      }
      for (JsonNode job : worker.events("started")) {
        String position = job.get("position").asText();
        boolean isFinished = finished.contains(position);
        boolean isConfirmed = isFinished && !doubtful.contains(position);
        runs.add(new Run(position, job.get("attempt").asInt(), isFinished, isConfirmed));
      }
    }
    return runs;
  }

  private String[] secureFlags() throws IOException {
    TestCertificate served = ca.issue("broker", 1);
    return new String[] {
      "-Dminikafka.tls.cert-file=" + served.cert(),
      "-Dminikafka.tls.key-file=" + served.key(),
      "-Dminikafka.security.enabled=true",
      "-Dminikafka.security.admin-password-file=" + password
    };
  }

  private void send() throws Exception {
    while (load.pause(20)) {
      for (ClientProcess sender : senders) {
        submit(sender, "mail");
      }
    }
  }

  private synchronized void submit(ClientProcess sender, String value) throws IOException {
    if (sending) {
      sender.send(List.of(Map.of("value", value, "key", "order-" + submitted.incrementAndGet())));
    }
  }

  private ClientProcess start(Language language, Map<String, ?> more) throws Exception {
    List<String> urls = brokers.stream().map(broker -> "https://" + broker.adminAddress()).toList();
    Map<String, Object> options = new HashMap<>(more);
    options.put("url", language == Language.NODE ? urls : urls.reversed());
    options.putAll(Map.of("topic", "mails", "password", PASSWORD, "ca", ca.cert().toString()));
    return new ClientProcess(language, options);
  }

  private void startHttpWorkers(boolean finishesLongJobs) throws Exception {
    workers = new ArrayList<>();
    var options =
        Map.of("user", "mailer", "group", "mailers", "concurrency", CONCURRENCY, "jobMs", 200);
    for (Language language : LANGUAGES) {
      ClientProcess worker = start(language, options);
      workers.add(worker);
      allWorkers.add(worker);
      if (finishesLongJobs) {
        worker.openGate();
      }
    }
  }

  private void startJavaWorker(TestCluster cluster) {
    var shouldStop = new AtomicBoolean();
    javaShouldStop = shouldStop;
    load.start("Java", () -> workInJava(cluster.dataAddresses(), shouldStop));
  }

  private void stopWorkers() throws Exception {
    long stopped = count("Java stopped");
    javaShouldStop.set(true);
    workers.forEach(ClientProcess::terminate);
    for (ClientProcess worker : workers) {
      worker.await("stopped", 1);
    }
    await("the Java worker to stop", () -> count("Java stopped") > stopped);
  }

  private void workInJava(String addresses, AtomicBoolean shouldStop) throws InterruptedException {
    Map<String, Object> config = new HashMap<>();
    config.put("bootstrap.servers", addresses);
    config.put("group.id", "mailers");
    config.put("max.poll.records", 1);
    config.put("share.acquire.mode", "record_limit");
    config.put("security.protocol", "SASL_SSL");
    config.put("sasl.mechanism", "SCRAM-SHA-512");
    config.put(
        "sasl.jaas.config",
        "%s required username=\"mailer\" password=\"%s\";"
            .formatted(ScramLoginModule.class.getName(), PASSWORD));
    config.put("ssl.truststore.type", "PEM");
    config.put("ssl.truststore.location", ca.cert().toString());
    var text = new StringDeserializer();
    try (var consumer = new KafkaShareConsumer<>(config, text, text)) {
      consumer.subscribe(List.of("mails"));
      while (load.pause(0) && !shouldStop.get()) {
        for (var record : consumer.poll(Duration.ofMillis(200))) {
          var errors = consumer.commitSync().values();
          boolean isConfirmed = !errors.isEmpty() && errors.stream().allMatch(Optional::isEmpty);
          String position = record.partition() + ":" + record.offset();
          javaRuns.add(new Run(position, record.deliveryCount().orElseThrow(), true, isConfirmed));
        }
      }
    }
    load.count("Java stopped", 1);
  }

  private void awaitEveryWorker() throws Exception {
    List<IntSupplier> counts = new ArrayList<>(List.of(javaRuns::size));
    workers.forEach(worker -> counts.add(() -> worker.events("finished").size()));
    for (IntSupplier count : counts) {
      int goal = count.getAsInt() + 30;
      await("jobs for each of Java and " + workers, () -> count.getAsInt() >= goal);
    }
  }

  private long count(String figure) {
    return load.figures().getOrDefault(figure, 0L);
  }

  private void await(String what, Callable<Boolean> condition) throws Exception {
    Node.await(what, () -> !load.pause(0) || condition.call());
  }

  private String run(String... command) throws IOException {
    List<String> words = new ArrayList<>(List.of(command));
    words.addAll(List.of("--admin=" + brokers.getFirst().adminAddress(), "--ca-file=" + ca.cert()));
    words.addAll(List.of("--user=admin", "--password-file=" + password));
    Launcher.Result result = WarmCommands.run(words.toArray(String[]::new));
    assertEquals(0, result.exitCode(), result::err);
    return result.out();
  }
}
