package io.minikafka.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.client.Admin;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.Producer;
import io.minikafka.client.ProducerRecord;
import io.minikafka.client.ProducerSettings;
import io.minikafka.client.ServerAddress;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Strace;
import io.minikafka.log.RepairRig;
import io.minikafka.security.TestCertificate;
import io.minikafka.suite.Slow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The console's settings and defenses, over plain HTTP. */
@Timeout(120)
class ConsoleSettingsIT {
  @TempDir Path dir;

  @Test
  void otherSitesAndUnknownHostsAreRefused() throws Exception {
    try (var broker =
            BrokerProcess.start(
                dir.resolve("data"), "-Dminikafka.console.allowed-hosts=kafka.example.org");
        var visitor =
            new Visitor(HttpClient.newBuilder(), "http://127.0.0.1:" + broker.httpPort())) {
      String policy =
          visitor.get("/ui/").headers().firstValue("Content-Security-Policy").orElseThrow();
      assertTrue(
          policy.startsWith("default-src 'none'") && policy.contains("frame-ancestors 'none'"),
          policy);
      assertFalse(policy.contains("unsafe"), policy);
      assertEquals(404, visitor.get("/webjars/htmx.org/2.0.11/package.json").statusCode());

      assertTrue(getAs("kafka.example.org", broker).startsWith("HTTP/1.1 200"));
      String rebound = getAs("other.example.org", broker);
      assertTrue(rebound.startsWith("HTTP/1.1 403") && rebound.contains("allowed-hosts"), rebound);

      visitor.change("/ui/topics/~create", "name", "kept", "partitions", "1");
      assertEquals(200, visitor.get("/ui/topics/kept/delete?step=confirm").statusCode());
      assertEquals(
          400, visitor.post("/ui/topics/~create", "name", "x".repeat(300_000)).statusCode());
      visitor.sending("Origin", "http://other.example.org");
      assertEquals(403, visitor.post("/ui/topics/kept/delete").statusCode());
      assertEquals(200, broker.status("/ui/topics/kept"));
    }
  }

  /** Both requests wait for the fsync of their audit event. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET /ui/topics/t/records/download HTTP/1.1\r\n%s\r\n",
        "POST /ui/topics/t/records?q=x HTTP/1.1\r\n%sContent-Length: 3\r\n\r\na=b"
      })
  @Slow
  void aSlowResponseDoesNotCountTowardTheRequestTimeout(String request) throws Exception {
    try (var broker =
            BrokerProcess.start(
                dir.resolve("data"),
                "-Dminikafka.http.request-timeout-ms=3s",
                "-Dminikafka.audit.enabled=true");
        var visitor =
            new Visitor(HttpClient.newBuilder(), "http://127.0.0.1:" + broker.httpPort())) {
      visitor.change("/ui/topics/~create", "name", "t", "partitions", "1");
      Process strace =
          Strace.injectIntoFsyncs(broker.pid(), "delay_enter=5s:when=1", dir.resolve("strace"));
      try {
        String response =
            send(request.formatted("Host: localhost\r\nConnection: close\r\n"), broker);
        assertTrue(response.startsWith("HTTP/1.1 200"), response);
      } finally {
        strace.destroy();
      }
    }
  }

  /** By default nginx uses HTTP/1.0, in which an aborted response looks like a complete one. */
  @Test
  void aDownloadThatFailsEndsWithAnErrorLine() throws Exception {
    String request = "GET /ui/topics/t/records/download HTTP/1.0\r\nHost: localhost\r\n\r\n";
    int records = 3000;
    try (var broker = BrokerProcess.start(dir.resolve("data"))) {
      var client = ClientSettings.builder(new ServerAddress("127.0.0.1", broker.port())).build();
      try (var admin = Admin.open(client);
          var producer = Producer.open(ProducerSettings.builder(client).build())) {
        admin.createTopic("t", 1, Map.of());
        for (int i = 1; i <= records; i++) {
          var sent = producer.send(ProducerRecord.of("t", "x".repeat(1000).getBytes(UTF_8)));
          if (i % 100 == 0) {
            sent.get();
          }
        }
      }
      List<String> whole = bodyLines(send(request, broker));
      assertEquals(records, whole.size());
      assertTrue(whole.getLast().endsWith("}"), whole.getLast());

      try (Stream<Path> files = Files.walk(dir.resolve("data"))) {
        RepairRig.flip(
            files
                .filter(file -> file.toString().endsWith(".log"))
                .max(Comparator.comparingLong(file -> file.toFile().length()))
                .orElseThrow(),
            records * 900);
      }
      String last = bodyLines(send(request, broker)).getLast();
      assertTrue(last.startsWith("ERROR: This download is incomplete."), last);
    }
  }

  private static List<String> bodyLines(String response) {
    return response.substring(response.indexOf("\r\n\r\n") + 4).lines().toList();
  }

  private static String getAs(String host, BrokerProcess broker) throws IOException {
    return send(
        "GET /ui/backup HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n", broker);
  }

  /** The JDK's client does not let a test choose the Host header, and repeats a failed GET. */
  private static String send(String request, BrokerProcess broker) throws IOException {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), broker.httpPort())) {
      socket.setSoTimeout(60_000);
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @Test
  void aClientCertificateLogsInToAReadOnlyConsole() throws Exception {
    TestCertificate ca = TestCertificate.ca(dir, "ca", TestCertificate.EC);
    TestCertificate server = ca.issue("localhost", 3);
    try (var broker =
            BrokerProcess.launch(
                dir.resolve("data"),
                "-Dminikafka.console.read-only=true",
                "-Dminikafka.topics=orders,later:1:schedule.target.topic=orders",
                "-Dminikafka.security.enabled=true",
                "-Dminikafka.security.super-users=CN=ops",
                "-Dminikafka.tls.cert-file=" + server.cert(),
                "-Dminikafka.tls.key-file=" + server.key(),
                "-Dminikafka.tls.client-ca-file=" + ca.cert());
        var ops =
            new Visitor(
                HttpClient.newBuilder().sslContext(ca.issue("ops", 3).context(ca)),
                "https://localhost:" + broker.httpPort())) {
      while (!broker.output().contains(" serves: ")) {
        Thread.sleep(20);
      }
      String overview = ops.get("/ui/").body();
      assertTrue(
          overview.contains("CN=ops") && overview.contains("The TLS certificate expires in 2d"),
          overview);

      var refused = ops.post("/ui/topics/~create", "name", "new", "partitions", "1");
      assertEquals(403, refused.statusCode());
      assertTrue(refused.body().contains("This console is read-only"), refused.body());
      assertEquals(404, ops.get("/ui/topics/new").statusCode());
      assertTrue(ops.post("/ui/verify").body().contains("found no problems"));

      String jobs = "/ui/topics/later/jobs";
      assertTrue(ops.post(jobs).body().contains("Only jobs that wait are listed"));
      assertFalse(ops.get(jobs).body().contains(jobs + "/pause"));
      for (String change : List.of("pause", "resume", "run", "cancel", "cancel-matches")) {
        assertEquals(403, ops.post(jobs + "/" + change).statusCode(), change);
      }
      assertTrue(
          new Clicks(ops)
              .followAllLinks()
              .containsAll(List.of("/ui/topics/orders/records", "/ui/backup")));

      try (var guest =
          new Visitor(
              HttpClient.newBuilder().sslContext(ca.issue("guest", 3).context(ca)),
              "https://localhost:" + broker.httpPort())) {
        assertEquals(
            "[/ui/, /ui/account, /ui/groups, /ui/schemas, /ui/topics, /ui/transactions]",
            new Clicks(guest).followAllLinks().toString());
      }
    }
  }

  @Test
  @Slow
  void withoutAnIssuerTheLoginPagesLoadNoClassOfSingleSignOn() throws Exception {
    Path classes = dir.resolve("classes");
    // Java loads everything in an AOT cache at the start, whether the broker uses it or not.
    try (var broker =
        BrokerProcess.startBy(
            List.of("env", "JAVA_OPTS=-XX:AOTMode=off -Xlog:class+load:file=" + classes),
            dir.resolve("data"),
            "-Dminikafka.security.enabled=true",
            "-Dminikafka.security.super-users=ops")) {
      assertFalse(broker.body("/ui/login").contains("single sign-on"));
      assertEquals(303, broker.status("/ui/login/callback"));
      String loaded = Files.readString(classes);
      assertTrue(loaded.contains("console.http.Logins "));
      assertFalse(loaded.contains("com.nimbusds") || loaded.contains("console.sso"));
    }
  }

  @Test
  void aDisabledConsoleHasNoRoutes() throws Exception {
    try (var broker =
        BrokerProcess.start(dir.resolve("data"), "-Dminikafka.console.enabled=false")) {
      assertEquals(404, broker.status("/"));
      assertEquals(404, broker.status("/ui/"));
      assertFalse(broker.output().contains("Console: "));
      assertEquals(200, broker.status("/q/metrics"));
    }
  }
}
