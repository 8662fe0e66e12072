package io.minikafka.it.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.minikafka.admin.v1.GroupServiceGrpc;
import io.minikafka.admin.v1.GroupServiceWatchLagRequest;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.Credentials;
import io.minikafka.client.Producer;
import io.minikafka.client.ProducerRecord;
import io.minikafka.client.ProducerSettings;
import io.minikafka.client.ServerAddress;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.security.TestIssuer;
import io.minikafka.security.TestKey;
import io.minikafka.suite.TestTools;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real clients with tokens, against a broker process and an issuer on loopback. */
@Timeout(120)
class OAuthIT {
  @TempDir static Path dir;
  private static TestIssuer issuer;
  private static BrokerProcess broker;

  @BeforeAll
  static void start() throws Exception {
    issuer = new TestIssuer();
    broker =
        BrokerProcess.startForCommands(
            dir.resolve("data"),
            "-Dminikafka.security.enabled=true",
            "-Dminikafka.security.super-users=ops",
            "-Dminikafka.security.oauth-jwks-url=" + issuer.url("/jwks"),
            "-Dminikafka.security.oauth-issuer=" + TestKey.ISSUER,
            "-Dminikafka.security.oauth-audience=other, " + TestKey.AUDIENCE,
            "-Dminikafka.security.oauth-clock-skew-ms=0",
            "-Dquarkus.log.category.\"io.minikafka\".level=DEBUG",
            "-Dquarkus.log.category.\"org.jose4j\".level=DEBUG");
    succeeded(command("ops", "topic create orders"));
    succeeded(command("ops", "topic create hidden"));
    succeeded(command("ops", "acl create alice --producer --topic orders"));
  }

  @AfterAll
  static void stop() {
    broker.close();
    issuer.close();
  }

  @AfterEach
  void noPartOfATokenIsLoggedOrExported() throws Exception {
    String output = broker.output() + broker.body("/q/metrics");
    assertHoldsNoToken(output);
    assertFalse(broker.output().contains(" ERROR "), output);
  }

  private static void assertHoldsNoToken(String text) {
    assertFalse(text.contains(TestKey.ISSUER + "\""), text);
    for (String token : issuer.issued()) {
      for (int at = 0; at + 16 <= token.length(); at += 16) {
        assertFalse(text.contains(token.substring(at, at + 16)), text);
      }
    }
  }

  private static void assertExplains(String fault, String error) {
    assertTrue(error.contains(TestIssuer.FAULTS.get(fault)), error);
    assertHoldsNoToken(error);
  }

  private static Launcher.Result command(String client, String line) throws IOException {
    Path file = Files.writeString(dir.resolve("token"), issuer.token(client) + "\n");
    return WarmCommands.run((line + " --token-file " + file).split(" "));
  }

  private static String succeeded(Launcher.Result result) {
    assertEquals(0, result.exitCode(), result::err);
    return result.out();
  }

  private static void assumeInstalled(String probe) throws Exception {
    TestTools.require(
        Launcher.runCommand(Map.of(), List.of("sh", "-c", probe)).exitCode() == 0, probe);
  }

  @Test
  void kafkaClients() throws Exception {
    try (var admin = Admin.create(issuer.clientConfig(broker.port(), "alice"))) {
      assertEquals(Set.of("orders"), admin.listTopics().names().get());
    }
    for (String fault : List.of("expired", "wrongly-signed", "wrong-audience")) {
      try (var admin = Admin.create(issuer.clientConfig(broker.port(), fault))) {
        var failure = assertThrows(ExecutionException.class, admin.listTopics().names()::get);
        assertExplains(
            fault,
            assertInstanceOf(SaslAuthenticationException.class, failure.getCause()).getMessage());
      }
      assertExplains(fault, broker.output());
    }
    // Kafka's login handler would not send this one.
    try (var wire = new KafkaWire(broker.port())) {
      assertEquals(0, login(wire, issuer.token("unsigned")).sessionLifetimeMs());
      SaslAuthenticateResponseData response =
          wire.call(new SaslAuthenticateRequestData().setAuthBytes(new byte[] {1}), 2);
      assertExplains("unsigned", response.errorMessage());
      assertTrue(wire.isClosedByBroker());
    }
  }

  @Test
  void largeTokensWorkOnBothPortsOrAreRefusedWithTheReason() throws Exception {
    try (var admin = Admin.create(issuer.clientConfig(broker.port(), "18-kb"))) {
      assertEquals(Set.of(), admin.listTopics().names().get());
    }
    succeeded(command("ops", "acl create 60-kb --operation describe --topic orders"));
    assertTrue(succeeded(command("60-kb", "topic list")).contains("orders"));
    succeeded(command("60-kb", "offsets orders"));
    assertTrue(command("70-kb", "topic list").err().contains("the HTTP port accepts 65000"));

    try (var wire = new KafkaWire(broker.port())) {
      wire.call(new SaslHandshakeRequestData().setMechanism("OAUTHBEARER"), 1);
      wire.write(ByteBuffer.allocate(4).putInt(600_000).array());
      assertTrue(wire.isClosedByBroker());
    }
    assertTrue(
        broker.output().contains("600000 bytes, but the limit before authentication is 524288"),
        broker.output());
  }

  @Test
  void librdkafka() throws Exception {
    assumeInstalled("/usr/bin/python3 -c 'import confluent_kafka'");
    List<String> faults = List.copyOf(TestIssuer.FAULTS.keySet());
    List<String> command =
        new ArrayList<>(
            List.of("/usr/bin/python3", "src/system-tests/programs/python/confluent_oauth.py"));
    command.addAll(List.of("127.0.0.1:" + broker.port(), issuer.url("/token"), "orders"));
    command.addAll(faults);
    command.add("alice");
    List<String> lines = succeeded(Launcher.runCommand(Map.of(), command, 60)).lines().toList();
    for (int i = 0; i < faults.size(); i++) {
      assertExplains(faults.get(i), lines.get(i));
    }
    assertEquals("alice delivered", lines.getLast());
  }

  @Test
  void grpcurl() throws Exception {
    assumeInstalled("command -v grpcurl");
    String topics = succeeded(grpcurlAs("alice"));
    assertTrue(topics.contains("orders") && !topics.contains("hidden"), topics);
    for (String fault : TestIssuer.FAULTS.keySet()) {
      String error = grpcurlAs(fault).err();
      assertTrue(error.contains("Unauthenticated"), error);
      assertExplains(fault, error);
    }
  }

  private static Launcher.Result grpcurlAs(String client) throws Exception {
    return Launcher.runCommand(
        Map.of("TOKEN", issuer.token(client)),
        List.of(
            "grpcurl",
            "-plaintext",
            "-expand-headers",
            "-H",
            "authorization: Bearer ${TOKEN}",
            "127.0.0.1:" + broker.httpPort(),
            "minikafka.admin.v1.TopicService/List"),
        60);
  }

  @Test
  void commandLine() throws Exception {
    String file = " --file " + Files.writeString(dir.resolve("records"), "hello\n");
    succeeded(command("alice", "produce orders" + file));
    assertTrue(command("alice", "consume orders").err().contains("not authorized to READ"));
    assertExplains("expired", command("expired", "offsets orders").err());
    assertExplains("expired", command("expired", "topic list").err());
    assertTrue(command("ops", "topic list --user bob").err().contains("either --user or"));
    succeeded(
        Launcher.runCommand(
            Map.of("MINIKAFKA_TOKEN", issuer.token("alice")),
            List.of(
                Launcher.path().toString(),
                "offsets",
                "orders",
                "--broker",
                "127.0.0.1:" + broker.port())));
  }

  @Test
  void expiryEndsStreamsAndConnectionsThatDoNotReauthenticate() throws Exception {
    int seconds = 1;
    while (!outlives(seconds)) {
      seconds *= 2;
    }
    assertTrue(broker.body("/q/metrics").contains("reason=\"token expired\""));
  }

  /** False if the machine was too slow to connect before the token expired. */
  private static boolean outlives(int seconds) throws Exception {
    long validUntilMs = System.currentTimeMillis() + seconds * 1000L;
    String token = issuer.token("ops", seconds);
    var logins = new AtomicInteger();
    var client =
        ClientSettings.builder(new ServerAddress("127.0.0.1", broker.port()))
            .credentials(
                Credentials.ofToken(
                    () -> logins.getAndIncrement() == 0 ? token : issuer.token("ops")));
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", broker.httpPort())
            .usePlaintext()
            .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
            .build();
    try (var closed = new KafkaWire(broker.port());
        var renewed = new KafkaWire(broker.port());
        var producer = Producer.open(ProducerSettings.builder(client.build()).build())) {
      var stream =
          GroupServiceGrpc.newBlockingStub(channel)
              .withDeadlineAfter(60, TimeUnit.SECONDS)
              .watchLag(GroupServiceWatchLagRequest.getDefaultInstance());
      try {
        stream.next();
        for (KafkaWire wire : List.of(closed, renewed)) {
          long lifetimeMs = login(wire, token).sessionLifetimeMs();
          assertTrue(lifetimeMs > 0 && lifetimeMs <= (seconds + 1) * 1000L, "" + lifetimeMs);
        }
        producer.send(ProducerRecord.of("orders", new byte[1])).join();
      } catch (RuntimeException | AssertionError e) {
        if (System.currentTimeMillis() > validUntilMs && seconds < 16) {
          return false;
        }
        throw e;
      }

      Status status =
          assertThrows(StatusRuntimeException.class, () -> stream.forEachRemaining(_ -> {}))
              .getStatus();
      assertEquals(Status.Code.UNAUTHENTICATED, status.getCode());
      assertEquals("The token has expired", status.getDescription());
      assertThrows(
          IOException.class,
          () -> {
            // Each login measures the token's lifetime for itself.
            for (int i = 0; i < 500; i++) {
              closed.call(new MetadataRequestData(), 12);
              Thread.sleep(10);
            }
          });
      assertTrue(login(renewed, issuer.token("ops")).sessionLifetimeMs() > 3_000_000);
      MetadataResponseData metadata = renewed.call(new MetadataRequestData(), 12);
      assertEquals(1, metadata.brokers().size());
      while (logins.get() == 1) {
        producer.send(ProducerRecord.of("orders", new byte[1])).get(60, TimeUnit.SECONDS);
      }
      return true;
    } finally {
      channel.shutdownNow();
    }
  }

  private static SaslAuthenticateResponseData login(KafkaWire wire, String token)
      throws IOException {
    wire.call(new SaslHandshakeRequestData().setMechanism("OAUTHBEARER"), 1);
    return wire.call(TestIssuer.request(token), 2);
  }
}
