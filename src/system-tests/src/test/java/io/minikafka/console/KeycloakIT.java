package io.minikafka.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.suite.Interop;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the recipe of docs/operate/single-sign-on.md against Keycloak. */
@Interop
@Timeout(300)
class KeycloakIT {
  private static final String BUTTON = "Log in with single sign-on";
  private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
  private static final Duration TOKEN_LIFETIME = Duration.ofSeconds(15);
  private static final List<String> TOPICS = List.of("news", "payments-in", "staff", "tickets");

  @TempDir static Path dir;
  @AutoClose private static Keycloak keycloak;
  @AutoClose private static BrokerProcess broker;
  @AutoClose private static Browser browser;
  private static String recipe;

  @BeforeAll
  @Timeout(1200)
  static void followTheManual() throws Exception {
    keycloak = new Keycloak(dir.resolve("keycloak"));
    keycloak.awaitReady();
    createRealm();
    String page = Files.readString(Path.of("docs/operate/single-sign-on.md"));
    recipe =
        page.substring(0, page.indexOf("### With Helm"))
            .replace("https://keycloak.example.com", keycloak.url());
    startBroker();
    browser = new Browser(dir, broker.httpPort());
    for (String script : blocks(recipe, "sh")) {
      run(script.replace("https://console.example.com", "http://127.0.0.1:" + broker.httpPort()));
    }
    run(
        """
        minikafka acl create '*' --operation read --topic news --topic staff
        minikafka acl create Group:/contractors/platform --operation read --topic tickets
        minikafka acl create Group:/contractors/platform --yes --deny --operation all --topic staff
        """);
  }

  private static void createRealm() throws Exception {
    String users =
        String.join(
            ",",
            user("operator", "/platform"),
            user("contractor", "/contractors/platform"),
            user("newcomer", ""),
            user("leaver", "/payments"));
    keycloak.call(
        "POST",
        "",
        """
        {"realm": "company", "enabled": true, "accessTokenLifespan": %d, "revokeRefreshToken": true,
         "groups": [{"name": "platform"}, {"name": "payments", "id": "%s"},
                    {"name": "contractors", "subGroups": [{"name": "platform"}]}],
         "users": [%s]}
        """
            .formatted(TOKEN_LIFETIME.toSeconds(), id("payments"), users));
  }

  private static String user(String name, String group) {
    return """
    {"id": "%s", "username": "%s", "enabled": true, "email": "%<s@example.com",
     "firstName": "Test", "lastName": "%<s", "groups": [%s],
     "credentials": [{"type": "password", "value": "password"}]}
    """
        .formatted(id(name), name, group.isEmpty() ? "" : '"' + group + '"');
  }

  private static UUID id(String name) {
    return UUID.nameUUIDFromBytes(name.getBytes(UTF_8));
  }

  /** It starts first, because the client needs its port. The recipe then replaces the secret. */
  private static void startBroker() throws Exception {
    Path secret = Files.writeString(dir.resolve("client-secret"), "none");
    String settings =
        """
        minikafka.security.enabled=true
        minikafka.security.admin-password-file=%s
        minikafka.audit.enabled=true
        minikafka.topics=%s
        """
                .formatted(
                    Files.writeString(dir.resolve("admin.txt"), "password"),
                    String.join(",", TOPICS))
            + String.join("\n", blocks(recipe, "properties"))
                .replace("=client-secret", "=" + secret);
    broker =
        BrokerProcess.start(
            dir.resolve("data"), settings.lines().map(line -> "-D" + line).toArray(String[]::new));
  }

  private static List<String> blocks(String text, String language) {
    return Pattern.compile("(?s)```" + language + "\n(.*?)```")
        .matcher(text)
        .results()
        .map(block -> block.group(1).stripIndent().strip())
        .toList();
  }

  private static String run(String script) throws IOException, InterruptedException {
    String prologue =
        "cd '%s'; minikafka() { '%s' \"$@\"; }\n".formatted(dir, Launcher.path().toAbsolutePath());
    var result =
        Launcher.runCommand(
            Map.of(
                "MINIKAFKA_ADMIN",
                "127.0.0.1:" + broker.httpPort(),
                "MINIKAFKA_USER",
                "admin",
                "MINIKAFKA_PASSWORD_FILE",
                "admin.txt"),
            List.of("bash", "-ec", prologue + keycloak.shellFunction() + script),
            180);
    assertEquals(0, result.exitCode(), result.out() + result.err());
    return result.out() + result.err();
  }

  @AfterEach
  void logOut() throws Exception {
    browser.open("/ui/login").deleteCookies();
    for (String user : List.of("operator", "contractor", "newcomer", "leaver")) {
      keycloak.call("POST", "/company/users/" + id(user) + "/logout", "");
    }
    assertFalse(
        broker.output().contains("eyJ") || broker.output().contains(" ERROR "), broker.output());
  }

  private static void logIn(String user) {
    browser.open("/ui/topics").press(BUTTON).fill("username", user).fill("password", "password");
    browser.pressAt("#kc-login").sees("Log out");
  }

  private static List<String> visibleTopics() {
    String table = browser.open("/ui/topics").seesIn("h1", "Topics").text("tbody");
    return TOPICS.stream().filter(table::contains).toList();
  }

  /** The limit is under test, so the first request after it must see the change. */
  private static void letTheTokenExpire() throws InterruptedException {
    Thread.sleep(TOKEN_LIFETIME);
  }

  @Test
  void anAdministratorSeesEverythingAndWhoLoggedIn() throws Exception {
    logIn("operator");
    assertEquals(TOPICS, visibleTopics());
    browser
        .press("Audit")
        .sees("name: Test operator, email: operator@example.com, groups: /platform");
    browser.screenshot("keycloak-audit");
    browser
        .press("Test operator")
        .sees("sso:" + id("operator"), "operator@example.com", "Group:/platform");
    browser.screenshot("keycloak-account");
  }

  @Test
  void anAdministratorSetsADeadLetterTopic() {
    logIn("operator");
    browser.open("/ui/groups/configure?group=jobs&key=errors.deadletterqueue.topic.name");
    browser.fill("value", "dlq.jobs").pressAt(".dialog .primary").sees("is now dlq.jobs");
  }

  @Test
  void aNestedGroupHasOnlyItsOwnRights() {
    logIn("contractor");
    assertEquals(List.of("news", "tickets"), visibleTopics());
    browser.open("/ui/acls").sees("Not allowed").open("/ui/audit").sees("Not allowed");
    browser.press("Test contractor").sees("Group:/contractors/platform");
  }

  @Test
  void aPersonWithoutGroupsGetsEveryDeny() throws Exception {
    logIn("newcomer");
    assertEquals(List.of("news"), visibleTopics());
    browser.open("/ui/topics/staff/records").sees("Not allowed");
    browser.press("Test newcomer").sees("Your groups are unknown").screenshot("keycloak-no-groups");
    String why =
        run(
            "minikafka acl explain sso:%s --operation read --topic staff"
                .formatted(id("newcomer")));
    assertTrue(why.startsWith("denied"), why);
  }

  @Test
  void aFormOutlastsItsToken() throws Exception {
    logIn("operator");
    browser.press("Create topic").fill("name", "late");
    letTheTokenExpire();
    browser.press("Create topic").sees("Created topic late.");
  }

  @Test
  void aRemovedOrDisabledPersonLosesAccessWithinOneTokenLifetime() throws Exception {
    String user = "/company/users/" + id("leaver");
    logIn("leaver");
    assertEquals(List.of("news", "payments-in", "staff"), visibleTopics());
    keycloak.call("DELETE", user + "/groups/" + id("payments"), "");
    letTheTokenExpire();
    assertEquals(List.of("news"), visibleTopics());

    keycloak.call("PUT", user, "{\"enabled\": false}");
    letTheTokenExpire();
    assertEquals("Log in", browser.open("/ui/topics/news").text("h1"));
    browser.sees("Your session has ended", "did not renew").screenshot("keycloak-ended");
    assertEquals("/ui/login?next=%2Fui%2Ftopics%2Fnews", browser.location());
  }

  @Test
  void theRecipesServiceProducesDespiteADenyThatStopsOneWithoutGroups() throws Exception {
    for (String script : blocks(recipe.substring(recipe.indexOf("### Add Kafka")), "sh")) {
      run(script.replace("billing", "legacy").replace("\"groups\"", "\"other\""));
    }
    assertEquals(0, produce("legacy"));
    String created =
        run(
            "minikafka acl create Group:/contractors --yes --deny --operation write --topic payments-in");

    assertEquals(1, produce("billing"));
    assertInstanceOf(
        TopicAuthorizationException.class,
        assertThrows(ExecutionException.class, () -> produce("legacy")).getCause());
    assertTrue(created.contains("no groups claim, which may include billing, legacy"), created);
    String explain = "minikafka acl explain --operation write --topic payments-in ";
    assertTrue(run(explain + "legacy").startsWith("denied"));
    assertTrue(run(explain + "legacy --member-of ''").startsWith("allowed"));
    assertTrue(run(explain + "billing --member-of services").startsWith("allowed"));
  }

  /** Uses the client settings of the page on security, and returns the offset. */
  private static long produce(String client) throws Exception {
    String endpoint = recipe.replaceFirst("(?s).*token endpoint `(.*?)`.*", "$1");
    String settings =
        blocks(Files.readString(Path.of("docs/operate/security.md")), "properties")
            .getLast()
            .replace("https://issuer.example/token", endpoint)
            .replace("billing", client)
            .replace("SECRET", Files.readString(dir.resolve(client + "-secret")).strip());
    var config = new Properties();
    config.load(new StringReader(settings));
    config.setProperty("bootstrap.servers", "127.0.0.1:" + broker.port());
    System.setProperty(ALLOWED_URLS, endpoint);
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      return producer.send(new ProducerRecord<>("payments-in", 0, "key", "value")).get().offset();
    } finally {
      System.clearProperty(ALLOWED_URLS);
    }
  }
}
