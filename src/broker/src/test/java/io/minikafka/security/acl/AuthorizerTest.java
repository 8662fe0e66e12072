package io.minikafka.security.acl;

import static io.minikafka.security.TestAcls.done;
import static io.minikafka.security.TestAcls.set;
import static io.minikafka.security.acl.Operation.READ;
import static io.minikafka.security.acl.ResourceType.GROUP;
import static io.minikafka.security.acl.ResourceType.TOPIC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.HandTimers;
import io.minikafka.LogLines;
import io.minikafka.caller.Caller;
import io.minikafka.directory.MetaStore;
import io.minikafka.partition.FakeStores;
import io.minikafka.result.Result;
import io.minikafka.security.Security;
import io.minikafka.security.TestAcls;
import io.minikafka.security.TestSecurity;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AuthorizerTest {
  private final HandTimers timers = new HandTimers();
  private final MetaStore meta = new FakeStores().meta();
  private final Security security = TestSecurity.of(true, meta, timers);
  private final Access alice = access("alice");

  private Access access(String user) {
    return security.access(new Caller(1, user, "", "fe80:0:0:0:0:0:0:1%2"));
  }

  @ParameterizedTest
  @CsvSource({
    "true, READ, allow alice read topic orders",
    "true, READ, allow * all topic *",
    "true, READ, allow alice read topic ord...",
    "true, READ, allow alice read topic orders FE80::1",
    "true, DESCRIBE, allow alice write topic orders",
    "true, DESCRIBE_CONFIGS, allow alice alter-configs topic orders",
    "true, DESCRIBE, allow alice read topic *;deny alice read topic orders",
    "true, READ, allow alice read topic *;deny alice all topic * 127.0.0.2",
    "false, READ, allow bob read topic orders",
    "false, READ, allow alice read group orders",
    "false, READ, allow alice read topic ord",
    "false, READ, allow alice read topic orders-...",
    "false, READ, allow alice read topic orders 127.0.0.2",
    "false, READ, allow alice write topic orders",
    "false, DESCRIBE, allow alice create topic orders",
    "false, READ, allow alice read topic orders;deny * all topic o...",
    "false, READ, allow * all topic *;deny alice read topic orders"
  })
  void followsKafkasModel(boolean allowed, Operation operation, String acls) {
    set(security, acls.split(";"));
    assertEquals(allowed, alice.allows(operation, TOPIC, "orders"));
  }

  @ParameterizedTest
  @CsvSource({
    "true, allow alice write topic a...;deny alice write topic a",
    "true, allow alice write topic *;deny alice write topic a...",
    "false, allow alice write topic ab...;deny alice write topic a...",
    "false, allow alice write topic a;deny * all topic *",
    "false, allow alice read topic a"
  })
  void producerIdNeedsSomeWritableTopic(boolean allowed, String acls) {
    set(security, acls.split(";"));
    assertEquals(allowed, alice.checkIdempotentWrite().isEmpty());
  }

  @Test
  void aclsApplyToNeitherSuperusersNorAnonymousCallers() {
    set(security, "allow * all topic *", "deny admin all topic *");
    assertTrue(access("admin").seesTopic("t"));
    assertFalse(access(Caller.ANONYMOUS).seesTopic("t"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "deny  read topic t",
        "deny a\nb read topic t",
        "deny a any topic t",
        "deny a read queue t",
        "deny a read topic ",
        "deny a read topic t*",
        "deny a read group *...",
        "deny a alter cluster prod",
        "deny a read topic t localhost",
        "deny a read topic t 127.1"
      })
  void rejectsAclsThatCouldNeverMatch(String acl) {
    assertInstanceOf(Result.Refused.class, TestAcls.parse(acl));
  }

  @Test
  void changeBeyondTheLimitLeavesTheStoredAclsIntact() {
    set(security, "deny a read group g... ::1");
    Authorizer authorizer = done(security.authorizer());
    List<Acl> before = authorizer.list();
    List<Acl> many =
        IntStream.range(0, Authorizer.MAX_ACLS)
            .mapToObj(i -> new Acl("a", "*", READ, TOPIC, "t" + i, false, false))
            .toList();
    assertInstanceOf(Result.Refused.class, authorizer.create(Caller.BROKER, many, false).join());
    assertEquals(before, done(TestSecurity.of(true, meta, timers).authorizer()).list());
  }

  @Test
  void logsChangesAndLimitsDenialsPerPrincipal() {
    try (var log = new LogLines(AuditLog.class.getName())) {
      set(security, "allow a read topic t");
      for (int i = 0; i < 100; i++) {
        assertTrue(alice.denies(READ, GROUP, "g\n" + i));
      }
      assertTrue(access("bob").denies(READ, GROUP, "g"));
      timers.advanceMs(10_000);
      assertTrue(alice.denies(READ, GROUP, "g"));
      List<String> lines = log.lines();
      assertEquals(9, lines.size(), lines::toString);
      assertEquals(
          "ACL created by 'broker' at : allow 'User:a' from * to READ topic 't'", lines.getFirst());
      assertFalse(lines.get(1).contains("\n"));
      assertTrue(lines.get(6).startsWith("Denied 'bob'"));
      assertEquals("Denials not logged in the last 10 s: 95", lines.get(7));
    }
  }
}
