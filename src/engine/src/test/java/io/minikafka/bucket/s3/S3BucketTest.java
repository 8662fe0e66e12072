package io.minikafka.bucket.s3;

import static io.minikafka.bucket.ScriptedServer.STORED;
import static io.minikafka.bucket.ScriptedServer.begin;
import static io.minikafka.bucket.ScriptedServer.error;
import static io.minikafka.bucket.ScriptedServer.respond;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.minikafka.FreePorts;
import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.Bucket.Item;
import io.minikafka.bucket.Bucket.Page;
import io.minikafka.bucket.BucketClient;
import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.BucketException.Kind;
import io.minikafka.bucket.PacedBucket;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.bucket.S3Server;
import io.minikafka.bucket.ScriptedServer;
import io.minikafka.bucket.http.ClientOptions;
import io.minikafka.bucket.provider.Buckets;
import io.minikafka.deployment.BucketOwnerStore;
import io.minikafka.security.TestCertificate;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The failures and responses that AWS documents and Garage cannot be made to give. */
@Timeout(120)
@Extended
class S3BucketTest {
  private static final byte[] ABC = "abc".getBytes(UTF_8);
  private static final Duration IMPATIENT = Duration.ofMillis(100);

  @AutoClose private final ScriptedServer server = new ScriptedServer();

  @AutoClose
  private final BucketClient bucket =
      Buckets.open(
          "s3://logs/eu",
          new ClientOptions(server.environment(), Clock.systemUTC(), Buckets.IDLE_TIMEOUT));

  S3BucketTest() throws IOException {}

  @ParameterizedTest
  @CsvSource({
    "500,InternalError",
    "200,InternalError",
    "502,''",
    "503,SlowDown",
    "400,RequestTimeout",
    "400,BadDigest",
    "400,ClientDisconnect",
    "400,ThrottlingException",
    "400,KMS.ThrottlingException"
  })
  void sendsAnUploadAgainAfterATransientError(int status, String code) throws IOException {
    server.script(error(status, code, ""), STORED);
    bucket.put("key", ABC);
    assertEquals(List.of("abc", "abc"), server.received.stream().map(one -> one.body()).toList());
    assertEquals("kAFQmDzST7DWlj99KOF/cg==", server.lastHeader("Content-MD5"));
    assertTrue(server.lastHeader("Authorization").contains("content-md5"));
    assertEquals(2, bucket.requests().requests(Operation.PUT));
    assertEquals(1, bucket.requests().failures(Operation.PUT));
  }

  @ParameterizedTest
  @CsvSource({
    "500,InternalError,UNAVAILABLE,the server failed",
    "200,InternalError,UNAVAILABLE,the server failed",
    "200,NoSuchKey,UNAVAILABLE,the server failed",
    "200,SlowDown,UNAVAILABLE,throttles",
    "503,SlowDown,UNAVAILABLE,throttles",
    "503,ServiceUnavailable,UNAVAILABLE,overloaded",
    "401,Unauthorized,REFUSED,does not accept the keys",
    "409,ConditionalRequestConflict,UNAVAILABLE,another write",
    "501,NotImplemented,REFUSED,does not implement conditional writes",
    "404,NoSuchBucket,REFUSED,does not exist"
  })
  void sendsAConditionalWriteOnce(int status, String code, Kind kind, String cause) {
    server.script(error(status, code, ""), STORED);
    assertFails(kind, cause, () -> bucket.create("key", ABC));
    assertEquals(1, server.received.size());
    assertEquals("*", server.lastHeader("If-None-Match"));
  }

  @ParameterizedTest
  @CsvSource({
    "501,NotImplemented,''",
    "400,NotImplemented,''",
    "400,InvalidArgument,If-None-Match is not supported"
  })
  void storesTheOwnerOnAServerWithoutConditions(int status, String code, String message)
      throws IOException {
    server.script(error(status, code, "<Message>" + message + "</Message>"), STORED);
    assertTrue(new BucketOwnerStore(bucket).write(ABC, null));
    assertEquals(2, server.received.size());
  }

  @ParameterizedTest
  @CsvSource({"403,AccessDenied", "400,ExpiredToken", "404,''"})
  void keepsTheOwnersConditionAfterAnotherRefusal(int status, String code) {
    server.script(error(status, code, ""), STORED);
    assertThrows(BucketException.class, () -> new BucketOwnerStore(bucket).write(ABC, null));
    assertEquals("*", server.lastHeader("If-None-Match"));
  }

  @ParameterizedTest
  @CsvSource({"412,PreconditionFailed", "404,NoSuchKey"})
  void aFailedConditionIsAResult(int status, String code) throws IOException {
    server.script(error(status, code, "", "ETag", "other"));
    assertEquals(Optional.empty(), bucket.replace("key", "\"1\"", ABC));
    assertEquals("\"1\"", server.lastHeader("If-Match"));
    assertEquals(0, bucket.requests().failures(Operation.PUT));
    assertFails(Kind.REFUSED, code, () -> bucket.put("key", ABC));
  }

  @ParameterizedTest
  @CsvSource({
    "500,'',0",
    "429,'',1",
    "503,'',1",
    "503,4,4",
    "500,2,2",
    "429,0,1",
    "429,soon,1",
    "429,86400,10",
    "429,99999999999999999999,10",
    "429,'Fri, 31 Dec 9999 23:59:59 GMT',10"
  })
  void onlyThrottlingDelaysTheNextConditionalWrite(int status, String retryAfter, long seconds)
      throws IOException {
    AtomicLong nanos = new AtomicLong();
    var paced = new PacedBucket(bucket, nanos::get, nanos::addAndGet);
    server.script(error(status, "", "", "Retry-After", retryAfter), STORED);
    assertFails(Kind.UNAVAILABLE, "HTTP " + status, () -> paced.create("key", ABC));
    assertTrue(paced.create("key", ABC).isPresent());
    assertEquals(Duration.ofSeconds(seconds), Duration.ofNanos(nanos.get()));
  }

  @Test
  void aRetryWaitsAsLongAsTheServerAsks() throws IOException {
    server.script(error(503, "", "", "Retry-After", "1"), respond(200, "abc", "ETag", "1"));
    long beganNanos = System.nanoTime();
    assertArrayEquals(ABC, bucket.get("key", 3));
    assertTrue(System.nanoTime() - beganNanos >= 1e9);
  }

  /** A standby reads its log's objects so, on its one thread and with a small heap. */
  @Test
  void readsAnObjectWithOneCopy() throws IOException {
    String object = "0123456789".repeat(420_000);
    server.script(respond(200, object, "ETag", "1"));
    var _ = bucket.read("key", 1);
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    byte[] content = bucket.read("key", object.length() + 1).orElseThrow().content();
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;
    assertArrayEquals(object.getBytes(UTF_8), content);
    // The client may allocate its own buffers on this thread too.
    assertTrue(allocated < 3L * object.length(), allocated + " bytes");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "<Error><Code>InternalError</Code></Error>",
        " \n<?xml version=\"1.0\"?>\n<Error><Code>NoSuchKey</Code></Error>",
        "<Error><Code>Inter"
      })
  void anErrorDocumentWithStatus200IsRetriedUnlessItIsTheObject(String document)
      throws IOException {
    HttpHandler failed = respond(200, document, "ETag", "1");
    server.script(failed, listing("<IsTruncated>false</IsTruncated>"));
    assertFalse(bucket.hasObjects(""));
    server.script(failed, respond(204, ""));
    bucket.delete("key");
    assertEquals(2, server.received.size());

    server.script(failed);
    assertFails(Kind.UNAVAILABLE, "the server failed (HTTP 200", () -> bucket.delete("key"));
    assertEquals(document, new String(bucket.get("key", 999), UTF_8));
  }

  @Test
  void stopsAfterFourAttempts() {
    server.script(error(500, "InternalError", ""));
    assertFails(
        Kind.UNAVAILABLE, "DELETE s3://logs/eu/key: the server failed", () -> bucket.delete("key"));
    assertEquals(4, server.received.size());
  }

  @ParameterizedTest
  @CsvSource({
    "403,InvalidAccessKeyId,'',AWS_ACCESS_KEY_ID",
    "403,SignatureDoesNotMatch,'',the secret key is wrong",
    "403,AccessDenied,'',s3:GetObject and s3:ListBucket",
    "400,ExpiredToken,'',session token",
    "403,RequestTimeTooSkewed,'',clock is wrong",
    "400,AuthorizationHeaderMalformed,<Region>us-west-2</Region>,'the region is us-west-2, but AWS_REGION'",
    "404,NoSuchBucket,'',the bucket logs does not exist",
    "404,'','',AWS_ENDPOINT_URL",
    "403,InvalidObjectState,<Message>archived</Message>,InvalidObjectState: archived"
  })
  void namesTheCauseOfARefusalAndDoesNotRetry(int status, String code, String more, String cause) {
    server.script(error(status, code, more));
    assertFails(Kind.REFUSED, cause, () -> bucket.get("key", 9));
    assertEquals(1, server.received.size());
  }

  @Test
  void doesNotFollowARedirectToAnotherRegion() {
    String elsewhere = "http://127.0.0.1:" + server.port() + "/elsewhere";
    server.script(
        error(
            301,
            "PermanentRedirect",
            "",
            "x-amz-bucket-region",
            "us-west-2",
            "Location",
            elsewhere));
    assertFails(Kind.REFUSED, "the region is us-west-2", () -> bucket.get("key", 9));
    assertEquals(1, server.received.size());
  }

  @Test
  void followsATemporaryRedirectWithANewSignatureButNotForever() throws IOException {
    try (ScriptedServer other = new ScriptedServer()) {
      HttpHandler redirect =
          error(
              307,
              "TemporaryRedirect",
              "",
              "Location",
              "http://127.0.0.1:" + other.port() + "/logs/eu/key");
      server.script(redirect);
      other.script(STORED);
      bucket.put("key", ABC);
      assertEquals("abc", other.received.getLast().body());
      assertNotEquals(server.lastHeader("Authorization"), other.lastHeader("Authorization"));

      other.script(redirect);
      assertFails(Kind.REFUSED, "HTTP 307", () -> bucket.put("key", ABC));
    }
  }

  @Test
  void signsEncryptionHeadersAndSendsThemOnlyWithUploads() throws IOException {
    Map<String, String> environment = server.environment();
    environment.put("AWS_SSE_KMS_KEY_ID", "alias/logs");
    environment.put("AWS_SSE_BUCKET_KEY_ENABLED", "true");
    server.script(STORED);
    try (Bucket encrypted = Buckets.open("s3://logs", environment)) {
      encrypted.put("key", ABC);
      String header = "x-amz-server-side-encryption";
      assertEquals("aws:kms", server.lastHeader(header));
      assertEquals("alias/logs", server.lastHeader(header + "-aws-kms-key-id"));
      assertEquals("true", server.lastHeader(header + "-bucket-key-enabled"));
      assertTrue(server.lastHeader("Authorization").contains(header));
      encrypted.get("key", 9);
      assertNull(server.lastHeader(header));
    }
  }

  @Test
  void sendsTheProxysPasswordOnlyToTheProxy() throws IOException {
    try (ScriptedServer proxy = new ScriptedServer()) {
      proxy.script(STORED, respond(407, ""));
      server.script(STORED);
      Map<String, String> environment = server.environment();
      environment.put("http_proxy", "me:p%40ss@127.0.0.1:" + proxy.port());
      try (Bucket direct = Buckets.open("s3://logs", environment)) {
        direct.put("key", ABC);
        assertNull(server.lastHeader("Proxy-Authorization"));
      }
      environment.remove("no_proxy");
      try (Bucket proxied = Buckets.open("s3://logs", environment)) {
        proxied.put("key", ABC);
        assertEquals(1, server.received.size());
        assertEquals("Basic bWU6cEBzcw==", proxy.lastHeader("Proxy-Authorization"));
        assertFails(Kind.REFUSED, "user and password", () -> proxied.put("key", ABC));
      }
    }
  }

  @Test
  void saysHowWrongTheClockIs() {
    server.script(error(403, "RequestTimeTooSkewed", ""));
    Clock late = Clock.offset(Clock.systemUTC(), Duration.ofSeconds(-3630));
    try (Bucket skewed =
        Buckets.open(
            "s3://logs", new ClientOptions(server.environment(), late, Duration.ofSeconds(10)))) {
      assertFails(Kind.REFUSED, "60 minutes behind the server's", () -> skewed.get("key", 9));
    }
  }

  @Test
  void aServersMessageStaysOneLineWithoutSecrets() {
    server.script(error(400, "Odd", "<Message>a\nb " + S3Server.SECRET + "</Message>"));
    assertFails(Kind.REFUSED, "Odd: a\\nb ***", () -> bucket.get("key", 9));
  }

  @Test
  void aWebPageIsNotAStoredObjectOrAnEmptyListing() {
    server.script(respond(200, "<html><body>Sign in</body></html>", "ETag", "\"page\""));
    assertFails(Kind.REFUSED, "did not respond as S3", () -> bucket.put("key", ABC));
    assertFails(Kind.REFUSED, "did not respond as S3", () -> bucket.list("", true, null));
    assertFails(Kind.REFUSED, "did not respond as S3", () -> bucket.get("key", 5, 9, (_, _) -> {}));
    server.script(respond(200, ""));
    assertFails(Kind.REFUSED, "did not respond as S3", () -> bucket.put("key", ABC));
  }

  @Test
  void oneMalformedListingIsRetried() throws IOException {
    String start = "<ListBucketResult><IsTruncated>false</IsTruncated>";
    server.script(respond(200, start), respond(200, start + "</ListBucketResult>"));
    assertFalse(bucket.hasObjects(""));
    assertEquals(2, server.received.size());
  }

  @Test
  void aProxysPageMayBeAnOutageButADenialIsNot() {
    Executable list = () -> bucket.list("", true, null);
    for (int status : new int[] {200, 404, 403}) {
      server.script(respond(status, "<html><body>Maintenance</body></html>"));
      assertEquals(status != 403, assertThrows(BucketException.class, list).mayBeOutage());
    }
    server.script(error(400, "ExpiredToken", ""));
    assertFalse(assertThrows(BucketException.class, list).mayBeOutage());
  }

  @Test
  void aProxysSizeLimitIsNamedAndIsNotAnOutage() {
    server.script(respond(413, "<html><body>Request Entity Too Large<hr>nginx</body></html>"));
    assertFails(Kind.REFUSED, "client_max_body_size", () -> bucket.create("key", ABC));
    assertFalse(assertThrows(BucketException.class, () -> bucket.put("key", ABC)).mayBeOutage());
    server.script(error(413, "EntityTooLarge", ""));
    assertFails(Kind.REFUSED, "the server refused", () -> bucket.put("key", ABC));
  }

  @Test
  void followsAnEmptyTruncatedPageAndDecodesKeys() throws IOException {
    server.script(
        listing(
            "<IsTruncated>true</IsTruncated><NextContinuationToken>1/+=</NextContinuationToken>"),
        listing(
            "<IsTruncated>false</IsTruncated><EncodingType>url</EncodingType>"
                + "<Contents><Key>eu/a+b%2B</Key><Size>5000000000</Size></Contents>"));
    assertEquals(new Page(List.of(), List.of(), "1/+="), bucket.list("", false, null));
    assertEquals(
        new Page(List.of(new Item("a b+", 5_000_000_000L)), List.of(), null),
        bucket.list("", false, "1/+="));
    assertTrue(server.received.getLast().target().endsWith("continuation-token=1%2F%2B%3D"));
  }

  @Test
  void anIncompleteListingFails() {
    for (HttpHandler incomplete :
        List.of(
            listing("<IsTruncated>true</IsTruncated>"),
            respond(200, "<ListBucketResult><IsTruncated>false</IsTruncated><Contents>"))) {
      server.script(incomplete);
      assertThrows(BucketException.class, () -> bucket.list("", false, null));
    }
  }

  @Test
  void resumesABrokenDownloadOnlyOfTheSameVersion() throws IOException {
    HttpHandler broken =
        exchange -> {
          begin(exchange, 206, 6, "abc", "ETag", "1", "Content-Range", "bytes 0-5/6");
          while (bucket.requests().downloadedBytes() % 6 == 0 && !Thread.interrupted()) {
            LockSupport.parkNanos(1_000_000);
          }
          throw new IOException("closes the connection");
        };
    server.script(broken, respond(206, "def", "ETag", "1", "Content-Range", "bytes 3-5/6"));
    assertEquals("abcdef", new String(bucket.get("key", 9), UTF_8));
    assertEquals("bytes=3-8", server.lastHeader("Range"));

    server.script(broken, respond(206, "DEF", "ETag", "2", "Content-Range", "bytes 3-5/6"));
    assertFails(Kind.UNAVAILABLE, "replaced", () -> bucket.get("key", 9));
  }

  @Test
  void theDeadlineCoversABodyThatTrickles() {
    server.script(exchange -> {
      String range = exchange.getRequestHeaders().getFirst("Range").replace('=', ' ');
      begin(exchange, 206, 50_000, "a", "ETag", "1", "Content-Range", range);
      while (!Thread.interrupted()) {
        exchange.getResponseBody().write('a');
        exchange.getResponseBody().flush();
        LockSupport.parkNanos(10_000_000);
      }
    });
    try (Bucket hasty =
        Buckets.open(
            "s3://logs", new ClientOptions(server.environment(), Clock.systemUTC(), IMPATIENT))) {
      assertFails(Kind.UNAVAILABLE, "timed out", () -> hasty.get("key", 60_000));
    }
  }

  @Test
  void anUploadThatNobodyReadsTimesOut() throws IOException {
    try (ServerSocket deaf = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
        Bucket hasty =
            Buckets.open(
                "s3://logs",
                new ClientOptions(
                    S3Server.environment(deaf.getLocalPort()), Clock.systemUTC(), IMPATIENT))) {
      assertFails(Kind.UNAVAILABLE, "timed out", () -> hasty.put("key", new byte[16 << 20]));
    }
  }

  @Test
  void closingEndsACallInFlight() {
    server.script(exchange -> bucket.close());
    assertFails(Kind.UNAVAILABLE, "closed", () -> bucket.get("key", 9));
  }

  @Test
  void namesAnEndpointThatIsNotListening() {
    int port = FreePorts.next();
    try (Bucket absent = Buckets.open("s3://logs", S3Server.environment(port))) {
      assertFails(
          Kind.UNAVAILABLE,
          "cannot connect to http://127.0.0.1:" + port,
          () -> absent.delete("key"));
    }
  }

  @Test
  void trustsAPrivateCaOnlyWithItsBundle(@TempDir Path dir) throws Exception {
    TestCertificate ca = TestCertificate.ca(dir, "ca", TestCertificate.EC);
    HttpsServer https = HttpsServer.create();
    https.setHttpsConfigurator(new HttpsConfigurator(ca.issue("s3", 1).context(ca)));
    try (ScriptedServer secure = new ScriptedServer(https)) {
      secure.script(STORED, respond(206, "x".repeat(1 << 20), "ETag", "1"));
      Map<String, String> environment = secure.environment();
      environment.put("AWS_ENDPOINT_URL_S3", "https://127.0.0.1:" + secure.port());
      try (Bucket untrusting = Buckets.open("s3://logs", environment)) {
        assertFails(Kind.REFUSED, "AWS_CA_BUNDLE", () -> untrusting.put("key", ABC));
      }
      environment.put("AWS_CA_BUNDLE", ca.cert().toString());
      try (Bucket trusting = Buckets.open("s3://logs", environment)) {
        trusting.put("key", new byte[1 << 20]);
        assertEquals(1 << 20, secure.received.getLast().body().length());
        assertEquals(1 << 20, trusting.get("key", 2 << 20).length);
      }
    }
  }

  static void assertFails(Kind kind, String expected, Executable call) {
    BucketException e = assertThrows(BucketException.class, call);
    assertTrue(e.getMessage().contains(expected), e.getMessage());
    assertFalse(e.getMessage().contains(S3Server.SECRET), e.getMessage());
    assertEquals(kind, e.kind(), e.getMessage());
  }

  private static HttpHandler listing(String elements) {
    return respond(200, "<ListBucketResult xmlns=\"urn:s3\">" + elements + "</ListBucketResult>");
  }
}
