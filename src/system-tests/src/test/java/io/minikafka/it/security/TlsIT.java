package io.minikafka.it.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.client.Tls;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.security.TestCertificate;
import io.minikafka.security.TestStore;
import io.minikafka.suite.Slow;
import io.minikafka.suite.TestTools;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.IntStream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real clients against a broker with TLS, passwords and a client CA, mounted like a Secret. */
@Timeout(180)
class TlsIT {
  @TempDir static Path dir;
  private static BrokerProcess broker;
  private static TestCertificate ca;
  private static TestCertificate alice;
  private static Path password;
  private static Path records;

  @BeforeAll
  @Timeout(180)
  static void start() throws Exception {
    ca = TestCertificate.ca(dir, "ca", TestCertificate.EC);
    alice = ca.issue("alice", 1);
    password = Files.writeString(dir.resolve("password"), "secret");
    var random = new Random(1);
    records =
        Files.write(
            dir.resolve("records"),
            IntStream.range(0, 100)
                .mapToObj(i -> (random.nextLong() + " ").repeat(25 * i) + i)
                .toList());
    mount(ca.issue("first", 1));
    broker =
        BrokerProcess.launch(
            dir.resolve("data"),
            // stop() rejects stack traces, and Vert.x logs one when the machine stalls for 2 s.
            "-Dquarkus.vertx.warning-exception-time=30s",
            "-Dminikafka.security.enabled=true",
            "-Dminikafka.security.admin-password-file=" + password,
            "-Dminikafka.security.super-users=CN=alice",
            "-Dminikafka.tls.cert-file=" + dir.resolve("..data/tls.crt"),
            "-Dminikafka.tls.key-file=" + dir.resolve("..data/tls.key"),
            "-Dminikafka.tls.client-ca-file=" + ca.cert());
    await(() -> broker.output().contains("HTTP port " + broker.httpPort() + ","));
  }

  @AfterAll
  static void stop() throws Exception {
    if (broker != null) {
      try (BrokerProcess running = broker) {
        assertEquals(143, running.terminate());
        assertFalse(
            running.output().contains("ERROR") || running.output().contains("\tat "),
            running.output());
      }
    }
  }

  private static void mount(TestCertificate secret) throws IOException {
    Path version = Files.createTempDirectory(dir, "version");
    Files.copy(secret.cert(), version.resolve("tls.crt"));
    Files.copy(secret.key(), version.resolve("tls.key"));
    Files.move(
        Files.createSymbolicLink(dir.resolve("next"), version),
        dir.resolve("..data"),
        StandardCopyOption.ATOMIC_MOVE);
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    while (!condition.call()) {
      assertTrue(ProcessHandle.of(broker.pid()).isPresent(), broker.output());
      Thread.sleep(20);
    }
  }

  private static Launcher.Result cli(String command, String options) throws IOException {
    String address =
        command.matches("doctor|(topic|quota|log) .*")
            ? " --admin 127.0.0.1:" + broker.httpPort()
            : " --broker 127.0.0.1:" + broker.port();
    return WarmCommands.run((command + address + options).split(" "));
  }

  private static String login(boolean mutual) {
    return " --ca-file "
        + ca.cert()
        + (mutual
            ? " --client-cert-file %s --client-key-file %s".formatted(alice.cert(), alice.key())
            : " --user admin --password-file " + password);
  }

  private static Launcher.Result shell(String line) throws Exception {
    Launcher.Result result = Launcher.runCommand(Map.of(), List.of("sh", "-c", line));
    TestTools.require(result.exitCode() != 127, line);
    return result;
  }

  private static String output(Launcher.Result result) {
    assertEquals(0, result.exitCode(), result::err);
    return result.out();
  }

  private static void assertFails(String expected, Launcher.Result result) {
    assertNotEquals(0, result.exitCode());
    assertTrue(result.err().contains(expected), result::err);
  }

  private static String topic(String client, boolean mutual) throws IOException {
    output(cli("topic create " + client + mutual + " --partitions 1", login(mutual)));
    return client + mutual;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void commandLineAndJavaClient(boolean mutual) throws Exception {
    String topic = topic("cli", mutual);
    output(cli("produce " + topic + " --file " + records, login(mutual)));
    assertEquals(Files.readString(records), output(cli("consume " + topic, login(mutual))));
  }

  @ParameterizedTest
  @ValueSource(strings = {"topic list", "offsets t"})
  void commandsExplainMistakes(String command) throws Exception {
    assertFails("speaks TLS", cli(command, ""));
    assertFails("not signed by a trusted CA", cli(command, " --tls"));
    assertFails(
        "another host name", cli(command, login(true) + " --tls-server-name other.invalid"));
    assertFails("check --user", cli(command, login(false).replace("admin", "nobody")));
    TestCertificate selfSigned =
        TestCertificate.ca(Files.createTempDirectory(dir, "other"), "alice", TestCertificate.EC);
    assertFails(
        "check --user",
        cli(
            command,
            login(true).replace(dir + "/alice", selfSigned.cert().getParent() + "/alice")));
  }

  @Test
  void optionsComeFromTheEnvironment() throws Exception {
    var environment =
        Map.of(
            "MINIKAFKA_CA_FILE",
            "" + ca.cert(),
            "MINIKAFKA_CLIENT_CERT_FILE",
            "" + alice.cert(),
            "MINIKAFKA_CLIENT_KEY_FILE",
            "" + alice.key(),
            "MINIKAFKA_ADMIN",
            "127.0.0.1:" + broker.httpPort());
    assertTrue(
        output(Launcher.runCommand(environment, List.of("" + Launcher.path(), "user", "list")))
            .contains("admin"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void kcat(boolean mutual) throws Exception {
    String kcat =
        "kcat -b 127.0.0.1:%d -t %s -X ssl.ca.location=%s -X security.protocol="
                .formatted(broker.port(), topic("kcat", mutual), ca.cert())
            + (mutual
                ? "SSL -X ssl.certificate.location=%s -X ssl.key.location=%s"
                    .formatted(alice.cert(), alice.key())
                : "SASL_SSL -X sasl.mechanism=SCRAM-SHA-512 -X sasl.username=admin -X sasl.password=secret");
    output(shell(kcat + " -P -l " + records));
    assertEquals(Files.readString(records), output(shell(kcat + " -C -c 100")));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void kafkaClients(boolean mutual) throws Exception {
    String topic = topic("java", mutual);
    Map<String, Object> config =
        new HashMap<>(
            Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + broker.port(),
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                "" + ca.cert(),
                "auto.offset.reset",
                "earliest"));
    config.putAll(
        mutual
            ? Map.of(
                "security.protocol",
                "SSL",
                "ssl.protocol",
                "TLSv1.2",
                "ssl.enabled.protocols",
                "TLSv1.2",
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.key",
                Files.readString(alice.key()),
                "ssl.keystore.certificate.chain",
                Files.readString(alice.cert()))
            : Map.of(
                "security.protocol",
                "SASL_SSL",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=admin password=secret;"));
    List<String> sent = Files.readAllLines(records);
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      sent.forEach(line -> {
        var _ = producer.send(new ProducerRecord<>(topic, line));
      });
    }
    List<String> received = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(new TopicPartition(topic, 0)));
      while (received.size() < sent.size()) {
        consumer.poll(Duration.ofSeconds(1)).forEach(record -> received.add(record.value()));
      }
    }
    assertEquals(sent, received);
  }

  @Test
  void grpcurl() throws Exception {
    Function<String, String> line =
        options ->
            "grpcurl -cacert %s %s 127.0.0.1:%d minikafka.admin.v1.UserService/List"
                .formatted(ca.cert(), options, broker.httpPort());
    String basic = "-H \"authorization: Basic $(printf admin:secret | base64)\"";
    assertTrue(output(shell(line.apply(basic))).contains("admin"));
    assertTrue(
        output(shell(line.apply("-cert " + alice.cert() + " -key " + alice.key())))
            .contains("admin"));
    assertFails("Unauthenticated", shell(line.apply("")));
    assertFails("Unauthenticated", shell(line.apply(basic.replace("secret", "wrong"))));
    assertFails("not other.invalid", shell(line.apply("-servername other.invalid")));
  }

  /** As a probe or Prometheus does: with neither a password nor a certificate. */
  private static String get(String path) throws IOException {
    var connection =
        (HttpsURLConnection)
            URI.create("https://127.0.0.1:" + broker.httpPort() + path).toURL().openConnection();
    connection.setSSLSocketFactory(Tls.trusting(ca.cert()).context().getSocketFactory());
    try (var in = connection.getInputStream()) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  private static String served(int port) throws IOException {
    try (var socket =
        (SSLSocket)
            Tls.trusting(ca.cert()).context().getSocketFactory().createSocket("127.0.0.1", port)) {
      return socket.getSession().getPeerPrincipal().getName();
    }
  }

  @Test
  void bothPortsFollowOnlyAGoodRotation() throws Exception {
    TestCertificate second = ca.issue("second", 2);
    mount(new TestCertificate(second.cert(), alice.key()));
    await(() -> broker.output().contains("Keeping the current TLS certificate"));
    String report = cli("doctor", login(false)).out();
    assertTrue(report.contains("[certificates] The TLS files cannot be used"), report);
    assertEquals("CN=first", served(broker.port()));
    assertEquals("CN=first", served(broker.httpPort()));
    mount(second);
    // Connects without a pause, because no handshake may fail while the certificate changes.
    Callable<Void> connectUntilRotated =
        () -> {
          String name;
          do {
            name = served(broker.httpPort());
          } while (name.equals("CN=first") && !Thread.interrupted());
          assertEquals("CN=second", name);
          return null;
        };
    try (var clients = Executors.newCachedThreadPool()) {
      for (var client : clients.invokeAll(Collections.nCopies(4, connectUntilRotated))) {
        client.get();
      }
    }
    assertEquals("CN=second", served(broker.port()));
    output(cli("topic list", login(true)));
    assertTrue(get("/q/health/ready").contains("UP"));
    assertTrue(
        get("/q/metrics")
            .contains(
                "minikafka_tls_certificate_expiry_timestamp_seconds "
                    + (double) second.expiry().getEpochSecond()));
    assertTrue(
        get("/q/metrics")
            .contains(
                "minikafka_tls_client_ca_expiry_timestamp_seconds "
                    + (double) ca.expiry().getEpochSecond()));
  }

  @Test
  void quotaOfACertificateAppliesToGrpcAndToNobodyElse() throws Exception {
    String topic = topic("quota", true);
    String append = "log append " + topic + " --value " + "x".repeat(100);
    output(cli("quota set CN=alice --produce 1 --fetch 1MiB", login(false)));
    try {
      assertTrue(
          output(cli("quota list --output json", login(false)))
              .contains("\"fetchBytesPerSecond\":1048576"));
      output(cli(append, login(true)));
      assertFails("quota is exceeded", cli(append, login(true)));
      output(cli(append, login(false)));
      assertTrue(output(cli("log tail " + topic + " 0", login(true))).contains("xxx"));
    } finally {
      output(cli("quota delete CN=alice", login(false)));
    }
    output(cli(append, login(true)));
  }

  @Test
  void commandsTakeKeyStoresOnBothPorts() throws Exception {
    Path secret = Files.writeString(dir.resolve("store-password"), "secret\n");
    String stores =
        " --ca-file %s --ca-password-file %3$s --client-cert-file %s --client-cert-password-file %3$s"
            .formatted(
                new TestStore("PKCS12").trust(ca).write(dir.resolve("ca.p12"), "secret"),
                new TestStore("JKS").key(alice, "secret").write(dir.resolve("alice.jks"), "secret"),
                secret);
    output(cli("topic create stores", stores));
    assertEquals("", output(cli("consume stores", stores)));
  }

  @Test
  @Slow
  void incompleteSettingsPreventTheStart() throws Exception {
    String cert = "-Dminikafka.tls.cert-file=" + alice.cert();
    String otherKey = "-Dminikafka.tls.key-file=" + ca.key();
    assertStartFails("must be set together", otherKey);
    assertStartFails(
        "security.enabled=true", cert, otherKey, "-Dminikafka.tls.client-ca-file=" + ca.cert());
    assertStartFails("does not match", cert, otherKey);
  }

  private static void assertStartFails(String expected, String... flags) throws Exception {
    try (var refused = BrokerProcess.launch(Files.createTempDirectory(dir, "refused"), flags)) {
      assertNotEquals(0, refused.exitCode());
      assertTrue(refused.output().contains(expected), refused.output());
      assertEquals(1, refused.output().lines().count(), refused.output());
    }
  }
}
