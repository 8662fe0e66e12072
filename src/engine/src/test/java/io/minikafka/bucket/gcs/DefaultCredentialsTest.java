package io.minikafka.bucket.gcs;

import static io.minikafka.bucket.BucketException.Kind.REFUSED;
import static io.minikafka.bucket.BucketException.Kind.UNAVAILABLE;
import static io.minikafka.bucket.gcs.GcsBucketTest.assertFails;
import static io.minikafka.bucket.gcs.GoogleTokenServer.SECRET;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.util.concurrent.Uninterruptibles;
import io.minikafka.bucket.ConditionalBucket;
import io.minikafka.bucket.RequestCounters;
import io.minikafka.bucket.gcs.MockServer.Response;
import io.minikafka.bucket.provider.Buckets;
import io.minikafka.security.TestCertificate;
import io.minikafka.suite.Poll;
import io.minikafka.suite.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every credential file here names the mock as its token endpoint. */
@NullMarked
class DefaultCredentialsTest {
  private static final String KEY_FILE = "GOOGLE_APPLICATION_CREDENTIALS";
  private static final byte[] ONE = {1};

  @AutoClose private final GcsServer server = new GcsServer().withoutWriteLimit();
  private final GoogleTokenServer tokens = server.tokens;
  private final Map<String, String> environment = server.environment();
  @TempDir private Path dir;

  DefaultCredentialsTest() throws IOException {}

  @Test
  void aTokenIsRenewedAfterHalfItsLifetimeAndWhenItIsRefused() throws Exception {
    AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
    Clock clock = ((InstantSource) now::get).withZone(ZoneOffset.UTC);
    try (var bucket = GcsBucketTest.open(GcsServer.url("logs"), environment, clock)) {
      assertEquals(0, tokens.http.requests.get());
      bucket.put("key", ONE);
      now.set(now.get().plus(Duration.ofMinutes(25)));
      bucket.put("key", ONE);
      tokens.expireTokens();
      assertTrue(bucket.create("new", ONE).isPresent());
      assertEquals(2, tokens.issued());

      now.set(now.get().plus(Duration.ofMinutes(31)));
      bucket.put("key", ONE);
      new Poll(60, 10).until(() -> "a third token", () -> tokens.issued() == 3);
    }
  }

  @Test
  void aMissingPermissionFetchesNoNewToken() {
    try (ConditionalBucket bucket = open()) {
      server.http.next.add(_ -> GcsServer.error(403, "forbidden", ""));
      assertFails(REFUSED, "access is denied", () -> bucket.put("key", ONE));
      assertEquals(1, tokens.issued());
    }
  }

  @Test
  void aMetadataServerMayStartLate() throws IOException {
    try (ConditionalBucket bucket = open()) {
      tokens.http.next.add(_ -> Response.text(503, "starting"));
      assertFails(UNAVAILABLE, "the metadata server: HTTP 503", () -> bucket.create("key", ONE));
      assertTrue(bucket.create("key", ONE).isPresent());
    }
  }

  /** A cluster's client for its lease has such a timeout. */
  @Test
  void aShortTimeoutOfTheBucketDoesNotApplyToItsTokens() throws Exception {
    try (MockServer slow = new MockServer(this::respondSlowly)) {
      environment.put("GCE_METADATA_HOST", slow.authority());
      Duration timeout = Duration.ofMillis(500);
      try (var bucket =
          Buckets.open(GcsServer.url("logs"), environment, timeout, new RequestCounters())) {
        new Poll(30, 10).until(() -> "a response", () -> canRead(bucket));
      }
    }
  }

  private Response respondSlowly(MockServer.Request request) {
    Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(400));
    return Response.text(
        200, "{\"access_token\": \"%s\", \"expires_in\": 3600}".formatted(tokens.newToken()));
  }

  private static boolean canRead(ConditionalBucket bucket) {
    try {
      return bucket.read("key", 1).isEmpty();
    } catch (IOException timeout) {
      return false;
    }
  }

  @Test
  void aPodWithoutAnAccountIsRefused() {
    try (ConditionalBucket bucket = open()) {
      tokens.http.next.add(_ -> Response.text(403, "Unable to generate access token"));
      assertFails(
          REFUSED,
          "Unable to generate access token; check the service account of the pod",
          () -> bucket.put("key", ONE));
    }
  }

  @Test
  void theMetadataServerIsNotReachedThroughAProxy() throws IOException {
    try (MockServer proxy = new MockServer(_ -> Response.text(502, "proxy"))) {
      environment.put("http_proxy", proxy.url());
      environment.put("no_proxy", server.http.authority());
      store();
      assertEquals(0, proxy.requests.get());
    }
  }

  @Test
  void theMetadataServerCanBeTurnedOff() {
    environment.put("NO_GCE_CHECK", "true");
    assertRejected("no credentials for the bucket: set " + KEY_FILE);
  }

  @Test
  void aRevokedKeyIsNamedAndANewOneNeedsNoRestart() throws Exception {
    useFile(tokens.serviceAccountKey().toString());
    try (ConditionalBucket bucket = open()) {
      bucket.put("key", ONE);
      tokens.deleteKeys();
      tokens.expireTokens();
      var e = assertFails(REFUSED, KEY_FILE + ": the key or login", () -> bucket.put("key", ONE));
      assertTrue(e.getMessage().endsWith("Rejected ***.***.***)"), e.getMessage());

      useFile(tokens.serviceAccountKey().toString());
      bucket.put("key", ONE);
    }
  }

  @Test
  void gcloudsLoginComesAfterTheKeyFileAndBeforeTheMetadataServer() throws Exception {
    environment.put("CLOUDSDK_CONFIG", "");
    environment.put("HOME", dir.toString());
    Path login =
        Files.createDirectories(dir.resolve(".config/gcloud"))
            .resolve("application_default_credentials.json");
    Files.writeString(login, tokens.userLogin().toString());
    store();
    Files.writeString(login, tokens.userLogin().put("refresh_token", "old" + SECRET).toString());
    assertFails(REFUSED, "from gcloud's login", this::store);
    useFile(tokens.serviceAccountKey().toString());
    store();
  }

  @Test
  void aBadKeyFileIsNamedButNotQuoted() throws Exception {
    ObjectNode key = tokens.serviceAccountKey().put("private_key_id", SECRET);
    environment.put(KEY_FILE, key.toString());
    assertRejected("must be the path of a file");
    environment.put(KEY_FILE, Base64.getEncoder().encodeToString(key.toString().getBytes(UTF_8)));
    assertRejected("must be the path of a file");
    environment.put(KEY_FILE, dir.resolve("absent").toString());
    assertRejected(KEY_FILE + ": no such file");
    for (String content :
        new String[] {
          "",
          SECRET,
          key.toString().substring(0, 300),
          key.deepCopy().put("type", SECRET).toString(),
          key.deepCopy().put("private_key", SECRET).toString()
        }) {
      useFile(content);
      assertRejected("key.json is not a service account's JSON key");
    }
  }

  @Test
  void aMalformedTokenResponseIsNotQuoted() {
    for (String body :
        new String[] {
          SECRET, "{}", "{\"access_token\":\"%s\\n\",\"expires_in\":60}".formatted(SECRET)
        }) {
      tokens.http.always(Response.text(200, body));
      assertFails(REFUSED, "cannot get a token from the metadata server", this::store);
    }
  }

  /** Workload identity federation, as for a pod outside GKE. The library insists on TLS for it. */
  @Slow
  @Test
  void aFederatedTokenIsExchangedForAServiceAccounts() throws Exception {
    TestCertificate ca = TestCertificate.ca(dir, "ca", TestCertificate.EC);
    Path subject = Files.writeString(dir.resolve("subject"), "pod-" + SECRET);
    try (MockServer sts = new MockServer(this::federate, ca.issue("sts", 1).context(ca))) {
      environment.put("SSL_CERT_FILE", ca.cert().toString());
      useFile(
          """
          {"type": "external_account", "audience": "pool", "credential_source": {"file": "%s"},
           "subject_token_type": "urn:ietf:params:oauth:token-type:jwt", "token_url": "%2$s/token",
           "service_account_impersonation_url": "%2$s/serviceAccounts/a:generateAccessToken"}
          """
              .formatted(subject, sts.url()));
      store();
      Files.writeString(subject, "expired-" + SECRET);
      assertFails(REFUSED, "invalid_grant", this::store);
    }
  }

  /** On Azure or AWS, the machine's metadata service has the token that Google exchanges. */
  @Test
  void aFederatedTokenIsNotFetchedThroughAProxy() throws IOException {
    try (MockServer proxy = new MockServer(_ -> Response.text(502, "proxy"));
        MockServer metadata = new MockServer(_ -> Response.text(403, "no identity"))) {
      environment.put("http_proxy", proxy.url());
      environment.put("no_proxy", "");
      useFile(
          """
          {"type": "external_account", "audience": "pool", "credential_source": {"url": "%s/token"},
           "subject_token_type": "urn:ietf:params:oauth:token-type:jwt", "token_url": "https://%s"}
          """
              .formatted(metadata.url(), tokens.http.authority()));
      assertFails(REFUSED, "no identity", this::store);
      assertEquals(0, proxy.requests.get());
    }
  }

  private Response federate(MockServer.Request request) {
    if (request.uri().getPath().equals("/token")) {
      String subject = MockServer.form(new String(request.body(), UTF_8)).get("subject_token");
      return ("pod-" + SECRET).equals(subject)
          ? Response.text(
              200,
              """
              {"access_token": "federated", "issued_token_type": "access_token",
               "token_type": "Bearer", "expires_in": 3600}
              """)
          : Response.text(400, "{\"error\": \"invalid_grant\"}");
    }
    return request.header("Authorization").equals("Bearer federated")
        ? Response.text(
            200,
            "{\"accessToken\": \"%s\", \"expireTime\": \"2100-01-01T00:00:00Z\"}"
                .formatted(tokens.newToken()))
        : Response.text(401, "Unauthorized");
  }

  private ConditionalBucket open() {
    return GcsBucketTest.open(environment);
  }

  private void store() throws IOException {
    try (ConditionalBucket bucket = open()) {
      bucket.put("key", ONE);
    }
  }

  private void useFile(String content) throws IOException {
    environment.put(KEY_FILE, Files.writeString(dir.resolve("key.json"), content).toString());
  }

  private void assertRejected(String expected) {
    var e = assertThrows(IllegalArgumentException.class, this::open);
    assertTrue(e.getMessage().contains(expected), e.getMessage());
    assertFalse(e.getMessage().contains(SECRET), e.getMessage());
    assertEquals(0, tokens.http.requests.get());
  }
}
