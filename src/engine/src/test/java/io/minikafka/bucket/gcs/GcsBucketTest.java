package io.minikafka.bucket.gcs;

import static io.minikafka.bucket.BucketException.Kind.REFUSED;
import static io.minikafka.bucket.BucketException.Kind.UNAVAILABLE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.BucketException.Kind;
import io.minikafka.bucket.BucketLocation;
import io.minikafka.bucket.ConditionalBucket;
import io.minikafka.bucket.gcs.MockServer.Response;
import io.minikafka.bucket.http.ClientOptions;
import io.minikafka.bucket.provider.Buckets;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class GcsBucketTest {
  private static final byte[] ONE = {1};

  @AutoClose private final GcsServer server = new GcsServer().withoutWriteLimit();
  @AutoClose private final ConditionalBucket bucket = open(server.environment());

  GcsBucketTest() throws IOException {}

  /** Without the pacing that {@link Buckets} adds. */
  static ConditionalBucket open(Map<String, String> environment) {
    return open(GcsServer.url("logs"), environment, Clock.systemUTC());
  }

  static ConditionalBucket open(String url, Map<String, String> environment, Clock clock) {
    return GcsApi.open(
        BucketLocation.parse(url), new ClientOptions(environment, clock, Buckets.IDLE_TIMEOUT));
  }

  static BucketException assertFails(Kind kind, String expected, Executable call) {
    BucketException e = assertThrows(BucketException.class, call);
    assertTrue(e.getMessage().contains(expected), e.getMessage());
    assertFalse(e.getMessage().contains(GoogleTokenServer.SECRET), e.getMessage());
    assertEquals(kind, e.kind(), e.getMessage());
    return e;
  }

  @Test
  void anOldGenerationDoesNotMatchTheSameBytesOrADeletedObject() throws IOException {
    String first = bucket.create("key", ONE).orElseThrow();
    String second = bucket.replace("key", first, ONE).orElseThrow();
    assertNotEquals(first, second);
    assertEquals(Optional.empty(), bucket.replace("key", first, ONE));
    bucket.delete("key");
    assertEquals(Optional.empty(), bucket.replace("key", second, ONE));
    assertTrue(bucket.create("key", ONE).isPresent());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "0", "\"an ETag\""})
  void aTagThatIsNotAGenerationMatchesNothing(String tag) throws IOException {
    assertEquals(Optional.empty(), bucket.replace("key", tag, ONE));
    bucket.put("key", new byte[0]);
    assertEquals(Optional.empty(), bucket.replace("key", tag, ONE));
  }

  @ParameterizedTest
  @CsvSource({"429,rateLimitExceeded", "503,backendError", "409,conflict", "408,requestTimeout"})
  void aConditionalWriteWithAnUnknownOutcomeIsSentOnce(int status, String reason) {
    server.http.next.add(_ -> GcsServer.error(status, reason, ""));
    assertFails(UNAVAILABLE, reason, () -> bucket.create("key", ONE));
    assertEquals(1, server.http.requests.get());
  }

  @Test
  void anUnavailableServerIsOverloaded() {
    server.http.next.add(_ -> GcsServer.error(503, "backendError", ""));
    assertFails(UNAVAILABLE, "overloaded", () -> bucket.create("key", ONE));
  }

  @Test
  void aPolicyThatRejectsAWriteIsNotAFailedCondition() {
    server.http.next.add(_ -> GcsServer.error(412, "orgPolicyConstraintFailed", "Needs a key"));
    assertFails(REFUSED, "orgPolicyConstraintFailed: Needs a key", () -> bucket.create("key", ONE));
  }

  @Test
  void aSecondWriteWithinASecondIsThrottledAndHasNoEffect() throws IOException {
    try (GcsServer limited = new GcsServer();
        ConditionalBucket hasty = open(limited.environment())) {
      limited.stopClock();
      String first = hasty.create("key", ONE).orElseThrow();
      assertFails(UNAVAILABLE, "throttles", () -> hasty.replace("key", first, new byte[2]));
      assertEquals(first, hasty.read("key", 9).orElseThrow().etag());
      assertEquals(List.of("logs/key"), limited.throttled());
    }
  }

  @Test
  void anUploadThatIsCorruptedInTransitIsRejectedAndRepeated() throws IOException {
    server.http.next.add(request -> {
      request.body()[request.body().length - 500] ^= 1;
      return server.handle(request);
    });
    bucket.put("key", new byte[1000]);
    assertEquals(2, server.http.requests.get());
    assertArrayEquals(new byte[1000], bucket.get("key", 2000));
  }

  @Test
  void contentOfAnyLengthFitsBetweenTheBoundaries() throws IOException {
    AtomicInteger start = new AtomicInteger();
    server.http.next.add(request -> {
      start.set(new String(request.body(), ISO_8859_1).indexOf("content"));
      return server.handle(request);
    });
    bucket.put("key", "content".getBytes(ISO_8859_1));
    // The closing boundary starts before, at and after the end of the first block of 64 KiB.
    for (int excess : new int[] {-100, -10, -1, 0, 1}) {
      byte[] content = new byte[(64 << 10) - start.get() + excess];
      new Random(excess).nextBytes(content);
      bucket.put("key", content);
      assertArrayEquals(content, bucket.get("key", Integer.MAX_VALUE));
    }
  }

  @Test
  void aDownloadResumesOnlyInTheSameGeneration() throws IOException {
    byte[] content = new byte[300_000];
    new Random(1).nextBytes(content);
    bucket.put("key", content);
    server.http.next.add(request -> server.handle(request).truncated(200_000));
    assertArrayEquals(content, bucket.get("key", content.length));

    server.http.next.add(request -> server.handle(request).truncated(200_000));
    Bucket.Sink replacing =
        (_, position) -> {
          if (position == 0) {
            bucket.put("key", content);
          }
        };
    assertFails(UNAVAILABLE, "replaced", () -> bucket.get("key", 0, content.length, replacing));
  }

  @Test
  void aWrongBucketIsNamedAndIsNotAMissingObject() {
    try (var wrong = open("gs://mistyped/x", server.environment(), Clock.systemUTC())) {
      String expected = "the bucket mistyped does not exist";
      assertFails(REFUSED, expected, () -> wrong.read("key", 9));
      assertFails(REFUSED, expected, () -> wrong.list("", true, null));
      assertFails(REFUSED, expected, () -> wrong.create("key", ONE));
      assertFails(REFUSED, expected, () -> wrong.delete("key"));
    }
  }

  @ParameterizedTest
  @CsvSource({"404,Not Found", "404,<html>", "200,<html>", "200,{}", "200,''", "302,''"})
  void anotherServersResponseIsNeverASuccessOrAMissingObject(int status, String body) {
    for (Executable call :
        List.<Executable>of(
            () -> bucket.put("key", ONE),
            () -> bucket.create("key", ONE),
            () -> bucket.read("key", 9),
            () -> bucket.list("", false, null))) {
      server.http.always(Response.text(status, body));
      assertTrue(assertFails(REFUSED, "did not respond as Google", call).mayBeOutage());
    }
  }

  @Test
  void anIncompleteListingFailsOnlyIfItIsRepeated() throws IOException {
    Response incomplete = Response.text(200, "{\"kind\":\"storage#objects\",\"items\":[");
    server.http.next.add(_ -> incomplete);
    assertEquals(List.of(), bucket.list("", false, null).objects());
    server.http.always(incomplete);
    assertFails(REFUSED, "did not respond as Google", () -> bucket.list("", false, null));
  }

  @Test
  void aMissingPermissionIsNamed() throws IOException {
    bucket.put("key", ONE);
    Map<String, Executable> calls =
        Map.of(
            "create", () -> bucket.put("new", ONE),
            "delete", () -> bucket.delete("key"),
            "get", () -> bucket.read("key", 9),
            "list", () -> bucket.list("", true, null));
    calls.forEach((action, call) -> {
      server.denied.add("storage.objects." + action);
      var e = assertFails(REFUSED, "needs storage.objects." + action, call);
      assertTrue(e.getMessage().contains(GoogleTokenServer.ACCOUNT), e.getMessage());
      assertFalse(e.mayBeOutage());
    });
  }

  @ParameterizedTest
  @CsvSource({
    "401,authError,does not accept a token from the metadata server",
    "403,insufficientPermissions,access scopes",
    "403,retentionPolicyNotMet,refused the request (HTTP 403 retentionPolicyNotMet"
  })
  void aRefusalNamesItsCauseButNotTheToken(int status, String reason, String expected) {
    MockServer.Handler echo =
        request -> GcsServer.error(status, reason, request.header("Authorization"));
    server.http.next.addAll(List.of(echo, echo));
    assertFails(REFUSED, expected, () -> bucket.put("key", ONE));
  }

  @Test
  void aReadOnlyScopeIsNotTakenForAMissingRole() {
    MockServer.Handler denial =
        _ -> GcsServer.error(403, "forbidden", "Provided scope(s) are not authorized");
    server.http.next.addAll(List.of(denial, denial));
    assertFails(REFUSED, "access scopes", () -> bucket.put("key", ONE));
  }

  @Test
  void anEmulatorGetsNoCredentials() throws IOException {
    Map<String, String> environment = server.environment();
    for (String host : List.of(server.http.authority(), server.http.url() + "/storage/v1/")) {
      environment.put("STORAGE_EMULATOR_HOST", host);
      try (ConditionalBucket emulated = open(environment)) {
        server.setAnonymous(false);
        assertFails(REFUSED, "STORAGE_EMULATOR_HOST turns off", () -> emulated.put("key", ONE));
        server.setAnonymous(true);
        emulated.put("key", ONE);
        server.http.next.add(_ -> Response.text(404, "Not Found"));
        assertEquals(Optional.empty(), emulated.read("other", 9));
      }
    }
    assertEquals(0, server.tokens.http.requests.get());
  }

  @Test
  void anEndpointWithoutTlsMustBeLoopback() {
    Map<String, String> environment = server.environment();
    environment.put("CLOUDSDK_API_ENDPOINT_OVERRIDES_STORAGE", "http://127.0.0.1.invalid");
    var e = assertThrows(IllegalArgumentException.class, () -> open(environment));
    assertTrue(e.getMessage().contains("must use https"), e.getMessage());
  }
}
