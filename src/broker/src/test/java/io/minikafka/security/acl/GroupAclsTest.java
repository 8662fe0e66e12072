package io.minikafka.security.acl;

import static io.minikafka.security.TestAcls.done;
import static io.minikafka.security.TestAcls.set;
import static io.minikafka.security.acl.Operation.READ;
import static io.minikafka.security.acl.ResourceType.TOPIC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.HandTimers;
import io.minikafka.caller.Caller;
import io.minikafka.caller.UserGroups;
import io.minikafka.directory.MetaStore;
import io.minikafka.partition.FakeStores;
import io.minikafka.result.Result;
import io.minikafka.security.Security;
import io.minikafka.security.TestAcls;
import io.minikafka.security.TestSecurity;
import io.minikafka.security.login.Users;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The local user ann is in the groups a and b. A caller is "NAME" or "NAME/TOKEN'S GROUPS". */
class GroupAclsTest {
  private final MetaStore meta = new FakeStores().meta();
  private Security security;

  @BeforeEach
  void start() throws IOException {
    meta.raiseToLatestFormat();
    restart();
    done(users().create(Caller.BROKER, "ann", "password", Set.of("a", "b"), false).join());
  }

  private void restart() {
    security = TestSecurity.of(true, meta, new HandTimers());
  }

  private Users users() {
    return security.users();
  }

  private static Caller caller(String text) {
    String[] parts = text.split("/", -1);
    if (parts.length == 1) {
      return new Caller(1, text, "", "127.0.0.1");
    }
    UserGroups groups =
        parts[1].equals("?")
            ? UserGroups.UNKNOWN
            : UserGroups.ofToken(List.of(parts[1].split(" ")));
    return new Caller(1, parts[0], "", "127.0.0.1", groups);
  }

  private boolean reads(String who) {
    return security.access(caller(who)).allows(READ, TOPIC, "pay");
  }

  private Explanation explain(String who, String request) {
    Caller caller = caller(who);
    Acl acl = done(TestAcls.parse("allow " + caller.principal() + " " + request));
    return done(Explanation.of(security, acl, caller.groups()));
  }

  @ParameterizedTest
  @CsvSource({
    "ann, true, allow Group:a read topic pay",
    "ann, true, allow Group:b all topic p...",
    "ann, false, allow Group:c read topic pay",
    "ann, false, allow Group:A read topic pay",
    "ann, false, allow Group:a read topic pay 127.0.0.2",
    "ann, false, allow Group:a read topic pay;deny Group:b read topic *",
    "ann, false, allow ann read topic pay;deny Group:b read topic pa...",
    "ann, false, allow Group:a read topic pay;deny ann read topic pay",
    "bob, true, allow * read topic pay;deny Group:a read topic pay",
    "bob/a c, true, allow Group:c read topic *",
    "bob/a c, false, allow Group:c read topic *;deny Group:a read topic pay",
    "bob/c, true, allow Group:c read topic *;deny Group:a read topic pay",
    "ann/c, false, allow Group:a read topic pay",
    "ann/c, false, allow ann read topic pay;deny Group:a read topic pay",
    "bob/?, false, allow Group:a read topic pay",
    "bob/?, false, allow bob read topic pay;deny Group:z read topic p...",
    "bob/?, true, allow bob read topic pay;deny Group:z write topic pay",
    "bob/?, true, allow * read topic pay;deny Group:z read topic other",
    "a, false, allow Group:a read topic pay",
    "bob/ann, false, allow ann read topic pay",
    "bob/admin, false, allow bob read topic other",
    "bob/*, false, allow Group:a read topic pay"
  })
  void decidesAndExplainsAlike(String who, boolean allowed, String acls) {
    set(security, acls.split(";"));
    restart();
    assertEquals(allowed, reads(who));
    assertEquals(allowed, explain(who, "read topic pay 127.0.0.1").allowed());
  }

  @Test
  void aUserWhoIsNamedLikeAGroupIsNotThatGroup() {
    set(security, "allow Group:a read topic pay");
    assertFalse(reads("Group:a/c"));
    set(security, "allow User:Group:a read topic pay");
    restart();
    assertTrue(reads("Group:a/c"));
    assertFalse(reads("ann"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"Group:", "Group:*", "Group:a\0b", "User:\0a"})
  void rejectsPrincipalsThatCouldNeverMatch(String principal) {
    assertInstanceOf(Result.Refused.class, TestAcls.parse("deny " + principal + " read topic t"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " a", "a,b", "*", "Group:a", "a\nb"})
  void rejectsGroupsThatWouldEscapeADeny(String group) {
    assertInstanceOf(
        Result.Refused.class, users().setGroups(Caller.BROKER, "ann", Set.of(group), false).join());
    assertEquals(Set.of("a", "b"), users().groups("ann"));
  }

  @Test
  void theIndexFindsExactlyTheAclsThatAScanFinds() {
    var random = new Random(1);
    var who = new Requester("ann", "", UserGroups.LOCAL, Set.of("a", "b"));
    for (int round = 0; round < 200; round++) {
      List<Acl> acls = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        boolean any = random.nextInt(10) == 0;
        acls.add(
            new Acl(
                true,
                word(random, 1),
                "*",
                READ,
                TOPIC,
                any ? "*" : word(random, 4),
                !any && random.nextInt(4) > 0,
                random.nextBoolean()));
      }
      var indexed = new AclSet(acls);
      for (int i = 0; i < 20; i++) {
        String name = word(random, 5);
        assertEquals(
            acls.stream()
                .filter(acl -> acl.matches(name) && who.isNamedBy(acl))
                .collect(Collectors.toSet()),
            Set.copyOf(indexed.applying(who, READ, TOPIC, name)));
      }
    }
  }

  private static String word(Random random, int maxChars) {
    return random
        .ints(1 + random.nextInt(maxChars), 'a', 'd')
        .mapToObj(Character::toString)
        .collect(Collectors.joining());
  }

  @Test
  void aProducerIdFollowsGroups() {
    set(security, "allow Group:a write topic p...", "deny Group:c write topic *");
    assertEquals(
        List.of(true, true, false, false),
        Stream.of("ann", "bob/a", "bob/a c", "bob/?")
            .map(who -> security.access(caller(who)).checkIdempotentWrite().isEmpty())
            .toList());
  }

  @Test
  void aChangeOfGroupsAppliesBeforeItCompletes() {
    set(security, "allow Group:a read topic pay");
    Access ann = security.access(caller("ann"));
    List<Boolean> seenByStream = new ArrayList<>();
    ann.whenChanged(() -> seenByStream.add(ann.allows(READ, TOPIC, "pay")));
    done(users().setGroups(Caller.BROKER, "ann", Set.of(), true).join());
    assertEquals(List.of(), seenByStream);
    done(users().setGroups(Caller.BROKER, "ann", Set.of("b"), false).join());
    assertEquals(List.of(false), seenByStream);
  }

  @Test
  void groupsOutlastAPasswordButNotTheUser() {
    done(users().setPassword(Caller.BROKER, "ann", "another", false).join());
    restart();
    assertEquals(Set.of("a", "b"), users().groups("ann"));
    done(users().delete(Caller.BROKER, "ann", false).join());
    done(users().create(Caller.BROKER, "ann", "password", false).join());
    assertEquals(Set.of(), users().groups("ann"));
  }

  @Test
  void aCopyNamesTheGroupsThatItAddsAsReaders() {
    TopicOrigin pay = TopicOrigin.implied(new UUID(0, 1), "pay");
    set(
        security,
        "allow Group:a read topic pay",
        "allow Group:a read topic copy",
        "allow Group:c read topic copy",
        "allow ann read topic copy");
    assertEquals(
        List.of("Group:c"),
        done(security.authorizer()).additionalReaders(pay, pay.restoredAs("copy", true)));
  }

  @Test
  void anExplanationNamesTheDecidingAclAndWhatIsNotObvious() {
    set(
        security,
        "allow ann all topic pay",
        "deny Group:b all topic p...",
        "allow Group:a create cluster kafka-cluster",
        "allow Group:a read topic local 127.0.0.1");
    Explanation denied = explain("ann", "read topic pay");
    assertEquals("Group:b", denied.acl().orElseThrow().principal());
    assertEquals(List.of("User:ann"), denied.others().stream().map(Acl::principal).toList());
    assertEquals(List.of(), denied.notes());
    assertEquals(List.of(Access.UNKNOWN_GROUPS), explain("bob/?", "read topic pay").notes());
    assertTrue(explain("ann", "read topic local").notes().toString().contains("one address"));
    assertTrue(explain("Group:a", "read topic local 127.0.0.1").allowed());
    assertTrue(explain("admin", "read topic pay").allowed());
    assertFalse(explain("Group:admin", "read topic pay").allowed());

    assertTrue(
        security.access(caller("ann")).checkTopicOrCluster(Operation.CREATE, "pay").isEmpty());
    assertEquals(
        ResourceType.CLUSTER, explain("ann", "create topic pay").acl().orElseThrow().type());
  }

  @Test
  void aDenialReportsThatTheGroupsAreUnknown() {
    set(security, "allow Group:a read topic pay");
    String error =
        security.access(caller("bob/?")).check(READ, TOPIC, "pay").orElseThrow().message();
    assertTrue(error.contains("groups are unknown"), error);
  }
}
