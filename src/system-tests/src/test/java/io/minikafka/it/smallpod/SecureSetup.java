package io.minikafka.it.smallpod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.minikafka.admin.v1.AuditEvent;
import io.minikafka.admin.v1.AuditServiceGrpc;
import io.minikafka.admin.v1.AuditServiceListRequest;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.security.TestAcls;
import io.minikafka.security.TestCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** TLS, authentication, group ACLs, single sign-on and the audit trail for {@link SmallPodIT}. */
final class SecureSetup implements AutoCloseable {
  static final String USER = "app";

  /** Only the group has permissions. Its deny keeps a check from ending at the first allow. */
  private static final String RESOURCES =
      """
      users: [{name: app, passwordFile: password, groups: [team]}]
      acls:
        - {principal: "Group:team", cluster: true, operations: [describe, describe-configs]}
        - {principal: "Group:team", topic: "*", operations: all}
        - {principal: "Group:team", group: "*", operations: all}
        - {principal: "Group:team", transactionalId: "*", operations: all}
        - {principal: "Group:team", topic: unused, operations: all, deny: true}
      """;

  private final Path dir;
  private final Path password;
  private final TestCertificate ca;
  private final TestCertificate served;
  private final LoopbackProvider provider;

  SecureSetup(Path dir) throws Exception {
    this.dir = dir;
    password = Files.writeString(dir.resolve("password"), TestAcls.PASSWORD);
    ca = TestCertificate.ca(dir, "ca", TestCertificate.EC);
    served = ca.issue("broker", 1);
    provider = new LoopbackProvider("ada", "team");
  }

  Path caFile() {
    return ca.cert();
  }

  List<String> flags() {
    return List.of(
        "-Dminikafka.tls.cert-file=" + served.cert(),
        "-Dminikafka.tls.key-file=" + served.key(),
        "-Dminikafka.security.enabled=true",
        "-Dminikafka.security.admin-password-file=" + password,
        "-Dminikafka.security.acl-mode=strict",
        "-Dminikafka.audit.enabled=true",
        "-Dminikafka.console.sso-issuer=" + provider.issuer(),
        "-Dminikafka.console.sso-client-id=" + LoopbackProvider.CLIENT_ID,
        "-Dminikafka.console.sso-client-secret-file=" + password);
  }

  void createUserAndAcls(Endpoints broker) throws IOException, InterruptedException {
    Launcher.Result result =
        Launcher.run(
            "apply",
            "-f",
            Files.writeString(dir.resolve("resources.yaml"), RESOURCES).toString(),
            "--admin=127.0.0.1:" + broker.httpPort(),
            "--ca-file=" + caFile(),
            "--user=admin",
            "--password-file=" + password);
    assertEquals(0, result.exitCode(), result::err);
  }

  static void assertAudited(Endpoints broker, List<String> topics) throws IOException {
    Set<String> events = auditEvents(broker);
    for (String topic : topics) {
      assertTrue(events.contains("topic.create app ok " + topic), events::toString);
    }
    assertTrue(events.contains("console.login sso:ada ok "), events::toString);
    assertTrue(events.contains("records.search sso:ada ok wide"), events::toString);
    assertTrue(events.contains("records.search app ok wide"), events::toString);
    // A stalled client reads no response, so it would not notice a denial.
    assertTrue(events.stream().noneMatch(event -> event.startsWith("auth.")), events::toString);
  }

  private static Set<String> auditEvents(Endpoints broker) throws IOException {
    Set<String> events = new HashSet<>();
    ManagedChannel channel = broker.grpc("admin");
    try {
      var audit = AuditServiceGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES);
      for (String action : List.of("topic", "console", "records", "auth")) {
        var request = AuditServiceListRequest.newBuilder().setAction(action);
        do {
          var page = audit.list(request.build());
          for (AuditEvent e : page.getEventsList()) {
            events.add(
                String.join(" ", e.getAction(), e.getUser(), e.getResult(), e.getResource()));
          }
          request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty());
      }
      return events;
    } finally {
      channel.shutdownNow();
    }
  }

  @Override
  public void close() {
    provider.close();
  }
}
