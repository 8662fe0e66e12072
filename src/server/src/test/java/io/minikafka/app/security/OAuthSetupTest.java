package io.minikafka.app.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.app.TestSettings;
import io.minikafka.app.process.StartRefused;
import io.minikafka.app.settings.OAuthRules;
import io.minikafka.app.settings.SecuritySettings;
import io.minikafka.security.TestCertificate;
import io.minikafka.security.TestIssuer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The OAuth settings, and the download of the issuer's keys. */
@Timeout(60)
class OAuthSetupTest {
  private static final InetSocketAddress LOOPBACK =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final Duration PATIENT = Duration.ofSeconds(40);

  @TempDir Path dir;

  private static String[] complete(String url, String caFile) {
    return ("security.enabled true security.super-users ops security.oauth-issuer i"
            + " security.oauth-audience a security.oauth-jwks-url %s security.oauth-ca-file %s")
        .formatted(url, caFile)
        .split(" ", -1);
  }

  private List<String> violations(String... settings) {
    return OAuthRules.violations(TestSettings.of(dir, settings).security());
  }

  @Test
  void incompleteOrUnusableSettingsAreRefused() {
    assertEquals(List.of(), violations());
    assertEquals(
        List.of(
            "OAuth also needs minikafka.security.enabled=true and minikafka.security.oauth-jwks-url"
                + " and minikafka.security.oauth-audience"),
        violations("security.oauth-issuer", "i", "security.oauth-audience", " , "));
    assertEquals(List.of(), violations(complete("file:///keys.json", "")));
    for (String url : List.of("issuer.example/keys", "file:keys", "https://a:hunter2@h/", "%")) {
      assertFalse(violations(complete(url, "")).getFirst().contains("hunter2"));
    }
    String[] settings = complete("https://127.0.0.1:1/", dir.resolve("missing.crt").toString());
    var refused = assertThrows(StartRefused.class, () -> EmbeddedBroker.start(dir, settings));
    assertTrue(refused.getMessage().startsWith("minikafka.security.oauth-ca-file"));
  }

  private static void assertFails(String why, String url, Duration timeout) {
    assertFails(
        why, new JwksDownload(URI.create(url), Optional.empty(), Optional.empty(), timeout));
  }

  private static void assertFails(String why, JwksDownload download) {
    var failure = assertThrows(ExecutionException.class, download.start()::get);
    String message = failure.getCause().getMessage();
    assertTrue(message.contains(why), message);
    assertFalse(message.contains("hunter2"), message);
  }

  @Test
  void downloadsAreLimitedInSizeAndTime() throws Exception {
    HttpServer server = HttpServer.create(LOOPBACK, 0);
    server.createContext(
        "/large", exchange -> TestIssuer.respond(exchange, "x".repeat(IssuerHttp.MAX_BYTES + 1)));
    server.createContext("/stalled", exchange -> exchange.sendResponseHeaders(200, 100));
    server.start();
    String url = "http://127.0.0.1:" + server.getAddress().getPort();
    try {
      assertFails("HTTP status 404", url + "/missing", PATIENT);
      assertFails("" + IssuerHttp.MAX_BYTES, url + "/large", PATIENT);
      assertFails("within 200 ms", url + "/stalled", Duration.ofMillis(200));
    } finally {
      server.stop(0);
    }
    assertFails("cannot connect", url, PATIENT);
  }

  @Test
  void aPrivateCaMustBeConfigured() throws Exception {
    TestCertificate ca = TestCertificate.ca(dir, "ca", TestCertificate.EC);
    HttpsServer server = HttpsServer.create(LOOPBACK, 0);
    server.setHttpsConfigurator(new HttpsConfigurator(ca.issue("issuer", 1).context(ca)));
    server.createContext("/", exchange -> TestIssuer.respond(exchange, "{}"));
    server.start();
    try {
      String url = "https://127.0.0.1:" + server.getAddress().getPort() + "/";
      assertFails("oauth-ca-file", url, PATIENT);
      var trusting =
          new JwksDownload(URI.create(url), Optional.of(ca.cert()), Optional.empty(), PATIENT);
      assertEquals("{}", trusting.start().get());
    } finally {
      server.stop(0);
    }
  }

  /** Redirects /STATUS?LOCATION, and responds to /keys with the credentials that it was sent. */
  private static String serve(HttpServer server) {
    server.createContext(
        "/",
        exchange -> {
          URI uri = exchange.getRequestURI();
          int status = Integer.parseInt(uri.getPath().substring(1));
          TestIssuer.redirect(
              exchange, status, Objects.requireNonNullElse(uri.getQuery(), uri.getPath()));
        });
    server.createContext(
        "/keys",
        exchange ->
            TestIssuer.respond(
                exchange, String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"))));
    server.start();
    String scheme = server instanceof HttpsServer ? "https" : "http";
    return scheme + "://127.0.0.1:" + server.getAddress().getPort();
  }

  @Test
  void redirectsNeverLeaveHttpsOrTakeTheTokenToAnotherOrigin() throws Exception {
    TestCertificate ca = TestCertificate.ca(dir, "ca", TestCertificate.EC);
    HttpsServer secureServer = HttpsServer.create(LOOPBACK, 0);
    secureServer.setHttpsConfigurator(new HttpsConfigurator(ca.issue("issuer", 1).context(ca)));
    List<HttpServer> servers =
        List.of(secureServer, HttpServer.create(LOOPBACK, 0), HttpServer.create(LOOPBACK, 0));
    String secure = serve(servers.get(0));
    String plain = serve(servers.get(1));
    String other = serve(servers.get(2));
    Path token = Files.writeString(dir.resolve("token"), "hunter2\n");
    Function<String, JwksDownload> from =
        url ->
            new JwksDownload(URI.create(url), Optional.of(ca.cert()), Optional.of(token), PATIENT);
    try {
      for (int status : List.of(301, 302, 303, 307, 308)) {
        assertEquals("Bearer hunter2", from.apply(plain + "/" + status + "?keys").start().get());
      }
      assertEquals("Bearer hunter2", from.apply(secure + "/302?/keys").start().get());
      for (String away :
          List.of(secure + "/keys", other + "/keys", other + "/302?" + plain + "/keys")) {
        assertEquals("null", from.apply(plain + "/302?" + away).start().get());
      }
      assertFails("another scheme", from.apply(secure + "/302?" + plain + "/keys?hunter2"));
      assertFails(
          "another scheme", from.apply(plain + "/302?" + secure + "/302?" + plain + "/keys"));
      assertFails("another scheme", from.apply(plain + "/302?" + token.toUri()));
      assertFails("malformed location", from.apply(plain + "/302?a%20hunter2"));
      assertFails("too many redirects", from.apply(plain + "/302"));
      assertFails(
          "401 after a redirect to 127.0.0.1", from.apply(plain + "/302?" + other + "/401"));
    } finally {
      servers.forEach(server -> server.stop(0));
    }
  }

  @Test
  void theTokenFileIsReadForEachDownload() throws Exception {
    HttpServer server = HttpServer.create(LOOPBACK, 0);
    String url = serve(server);
    Path token = dir.resolve("token");
    var download =
        new JwksDownload(URI.create(url + "/keys"), Optional.empty(), Optional.of(token), PATIENT);
    try {
      assertFails("oauth-jwks-token-file", url + "/401", PATIENT);
      assertFails("no such file", download);
      for (String rotated : List.of("first", "second")) {
        Files.writeString(token, rotated);
        assertEquals("Bearer " + rotated, download.start().get());
      }
      Files.writeString(token, "hunter2\nhunter2");
      assertFails("only the access token", download);
    } finally {
      server.stop(0);
    }
    SecuritySettings settings =
        TestSettings.of(dir, "security.oauth-jwks-token-file", token.toString()).security();
    var refused = assertThrows(StartRefused.class, () -> OAuthSetup.check(settings));
    assertTrue(refused.getMessage().startsWith("minikafka.security.oauth-jwks-token-file"));
  }

  @Test
  void theAudienceIsEitherListedOrExplicitlyUnverified() {
    List<String> settings = new ArrayList<>(List.of(complete("file:///keys.json", "")));
    settings.addAll(List.of("security.oauth-allow-unverified-audience", "true"));
    assertTrue(violations(settings.toArray(String[]::new)).getFirst().endsWith("not both"));
    settings.addAll(List.of("security.oauth-audience", ""));
    assertEquals(List.of(), violations(settings.toArray(String[]::new)));
  }

  @Test
  void keysCanComeFromAFile() throws Exception {
    Path file = dir.resolve("keys.json");
    assertFails("no such file", file.toUri().toString(), PATIENT);
    Files.writeString(file, "{}", StandardCharsets.UTF_16);
    assertEquals(
        "{}",
        new JwksDownload(file.toUri(), Optional.empty(), Optional.empty(), PATIENT).start().get());
  }
}
