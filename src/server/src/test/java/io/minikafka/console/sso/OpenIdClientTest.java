package io.minikafka.console.sso;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.grpc.StatusRuntimeException;
import io.minikafka.app.security.IssuerHttp;
import io.minikafka.app.security.SsoConfig;
import io.minikafka.caller.UserGroups;
import io.minikafka.security.TestCertificate;
import io.minikafka.security.TestIssuer;
import io.minikafka.security.TestKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jose4j.jwt.JwtClaims;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Providers that differ from the one in {@code SingleSignOnIT}, or that are broken. */
class OpenIdClientTest {
  private static final String DISCOVERY = "/.well-known/openid-configuration";
  private static final TestKey KEY = TestKey.of("ES256", "first");
  private static final InetSocketAddress LOOPBACK =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  private final PendingLogin login = new PendingLogin(URI.create("https://console/callback"), "");
  @TempDir Path dir;
  private HttpServer server;
  private Optional<Path> caFile = Optional.empty();
  private Optional<String> scopes = Optional.empty();
  private String groupsClaim = "groups";
  private Duration timeout = Duration.ofMinutes(1);

  @BeforeEach
  void start() throws IOException {
    Files.writeString(dir.resolve("secret"), "s3cret");
    server = HttpServer.create(LOOPBACK, 0);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private String issuer() {
    return "%s://127.0.0.1:%d"
        .formatted(server instanceof HttpsServer ? "https" : "http", server.getAddress().getPort());
  }

  private String metadata() {
    return """
    {"issuer": "%1$s", "authorization_endpoint": "%1$s/auth", "token_endpoint": "%1$s/token",
     "jwks_uri": "%1$s/jwks", "subject_types_supported": ["public"],
     "token_endpoint_auth_methods_supported": ["client_secret_post"], "scopes_supported": ["openid"]}
    """
        .formatted(issuer());
  }

  private void serve(String path, String json) {
    server.createContext(path, exchange -> respond(exchange, json));
  }

  private static void respond(HttpExchange exchange, String json) throws IOException {
    exchange.getResponseHeaders().set("Content-Type", "application/json");
    TestIssuer.respond(exchange, json);
  }

  private OpenIdClient client() {
    return new OpenIdClient(
        new SsoConfig(
            issuer(), "console", dir.resolve("secret"), caFile, scopes, "sub", groupsClaim),
        timeout);
  }

  private static String error(Executable call) {
    return assertThrows(StatusRuntimeException.class, call).getMessage();
  }

  private void assertCannotStart(String why) {
    String error = error(() -> client().authorizationUrl(login));
    assertTrue(error.contains(why), error);
  }

  private JwtClaims claims() {
    JwtClaims claims = TestKey.claims("alice", Instant.now().getEpochSecond() + 3600);
    claims.setIssuer(issuer());
    claims.setAudience("console");
    claims.setIssuedAtToNow();
    claims.setClaim("nonce", login.nonce().getValue());
    return claims;
  }

  /** Logs in, with all scopes and the refresh token "first". */
  private Account logIn(JwtClaims claims) {
    serve(DISCOVERY, metadata());
    serve("/jwks", TestKey.jwks(KEY));
    serve(
        "/token",
        tokens(claims, "\"scope\":\"openid profile email\",\"refresh_token\":\"first\","));
    Account account = client().complete(login, Map.of("code", "c"));
    server.removeContext("/token");
    return account;
  }

  private static String tokens(JwtClaims claims, String fields) {
    return "{%s\"token_type\":\"Bearer\",\"access_token\":\"a\",\"id_token\":\"%s\"}"
        .formatted(fields, KEY.sign(claims));
  }

  @Test
  void absentGroupsAreUnknownEvenIfAllScopesWereGranted() {
    assertEquals(UserGroups.UNKNOWN, logIn(claims()).groups());
  }

  @ParameterizedTest
  @CsvSource({"'', first", "'\"refresh_token\":\"second\",', second"})
  void aRenewalReadsTheGroupsAgainAndKeepsTheNewestToken(String fields, String kept) {
    JwtClaims claims = claims();
    Account old = logIn(claims);
    claims.unsetClaim("nonce");
    claims.setClaim("groups", List.of());
    serve("/token", tokens(claims, fields));

    Account renewed = client().renew(old, _ -> {});
    assertEquals(UserGroups.ofToken(List.of()), renewed.groups());
    assertEquals(kept, renewed.refreshToken().orElseThrow().getValue());
  }

  @ParameterizedTest
  @CsvSource({"sub, another user", "aud, audience", "iss, issuer"})
  void aRenewedTokenIsChecked(String claim, String why) {
    JwtClaims claims = claims();
    Account old = logIn(claims);
    claims.setClaim(claim, "other");
    serve("/token", tokens(claims, ""));
    String error = error(() -> client().renew(old, _ -> {}));
    assertTrue(error.startsWith("UNAUTHENTICATED") && error.contains(why), error);
  }

  @ParameterizedTest
  @CsvSource({
    "400, invalid_grant, UNAUTHENTICATED",
    "401, invalid_client, UNAVAILABLE",
    "429, too_many_requests, UNAVAILABLE",
    "500, unknown_error, UNAVAILABLE"
  })
  void onlyARefusedGrantIsFinal(int status, String code, String result) {
    Account old = logIn(claims());
    server.createContext(
        "/token",
        exchange -> {
          exchange.getResponseHeaders().set("Content-Type", "application/json");
          exchange.sendResponseHeaders(status, 0);
          exchange.getResponseBody().write("{\"error\":\"%s\"}".formatted(code).getBytes(UTF_8));
          exchange.close();
        });
    String error = error(() -> client().renew(old, _ -> {}));
    assertTrue(error.startsWith(result), error);
  }

  @Test
  void aRotatedTokenIsKeptIfTheRenewalThenFails() {
    Account old = logIn(claims());
    serve("/token", tokens(claims(), "\"refresh_token\":\"second\","));
    server.removeContext("/jwks");
    var kept = new AtomicReference<Account>();
    String error = error(() -> client().renew(old, kept::set));
    assertTrue(error.startsWith("UNAVAILABLE"), error);
    assertEquals("second", kept.get().refreshToken().orElseThrow().getValue());
  }

  @Test
  void userInfoMayHaveANestedClaimWhoseParentIsInTheIdToken() {
    JwtClaims claims = claims();
    claims.setClaim("access", Map.of("level", 1));
    groupsClaim = "access.roles";
    serve(DISCOVERY, metadata().replace("{", "{\"userinfo_endpoint\": \"" + issuer() + "/me\","));
    serve("/jwks", TestKey.jwks(KEY));
    serve("/me", "{\"sub\": \"alice\", \"access\": {\"roles\": [\"temps\"]}}");
    serve(
        "/token",
        "{\"scope\":\"profile email\",\"token_type\":\"Bearer\",\"access_token\":\"a\",\"id_token\":\"%s\"}"
            .formatted(KEY.sign(claims)));
    assertEquals(
        UserGroups.ofToken(List.of("temps")),
        client().complete(login, Map.of("code", "c")).groups());
  }

  @Test
  void aProviderMayUseEllipticCurvesAndTakeTheSecretOnlyInTheForm() {
    JwtClaims claims = claims();
    claims.setClaim("groups", List.of("payments"));
    var form = new AtomicReference<String>();
    serve(DISCOVERY, metadata());
    serve("/jwks", TestKey.jwks(KEY));
    server.createContext(
        "/token",
        exchange -> {
          form.set(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
          respond(
              exchange,
              "{\"token_type\":\"Bearer\",\"access_token\":\"a\",\"id_token\":\"%s\"}"
                  .formatted(KEY.sign(claims)));
        });

    Account account = client().complete(login, Map.of("code", "c"));
    assertEquals("alice", account.name());
    assertEquals(UserGroups.ofToken(List.of("payments")), account.groups());
    assertTrue(form.get().contains("client_secret=s3cret"), form.get());
  }

  @ParameterizedTest
  @CsvSource({
    "openid, , openid profile email",
    "groups, , openid profile email groups",
    "groups, roles, openid roles"
  })
  void theScopeForGroupsIsRequestedIfItIsOffered(String offered, String set, String requested) {
    serve(DISCOVERY, metadata().replace("[\"openid\"]", "[\"" + offered + "\"]"));
    scopes = Optional.ofNullable(set);
    String query = client().authorizationUrl(login).getQuery().replace('+', ' ') + "&";
    assertTrue(query.contains("scope=" + requested + "&"), query);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "issuer": "[^"]*     | "issuer": "https://other     | calls itself https://other
          http[^"]*/auth       | javascript:alert(1)          | is not an https:// URL
          "token_endpoint"     | "other"                      | does not offer the authorization code flow
          "jwks_uri"           | "other"                      | check minikafka.console.sso-issuer
          (?s).+               | <html>                       | check minikafka.console.sso-issuer
          """)
  void wrongMetadataIsRefused(String pattern, String replacement, String why) {
    serve(DISCOVERY, metadata().replaceFirst(pattern, replacement));
    assertCannotStart(why);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"access_token": s3cret                                             | malformed
          {"access_token": "s3cret", "token_type": "Bearer"}                  | no ID token
          {"access_token": "a", "token_type": "Bearer", "id_token": "s3cret"} | malformed
          """)
  void aWrongTokenResponseIsNotQuoted(String response, String why) {
    serve(DISCOVERY, metadata());
    serve("/token", response);
    String error = error(() -> client().complete(login, Map.of("code", "c")));
    assertTrue(error.contains(why), error);
    assertFalse(error.contains("s3cret"), error);
  }

  /** Anyone can start a login and send its callback, so no value may cause an internal error. */
  @Test
  void anyCallbackGetsAShortError() {
    serve(DISCOVERY, metadata());
    serve("/token", "{}");
    OpenIdClient client = client();
    for (String name : List.of("code", "iss", "error", "error_description")) {
      for (String value : List.of("", " ", "\"\\\0\nü", "x".repeat(4_000))) {
        for (var others : List.of(Map.of("code", "c"), Map.of("error", "e"))) {
          var query = new HashMap<>(others);
          query.put(name, value);
          String error = error(() -> client.complete(login, query));
          assertTrue(error.length() < 400, query::toString);
          assertTrue(error.chars().noneMatch(Character::isISOControl), "it is logged: " + error);
        }
      }
    }
  }

  @Test
  void aRedirectIsNotFollowed() {
    serve("/moved", metadata());
    server.createContext(DISCOVERY, exchange -> TestIssuer.redirect(exchange, 307, "/moved"));
    assertCannotStart("307");
  }

  @Test
  void aResponseHasASizeLimit() {
    serve(DISCOVERY, metadata() + " ".repeat(IssuerHttp.MAX_BYTES));
    assertCannotStart("" + IssuerHttp.MAX_BYTES);
  }

  @Test
  void aResponseThatNeverEndsTimesOut() {
    server.createContext(DISCOVERY, exchange -> exchange.sendResponseHeaders(200, 0));
    timeout = Duration.ofMillis(200);
    assertCannotStart("did not respond within 200 ms");
  }

  @Test
  void aPrivateCaMustBeConfigured() throws Exception {
    TestCertificate ca = TestCertificate.ca(dir, "ca", TestCertificate.EC);
    HttpsServer https = HttpsServer.create(LOOPBACK, 0);
    https.setHttpsConfigurator(new HttpsConfigurator(ca.issue("provider", 1).context(ca)));
    https.start();
    stop();
    server = https;
    serve(DISCOVERY, metadata());
    assertCannotStart("set minikafka.console.sso-ca-file");
    caFile = Optional.of(ca.cert());
    assertEquals("/auth", client().authorizationUrl(login).getPath());
  }
}
