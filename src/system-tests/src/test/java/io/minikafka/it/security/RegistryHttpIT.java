package io.minikafka.it.security;

import static io.minikafka.it.fixture.RegistryHttp.schema;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.minikafka.broker.schema.FakeRegistry;
import io.minikafka.it.cluster.Node;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.RegistryHttp;
import io.minikafka.it.fixture.SecuredBroker;
import io.minikafka.it.fixture.Strace;
import io.minikafka.registry.BuiltInRegistry;
import io.minikafka.registry.rest.RestPaths;
import io.minikafka.security.TestAcls;
import io.minikafka.security.TestCertificate;
import io.minikafka.security.TestIssuer;
import io.minikafka.security.TestKey;
import io.minikafka.suite.Slow;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the HTTP port adds to the registry's routes. */
@Timeout(120)
class RegistryHttpIT {
  @TempDir static Path dir;
  private static SecuredBroker broker;

  @BeforeAll
  static void start() throws Exception {
    broker = new SecuredBroker(dir);
  }

  @AfterAll
  static void stop() throws IOException {
    String output = broker.process.output();
    broker.close();
    assertFalse(output.contains("ERROR"), output);
  }

  private static RegistryHttp at(BrokerProcess process) {
    return RegistryHttp.at("127.0.0.1:" + process.httpPort());
  }

  private static RegistryHttp as(String user) {
    return at(broker.process)
        .with(
            "Authorization",
            "Basic "
                + Base64.getEncoder()
                    .encodeToString((user + ":" + TestAcls.PASSWORD).getBytes(UTF_8)));
  }

  @Test
  void usersAndAclsApply() throws Exception {
    broker.createUser("app");
    assertEquals(0, broker.run("admin", "acl create app --producer --topic orders").exitCode());
    JsonNode hidden = as("admin").register("salaries-value", "\"int\"").ok().get("id");

    assertEquals(401, at(broker.process).register("orders-value", "\"long\"").errorCode());
    assertEquals(401, as("nobody").get("/subjects").errorCode());
    JsonNode own = as("app").register("orders-value", "\"long\"").ok().get("id");
    assertEquals("\"long\"", as("app").get("/schemas/ids/" + own).ok().get("schema").asText());
    assertEquals("[\"orders-value\"]", as("app").get("/subjects").ok().toString());
    assertEquals(40403, as("app").get("/schemas/ids/" + hidden).errorCode());
    assertEquals(40301, as("app").register("salaries-value", "\"int\"").errorCode());
    assertEquals(40301, as("app").send("DELETE", "/subjects/orders-value", "").errorCode());
    assertEquals(
        40301,
        as("app").send("PUT", "/config/orders-value", "{\"compatibility\":\"NONE\"}").errorCode());
  }

  @Test
  void headAndTheDefaultContextAreServed() throws Exception {
    assertEquals(200, as("admin").send("HEAD", "/subjects", "").status());
    assertEquals(401, as("nobody").send("HEAD", "/subjects", "").status());
    assertEquals(as("admin").get("/config").ok(), as("admin").get("/contexts/./config").ok());
  }

  @Test
  void notEvenASuperuserChangesTheLog() throws Exception {
    as("admin").register("kept", "\"int\"").ok();
    for (String command :
        List.of(
            "topic delete %s --yes",
            "topic alter %s --config retention.ms=1ms", "log append %s 0 --key k --value v")) {
      Launcher.Result result = broker.run("admin", command.replace("%s", BuiltInRegistry.TOPIC));
      assertTrue(result.exitCode() != 0 && result.err().contains("internal"), result::toString);
    }
    assertEquals(0, broker.run("admin", "log verify " + BuiltInRegistry.TOPIC).exitCode());
  }

  @Test
  void refusesWebPagesOtherTypesAndLargeBodies() throws Exception {
    RegistryHttp admin = as("admin");
    assertEquals(403, admin.with("Origin", admin.url()).register("no", "\"int\"").status());
    assertEquals(
        415, admin.with("Content-Type", "text/plain").register("no", "\"int\"").errorCode());
    assertEquals(413, admin.register("no", " ".repeat(9 << 20)).errorCode());
    assertEquals(40401, admin.get("/subjects/no/versions").errorCode());
    assertEquals(RestPaths.CONTENT_TYPE, admin.get("/config").contentType());
    assertEquals(
        "application/json", admin.with("Accept", "application/json").get("/config").contentType());
  }

  @ParameterizedTest
  @EnumSource
  void longListingsArriveWholeAndFreeTheirStreamSlots(HttpClient.Version version) throws Exception {
    try (var client = HttpClient.newBuilder().version(version).build()) {
      var admin = new RegistryHttp(client, as("admin").url(), as("admin").headers());
      for (int i = 0; i < 5; i++) {
        admin.register("long%2F" + i, schema("Long", 20_000)).ok();
      }
      for (int i = 0; i < 10; i++) {
        assertEquals(5, admin.get("/schemas?subjectPrefix=long/").ok().size());
      }
    }
  }

  @Test
  @Slow
  void aTokenWorksOverTls(@TempDir Path own) throws Exception {
    TestCertificate ca = TestCertificate.ca(own, "ca", TestCertificate.EC);
    TestCertificate server = ca.issue("localhost", 1);
    try (var issuer = new TestIssuer();
        var client = HttpClient.newBuilder().sslContext(server.context(ca)).build();
        var secured =
            BrokerProcess.launch(
                own.resolve("data"),
                "-Dminikafka.tls.cert-file=" + server.cert(),
                "-Dminikafka.tls.key-file=" + server.key(),
                "-Dminikafka.security.enabled=true",
                "-Dminikafka.security.super-users=ops",
                "-Dminikafka.security.oauth-jwks-url=" + issuer.url("/jwks"),
                "-Dminikafka.security.oauth-issuer=" + TestKey.ISSUER,
                "-Dminikafka.security.oauth-audience=" + TestKey.AUDIENCE)) {
      Node.await("the start", () -> secured.output().contains(" serves: "));
      var http = new RegistryHttp(client, "https://127.0.0.1:" + secured.httpPort(), List.of());
      assertEquals(
          200,
          http.with("Authorization", "Bearer " + issuer.token("ops"))
              .register("a", "\"int\"")
              .status());
      assertEquals(
          403,
          http.with("Authorization", "Bearer " + issuer.token("alice"))
              .register("a", "\"int\"")
              .status());
      assertEquals(401, http.with("Authorization", "Bearer x").get("/subjects").status());
    }
  }

  @Test
  @Slow
  void aSlowDiskDoesNotCountTowardTheRequestTimeout(@TempDir Path own) throws Exception {
    try (var slow =
        BrokerProcess.start(own.resolve("data"), "-Dminikafka.http.request-timeout-ms=5s")) {
      at(slow).register("first", "\"int\"").ok();
      Process strace =
          Strace.injectIntoFsyncs(slow.pid(), "delay_enter=7s:when=1", own.resolve("strace"));
      try {
        assertEquals(2, at(slow).register("second", "\"long\"").ok().get("id").asInt());
      } finally {
        strace.destroy();
      }
    }
  }

  @Test
  @Slow
  void anOutsideRegistryTurnsItOff(@TempDir Path own) throws Exception {
    try (var outside = new FakeRegistry();
        var other = BrokerProcess.start(own, "-Dminikafka.schema-registry.url=" + outside.url())) {
      RegistryHttp.Reply reply = at(other).register("a", "\"int\"");
      assertEquals(501, reply.errorCode());
      assertEquals(BuiltInRegistry.OFF, reply.json().get("message").asText());
    }
  }
}
