package io.minikafka.interop.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.smallpod.Cgroup;
import io.minikafka.it.smallpod.MemoryCgroup;
import io.minikafka.security.TestCertificate;
import io.minikafka.suite.Interop;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * In 256 MiB and with default limits, healthy applications go on beside one that leaks connections
 * or groups. Kafka's clients cannot choose their own address, so a second application connects over
 * IPv6.
 */
@Interop
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class LeakingApplicationIT {
  private static final int MEMORY_MIB = 256;
  private static final int SIGTERM_EXIT = 143;
  private static final String PASSWORD = "a-long-password-of-admin";

  private final int leakPort = FreePorts.next();
  private final ConnectWorker connect = new ConnectWorker();
  private final List<ChildProcess> children = new ArrayList<>();
  private final List<Cgroup> cpuShares = new ArrayList<>();
  private final List<KafkaWire> leaked = new ArrayList<>();
  private final List<String> lines = new ArrayList<>();
  private final List<String> brokerFlags = new ArrayList<>();
  private final List<String> commandFlags = new ArrayList<>();
  private final List<String> librdkafkaSettings = new ArrayList<>();
  private final List<String> javaSettings = new ArrayList<>();
  @TempDir Path dir;
  private MemoryCgroup cgroup;
  private BrokerProcess broker;
  private long peakBytes;

  @AfterEach
  void stopAll() throws Exception {
    for (ChildProcess child : children) {
      child.kill();
    }
    for (KafkaWire wire : leaked) {
      wire.close();
    }
    if (broker != null) {
      broker.kill();
    }
    if (cgroup != null) {
      cgroup.close();
    }
    for (Cgroup share : cpuShares) {
      share.close();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void leakedConnections(boolean secure) throws Exception {
    restartBesideLeak("connections", secure, "0:0:0:0:0:0:0:1", "Address 0:0:0:0:0:0:0:1 has");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void leakedGroups(boolean secure) throws Exception {
    restartBesideLeak("groups", secure, "webshop-*", "webshop-*");
  }

  /** The leak uses plain sockets, because it needs many addresses. It opens 50 a second. */
  @ParameterizedTest
  @ValueSource(ints = {1, 20})
  void aLargeApplicationIsUndisturbedAndSmallOnesStart(int addresses) throws Exception {
    Program python = Program.python("python/quiet_application.py", "confluent_kafka");
    startBroker(false);
    run("topic", "create", "clicks");
    run("topic", "create", "reports", "--partitions=2");
    String bootstrap = "127.0.0.1:" + broker.port();
    Path stop = dir.resolve("stop");
    ChildProcess librdkafka = start(python.with(bootstrap, "reports", "20", stop.toString()));
    await(() -> librdkafka.log().contains("ready"));

    try (var large = new QuietJavaApplication(bootstrap, "orders", 50)) {
      assertTrue(large.connections() > 100, large.connections() + " connections");
      for (int second = 1; second <= 55; second++) {
        for (int i = 0; i < 50; i++) {
          leakConnection("127.0.1." + (1 + leaked.size() % addresses));
          large.poll();
          Thread.sleep(20);
        }
        if (second == 5 || second == 10) {
          // The producers must reuse their connections within 30 s, also if this loop is slow.
          large.sendAndRead();
        }
        if (second == 15 || second == 55) {
          // Before and after the first leaked connections count as abandoned.
          awaitRefusal("connections", 0);
          large.sendAndRead();
          new QuietJavaApplication("[::1]:" + leakPort, "small-" + second, 1).close();
        }
      }
      assertDoctorBlamesOnly(addresses == 1 ? "Address 127.0.1.1 has" : "No address has more than");
      large.sendAndRead();
      large.assertUndisturbed();
    }
    Files.createFile(stop);
    assertEquals(List.of("ready"), librdkafka.output());
  }

  private void leakConnection(String address) throws IOException {
    var from = InetAddress.ofLiteral(address);
    leaked.add(new KafkaWire(new Socket(InetAddress.getLoopbackAddress(), broker.port(), from, 0)));
    var clicks = new DataRequests("clicks", Uuid.ZERO_UUID);
    try {
      leaked.getLast().call(clicks.produce(1, DataRequests.batch("none", "click")), 9);
    } catch (IOException _) {
      // The broker has refused it.
      leaked.getLast().close();
    }
  }

  private void restartBesideLeak(String bug, boolean secure, String holder, String blame)
      throws Exception {
    Program leak = Program.python("python/leaking_client.py", "confluent_kafka");
    startBroker(secure);
    run("topic", "create", "clicks", "--partitions=12");
    ChildProcess worker = startWorker();
    connect.createConnectors(
        worker, Files.createFile(dir.resolve("source")), Files.createFile(dir.resolve("sink")));
    assertCopiesALine();
    worker.stop();

    start(leak.with(bug, "clicks", "bootstrap.servers=[::1]:" + leakPort).with(librdkafkaSettings));
    awaitRefusal(holder, 0);
    worker = startWorker();
    assertCopiesALine();
    // The worker may need only spare slots, and start before any connection is abandoned.
    await(() -> run("doctor").out().contains(blame));
    assertDoctorBlamesOnly(blame);
    worker.stop();

    assertEquals(SIGTERM_EXIT, broker.terminate());
    int restartedAt = broker.output().length();
    broker = broker.relaunch(dir.resolve("data"), brokerFlags.toArray(String[]::new));
    broker.awaitReadyLine();
    awaitRefusal(holder, restartedAt);
    startWorker();
    assertCopiesALine();

    assertEquals(SIGTERM_EXIT, broker.terminate());
    System.out.printf("%s, secure %s: peak %d anonymous MiB%n", bug, secure, peakBytes >> 20);
    assertTrue(peakBytes >> 20 < MEMORY_MIB * 9 / 10, peakBytes + " bytes");
  }

  private void startBroker(boolean secure) throws Exception {
    List<String> prefix = new ArrayList<>();
    try {
      cgroup = new MemoryCgroup((long) MEMORY_MIB << 20);
      prefix.addAll(newCpuShare());
      // With cgroup v2, a process stays only in the last group that it joins.
      prefix.addAll(cgroup.prefix());
    } catch (IOException e) {
      Assumptions.abort(e.getMessage());
    }
    brokerFlags.add("-Dminikafka.listeners=LEAK://[::1]:" + leakPort);
    if (secure) {
      requireTlsAndLogins();
    }
    broker =
        BrokerProcess.launchBy(prefix, dir.resolve("data"), brokerFlags.toArray(String[]::new));
    broker.awaitReadyLine();
    commandFlags.add("--admin=127.0.0.1:" + broker.httpPort());
  }

  private void requireTlsAndLogins() throws IOException {
    var ca = TestCertificate.ca(dir, "ca", TestCertificate.EC);
    var served = ca.issue("broker", 1, List.of("127.0.0.1", "::1"));
    Path password = Files.writeString(dir.resolve("password"), PASSWORD);
    brokerFlags.addAll(
        List.of(
            "-Dminikafka.tls.cert-file=" + served.cert(),
            "-Dminikafka.tls.key-file=" + served.key(),
            "-Dminikafka.security.enabled=true",
            "-Dminikafka.security.admin-password-file=" + password));
    commandFlags.addAll(
        List.of("--ca-file=" + ca.cert(), "--user=admin", "--password-file=" + password));
    List<String> both = List.of("security.protocol=SASL_SSL", "sasl.mechanism=SCRAM-SHA-256");
    librdkafkaSettings.addAll(both);
    librdkafkaSettings.addAll(
        List.of(
            "ssl.ca.location=" + ca.cert(),
            "ssl.endpoint.identification.algorithm=none",
            "sasl.username=admin",
            "sasl.password=" + PASSWORD));
    javaSettings.addAll(both);
    javaSettings.addAll(
        List.of(
            "ssl.truststore.type=PEM",
            "ssl.truststore.location=" + ca.cert(),
            "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required"
                + " username=\"admin\" password=\"%s\";".formatted(PASSWORD)));
  }

  private ChildProcess startWorker() throws Exception {
    List<String> forEachClient =
        Stream.of("", "producer.", "consumer.", "admin.")
            .flatMap(client -> javaSettings.stream().map(setting -> client + setting))
            .toList();
    return start(connect.program(dir, "127.0.0.1:" + broker.port(), forEachClient));
  }

  private ChildProcess start(Program program) throws IOException {
    Program contained = new Program(newCpuShare()).with(program.command());
    children.add(
        new ChildProcess(contained, List.of(), Files.createTempDirectory(dir, "process-")));
    return children.getLast();
  }

  /**
   * Returns a command prefix that gives a process its own share of the processors, as its container
   * would. Otherwise the scheduler divides them by thread, and both a leak with TLS and the tests
   * in other JVMs keep dozens of threads runnable.
   */
  private List<String> newCpuShare() throws IOException {
    cpuShares.add(new Cgroup("cpu"));
    return cpuShares.getLast().prefix();
  }

  private void assertCopiesALine() throws Exception {
    lines.add("line " + lines.size());
    Files.write(dir.resolve("source"), List.of(lines.getLast()), StandardOpenOption.APPEND);
    await(() -> lines.equals(Files.readAllLines(dir.resolve("sink"))));
  }

  private void awaitRefusal(String holder, int outputStart) throws Exception {
    await(() ->
        broker
            .output()
            .substring(outputStart)
            .lines()
            .anyMatch(line -> line.contains("and refused") && line.contains(holder)));
  }

  private void assertDoctorBlamesOnly(String holder) throws Exception {
    String report = run("doctor").out();
    List<String> broken = report.lines().filter(line -> line.startsWith("BROKEN")).toList();
    assertTrue(
        report.lines().anyMatch(line -> line.contains("[limits]") && line.contains(holder)),
        report + broker.output());
    assertTrue(broken.stream().allMatch(line -> line.contains("[limits]")), report);
    assertFalse(report.contains("Set minikafka.advertised-host"), report);
  }

  private Launcher.Result run(String... command) throws Exception {
    Program launcher = new Program(newCpuShare()).with(Launcher.path().toString());
    return Launcher.runCommand(Map.of(), launcher.with(command).with(commandFlags).command());
  }

  /** Also samples the broker's memory. */
  private void await(Callable<Boolean> condition) throws Exception {
    new Poll(ChildProcess.TIMEOUT.toSeconds(), 100)
        .until(
            () -> broker.output() + children.getLast().log(),
            () -> {
              peakBytes = Math.max(peakBytes, cgroup.anonymousBytes());
              return condition.call();
            });
  }
}
