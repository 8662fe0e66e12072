package io.minikafka.frontend.jobs;

import static io.minikafka.frontend.jobs.SendTest.assertError;
import static io.minikafka.frontend.jobs.SendTest.header;
import static io.minikafka.security.TestAcls.PASSWORD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.caller.Caller;
import io.minikafka.net.BufferLeaks;
import io.minikafka.security.Security;
import io.minikafka.security.TestAcls;
import io.minikafka.security.quota.Quotas;
import io.minikafka.suite.Poll;
import java.net.Socket;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Logins, ACLs, quotas and the audit trail apply to a send. */
@ExtendWith(BufferLeaks.class)
class SendSecurityTest {
  private EmbeddedBroker broker;
  private JobServer server;
  private Security security;

  @BeforeEach
  void start(@TempDir Path directory) {
    broker =
        EmbeddedBroker.start(
            directory,
            "audit.enabled",
            "true",
            "security.enabled",
            "true",
            "security.super-users",
            "root");
    broker.createTopic("mails", 1);
    security = broker.controls().security();
    JobError.orThrow(security.users().create(Caller.BROKER, "shop", PASSWORD, false).join());
    TestAcls.set(security, "allow shop write topic mails");
    server = new JobServer(broker);
  }

  @AfterEach
  void stop() {
    server.close();
    broker.close();
  }

  private HttpResponse<String> send(String topic, String password) {
    return server.post(
        "/v1/topics/" + topic + "/records?key=k",
        "j".repeat(5000),
        JobServer.basic("shop", password));
  }

  /** A shutdown writes the summaries that are still open. */
  private String audited(String action) {
    broker.restart();
    return broker.auditEvents(action).toString();
  }

  @Test
  void everyRouteNeedsALogin() throws Exception {
    for (JobRoute route : JobRoute.values()) {
      var request = server.request(route.template().replaceAll("\\{\\w+}", "mails"));
      var response =
          server.send(request.method(route.method().name(), BodyPublishers.noBody())).join();
      assertError(401, "Authentication is required", response);
      assertEquals("Basic realm=\"minikafka\"", header(response, "www-authenticate"));
    }
    assertError(401, "invalid user name or password", send("mails", "another"));
    assertTrue(audited("auth.failure").contains("http"));
  }

  @Test
  void aChangedPasswordAndADeletedUserTakeEffect() {
    assertEquals(200, send("mails", PASSWORD).statusCode());

    JobError.orThrow(
        security.users().setPassword(Caller.BROKER, "shop", "the new password", false).join());
    assertEquals(401, send("mails", PASSWORD).statusCode());
    assertEquals(200, send("mails", "the new password").statusCode());

    JobError.orThrow(security.users().delete(Caller.BROKER, "shop", false).join());
    assertEquals(401, send("mails", "the new password").statusCode());
  }

  @Test
  void aUserWhoIsDeletedDuringTheUploadStoresNothing() throws Exception {
    try (Socket socket =
        server.open(
            "POST /v1/topics/mails/records HTTP/1.1\r\nHost: h\r\nContent-Length: 3\r\n%s\r\n\r\nj"
                .formatted(String.join(": ", JobServer.basic("shop", PASSWORD))))) {
      Poll.await(() -> broker.server().memory().usedBytes() > 0);
      JobError.orThrow(security.users().delete(Caller.BROKER, "shop", false).join());
      socket.getOutputStream().write("ob".getBytes(UTF_8));

      assertTrue(SendLimitsTest.response(socket).startsWith("HTTP/1.1 401"));
    }
  }

  @Test
  void aDenialIsAuditedAndHidesWhetherTheTopicExists() throws Exception {
    broker.createTopic("salaries", 1);

    assertError(403, "not authorized to WRITE topic 'salaries'", send("salaries", PASSWORD));
    assertError(403, "not authorized to WRITE topic 'missing'", send("missing", PASSWORD));
    assertTrue(audited("auth.denial").contains("salaries"));
  }

  @Test
  void aScheduleAlsoNeedsWriteOnItsTarget() {
    broker.createTopic("later", 1, "schedule.target.topic", "mails");

    TestAcls.set(security, "allow shop write topic later");
    assertError(403, "the target of schedule 'later'", send("later", PASSWORD));
    TestAcls.set(security, "allow shop write topic later", "allow shop write topic mails");
    assertEquals(200, send("later", PASSWORD).statusCode());
  }

  @Test
  void aSendBeyondTheQuotaIsToldHowLongToWait() {
    var change = new Quotas.Change(Optional.of("shop"), OptionalLong.of(1), OptionalLong.empty());
    JobError.orThrow(security.quotas().alter(Caller.BROKER, change, false).join());
    assertEquals(200, send("mails", PASSWORD).statusCode());

    var refused = send("mails", PASSWORD);
    assertError(429, "produce quota", refused);
    assertTrue(Integer.parseInt(header(refused, "retry-after")) > 1);
  }
}
