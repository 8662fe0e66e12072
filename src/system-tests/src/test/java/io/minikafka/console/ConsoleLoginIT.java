package io.minikafka.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Sets;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.suite.Slow;
import java.io.IOException;
import java.net.CookieManager;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Logins, denials and the security views, in a browser. */
@Timeout(180)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleLoginIT {
  private static final String PASSWORD = "pass word&+ü";
  private static final Pattern DIALOG =
      Pattern.compile("hx-get=\"/ui/([^?\"]*)[^\"]*\" hx-target=\"#dialog");

  @TempDir static Path dir;
  private static BrokerProcess broker;
  private static Browser browser;

  /** An administrator who works beside the browser's user. */
  private static Visitor admin;

  @BeforeAll
  static void start() throws Exception {
    Path password = Files.writeString(dir.resolve("password"), PASSWORD);
    broker =
        BrokerProcess.start(
            dir.resolve("data"),
            "-Dminikafka.security.enabled=true",
            "-Dminikafka.security.admin-password-file=" + password);
    admin = visitor("admin");
    // Early, so that it has a history by the time a test needs one.
    admin.change("/ui/topics/~create", "name", "hidden", "partitions", "1");
    admin.change("/ui/topics/hidden/records/produce", "value", "x");
    admin.reviewAndChange("/ui/groups/reset?group=g", "to", "latest", "topic", "hidden");
    browser = new Browser(dir, broker.httpPort());
  }

  @AfterAll
  static void stop() {
    admin.close();
    broker.close();
    if (browser != null) {
      browser.close();
    }
  }

  @AfterEach
  void forgetTheSession() {
    browser.assertNoErrors();
    browser.deleteCookies();
  }

  private static Visitor visitor(String user) {
    var visitor =
        new Visitor(
            HttpClient.newBuilder().cookieHandler(new CookieManager()),
            "http://127.0.0.1:" + broker.httpPort());
    assertEquals(303, visitor.post("/ui/login", "user", user, "password", PASSWORD).statusCode());
    return visitor;
  }

  private static void logIn(String user, String path) {
    browser
        .open(path)
        .fill("user", user)
        .fill("password", PASSWORD)
        .press("Log in")
        .sees("Log out");
  }

  private static void createUser(String name) {
    admin.change("/ui/users/create", "name", name, "password", PASSWORD, "repeated", PASSWORD);
  }

  @Test
  void aLoginLeadsToTheWantedPageAndALogoutEndsIt() {
    browser
        .open("/ui/topics?sort=-size")
        .fill("user", "admin")
        .fill("password", "wrong")
        .press("Log in");
    browser
        .sees("invalid user name or password")
        .fill("password", PASSWORD)
        .press("Log in")
        .sees("Create topic");
    assertEquals("/ui/topics?sort=-size", browser.location());
    assertEquals("", browser.script("return document.cookie"));

    browser.press("Log out").seesIn("h1", "Log in").open("/ui/users").seesIn("h1", "Log in");
  }

  @Test
  void aResendNeedsReadAndWriteAndCountsAgainstTheQuota() throws IOException {
    createUser("ada");
    for (String operation : List.of("READ", "WRITE")) {
      admin.change("/ui/topics/~create", "name", operation, "partitions", "1");
      admin.change(records(operation, "/produce"), "value", "content".repeat(1_000));
      admin.change(
          "/ui/acls/create",
          "principal ada host * type TOPIC name %1$s operation %1$s"
              .formatted(operation)
              .split(" ", -1));
    }
    admin.change("/ui/quotas/set", "user", "ada", "produce", "10");

    try (Visitor ada = visitor("ada")) {
      assertTrue(ada.post(records("READ", "")).body().contains("content"));
      assertEquals(403, ada.post(records("WRITE", "")).statusCode());
      for (String view : List.of("/detail", "/download", "/bytes")) {
        assertEquals(403, ada.get(records("WRITE", view) + "&offset=0").statusCode(), view);
      }
      assertTrue(resend(ada, "WRITE", "WRITE").contains("not authorized to READ"));
      assertTrue(resend(ada, "READ", "READ").contains("not authorized to WRITE"));
      assertEquals("", resend(ada, "READ", "WRITE"));
      assertTrue(resend(ada, "READ", "WRITE").contains("quota is exceeded"));
    }
    assertTrue(
        broker
            .output()
            .contains("offset 0 of partition 0 of topic 'READ' resent to topic 'WRITE', by ada"));
  }

  private static String records(String topic, String view) {
    return "/ui/topics/" + topic + "/records" + view + "?partition=0";
  }

  /** Returns the page with the error; empty on success. */
  private static String resend(Visitor visitor, String from, String to) {
    return visitor.post(records(from, "/resend") + "&offset=0", "to-topic", to).body();
  }

  @Test
  void aUserSeesAndChangesOnlyWhatTheAclsAllow() throws IOException {
    createUser("alice");
    admin.change("/ui/topics/~create", "name", "team-a", "partitions", "1");
    admin.change("/ui/topics/~create", "name", "secret", "partitions", "1");
    admin.change(
        "/ui/acls/create",
        "principal",
        "alice",
        "operation",
        "READ",
        "type",
        "TOPIC",
        "name",
        "team-",
        "prefixed",
        "on",
        "host",
        "127.0.0.1");

    logIn("alice", "/ui/");
    browser.sees("team-a", "need DESCRIBE on the cluster");
    assertFalse(browser.text("main").contains("secret"));
    assertTrue(
        browser.text("aside nav").matches("(?i)Overview Topics .*Transactions Operations Verify"),
        browser.text("aside nav"));
    browser
        .open("/ui/topics/secret")
        .sees("Not allowed", "not authorized to DESCRIBE topic 'secret'");
    browser.open("/ui/users").sees("not authorized to DESCRIBE the cluster");
    try (Visitor alice = visitor("alice")) {
      assertEquals(403, alice.post("/ui/topics/team-a/delete").statusCode());
      assertEquals(403, alice.post("/ui/backup").statusCode());
    }
    assertEquals(200, admin.get("/ui/topics/team-a").statusCode());
    assertTrue(broker.output().contains("Denied 'alice' at 127.0.0.1: DELETE"), broker.output());
  }

  @Test
  void eachActionAppearsWithTheAclThatAllowsIt() {
    createUser("erin");
    admin.change("/ui/topics/~create", "name", "unused", "partitions", "1");
    allow("erin", "DESCRIBE TOPIC unused");
    for (String acl : List.of("DESCRIBE TOPIC hidden", "DESCRIBE GROUP g", "DESCRIBE CLUSTER *")) {
      allow("erin", acl);
    }
    try (Visitor erin = visitor("erin")) {
      Set<String> before = actions(erin);
      assertEquals(Set.of(), before);
      for (String step :
          List.of(
              "CREATE TOPIC new: topics/~create",
              "ALTER TOPIC hidden: topics/hidden/add-partitions",
              "DELETE CLUSTER *: topics/hidden/delete, topics/unused/delete",
              "DELETE TOPIC hidden: topics/hidden/delete-records",
              "ALTER_CONFIGS TOPIC hidden: topics/hidden/configure",
              "DELETE TOPIC unused: ",
              "ALTER_CONFIGS TOPIC unused: topics/unused/configure, topics/unused/jobs/convert",
              "READ GROUP g: ",
              "READ TOPIC hidden: groups/reset, groups/undo",
              "DELETE GROUP g: groups/delete",
              "ALTER_CONFIGS GROUP g: groups/configure",
              "DESCRIBE_CONFIGS CLUSTER *: ")) {
        allow("erin", step.substring(0, step.indexOf(':')));
        Set<String> after = actions(erin);
        assertEquals(
            step.substring(step.indexOf(':') + 2),
            String.join(", ", Sets.difference(after, before)),
            step);
        before = after;
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "fay | 'fay ' | a1",
        "gus | user:gus | a2",
        "hal | hal | 'a3\u00a0'",
        "ivy | ' User:ivy' | a5, a4"
      })
  void aDenyAppliesAsItWasMeant(String user, String typedUser, String typedTopics) {
    String topic = typedTopics.replaceAll(".*(a\\d).*", "$1");
    createUser(user);
    allow(user, "DESCRIBE TOPIC " + topic);
    admin.change("/ui/topics/~create", "name", topic, "partitions", "1");
    try (Visitor visitor = visitor(user)) {
      assertEquals(200, visitor.get("/ui/topics/" + topic).statusCode());
      assertEquals("", deny(typedUser, "ALL", "TOPIC", typedTopics, "*"));
      assertEquals(403, visitor.get("/ui/topics/" + topic).statusCode());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "jo, READ, TOPIC, two words, *, no topic can match",
    "jo, READ, TOPIC, orders, gateway, must be an IP address",
    "jo, READ, TOPIC, orders, 0.0.0.0, no client has the address",
    "jo, WRITE, GROUP, billing, *, no request needs WRITE on a group",
    "admin, READ, TOPIC, orders, *, is a superuser",
    "jo, READ, GROUP, app-*, *, Create anyway"
  })
  void aDenyThatWouldNotMatchIsNotCreated(
      String user, String operation, String type, String name, String host, String message) {
    String dialog = deny(user, operation, type, name, host);
    assertTrue(dialog.contains(message), dialog);
    assertFalse(admin.get("/ui/acls").body().contains("User:" + user));
  }

  /** Returns the dialog that appears instead; empty on success. */
  private static String deny(String user, String operation, String type, String name, String host) {
    return admin
        .post(
            "/ui/acls/create",
            "permission",
            "deny",
            "principal",
            user,
            "operation",
            operation,
            "type",
            type,
            "name",
            name,
            "host",
            host)
        .body();
  }

  @Test
  void aclAndQuotaWithMistypedUsersFromKafkasApiAreMarkedAndDeleted() throws Exception {
    var settings =
        Map.<String, Object>of(
            "bootstrap.servers",
            "127.0.0.1:" + broker.port(),
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            "PLAIN",
            "sasl.jaas.config",
            "%s required username=admin password=\"%s\";"
                .formatted(PlainLoginModule.class.getName(), PASSWORD));
    try (Admin kafka = Admin.create(settings)) {
      var topic = new ResourcePattern(ResourceType.TOPIC, "payments", PatternType.LITERAL);
      var deny =
          new AccessControlEntry("User:kim ", "*", AclOperation.READ, AclPermissionType.DENY);
      kafka.createAcls(List.of(new AclBinding(topic, deny))).all().get();
      var rate = List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 2048.0));
      var prefixed = new ClientQuotaEntity(Map.of("user", "User:kim"));
      kafka.alterClientQuotas(List.of(new ClientQuotaAlteration(prefixed, rate))).all().get();
    }
    admin.change("/ui/quotas/set", "user", "kim ", "produce", "1,024", "fetch", "1.5 MiB/s");

    logIn("admin", "/ui/acls?q=kim");
    browser.sees("the user 'kim ' starts or ends with a space", "deny, never matches");
    browser.pressIn("kim", "Delete").press("Delete ACL").sees("Deleted the ACL.");
    assertFalse(browser.text("main").contains("kim"));
    browser.press("Quotas").sees("the prefix in 'User:kim'").pressIn("User:kim", "Delete");
    browser
        .press("Delete quota")
        .sees("Deleted the quota")
        .seesIn("tbody", "kim 1.0 KiB/s 1.5 MiB/s");
    assertFalse(browser.text("tbody").contains("User:kim"));
    admin.change("/ui/quotas/delete?user=kim");
  }

  @Test
  void aProducerAndConsumerIsAllowedInOneDialog() {
    logIn("admin", "/ui/acls");
    browser.press("Allow producer or consumer").fill("principal", "lee").choose("role", "both");
    browser
        .fill("topics", "in, out")
        .press("Create ACLs")
        .seesIn("dialog .alert", "Enter the group");
    browser.fill("group", "a,b").fill("transactional-id", "tx").press("Create ACLs");
    browser.sees("taken as the name of one group").press("Back").sees("The consumer's group.id");
    browser.fill("group", "lee").press("Create ACLs").sees("Created 8 ACLs for User:lee.");
    browser.open("/ui/acls?q=User:lee");
    browser.seesIn(
        "tbody",
        "read topic in",
        "write topic in",
        "create topic out",
        "read group lee",
        "write transactional-id tx");
  }

  @Test
  void aRecordOffersOnlyWhatItsReaderMayWrite() {
    createUser("rita");
    admin.change("/ui/topics/~create", "name", "read", "partitions", "1");
    admin.change("/ui/topics/read/records/produce", "value", "x");
    try (Visitor rita = visitor("rita")) {
      for (String step :
          List.of(
              "READ TOPIC read: ",
              "WRITE TOPIC other: Resend, Edit and send",
              "WRITE TOPIC read: Produce, Resend, Edit and send")) {
        allow("rita", step.substring(0, step.indexOf(':')));
        String pages =
            rita.get("/ui/topics/read/records").body()
                + rita.get(records("read", "/detail") + "&offset=0").body();
        List<String> offered =
            Stream.of("Produce", "Resend", "Edit and send")
                .filter(label -> pages.contains(">" + label + "</a>"))
                .toList();
        assertEquals(step.substring(step.indexOf(':') + 2), String.join(", ", offered), step);
      }
    }
  }

  /** The paths of the dialogs that the pages offer. */
  private static Set<String> actions(Visitor visitor) {
    return Stream.of(
            "topics",
            "topics/hidden/settings",
            "topics/unused/settings",
            "groups/lag?group=g",
            "groups/configs?group=g",
            "users",
            "acls",
            "quotas")
        .flatMap(page -> DIALOG.matcher(visitor.get("/ui/" + page).body()).results())
        .map(found -> found.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * @param acl the operation, resource type and name
   */
  private static void allow(String user, String acl) {
    String[] words = acl.split(" ", -1);
    admin.change(
        "/ui/acls/create",
        "principal",
        user,
        "operation",
        words[0],
        "type",
        words[1],
        "name",
        words[2]);
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void theLagHistoryIsWithheldFromAUserWhoMayNotSeeItsTopics() {
    createUser("dave");
    allow("dave", "DESCRIBE GROUP g");
    logIn("admin", "/ui/groups/lag?group=g");
    browser.await("two charts", () -> browser.count("canvas") == 2);

    try (Visitor dave = visitor("dave")) {
      String page = dave.get("/ui/groups/lag?group=g").body();
      assertTrue(page.contains("No history"), page);
      assertFalse(page.contains("data-chart") || page.contains("topics/hidden"), page);
    }
  }

  @Test
  void aNewPasswordOrADeletionEndsTheSession() {
    createUser("bob");
    allow("bob", "CREATE TOPIC bob");
    logIn("bob", "/ui/topics");
    admin.change("/ui/users/password?user=bob", "password", "other", "repeated", "other");
    browser.press("Create topic").seesIn("h1", "Log in").sees("its password was changed");

    createUser("carol");
    try (Visitor carol = visitor("carol")) {
      assertEquals(200, carol.get("/ui/topics").statusCode());
      admin.change("/ui/users/delete?user=carol");
      assertEquals(303, carol.get("/ui/topics").statusCode());
    }
  }

  @Test
  void theSessionCookieIsProtectedAndUselessAfterALogout() {
    try (var visitor =
        new Visitor(HttpClient.newBuilder(), "http://127.0.0.1:" + broker.httpPort())) {
      var login =
          visitor.post("/ui/login?next=//example.org/", "user", "admin", "password", PASSWORD);
      assertEquals("/ui/", login.headers().firstValue("Location").orElseThrow());
      String cookie = login.headers().firstValue("Set-Cookie").orElseThrow();
      assertTrue(cookie.matches("(?i).*Path=/ui; HttpOnly; SameSite=Lax"), cookie);

      visitor.sending("Cookie", cookie.substring(0, cookie.indexOf(';')));
      assertEquals(404, visitor.get("/ui/logout").statusCode());
      assertEquals(200, visitor.get("/ui/users").statusCode());
      visitor.post("/ui/logout");
      assertEquals(303, visitor.get("/ui/users").statusCode());
    }
  }

  @Test
  @Slow
  void usersAclsAndQuotasAreManaged() {
    String name = "<img src=x> o'neil";
    logIn("admin", "/ui/users");
    browser.press("Create user").fill("name", name).fill("password", "one").fill("repeated", "two");
    browser.press("Create user").sees("The passwords differ.");
    // The browser keeps the password. The response must not repeat it.
    String password = "return document.querySelector('[name=password]')";
    assertEquals("one", browser.script(password + ".value"));
    assertEquals("", browser.script(password + ".defaultValue"));
    browser.fill("repeated", "one").press("Create user").sees("Created user " + name);

    browser.open("/ui/acls").press("Create ACL").fill("principal", name).choose("type", "CLUSTER");
    browser
        .choose("operation", "DESCRIBE")
        .press("Create ACL")
        .seesIn("tbody", name + " allow describe cluster");
    browser
        .pressIn(name, "Delete")
        .sees("minikafka acl delete 'User:<img src=x> o'\\''neil' --operation describe --cluster");
    browser.press("Delete ACL").sees("Deleted the ACL.");

    browser
        .press("Quotas")
        .press("Set quota")
        .fill("user", name)
        .fill("produce", "10MiB")
        .press("Set quota");
    browser.seesIn("tbody", name + " 10.0 MiB/s –");
    assertEquals(0, browser.count("main img"));
    browser.pressIn(name, "Delete").press("Delete quota").sees("No quotas");

    browser
        .press("Users")
        .pressIn(name, "Delete")
        .press("Delete user")
        .sees("Deleted user " + name);
  }
}
