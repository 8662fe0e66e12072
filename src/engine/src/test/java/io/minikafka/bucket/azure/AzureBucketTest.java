package io.minikafka.bucket.azure;

import static io.minikafka.bucket.ScriptedServer.respond;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpHandler;
import io.minikafka.bucket.Bucket.Item;
import io.minikafka.bucket.Bucket.Page;
import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.BucketException.Kind;
import io.minikafka.bucket.ConditionalBucket;
import io.minikafka.bucket.ScriptedServer;
import io.minikafka.bucket.http.ClientOptions;
import io.minikafka.bucket.provider.Buckets;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The responses that Azure documents and Azurite cannot be made to give. */
@Timeout(60)
class AzureBucketTest {
  static final HttpHandler CREATED = respond(201, "", "ETag", "\"0x1\"");

  private static final String KEY = "hunter2+".repeat(11);
  private static final String SAS = "sv=2022-11-02&sp=rwdl&se=2026-03-01&sig=hunter2%2Bx%3D";
  private static final byte[] ABC = "abc".getBytes(UTF_8);

  /** Azure starts every document with a byte order mark. */
  private static final String PROLOG = "\uFEFF<?xml version=\"1.0\" encoding=\"utf-8\"?>";

  @AutoClose private final ScriptedServer server = new ScriptedServer();
  @AutoClose private final ConditionalBucket bucket = open("AZURE_STORAGE_KEY", KEY);

  AzureBucketTest() throws IOException {}

  /** The signatures are from StorageSharedKeyCredential of azure-storage-common 12.34.0. */
  @Test
  void signsAsAzuresOwnClientDoes() throws IOException {
    server.script(CREATED, listing("", ""));
    bucket.replace("a b+ü", "\"0x1\"", ABC);
    assertEquals("Wed, 04 Mar 2026 05:06:07 GMT", server.lastHeader("x-ms-date"));
    assertEquals(
        "SharedKey acme:O57jY4Rdd8jQgVCM48toari3rrfzMn779PQ20xMIxqs=",
        server.lastHeader("Authorization"));
    bucket.list("a b,c/", true, "2!8+=");
    assertEquals(
        "SharedKey acme:JuClI4CT9iTrlRvUmHoEzGECXptJSMeUMeYsHsxmw4g=",
        server.lastHeader("Authorization"));
  }

  @Test
  void anEmptyUploadStatesItsLength() throws IOException {
    server.script(CREATED);
    bucket.put("key", new byte[0]);
    assertEquals("0", server.lastHeader("Content-Length"));
  }

  @ParameterizedTest
  @CsvSource({"409,BlobAlreadyExists", "412,ConditionNotMet", "404,BlobNotFound"})
  void aFailedConditionIsAResult(int status, String code) throws IOException {
    server.script(error(status, code, ""));
    assertEquals(Optional.empty(), bucket.create("key", ABC));
    assertEquals("*", server.lastHeader("If-None-Match"));
    assertThrows(BucketException.class, () -> bucket.put("key", ABC));
  }

  @ParameterizedTest
  @CsvSource({
    "500,OperationTimedOut,UNAVAILABLE,the server failed",
    "503,ServerBusy,UNAVAILABLE,throttles",
    "409,SnapshotOperationRateExceeded,UNAVAILABLE,conflicts",
    "409,'',UNAVAILABLE,conflicts",
    "412,'',REFUSED,did not respond as Azure",
    "412,LeaseIdMissing,REFUSED,break the lease",
    "409,BlobImmutableDueToPolicy,REFUSED,immutable",
    "404,ContainerNotFound,REFUSED,the container logs does not exist"
  })
  void otherErrorsAreNotFailedConditionsAndAreSentOnce(
      int status, String code, Kind kind, String cause) {
    server.script(error(status, code, ""), CREATED);
    assertFails(kind, cause, () -> bucket.create("key", ABC));
    assertEquals(1, server.received.size());
  }

  @ParameterizedTest
  @CsvSource({"500,InternalError", "503,ServerBusy", "400,Md5Mismatch", "502,''"})
  void sendsAnUploadAgainAfterATransientError(int status, String code) throws IOException {
    server.script(error(status, code, ""), CREATED);
    bucket.put("key", ABC);
    assertEquals(List.of("abc", "abc"), server.received.stream().map(one -> one.body()).toList());
    assertEquals("kAFQmDzST7DWlj99KOF/cg==", server.lastHeader("Content-MD5"));
  }

  @ParameterizedTest
  @CsvSource({
    "403,AuthenticationFailed,the account key from AZURE_STORAGE_KEY and AZURE_STORAGE_ACCOUNT is wrong",
    "403,AuthorizationFailure,network rules",
    "403,KeyBasedAuthenticationNotPermitted,use an identity",
    "403,AccountIsDisabled,is disabled",
    "404,ResourceNotFound,check AZURE_STORAGE_SERVICE_ENDPOINT",
    "404,'',did not respond as Azure",
    "409,BlobArchived,archive tier",
    "409,ContainerBeingDeleted,the container logs"
  })
  void aRefusalIsNamedAndIsNotAMissingObject(int status, String code, String cause) {
    server.script(error(status, code, ""));
    assertFails(Kind.REFUSED, cause, () -> bucket.read("key", 9));
    assertEquals(1, server.received.size());
  }

  @Test
  void aSasGoesOnlyIntoTheQueryAndNeverIntoAnError() throws IOException {
    try (ConditionalBucket signed = open("AZURE_STORAGE_SAS_TOKEN", SAS)) {
      server.script(error(403, "AuthenticationFailed", "sig=hunter2%2Bx%3D or hunter2+x="));
      assertFails(
          Kind.REFUSED,
          "expired at 2026-03-01T00:00:00Z (HTTP 403 AuthenticationFailed: sig=*** or ***)",
          () -> signed.get("key", 9));
      assertEquals(
          "/logs/eu/key?" + SAS + "&api-version=2023-11-03", server.received.getLast().target());
      assertNull(server.lastHeader("Authorization"));

      server.script(respond(307, "", "Location", "/elsewhere?" + SAS));
      assertFails(Kind.REFUSED, "HTTP 307", () -> signed.get("key", 9));
      assertEquals(1, server.received.size());

      server.close();
      assertFails(Kind.UNAVAILABLE, "connect", () -> signed.create("key", ABC));
    }
  }

  @Test
  void followsEmptyPagesAndSkipsTheDirectoriesOfAHierarchicalNamespace() throws IOException {
    String directory = blob("eu/data/a", 0, "directory");
    HttpHandler last = listing(directory + blob("eu/data/a/b&amp; ", 5_000_000_000L, "file"), "");
    server.script(listing(directory, "2!8+="), last);
    assertEquals(new Page(List.of(), List.of(), "2!8+="), bucket.list("data/", false, null));
    assertEquals(
        new Page(List.of(new Item("data/a/b& ", 5_000_000_000L)), List.of(), null),
        bucket.list("data/", false, "2!8+="));
    assertTrue(server.received.getLast().target().endsWith("&marker=2%218%2B%3D"));

    server.script(listing("", "1"), listing(directory, "2"), last);
    assertTrue(bucket.hasObjects("data/"));
    server.script(listing("", "1"), listing(directory, ""));
    assertFalse(bucket.hasObjects("data/"));
  }

  @Test
  void aWebPageOrAnIncompleteListingIsNotASuccess() {
    for (HttpHandler response :
        List.of(
            respond(200, "", "ETag", "1"),
            respond(200, "<html><body>Sign in</body></html>", "ETag", "1"),
            respond(200, "<EnumerationResults><Blobs/></EnumerationResults>"),
            respond(200, "<EnumerationResults><NextMarker/><Blobs>"),
            listing("<Blob><Name>eu/a</Name></Blob>", ""),
            listing(blob("us/a", 1, "file"), ""))) {
      server.script(response);
      assertFails(Kind.REFUSED, "did not respond as Azure", () -> bucket.list("", false, null));
      assertFails(Kind.REFUSED, "did not respond as Azure", () -> bucket.put("key", ABC));
    }
  }

  private ConditionalBucket open(String variable, String secret) {
    Map<String, String> environment =
        Map.of(
            "AZURE_STORAGE_ACCOUNT",
            "acme",
            "AZURE_STORAGE_SERVICE_ENDPOINT",
            "http://127.0.0.1:" + server.port(),
            variable,
            secret);
    Clock clock = Clock.fixed(Instant.parse("2026-03-04T05:06:07Z"), ZoneOffset.UTC);
    return Buckets.open(
        "az://logs/eu", new ClientOptions(environment, clock, Duration.ofSeconds(10)));
  }

  @Test
  void oneMalformedListingIsRetried() throws IOException {
    server.script(ScriptedServer.respond(200, "<EnumerationResults>"), listing("", ""));
    assertEquals(List.of(), bucket.list("", false, null).objects());
    assertEquals(2, server.received.size());
  }

  static void assertFails(Kind kind, String expected, Executable call) {
    BucketException e = assertThrows(BucketException.class, call);
    assertTrue(e.getMessage().contains(expected), e.getMessage());
    assertFalse(e.getMessage().contains("hunter2"), e.getMessage());
    assertNull(e.getCause());
    assertEquals(kind, e.kind(), e.getMessage());
  }

  static HttpHandler error(int status, String code, String message) {
    String body =
        "<Error><Code>%s</Code><Message>%s\nRequestId:1</Message><AuthenticationErrorDetail>hunter2</AuthenticationErrorDetail></Error>"
            .formatted(code, message);
    return code.isEmpty()
        ? respond(status, "")
        : respond(status, PROLOG + body, "x-ms-error-code", code);
  }

  private static HttpHandler listing(String blobs, String next) {
    String body =
        "<EnumerationResults><Blobs>%s</Blobs><NextMarker>%s</NextMarker></EnumerationResults>"
            .formatted(blobs, next);
    return respond(200, PROLOG + body);
  }

  private static String blob(String name, long size, String type) {
    return "<Blob><Name>%s</Name><Properties><ResourceType>%s</ResourceType><Content-Length>%d</Content-Length></Properties></Blob>"
        .formatted(name, type, size);
  }
}
