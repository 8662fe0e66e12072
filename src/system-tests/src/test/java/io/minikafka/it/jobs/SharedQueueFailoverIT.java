package io.minikafka.it.jobs;

import static io.minikafka.security.TestAcls.PASSWORD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.client.Tls;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.cluster.TestCluster.Broker;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.it.smallpod.Workload;
import io.minikafka.security.TestCertificate;
import io.minikafka.suite.Chaos;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The manual's Python and Node workers and a Java share consumer work off one queue, with TLS,
 * users and ACLs, while each of two brokers is killed as the leader. Every HTTP client stays with
 * one broker, so it works with a leader, through a standby, and without its broker.
 */
@Chaos
@Timeout(900)
class SharedQueueFailoverIT {
  private static final List<String> WORKERS = List.of("PYTHON", "NODE", "JAVA");
  private static final int KILLS = 2;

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
  private final List<Process> processes = new ArrayList<>();

  /** Each request sends a new job, so no job is in the topic twice. */
  private final AtomicInteger names = new AtomicInteger();

  private final Set<String> sent = ConcurrentHashMap.newKeySet();
  private final Set<String> received = ConcurrentHashMap.newKeySet();
  private final Set<String> confirmed = ConcurrentHashMap.newKeySet();
  private volatile boolean sending = true;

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
      List<Broker> brokers = List.of(cluster.addBroker(flags), cluster.addBroker(flags));
      cluster.bootstrap();
      brokers.getFirst().node().start().awaitOutput(" serves: ");
      brokers.getLast().node().start().awaitOutput(" stands by: ");
      Path resources = Files.writeString(dir.resolve("resources.yaml"), RESOURCES);
      run(brokers.getFirst(), "apply", "-f", resources.toString());
      try {
        brokers.forEach(broker -> load.start("sender", () -> send(broker)));
        startWorker(PageWorker.PYTHON, brokers.getFirst());
        startWorker(PageWorker.NODE, brokers.getLast());
        load.start("JAVA", () -> workInJava(cluster.dataAddresses()));
        awaitEveryWorker();
        for (int kill = 0; kill < KILLS; kill++) {
          Node leader = brokers.get(kill % 2).node();
          Broker standby = brokers.get((kill + 1) % 2);
          leader.kill();
          await("a failover", standby::hasTakenOver);
          assertFalse(standby.node().output().contains("ERROR"), standby.node().output());
          leader.start().awaitOutput(" stands by: ");
          awaitEveryWorker();
        }
        sending = false;
        await("the senders to end", () -> count("senders ended") == brokers.size());
        await("an empty queue", () -> isFinished(brokers.getFirst()));
        await("the workers' output", () -> count("received") == count("settled"));
      } finally {
        processes.forEach(process -> process.toHandle().destroyForcibly());
        List<Throwable> failures = load.stop();
        System.out.printf("%d jobs got a 200; %s%n", sent.size(), load.figures());
        assertEquals(List.of(), failures.stream().map(Throwable::getCause).toList());
      }
    }
    assertEquals(Set.of(), without(sent, received), "jobs that no worker has received");
    // A kill can lose the response to the one accept that each worker has in flight.
    Set<String> unconfirmed = without(sent, confirmed);
    System.out.println("accepted without a response: " + unconfirmed);
    assertTrue(unconfirmed.size() <= KILLS * WORKERS.size(), unconfirmed::toString);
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

  private void send(Broker broker) throws Exception {
    String login = Base64.getEncoder().encodeToString(("shop:" + PASSWORD).getBytes(UTF_8));
    var request =
        HttpRequest.newBuilder(URI.create(url(broker) + "/v1/topics/mails/records"))
            .header("Authorization", "Basic " + login)
            .timeout(Duration.ofMinutes(1));
    try (var client =
        HttpClient.newBuilder().sslContext(Tls.trusting(ca.cert()).context()).build()) {
      while (sending && load.pause(10)) {
        String job = "job" + names.incrementAndGet();
        try {
          request.POST(BodyPublishers.ofString("{\"to\":\"" + job + "\"}"));
          var response = client.send(request.build(), BodyHandlers.ofString());
          if (response.statusCode() == 200) {
            sent.add(job);
          } else {
            assertEquals(503, response.statusCode(), response::body);
            load.count("sends with 503", 1);
          }
        } catch (IOException brokerIsDown) {
          load.count("sends without a response", 1);
          var _ = load.pause(200);
        }
      }
    }
    load.count("senders ended", 1);
  }

  private void startWorker(PageWorker worker, Broker broker) throws Exception {
    ProcessBuilder command =
        worker.save(
            dir,
            url(broker),
            "mailer:" + PASSWORD,
            source -> source.replace("archivers", "mailers").replace("break", "continue"));
    command.environment().put("SSL_CERT_FILE", ca.cert().toString());
    command.environment().put("NODE_EXTRA_CA_CERTS", ca.cert().toString());
    Process process = command.redirectErrorStream(true).start();
    processes.add(process);
    load.start(worker.name(), () -> follow(worker.name(), process));
  }

  private void follow(String worker, Process process) throws IOException {
    try (var lines = process.inputReader(UTF_8)) {
      String job = "";
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith("retrying: ")) {
          load.count(worker + " reconnected", 1);
        } else if (line.equals("accept") || line.equals("the lock was gone")) {
          onSettled(worker, job, line.equals("accept"));
        } else {
          assertTrue(line.matches("(mail to|archived) job\\d+"), line);
          job = line.substring(line.indexOf("job"));
          onReceived(job);
        }
      }
    }
  }

  private void workInJava(String addresses) throws InterruptedException {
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
      while (load.pause(0)) {
        for (var record : consumer.poll(Duration.ofMillis(200))) {
          String job = record.value().replaceAll(".*(job\\d+).*", "$1");
          onReceived(job);
          var errors = consumer.commitSync().values();
          onSettled("JAVA", job, !errors.isEmpty() && errors.stream().allMatch(Optional::isEmpty));
        }
      }
    }
  }

  private void onReceived(String job) {
    assertFalse(confirmed.contains(job), () -> job + " has returned after its accept");
    load.count("received", 1);
    if (!received.add(job)) {
      load.count("received again", 1);
    }
  }

  private void onSettled(String worker, String job, boolean isConfirmed) {
    if (isConfirmed) {
      confirmed.add(job);
    }
    load.count(worker + (isConfirmed ? " accepted" : " lost its lock"), 1);
    load.count("settled", 1);
  }

  private void awaitEveryWorker() throws Exception {
    for (String worker : WORKERS) {
      long goal = count(worker + " accepted") + 30;
      await("jobs for " + worker, () -> count(worker + " accepted") >= goal);
    }
  }

  /** The lag includes the jobs that are locked. */
  private boolean isFinished(Broker broker) throws IOException {
    return run(broker, "group", "describe", "mailers").contains("3 partitions, lag 0 offsets");
  }

  private long count(String figure) {
    return load.figures().getOrDefault(figure, 0L);
  }

  private void await(String what, Callable<Boolean> condition) throws Exception {
    Node.await(what, () -> !load.pause(0) || condition.call());
  }

  private String run(Broker broker, String... command) throws IOException {
    List<String> words = new ArrayList<>(List.of(command));
    words.addAll(List.of("--admin=" + broker.adminAddress(), "--ca-file=" + ca.cert()));
    words.addAll(List.of("--user=admin", "--password-file=" + password));
    Launcher.Result result = WarmCommands.run(words.toArray(String[]::new));
    assertEquals(0, result.exitCode(), result::err);
    return result.out();
  }

  private static String url(Broker broker) {
    return "https://" + broker.adminAddress();
  }

  private static Set<String> without(Set<String> jobs, Set<String> others) {
    Set<String> rest = new HashSet<>(jobs);
    rest.removeAll(others);
    return rest;
  }
}
