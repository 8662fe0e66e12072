package io.minikafka.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.suite.Interop;
import java.io.IOException;
import java.net.CookieManager;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The console's single sign-on, against npm's oidc-provider. */
@Interop
@Timeout(300)
class SingleSignOnIT {
  private static final String BUTTON = "Log in with single sign-on";
  private static final String INGRESS = "https://console.example.com";
  private static final String PASSWORD = "password of admin";

  @TempDir static Path dir;
  private static OidcProvider provider;
  private static BrokerProcess broker;
  private static String origin;

  @BeforeAll
  static void start() throws Exception {
    provider = new OidcProvider(dir);
    broker =
        BrokerProcess.start(
            dir.resolve("data"),
            provider.flags(
                adminFlag(),
                "-Dminikafka.security.super-users=ops@example.com;sso:boss@example.com",
                "-Dminikafka.console.sso-user-claim=email",
                "-Dminikafka.audit.enabled=true",
                "-Dminikafka.security.oauth-allow-missing-groups-claim=true",
                "-Dminikafka.console.allowed-hosts=*,console.example.com",
                "-Dquarkus.log.category.\"io.minikafka.security\".level=DEBUG"));
    origin = "http://127.0.0.1:" + broker.httpPort();
    // The broker has started, and admin works, while the provider is down.
    try (Visitor admin = visitor(origin)) {
      assertRefused(admin.post("/ui/login/sso"), 503, "cannot connect");
      admin.change("/ui/login", "user", "admin", "password", PASSWORD);
      for (String team : List.of("payments", "shipping")) {
        admin.change("/ui/topics/~create", "name", team + "-events", "partitions", "1");
        allow(admin, "Group:" + team, team + "-events");
      }
      allow(admin, "sso:carol@example.com", "shipping-events");
    }
    runAsAdmin(
        "acl create Group:platform --operation all --cluster --topic * --group * --transactional-id *");
    provider.start(origin, INGRESS);
  }

  @AfterAll
  static void stop() {
    if (broker != null) {
      broker.close();
    }
    if (provider != null) {
      provider.close();
    }
  }

  @AfterEach
  void theLogHasNoSecretAndNoToken() throws IOException {
    String log = broker.output();
    for (String text : List.of("s3cret", "eyJ", " ERROR ")) {
      assertFalse(log.contains(text), log);
    }
  }

  private static String adminFlag() throws IOException {
    return "-Dminikafka.security.admin-password-file="
        + Files.writeString(dir.resolve("password"), PASSWORD);
  }

  private static void runAsAdmin(String command) throws IOException, InterruptedException {
    String words =
        "%s --admin 127.0.0.1:%d --user admin --password-file %s"
            .formatted(command, broker.httpPort(), dir.resolve("password"));
    var result = Launcher.run(words.split(" ", -1));
    assertEquals(0, result.exitCode(), result::err);
  }

  private static void allow(Visitor admin, String principal, String topic) {
    admin.change(
        "/ui/acls/create",
        "principal %s host * type TOPIC name %s operation READ"
            .formatted(principal, topic)
            .split(" ", -1));
  }

  private static Visitor visitor(String origin) {
    return new Visitor(HttpClient.newBuilder().cookieHandler(new CookieManager()), origin);
  }

  private static String providerUrl(HttpResponse<String> started) {
    assertEquals(200, started.statusCode(), started::body);
    return started.headers().firstValue("Refresh").orElseThrow().replace("0; url=", "");
  }

  /** The path and query that the provider sends this visitor back to. */
  private static String callback(Visitor visitor, String account) {
    return path(provider.authorize(providerUrl(visitor.post("/ui/login/sso")), account));
  }

  private static String path(URI url) {
    return url.getRawPath() + "?" + url.getRawQuery();
  }

  private static Optional<String> cookie(HttpResponse<String> response, String name) {
    return response.headers().allValues("Set-Cookie").stream()
        .filter(cookie -> cookie.startsWith("minikafka-" + name))
        .findAny();
  }

  private static void assertRefused(HttpResponse<String> response, int status, String why) {
    assertEquals(status, response.statusCode(), response::body);
    assertTrue(response.body().contains(why) && response.body().contains(BUTTON), response::body);
    assertEquals(Optional.empty(), cookie(response, "session"));
  }

  private static Browser logIn(Browser browser, String path, String account) {
    return browser.open(path).press(BUTTON).fill("account", account).press("Continue");
  }

  @Test
  void twoUsersOfDifferentGroupsSeeOnlyTheirOwnTopics(@TempDir Path profiles) throws IOException {
    try (var alice = new Browser(Files.createDirectory(profiles.resolve("a")), broker.httpPort());
        var bob = new Browser(Files.createDirectory(profiles.resolve("b")), broker.httpPort())) {
      alice.open("/ui/").sees(BUTTON).screenshot("single-sign-on");
      logIn(alice, "/ui/topics?sort=-size", "alice").sees("sso:alice@example.com");
      logIn(bob, "/ui/topics", "bob").sees("sso:bob@example.com", "shipping-events");
      assertEquals("/ui/topics?sort=-size", alice.sees("payments-events").location());
      assertFalse(alice.text("body").contains("shipping"));
      assertFalse(bob.text("body").contains("payments"));
      bob.open("/ui/topics/payments-events").sees("Not allowed");

      alice.press("Log out").sees(BUTTON).open("/ui/topics").sees(BUTTON);
      bob.open("/ui/topics").sees("shipping-events").assertNoErrors();
      alice.assertNoErrors();
    }
  }

  @Test
  void theAuditTrailHasLoginsLogoutsAndFailures(@TempDir Path profile) throws IOException {
    try (Visitor visitor = visitor(origin);
        var boss = new Browser(profile, broker.httpPort())) {
      assertEquals(401, visitor.get(callback(visitor, "wrong-nonce")).statusCode());
      visitor.get(callback(visitor, "carol"));
      visitor.change("/ui/logout");
      logIn(boss, "/ui/audit", "boss").sees("auth.failure", "topic.create").screenshot("audit");

      boss.open("/ui/audit?user=sso:carol@example.com").sees("console.login", "console.logout");
      assertFalse(boss.text("tbody").contains("boss"));
      boss.assertNoErrors();
    }
  }

  @Test
  void aSessionEndsWithItsTokenAndOneClickReturnsToThePage(@TempDir Path profile)
      throws IOException {
    try (var browser = new Browser(profile, broker.httpPort())) {
      logIn(browser, "/ui/topics?sort=-size", "brief").sees("sso:brief@example.com");
      // The page's own refresh finds that the session has ended.
      browser.sees("Your session has ended", "no refresh token");
      browser.press(BUTTON).sees("sso:brief@example.com");
      assertEquals("/ui/topics?sort=-size", browser.location());
      browser.assertNoErrors();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "wrong-nonce, 401, Unexpected JWT nonce",
    "no-nonce, 401, Missing JWT nonce",
    "wrong-issuer, 401, Unexpected JWT issuer",
    "wrong-audience, 401, Unexpected JWT audience",
    "wrong-key, 401, Invalid signature",
    "unsigned, 401, Signed ID token expected",
    "expired, 401, xpired",
    "unverified, 401, no verified email address",
    "wrong-subject, 401, for another subject",
    "no-user-info, 503, HTTP status 503",
    "denied, 401, access_denied &lt;b&gt;not assigned",
    "' padded', 401, not printable"
  })
  void aFaultyResponseOfTheProviderIsRefused(String account, int status, String why) {
    try (Visitor visitor = visitor(origin)) {
      assertRefused(visitor.get(callback(visitor, account)), status, why);
      assertEquals(303, visitor.get("/ui/topics").statusCode());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "state=, state=x, not started in this browser",
    "state=, other=, not started in this browser",
    "iss=, iss=x, from another issuer",
    "iss=, other=, from another issuer",
    "code=, code=x, invalid_grant",
    "code=, other=, has no code"
  })
  void aChangedCallbackIsRefused(String part, String replacement, String why) {
    try (Visitor visitor = visitor(origin)) {
      assertRefused(visitor.get(callback(visitor, "alice").replace(part, replacement)), 401, why);
    }
  }

  @Test
  void aCallbackWorksOnceAndOnlyInTheBrowserThatStartedIt() {
    try (Visitor owner = visitor(origin);
        Visitor other = visitor(origin)) {
      String own = callback(owner, "alice");
      assertRefused(other.get(own), 401, "not started in this browser");
      String others = callback(other, "bob");
      assertRefused(owner.get(others), 401, "not started in this browser");
      // With the right state, PKCE still rejects the code of another login.
      String state = others.replaceFirst(".*(state=[^&]*).*", "$1");
      assertRefused(other.get(own.replaceFirst("state=[^&]*", state)), 401, "invalid_grant");

      assertEquals(303, owner.get(own).statusCode());
      assertRefused(owner.get(own), 401, "not started in this browser");
    }
  }

  @ParameterizedTest
  @CsvSource({"https://other.example/ui/", "//other.example/ui/", "/q/metrics", "/ui/%5Cother"})
  void theLoginLeadsOnlyToPagesOfTheConsole(String next) {
    try (Visitor visitor = visitor(origin)) {
      String url = providerUrl(visitor.post("/ui/login/sso?next=" + next));
      var done = visitor.get(path(provider.authorize(url, "alice")));
      assertEquals(Optional.of("/ui/"), done.headers().firstValue("Location"));
    }
  }

  @Test
  void anUnknownReturnAddressAndAStartFromAnotherSiteAreRefused() {
    try (Visitor visitor = visitor(origin).sending("Origin", "https://other.example")) {
      assertEquals(403, visitor.post("/ui/login/sso").statusCode());
      visitor.sending("Sec-Fetch-Site", "same-origin");
      assertRefused(visitor.post("/ui/login/sso"), 401, "minikafka.console.allowed-hosts");
      assertEquals(Optional.empty(), cookie(visitor.get("/ui/login/sso"), "sso"));
    }
  }

  @Test
  void behindAnIngressThatEndsTlsTheRedirectAndTheCookiesUseHttps() {
    try (var page = new Visitor(HttpClient.newBuilder(), origin);
        var navigation = new Visitor(HttpClient.newBuilder(), origin)) {
      page.sending("Origin", INGRESS).sending("Sec-Fetch-Site", "same-origin");
      var started = page.post("/ui/login/sso?next=/ui/topics?q=" + "x".repeat(1_380));
      assertTrue(started.headers().map().toString().length() < 4_000);
      String pending = cookie(started, "sso").orElseThrow();
      URI callback = provider.authorize(providerUrl(started), "alice");
      assertTrue(callback.toString().startsWith(INGRESS + "/ui/login/callback?"));

      var done = navigation.sending("Cookie", pending.split(";", 2)[0]).get(path(callback));
      assertTrue(done.headers().firstValue("Location").orElseThrow().endsWith("xxx"));
      for (String cookie : List.of(pending, cookie(done, "session").orElseThrow())) {
        assertTrue(cookie.contains("; Secure; HTTPOnly; SameSite=Lax"), cookie);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "ops, false, false",
    "boss, true, true",
    "carol, false, true",
    "dana, true, true",
    "complete, true, false",
    "overage, false, false"
  })
  void accessComesFromThePrefixedNameAndTheGroups(
      String account, boolean payments, boolean shipping) {
    try (Visitor visitor = visitor(origin)) {
      assertEquals(303, visitor.get(callback(visitor, account)).statusCode());
      String page = visitor.get("/ui/topics").body();
      assertTrue(page.contains("sso:" + account + "@example.com"), page);
      assertEquals(payments, page.contains("payments-events"));
      assertEquals(shipping, page.contains("shipping-events"));
    }
  }

  @Test
  void theSettingForTokensWithoutGroupsDoesNotLiftADeny() throws Exception {
    runAsAdmin("topic create staff");
    runAsAdmin("acl create * --operation read --topic staff");
    runAsAdmin("acl create Group:contractors --yes --deny --operation all --topic staff");
    try (Visitor visitor = visitor(origin)) {
      visitor.get(callback(visitor, "alice"));
      assertEquals(200, visitor.get("/ui/topics/staff").statusCode());
      visitor.get(callback(visitor, "carol"));
      assertEquals(403, visitor.get("/ui/topics/staff").statusCode());
    }
  }

  @Test
  void aFormKeepsItsTextWhileTheSessionCannotBeRenewed(@TempDir Path profile) throws Exception {
    runAsAdmin("acl create sso:renewed@example.com --operation all --topic late");
    try (var browser = new Browser(profile, broker.httpPort())) {
      logIn(browser, "/ui/topics", "renewed").press("Create topic").fill("name", "late");
      Files.writeString(provider.secretFile(), "old s3cret");
      try {
        browser.await(
            "the token's expiry",
            () -> browser.script("return fetch('/ui/account').then(r => r.status)").equals(503L));
        browser.press("Create topic").seesIn("dialog", "Single sign-on is unavailable");
      } finally {
        Files.writeString(provider.secretFile(), OidcProvider.SECRET);
      }
      browser.press("Create topic").sees("Created topic late.");
    }
  }

  @Test
  void aFormThatIsPostedWithoutASessionLeadsBackToItsPage() {
    try (Visitor visitor = visitor(origin).sending("Referer", origin + "/ui/backup")) {
      assertEquals(
          Optional.of("/ui/login?next=%2Fui%2Fbackup"),
          visitor.post("/ui/backup").headers().firstValue("Location"));
    }
  }

  @Test
  void onlyADownloadIsAuditedAsAnExport() {
    String records = "/ui/topics/payments-events/records";
    try (Visitor boss = visitor(origin)) {
      boss.get(callback(boss, "boss"));
      boss.change(records + "/produce", "value", "x");
      assertEquals(200, boss.post(records).statusCode());
      assertEquals(200, boss.get(records + "/detail?partition=0&offset=0").statusCode());
      String events = boss.get("/ui/audit").body();
      assertTrue(events.contains("records.search") && !events.contains("export"), events);
      assertEquals(200, boss.get(records + "/download").statusCode());
      assertTrue(boss.get("/ui/audit").body().contains("export: true"));
    }
  }

  @Test
  void aLogoutEndsTheSessionInTheBroker() {
    try (Visitor visitor = visitor(origin);
        var copy = new Visitor(HttpClient.newBuilder(), origin)) {
      String session = cookie(visitor.get(callback(visitor, "alice")), "session").orElseThrow();
      copy.sending("Cookie", session.split(";", 2)[0]);
      assertEquals(200, copy.get("/ui/topics").statusCode());
      visitor.change("/ui/logout");
      assertEquals(303, copy.get("/ui/topics").statusCode());
    }
  }

  @Test
  void anonymousLoginsEvictNoOtherLogin() {
    try (Visitor visitor = visitor(origin);
        var anonymous = new Visitor(HttpClient.newBuilder(), origin)) {
      String callback = callback(visitor, "alice");
      for (int i = 0; i < 1_100; i++) {
        assertEquals(200, anonymous.post("/ui/login/sso").statusCode());
      }
      assertEquals(303, visitor.get(callback).statusCode());
    }
  }

  @Test
  void slowCallbacksFromOneAddressDoNotLockOutAnother() throws Exception {
    var elsewhere = HttpClient.newBuilder().localAddress(InetAddress.ofLiteral("127.0.0.2"));
    try (Visitor visitor = visitor(origin);
        var anonymous = new Visitor(elsewhere.cookieHandler(new CookieManager()), origin);
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      String own = callback(visitor, "alice");
      String slow = callback(anonymous, "bob").replaceFirst("code=[^&]*", "code=stall");
      var responses = new ExecutorCompletionService<HttpResponse<String>>(threads);
      for (int i = 0; i < 9; i++) {
        var _ = responses.submit(() -> anonymous.get(slow));
      }
      assertTrue(responses.take().get().body().contains("Too many logins"));
      assertEquals(303, visitor.get(own).statusCode());
    }
  }

  @Test
  void theSecretIsReadForEachLogin() throws IOException {
    try (Visitor visitor = visitor(origin)) {
      Files.writeString(provider.secretFile(), "old s3cret");
      try {
        assertRefused(visitor.get(callback(visitor, "alice")), 503, "sso-client-secret-file");
      } finally {
        Files.writeString(provider.secretFile(), OidcProvider.SECRET);
      }
      assertEquals(303, visitor.get(callback(visitor, "alice")).statusCode());
    }
  }

  /** With only the three required settings, so the subject names the principal. */
  @Test
  void throughAStandbyAnAccountNamedAdminIsNotTheSuperuser(@TempDir Path root) throws Exception {
    try (var own = new OidcProvider(root);
        TestCluster cluster = new TestCluster(root).patient().bootstrap()) {
      TestCluster.Broker leader = cluster.addBroker(own.flags(adminFlag()));
      TestCluster.Broker standby = cluster.addBroker(own.flags(adminFlag()));
      leader.node().start().awaitOutput(" serves: ");
      standby.node().start().awaitOutput(" stands by: ");
      URI console = URI.create("http://" + standby.adminAddress());
      own.start(console.toString());
      try (var browser = new Browser(root, console.getPort())) {
        logIn(browser, "/ui/users", "admin").sees("sso:admin", "Not allowed");
        assertEquals(console.toString(), browser.script("return location.origin"));

        leader.node().terminate();
        standby.node().awaitOutput(" serves: ");
        browser.open("/ui/topics").press(BUTTON).sees("sso:admin");
      }
    }
  }
}
