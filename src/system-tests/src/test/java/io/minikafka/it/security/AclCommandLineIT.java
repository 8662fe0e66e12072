package io.minikafka.it.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.admin.v1.GroupServiceGrpc;
import io.minikafka.admin.v1.GroupServiceListRequest;
import io.minikafka.admin.v1.LogServiceGrpc;
import io.minikafka.admin.v1.LogServiceTailRequest;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.SecuredBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** ACLs as an operator and the users of the command line see them. */
@Timeout(120)
public class AclCommandLineIT {
  @TempDir static Path dir;
  private static SecuredBroker broker;
  private static String produce;

  @BeforeAll
  static void start() throws Exception {
    broker = new SecuredBroker(dir);
    produce = "produce --file " + Files.writeString(dir.resolve("records"), "hello\n") + " ";
    for (String topic : List.of("orders", "hidden")) {
      ok("admin", "topic create " + topic);
      ok("admin", produce + topic);
    }
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static String ok(String user, String line) throws Exception {
    Launcher.Result result = broker.run(user, line);
    assertEquals(0, result.exitCode(), result::err);
    return result.out();
  }

  private static void fails(String user, String line, String message) throws Exception {
    Launcher.Result result = broker.run(user, line);
    assertEquals(1, result.exitCode(), result::err);
    assertTrue(result.err().contains(message), result::err);
  }

  @Test
  void shortcutsGrantWhatProducersAndConsumersNeed() throws Exception {
    broker.createUser("alice");
    String consume = "consume orders --max 1";
    ok("admin", "acl create alice --producer --topic orders --dry-run");
    fails("alice", produce + "orders", "not authorized to access topic 'orders'");
    fails("alice", consume + " --group billing", "not authorized to");
    assertTrue(
        ok("admin", "acl create alice --producer --topic orders").startsWith("created 2 ACLs"));
    ok("alice", produce + "orders");
    fails("alice", consume, "not authorized to READ topic 'orders'");
    fails("alice", consume + " --group billing", "not authorized to DESCRIBE group 'billing'");
    ok("admin", "acl create alice --consumer --topic ord --group bill --prefixed");
    ok("admin", "acl delete alice --producer --topic orders --yes");
    assertEquals("hello\n", ok("alice", consume + " --group billing"));
    fails("alice", produce + "orders", "not authorized to WRITE any topic");
    ok("admin", "acl create alice --operation write --topic other");
    fails("alice", produce + "orders", "not authorized to WRITE topic 'orders'");
    assertEquals(3, ok("admin", "acl list alice --output json").lines().count());
    ok("admin", "acl delete alice --all --yes");
    fails("admin", "acl delete alice --all", "no ACL matches");
    fails("admin", "acl create alice --operation raed --topic t", "'raed', must be one of");
    assertTrue(broker.process.output().contains("ACL deleted by 'admin' at 127.0.0.1"));
    assertTrue(
        broker.process.output().contains("Denied 'alice' at 127.0.0.1: DESCRIBE topic 'orders'"));
  }

  @Test
  void outputOmitsWhatTheCallerMayNotSee() throws Exception {
    broker.createUser("bob");
    for (String group : List.of("hidden", "shared")) {
      ok("admin", "group reset " + group + " --topic orders --topic hidden --to-earliest --yes");
    }
    ok("admin", "acl create bob --consumer --topic orders --group shared");
    for (String line : List.of("topic list", "group list", "group describe shared", "lag")) {
      assertTrue(ok("admin", line).contains("hidden"), line);
      String out = ok("bob", line);
      assertTrue(!out.isEmpty() && !out.contains("hidden"), out);
    }
    assertFalse(ok("bob", "topic describe orders").contains("retention.ms"));
    for (String name : List.of("hidden", "absent")) {
      fails("bob", "topic describe " + name, "not authorized to DESCRIBE topic");
      fails("bob", "group describe " + name, "not authorized to DESCRIBE group");
    }
    fails("bob", "group reset shared --to-latest --yes", "READ a topic of this request");
    ok("bob", "group reset shared --topic orders --to-latest --yes");
    var page =
        GroupServiceGrpc.newBlockingStub(broker.as("bob"))
            .list(GroupServiceListRequest.newBuilder().setPageSize(1).build());
    assertEquals("shared", page.getGroups(0).getName());
    assertEquals("", page.getNextPageToken());
  }

  @Test
  void revocationEndsAnIdleStream() throws Exception {
    broker.createUser("carol");
    ok("admin", "acl create carol --consumer --topic hidden");
    var tail =
        LogServiceGrpc.newBlockingStub(broker.as("carol"))
            .tail(
                LogServiceTailRequest.newBuilder()
                    .setTopic("hidden")
                    .setFromOffset(0)
                    .setFollow(true)
                    .build());
    assertTrue(tail.next().hasRecord());
    ok("admin", "acl create carol --yes --deny --operation read --topic *");
    assertEquals(
        Status.Code.PERMISSION_DENIED,
        assertThrows(StatusRuntimeException.class, tail::next).getStatus().getCode());
  }
}
