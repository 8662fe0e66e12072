package io.minikafka.it.cluster.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.OnCluster;
import io.minikafka.it.cluster.SharedStorage;
import io.minikafka.security.TestCertificate;
import io.minikafka.suite.TestTools;
import io.minikafka.suite.Upgrade;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients of a secured cluster whose advertised address is a balancer that picks the standby. */
@OnCluster
@Timeout(900)
class ClusterAddressIT {
  private static final String PASSWORD = "correct-horse-battery";
  private static final String ALICE = " --cacert ca.crt --cert alice.crt --key alice.key ";
  private static final String DESCRIBE =
      "grpcurl -connect-timeout 60"
          + ALICE
          + "-d '{\"name\":\"orders\"}' %s minikafka.admin.v1.TopicService/Describe";
  private static final String KCAT = "kcat -m 60 -b $DATA -t orders -X ssl.ca.location=ca.crt ";
  private static final String PRODUCE =
      "echo by-kcat | "
          + KCAT
          + "-P -X security.protocol=ssl -X ssl.certificate.location=alice.crt -X ssl.key.location=alice.key && echo sent";

  private final List<Node> brokers = new ArrayList<>();
  private final Map<String, String> environment = new HashMap<>();
  @TempDir Path dir;

  @AfterEach
  void stopBrokers() throws IOException {
    for (Node broker : brokers) {
      broker.close();
      System.out.printf("--- %s%n%s", broker, broker.output());
    }
  }

  @Test
  void everyClientWorksThroughTheStandbyBeforeDuringAndAfterAFailover() throws Exception {
    TestTools.require("kcat");
    TestTools.require("grpcurl");
    TestTools.require("curl");
    TestCertificate ca = TestCertificate.ca(dir, "ca", TestCertificate.EC);
    ca.issue("alice", 30);
    Files.writeString(dir.resolve("password"), PASSWORD);
    int standbyData = FreePorts.next();
    int standbyHttp = FreePorts.next();
    int leaderHttp = FreePorts.next();
    try (var data = new TcpBalancer(standbyData);
        var http = new TcpBalancer(standbyHttp)) {
      environment.putAll(
          Map.of(
              "MK",
              Node.launcher(),
              "DATA",
              "127.0.0.1:" + data.port(),
              "HTTP",
              "127.0.0.1:" + http.port(),
              "LEADER",
              "127.0.0.1:" + leaderHttp,
              "STANDBY",
              "127.0.0.1:" + standbyHttp));
      Node leader = startBroker(ca.issue("first", 30), FreePorts.next(), leaderHttp, data);
      leader.awaitOutput(" serves: ");
      startBroker(ca.issue("second", 30), standbyData, standbyHttp, data)
          .awaitOutput(" stands by: ");
      expect(
          "granted",
          "$MK acl create CN=alice --producer --topic orders --host "
              + TcpBalancer.SOURCE
              + " --admin $LEADER --ca-file ca.crt --user admin --password-file password && echo granted");

      assertAll(
          this::assertClientsWork,
          this::assertOnlyTheRealAddressCounts,
          () -> expect("standing by", "curl -s --cacert ca.crt https://$HTTP/q/health/ready"),
          () -> expect("role=\"standby\"} 1", "curl -s --cacert ca.crt https://$HTTP/q/metrics"),
          // More than the stream resets that the leader allows one connection.
          () ->
              expect(
                  "250",
                  "curl -si --cacert ca.crt \"https://$HTTP/ui?[1-250]\" | grep -c '^HTTP/2 303'"),
          () -> assertCallsSurviveARenewalAndTheShutdownDelay(leader, ca),
          () -> assertClientsWaitForTheTakeover(leader),
          this::assertClientsWork,
          () -> assertFalse(brokers.getLast().output().contains("\tat ")));
    }
  }

  @Test
  @Upgrade
  void callsAreForwardedToAndFromThePreviousRelease() throws Exception {
    int oldHttp = FreePorts.next();
    int newHttp = FreePorts.next();
    String[] oldFlags = {"--port=0", "--http-port=" + oldHttp, "-Dminikafka.topics=orders"};
    String list = "grpcurl -plaintext 127.0.0.1:%d minikafka.admin.v1.TopicService/List";
    Node old = addBroker().useLauncher(System.getProperty("it.previous.launcher"));
    old.start(oldFlags).awaitOutput(" serves: ");
    Node current = addBroker().start("--port=0", "--http-port=" + newHttp);
    current.awaitOutput(" stands by: ");
    Node.await("a call to the old leader", () -> start(list.formatted(newHttp)).waitFor() == 0);
    old.terminate();
    expect("orders", list.formatted(newHttp));
    old.start(oldFlags).awaitOutput(" stands by: ");
    Node.await("a call to the new leader", () -> start(list.formatted(oldHttp)).waitFor() == 0);
  }

  private void assertCallsSurviveARenewalAndTheShutdownDelay(Node leader, TestCertificate ca)
      throws Exception {
    ca.issue("first", 60);
    leader.awaitOutput("Reloaded the TLS files");
    leader.signal("-TERM");
    Node.await(
        "an unready leader",
        () -> start("curl -sf --cacert ca.crt https://$LEADER/q/health/ready").waitFor() != 0);
    expect("\"orders\"", DESCRIBE.formatted("$HTTP"));
  }

  /** Like a lost machine, a suspended leader closes no connection. */
  private void assertClientsWaitForTheTakeover(Node leader) throws Exception {
    leader.suspend();
    Process producer =
        start(PRODUCE.replace("-P", "-P -X socket.connection.setup.timeout.ms=90000"));
    expect("\"orders\"", DESCRIBE.formatted("$HTTP"));
    expect("sent", producer);
  }

  private void assertClientsWork() {
    assertAll(
        () -> expect("sent", PRODUCE),
        () ->
            expect(
                "by-kcat",
                KCAT
                    + "-C -e -X security.protocol=sasl_ssl -X sasl.mechanism=PLAIN -X sasl.username=admin -X sasl.password="
                    + PASSWORD),
        () ->
            expect(
                "exit 0",
                "echo native | $MK produce orders --broker $DATA --ca-file ca.crt --client-cert-file alice.crt --client-key-file alice.key; echo exit $?"),
        () -> expect("\"orders\"", DESCRIBE.formatted("$HTTP")),
        () -> expect("orders", "curl -sS" + ALICE + "https://$HTTP/ui/topics"),
        () -> assertSessionWorks("--http1.1"),
        () -> assertSessionWorks("--http2"));
  }

  private void assertSessionWorks(String version) throws Exception {
    String curl = "curl -sS --cacert ca.crt -H \"Origin: https://$HTTP\" " + version;
    expect(
        "303",
        curl + " -i -c cookies -d user=admin -d password=" + PASSWORD + " https://$HTTP/ui/login");
    expect("orders", curl + " -b cookies https://$HTTP/ui/topics");
    expect("by-kcat", curl + " -b cookies https://$HTTP/ui/topics/orders/records/download");
  }

  private void assertOnlyTheRealAddressCounts() throws Exception {
    expect("PermissionDenied", DESCRIBE.formatted("$STANDBY"));
    for (String broker : List.of("$STANDBY", "$LEADER")) {
      expect(
          "not signed",
          DESCRIBE.formatted("-H 'minikafka-origin: " + TcpBalancer.SOURCE + " 1 - 00' " + broker));
    }
  }

  private Node addBroker() {
    Path cache = dir.resolve("broker" + brokers.size());
    SharedStorage.join(cache, dir);
    List<String> command = new ArrayList<>(List.of(Node.launcher(), "serve", "--host=127.0.0.1"));
    command.add("-Dminikafka.http.request-timeout-ms=90s");
    command.addAll(SharedStorage.flags(cache));
    command.removeIf(flag -> flag.contains("settings-version"));
    brokers.add(new Node(cache, command));
    return brokers.getLast();
  }

  private Node startBroker(TestCertificate own, int port, int httpPort, TcpBalancer advertised)
      throws IOException {
    return addBroker()
        .start(
            "--port=" + port,
            "--http-port=" + httpPort,
            "-Dminikafka.advertised-port=" + advertised.port(),
            "-Dminikafka.topics=orders",
            "-Dminikafka.statefulset-pod=minikafka-" + brokers.size(),
            "-Dminikafka.shutdown.delay-ms=10m",
            "-Dminikafka.tls.cert-file=" + own.cert(),
            "-Dminikafka.tls.key-file=" + own.key(),
            "-Dminikafka.tls.client-ca-file=" + dir.resolve("ca.crt"),
            "-Dminikafka.security.enabled=true",
            "-Dminikafka.security.admin-password-file=" + dir.resolve("password"));
  }

  private Process start(String script) throws IOException {
    var builder = new ProcessBuilder("timeout", "" + Node.LIMIT_S, "sh", "-c", script);
    builder.environment().putAll(environment);
    return builder.directory(dir.toFile()).redirectErrorStream(true).start();
  }

  private void expect(String text, String script) throws IOException {
    expect(text, start(script));
  }

  private static void expect(String text, Process process) throws IOException {
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertTrue(output.contains(text), () -> "no '%s' in: %s".formatted(text, output));
  }
}
