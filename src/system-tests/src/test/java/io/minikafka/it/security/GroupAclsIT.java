package io.minikafka.it.security;

import static io.minikafka.it.security.TopicCalls.FORM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.admin.v1.AclServiceGrpc;
import io.minikafka.admin.v1.AclServiceListRequest;
import io.minikafka.admin.v1.LogServiceGrpc;
import io.minikafka.admin.v1.LogServiceTailRequest;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.SecuredBroker;
import io.minikafka.security.TestIssuer;
import io.minikafka.suite.Poll;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** ACLs for groups on every interface of a broker process, with passwords and tokens. */
@Timeout(300)
class GroupAclsIT {
  @TempDir static Path dir;
  private static TestIssuer issuer;
  private static BrokerProcess broker;
  private static GroupAclTable table;

  @BeforeAll
  static void start() throws Exception {
    issuer = new TestIssuer();
    List<String> flags = new ArrayList<>(GroupAclTable.flags(dir, issuer));
    flags.add("-Dminikafka.security.super-users=Group:admin");
    broker = BrokerProcess.start(dir.resolve("data"), flags.toArray(String[]::new));
    table = new GroupAclTable(dir, issuer, broker.port(), broker.httpPort());
    table.createResources();
  }

  @AfterAll
  static void stop() {
    broker.close();
    issuer.close();
  }

  private static TopicCalls connect(String user, String claims) throws Exception {
    return new TopicCalls(dir, broker.port(), broker.httpPort(), user, table.token(user, claims));
  }

  @Test
  @Scaled
  void everyInterfaceAgreesWithTheTable() throws Exception {
    table.check(Scale.of(row -> row.contains("…") || row.contains("overage"), _ -> true));
  }

  @Test
  void newGroupsApplyToOpenConnectionsSessionsAndStreams() throws Exception {
    table.admin(
        "user create dan --member-of payments --new-password-file " + dir.resolve("password"));
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", broker.httpPort()).usePlaintext().build();
    try (TopicCalls dan = connect("dan", "password")) {
      assertEquals(Set.of(true), Set.copyOf(dan.attempt("read", "pay-salary").values()));
      var tail =
          LogServiceGrpc.newBlockingStub(SecuredBroker.as("dan", channel))
              .withDeadlineAfter(60, TimeUnit.SECONDS)
              .tail(
                  LogServiceTailRequest.newBuilder()
                      .setTopic("pay-salary")
                      .setFromOffset(0)
                      .setFollow(true)
                      .build());
      assertTrue(tail.next().hasRecord());

      table.admin("user set-groups dan --member-of payments,temps --yes");

      var ended = assertThrows(StatusRuntimeException.class, () -> tail.forEachRemaining(_ -> {}));
      assertEquals(Status.Code.PERMISSION_DENIED, ended.getStatus().getCode());
      assertEquals(Set.of(false), Set.copyOf(dan.attempt("read", "pay-salary").values()));
      assertEquals(Set.of(true), Set.copyOf(dan.attempt("read", "pay-in").values()));
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void theWarningAboutAGroupAsSuperuserFollowsTheReadyLine() throws Exception {
    Poll.await(() -> broker.output().contains("super-users names only users"));
    String log = broker.output();
    assertTrue(log.indexOf(" serves: ") < log.indexOf("super-users names only users"), log);
  }

  @Test
  void anEmptyRequestListsTheAclsOfGroups() {
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", broker.httpPort()).usePlaintext().build();
    try {
      var acls = AclServiceGrpc.newBlockingStub(SecuredBroker.as("admin", channel));
      var listed = acls.list(AclServiceListRequest.getDefaultInstance()).getAclsList();
      assertTrue(
          listed.stream().anyMatch(acl -> acl.getPrincipal().startsWith("Group:")),
          listed::toString);
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void reauthenticationReplacesTheGroups() throws Exception {
    try (TopicCalls cara = connect("cara", "groups=payments")) {
      assertTrue(cara.attempt("describe", "pay-in").get("kafka"));
      cara.authenticateKafka(table.token("cara", "groups=other"));
      assertFalse(cara.attempt("describe", "pay-in").get("kafka"));
    }
  }

  @Test
  void theConsoleManagesGroups() throws Exception {
    try (TopicCalls admin = connect("admin", "password")) {
      assertTrue(admin.http("/ui/users/create", FORM, "name=eve&password=p&repeated=p&groups=x"));
      assertTrue(admin.http("/ui/acls", "", ""));
      assertTrue(admin.http("/ui/users/groups?user=eve", "", ""));
      assertTrue(admin.http("/ui/users/groups?user=eve", FORM, "groups=x,+ops"));
      assertTrue(
          admin.http(
              "/ui/acls/allow", FORM, "principal=group:+ops&role=producer&topics=logs&host=*"));
    }
    assertTrue(table.admin("acl list").contains("Group:ops"));
    assertTrue(table.admin("user list --output json").contains("\"groups\":[\"ops\",\"x\"]"));
    assertTrue(
        table
            .admin("acl explain eve --operation write --topic logs --output json")
            .contains("\"acl\":{\"principal\":\"Group:ops\""));
  }
}
