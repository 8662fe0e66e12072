package io.minikafka.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.LogLines;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.app.process.StartRefused;
import io.minikafka.bench.load.IdleConnections;
import io.minikafka.caller.Caller;
import io.minikafka.client.AuthenticationException;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.Credentials;
import io.minikafka.client.Producer;
import io.minikafka.client.ProducerRecord;
import io.minikafka.client.ProducerSettings;
import io.minikafka.client.SaslClient;
import io.minikafka.client.ServerAddress;
import io.minikafka.codec.Bytes;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.protocol.Api;
import io.minikafka.protocol.Authenticate;
import io.minikafka.protocol.Call;
import io.minikafka.protocol.Calls;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.protocol.Hello;
import io.minikafka.security.login.Authentication;
import io.minikafka.security.login.Users;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.UnacceptableCredentialException;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@Extended
class DataPortAuthenticationTest {
  private static final String PASSWORD = "pä ss,=:密";

  @TempDir static Path dir;
  private static EmbeddedBroker broker;

  @BeforeAll
  static void start() throws IOException {
    Files.writeString(dir.resolve("password"), "\uFEFF" + PASSWORD + "\r\n");
    broker = secured("data", dir.resolve("password"), 600_000);
    broker.createTopic("t", 1);
  }

  private static EmbeddedBroker secured(String name, Path passwordFile, int timeoutMs) {
    return EmbeddedBroker.start(
        dir.resolve(name),
        "security.enabled",
        "true",
        "security.admin-password-file",
        passwordFile.toString(),
        "security.super-users",
        "a=b,c; User:carol",
        "security.authentication-timeout-ms",
        "" + timeoutMs);
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static String[] sasl(String mechanism, String user, String password) {
    String module = mechanism.equals("PLAIN") ? "plain.Plain" : "scram.Scram";
    return new String[] {
      "security.protocol",
      "SASL_PLAINTEXT",
      "sasl.mechanism",
      mechanism,
      "sasl.jaas.config",
      "org.apache.kafka.common.security.%sLoginModule required username=\"%s\" password=\"%s\";"
          .formatted(module, user, password)
    };
  }

  /** A client that retried rejected credentials would outlast the test. */
  private static ClientSettings.Builder client() {
    return ClientSettings.builder(ServerAddress.parse(broker.address())).outageMs(3_600_000);
  }

  private static CompletableFuture<?> produce(ClientSettings.Builder client) {
    try (var producer = Producer.open(ProducerSettings.builder(client.build()).build())) {
      return producer.send(ProducerRecord.of("t", new byte[100_000]));
    }
  }

  private static double failures(String protocol) {
    return broker
        .metrics()
        .get("minikafka.authentication.failures")
        .tag("protocol", protocol)
        .counter()
        .count();
  }

  private static KafkaWire login(EmbeddedBroker target, String user, String password)
      throws IOException {
    var wire = new KafkaWire(target.port());
    wire.call(new SaslHandshakeRequestData().setMechanism("PLAIN"), 1);
    SaslAuthenticateResponseData response = wire.call(plain(user, password), 2);
    assertEquals(0, response.errorCode());
    return wire;
  }

  private static SaslAuthenticateRequestData plain(String user, String password) {
    return new SaslAuthenticateRequestData()
        .setAuthBytes(("\0" + user + "\0" + password).getBytes(UTF_8));
  }

  @ParameterizedTest
  @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"})
  void kafkaClientsNeedTheRightPassword(String mechanism) throws Exception {
    try (var admin = broker.admin(sasl(mechanism, "admin", PASSWORD))) {
      assertEquals(Set.of("t"), admin.listTopics().names().get());
    }
    double before = failures("kafka");
    try (var admin = broker.admin(sasl(mechanism, "admin", "wrong"))) {
      assertFails(SaslAuthenticationException.class, admin.listTopics().names());
    }
    assertTrue(failures("kafka") > before);
  }

  @ParameterizedTest
  @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"})
  void nativeClientsNeedTheRightPassword(String mechanism) {
    broker.controls().security().users().create(Caller.BROKER, "a=b,c", PASSWORD, false).join();
    var good = client().credentials(new Credentials("a=b,c", PASSWORD, mechanism));
    produce(good).join();
    assertFalse(good.build().toString().contains(PASSWORD));
    double before = failures("native");
    assertFails(
        AuthenticationException.class,
        produce(client().credentials(new Credentials("a=b,c", "wrong", mechanism))));
    assertEquals(before + 1, failures("native"));
    assertFails(AuthenticationException.class, produce(client()));
  }

  @Test
  void benchmarkConnectionsAuthenticate() throws IOException {
    try (var good =
            new IdleConnections(client().credentials(Credentials.of("admin", PASSWORD)).build());
        var bad =
            new IdleConnections(client().credentials(Credentials.of("bench", "wrong")).build())) {
      good.open(1);
      assertThrows(UncheckedIOException.class, () -> bad.open(1));
    }
  }

  @Test
  void clientRejectsAServerThatDoesNotKnowThePassword() {
    Function<Authenticate.Request, Authenticate.Response> impostor =
        request -> {
          String token = new String(request.token().toArray(), UTF_8);
          String reply =
              token.startsWith("n,,")
                  ? token.substring(token.indexOf("r=")) + "x,s=c2FsdA==,i=4096"
                  : "v=AAAA";
          return new Authenticate.Response(Bytes.of(reply.getBytes(UTF_8)));
        };
    var settings = client().credentials(Credentials.of("admin", PASSWORD)).build();
    var hello = new Hello.Response("c", "1", 0, 1024, true, Authenticate.MECHANISMS, List.of());
    var refused =
        assertThrows(
            AuthenticationException.class,
            () -> SaslClient.authenticate(impostor, settings, hello));
    assertTrue(refused.getMessage().endsWith("invalid SCRAM signature"));
  }

  @Test
  void everyNativeApiButTheHandshakesRefusesAnonymousClients() throws IOException {
    for (Call<?, ?> call : Calls.ALL) {
      if (call.api() == Api.HELLO || call.api() == Api.AUTHENTICATE) {
        continue;
      }
      double before = failures("native");
      try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), broker.port())) {
        socket
            .getOutputStream()
            .write(
                new byte[] {
                  6, 0, 0, 0, (byte) call.api().code(), (byte) call.version(), 1, 0, 0, 0
                });
        ErrorCode expected =
            call.version() == 0 ? ErrorCode.INVALID_REQUEST : ErrorCode.UNAUTHENTICATED;
        assertEquals(expected.code(), socket.getInputStream().readNBytes(10)[8], call::toString);
      }
      assertEquals(before + 1, failures("native"), call::toString);
    }
  }

  @Test
  void requestsPipelinedAfterAWrongPasswordAreRefused() throws IOException {
    try (var wire = new KafkaWire(broker.port())) {
      wire.call(new SaslHandshakeRequestData().setMechanism("PLAIN"), 1);
      byte[] first = KafkaWire.frame(plain("nobody", "wrong"), 2, 1);
      byte[] second = KafkaWire.frame(new MetadataRequestData(), 12, 2);
      wire.write(ByteBuffer.allocate(first.length + second.length).put(first).put(second).array());
      assertEquals(1, wire.readFrame().getInt());
      assertTrue(wire.isClosedByBroker());
    }
  }

  @Test
  void anonymousRequestsAndLargeFramesCloseAKafkaConnection() throws IOException {
    for (byte[] bytes :
        List.of(
            KafkaWire.frame(new MetadataRequestData(), 12, 1),
            ByteBuffer.allocate(5).putInt(Authentication.MAX_FRAME_BYTES + 1).array())) {
      try (var wire = new KafkaWire(broker.port())) {
        wire.write(bytes);
        assertTrue(wire.isClosedByBroker());
      }
    }
    assertNull(
        broker
            .metrics()
            .find("minikafka.connections.refused")
            .tag("reason", "frame timeout")
            .counter());
  }

  @Test
  void bothClientsOutlastTheReauthenticationLimit() throws Exception {
    try (var limited = secured("limited", dir.resolve("password"), 600_000)) {
      limited.restart("security.max-reauth-ms", "1000");
      limited.createTopic("t", 1);
      var client =
          ClientSettings.builder(ServerAddress.parse(limited.address()))
              .credentials(Credentials.of("admin", PASSWORD));
      try (var kafka = limited.producer(sasl("SCRAM-SHA-512", "admin", PASSWORD));
          var own = Producer.open(ProducerSettings.builder(client.build()).build())) {
        var expired =
            limited.metrics().find("minikafka.connections.refused").tag("reason", "token expired");
        while (reauthentications(kafka) == 0 || expired.counter() == null) {
          var record =
              new org.apache.kafka.clients.producer.ProducerRecord<byte[], byte[]>("t", null);
          kafka.send(record).get();
          own.send(ProducerRecord.of("t", new byte[1])).get();
        }
        own.send(ProducerRecord.of("t", new byte[1])).get();
      }
    }
  }

  private static double reauthentications(KafkaProducer<?, ?> producer) {
    return producer.metrics().entrySet().stream()
        .filter(metric -> metric.getKey().name().equals("successful-reauthentication-total"))
        .mapToDouble(metric -> (Double) metric.getValue().metricValue())
        .sum();
  }

  /** These tokens can be shorter than any request. */
  @ParameterizedTest
  @CsvSource({"a,b", "bob,test", "robert,a longer password"})
  void handshakeVersion0IsFollowedByBareTokens(String user, String password) throws IOException {
    broker.controls().security().users().create(Caller.BROKER, user, password, false).join();
    try (var wire = new KafkaWire(broker.port())) {
      wire.call(new SaslHandshakeRequestData().setMechanism("PLAIN"), 0);
      byte[] token = plain(user, password).authBytes();
      wire.write(ByteBuffer.allocate(4 + token.length).putInt(token.length).put(token).array());
      assertEquals(0, wire.readFrame().remaining());
      MetadataResponseData response = wire.call(new MetadataRequestData(), 12);
      assertEquals(1, response.brokers().size());
    }
  }

  @Test
  void kafkaAdminManagesUsersAndOnlyDeletionClosesTheirConnections() throws Exception {
    var info = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 8192);
    var deletion = new UserScramCredentialDeletion("carol", info.mechanism());
    try (var admin = broker.admin(sasl("PLAIN", "admin", PASSWORD));
        var log = new LogLines(Users.class.getName())) {
      admin
          .alterUserScramCredentials(
              List.of(new UserScramCredentialUpsertion("carol", info, "one")))
          .all()
          .get();
      assertEquals(
          List.of("User 'carol': SCRAM-SHA-512 credential set by admin from 127.0.0.1"),
          log.lines());
      assertEquals(
          List.of(info),
          admin.describeUserScramCredentials().all().get().get("carol").credentialInfos());
      try (var open = login(broker, "carol", "one");
          var self = broker.admin(sasl("SCRAM-SHA-512", "carol", "one"))) {
        for (String password : List.of("one", "two")) {
          self.alterUserScramCredentials(
                  List.of(new UserScramCredentialUpsertion("carol", info, password)))
              .all()
              .get();
          MetadataResponseData response = open.call(new MetadataRequestData(), 12);
          assertEquals(1, response.brokers().size());
        }
        try (var outdated = broker.admin(sasl("PLAIN", "carol", "one"))) {
          assertFails(SaslAuthenticationException.class, outdated.listTopics().names());
        }
        login(broker, "carol", "two").close();
        admin.alterUserScramCredentials(List.of(deletion)).all().get();
        assertTrue(open.isClosedByBroker());
      }
      assertFails(
          ResourceNotFoundException.class,
          admin.alterUserScramCredentials(List.of(deletion)).all());
      assertFails(
          UnacceptableCredentialException.class,
          admin
              .alterUserScramCredentials(
                  List.of(new UserScramCredentialUpsertion("admin", info, "x")))
              .all());
    }
  }

  @Test
  void adminPasswordRotatesAndUsersSurviveARestart() throws IOException {
    Path file = Files.writeString(dir.resolve("rotating"), "first\n");
    try (var own = secured("rotation", file, 600_000);
        var open = login(own, "admin", "first")) {
      Files.writeString(file, "second\r\n", StandardCharsets.UTF_16);
      assertTrue(open.isClosedByBroker());
      login(own, "admin", "second").close();
      own.controls().security().users().create(Caller.BROKER, "dave", "kept", false).join();
      own.restart();
      login(own, "dave", "kept").close();
    }
  }

  @Test
  void unauthenticatedConnectionsTimeOut() throws IOException {
    try (var own = secured("timeout", dir.resolve("password"), 100);
        var wire = new KafkaWire(own.port())) {
      assertTrue(wire.isClosedByBroker());
      assertEquals(
          1,
          own.metrics()
              .get("minikafka.connections.refused")
              .tag("reason", "authentication timeout")
              .counter()
              .count());
    }
  }

  @Test
  void aDeniedRequestWithANullListGetsAnError() throws IOException {
    broker.controls().security().users().create(Caller.BROKER, "no-acls", "secret-1", false).join();
    short denied = Errors.CLUSTER_AUTHORIZATION_FAILED.code();
    try (var wire = login(broker, "no-acls", "secret-1")) {
      DescribeUserScramCredentialsResponseData users =
          wire.call(new DescribeUserScramCredentialsRequestData().setUsers(null), 0);
      assertEquals(denied, users.errorCode());
      DescribeLogDirsResponseData directories =
          wire.call(new DescribeLogDirsRequestData().setTopics(null), 4);
      assertEquals(denied, directories.errorCode());
      ListPartitionReassignmentsResponseData reassignments =
          wire.call(new ListPartitionReassignmentsRequestData().setTopics(null), 0);
      assertEquals(denied, reassignments.errorCode());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"\uFEFF\r\n", "hunter1\nhunter2\n"})
  void unusablePasswordFileRefusesTheStart(String content) throws IOException {
    Path file = Files.writeString(dir.resolve("unusable"), content);
    String message =
        assertThrows(StartRefused.class, () -> secured("refused", file, 100)).getMessage();
    assertTrue(message.contains(file.toString()) && !message.contains("hunter"), message);
  }

  private static void assertFails(Class<? extends Exception> expected, Future<?> result) {
    assertInstanceOf(expected, assertThrows(ExecutionException.class, result::get).getCause());
  }
}
