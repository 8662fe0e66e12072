package io.minikafka.bucket.s3;

import static io.minikafka.bucket.ScriptedServer.STORED;
import static io.minikafka.bucket.ScriptedServer.error;
import static io.minikafka.bucket.ScriptedServer.respond;
import static io.minikafka.bucket.s3.S3BucketTest.assertFails;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpHandler;
import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.BucketException.Kind;
import io.minikafka.bucket.S3Server;
import io.minikafka.bucket.ScriptedServer;
import io.minikafka.bucket.http.ClientOptions;
import io.minikafka.bucket.provider.Buckets;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(30)
@Extended
class CredentialsTest {
  @AutoClose private final ScriptedServer s3 = new ScriptedServer();
  @AutoClose private final ScriptedServer sts = new ScriptedServer();
  @AutoClose private final ScriptedServer metadata = new ScriptedServer();
  private final Map<String, String> environment = s3.environment();
  @AutoClose private Bucket bucket;
  @TempDir private Path dir;
  private volatile Instant now = Instant.now();

  CredentialsTest() throws IOException {}

  @BeforeEach
  void withoutKeys() {
    environment.remove("AWS_ACCESS_KEY_ID");
    environment.remove("AWS_SECRET_ACCESS_KEY");
    s3.script(STORED);
  }

  @Test
  void rereadsKeyFilesInTimeAndAfterARefusal() throws IOException {
    write("AWS_ACCESS_KEY_ID_FILE", "first\n");
    write("AWS_SECRET_ACCESS_KEY_FILE", "\uFEFFsecret\r\n");
    write("AWS_SESSION_TOKEN_FILE", "token");
    open();
    assertEquals("first", keyOfNextRequest());
    assertEquals("token", s3.lastHeader("X-Amz-Security-Token"));

    write("AWS_ACCESS_KEY_ID_FILE", "second");
    advanceSeconds(11);
    awaitKey("second");

    write("AWS_ACCESS_KEY_ID_FILE", "third");
    s3.script(error(403, "InvalidAccessKeyId", ""), STORED);
    assertEquals("third", keyOfNextRequest());
  }

  @Test
  void aBrokenFileIsReportedOnlyWhenTheOldKeysAreRefused() throws IOException {
    write(
        "AWS_SHARED_CREDENTIALS_FILE",
        "[default]\naws_access_key_id=old\naws_secret_access_key=s\n");
    open();
    Files.delete(dir.resolve("AWS_SHARED_CREDENTIALS_FILE"));
    advanceSeconds(11);
    assertEquals("old", keyOfNextRequest());

    s3.script(error(403, "InvalidAccessKeyId", ""));
    assertFails(Kind.REFUSED, "AWS_SHARED_CREDENTIALS_FILE: no such file", this::keyOfNextRequest);
  }

  @Test
  void webIdentityRenewsItsKeysAtHalfTimeAndOutlastsAnStsOutage() throws IOException {
    openWithWebIdentity();
    sts.script(keys("first"));
    assertEquals("first", keyOfNextRequest());
    assertEquals("session-first", s3.lastHeader("X-Amz-Security-Token"));
    assertEquals(
        "Action=AssumeRoleWithWebIdentity&Version=2011-06-15"
            + "&RoleArn=arn%3Aaws%3Aiam%3A%3A1%3Arole%2Flogs&RoleSessionName=minikafka"
            + "&WebIdentityToken=jwt.one",
        sts.received.getLast().body());

    sts.script(respond(503, ""));
    advanceSeconds(29 * 60);
    assertEquals("first", keyOfNextRequest());
    assertEquals(0, sts.received.size());
    advanceSeconds(2 * 60);
    assertEquals("first", keyOfNextRequest());
    awaitRequest(sts);
    assertEquals("first", keyOfNextRequest());
    assertEquals(1, sts.received.size());

    write("AWS_WEB_IDENTITY_TOKEN_FILE", "jwt.two");
    advanceSeconds(11);
    sts.script(keys("second"));
    awaitKey("second");
    assertTrue(sts.received.getLast().body().endsWith("jwt.two"));
  }

  @Test
  void noRequestWaitsForAnAgentThatHangs() throws IOException {
    environment.put("AWS_CONTAINER_CREDENTIALS_FULL_URI", metadataUrl() + "/v1/credentials");
    open();
    metadata.script(roleKeys("first"));
    assertEquals("first", keyOfNextRequest());

    advanceSeconds(31 * 60);
    var responds = new CompletableFuture<HttpHandler>();
    metadata.script(exchange -> responds.join().handle(exchange));
    assertEquals("first", keyOfNextRequest());
    // A request that had waited for the agent's timeout would have lost this response.
    responds.complete(roleKeys("second"));
    awaitKey("second");
    assertEquals(1, metadata.received.size());
  }

  @Test
  void stsErrorsNameTheRoleAndNotTheToken() throws IOException {
    openWithWebIdentity();
    sts.script(stsError(403, "AccessDenied"));
    assertFails(Kind.REFUSED, "role/logs (HTTP 403 AccessDenied: bad ***)", this::keyOfNextRequest);
    sts.script(respond(200, "<html/>"));
    assertFails(Kind.REFUSED, "AWS_ENDPOINT_URL_STS", this::keyOfNextRequest);
    assertEquals(0, s3.received.size());

    sts.script(stsError(400, "IDPCommunicationError"), keys("first"));
    assertEquals("first", keyOfNextRequest());
  }

  @Test
  void oneInvalidTokenOrMalformedResponseOfStsIsRetried() throws IOException {
    for (HttpHandler once : List.of(stsError(400, "InvalidIdentityToken"), respond(200, "<Assu"))) {
      openWithWebIdentity();
      sts.script(once, keys("first"));
      assertEquals("first", keyOfNextRequest());
      bucket.close();
    }
  }

  @Test
  void aLastingInvalidTokenIsARefusalAfterAFewAttempts() throws IOException {
    openWithWebIdentity();
    sts.script(stsError(400, "InvalidIdentityToken"));
    assertFails(Kind.REFUSED, "the role's trust policy", this::keyOfNextRequest);
    assertEquals(4, sts.received.size());
  }

  @Test
  void oneMalformedResponseOfAnAgentIsRetried() throws IOException {
    environment.put("AWS_CONTAINER_CREDENTIALS_FULL_URI", metadataUrl() + "/v1/credentials");
    open();
    metadata.script(respond(200, "{\"Code\": \"Succ"), roleKeys("first"));
    assertEquals("first", keyOfNextRequest());
  }

  @Test
  void anInstanceRoleUsesASessionTokenAndIsRenewed() throws IOException {
    useInstanceRole();
    open();
    metadata.script(respond(200, "imds-token"), respond(200, "logs\n"), roleKeys("first"));
    assertEquals("first", keyOfNextRequest());
    assertEquals("session/first", s3.lastHeader("X-Amz-Security-Token"));
    String roles = "/latest/meta-data/iam/security-credentials/";
    assertEquals(
        List.of("PUT /latest/api/token", "GET " + roles, "GET " + roles + "logs"),
        metadata.received.stream().map(one -> one.method() + " " + one.target()).toList());
    assertEquals("imds-token", metadata.lastHeader("X-aws-ec2-metadata-token"));

    advanceSeconds(31 * 60);
    metadata.script(respond(500, ""));
    assertEquals("first", keyOfNextRequest());
    awaitRequest(metadata);
    advanceSeconds(11);
    metadata.script(respond(200, "imds-token"), respond(200, "logs"), roleKeys("second"));
    awaitKey("second");
  }

  @Test
  void anInstanceWithoutARoleSaysSoAndNeverFallsBackToImdsV1() {
    useInstanceRole();
    open();
    metadata.script(respond(200, "imds-token"), respond(404, ""));
    assertFails(Kind.REFUSED, "attach a role", this::keyOfNextRequest);
    metadata.script(respond(403, ""));
    assertFails(Kind.REFUSED, "HTTP 403", this::keyOfNextRequest);
    assertEquals(1, metadata.received.size());
  }

  @Test
  void podIdentityRereadsItsTokenAndBypassesTheProxy() throws IOException {
    environment.put("AWS_CONTAINER_CREDENTIALS_FULL_URI", metadataUrl() + "/v1/credentials");
    environment.put("HTTP_PROXY", "127.0.0.1:" + s3.port());
    environment.remove("no_proxy");
    write("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", "jwt.one\n");
    open();
    metadata.script(respond(400, "bad jwt.one"));
    assertFails(Kind.REFUSED, "HTTP 400: bad ***", this::keyOfNextRequest);
    metadata.script(respond(200, "{\"SecretAccessKey\": " + S3Server.SECRET));
    assertFails(Kind.REFUSED, "has no keys", this::keyOfNextRequest);
    metadata.script(respond(503, ""), roleKeys("first"), roleKeys("second"));
    assertEquals("first", keyOfNextRequest());

    write("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", "jwt.two");
    s3.script(error(400, "ExpiredToken", ""), STORED);
    assertEquals("second", keyOfNextRequest());
    assertEquals("jwt.two", metadata.lastHeader("Authorization"));
  }

  @Test
  void aTaskRoleComesAfterTheProfileAndBeforeTheInstanceRole() throws IOException {
    useInstanceRole();
    environment.put("AWS_CONTAINER_SERVICE_ENDPOINT", metadataUrl());
    environment.put("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "/v2/credentials/task");
    metadata.script(roleKeys("task"));
    open();
    assertEquals("task", keyOfNextRequest());
    assertEquals("/v2/credentials/task", metadata.received.getFirst().target());
    bucket.close();

    write("AWS_CONFIG_FILE", "[default]\nrole_arn=other\nsource_profile=base\n");
    String refusal = assertThrows(IllegalArgumentException.class, this::open).getMessage();
    assertTrue(refusal.contains("role_arn"), refusal);
    write("AWS_CONFIG_FILE", "[default]\naws_access_key_id=profile\naws_secret_access_key=s\n");
    open();
    assertEquals("profile", keyOfNextRequest());
  }

  private void useInstanceRole() {
    environment.put("AWS_EC2_METADATA_SERVICE_ENDPOINT", metadataUrl() + "/");
    environment.remove("AWS_EC2_METADATA_DISABLED");
  }

  private String metadataUrl() {
    return "http://127.0.0.1:" + metadata.port();
  }

  private HttpHandler roleKeys(String id) {
    return respond(
        200,
        """
        {"Code": "Success", "AccessKeyId": "%1$s", "SecretAccessKey": "secret",
         "Token": "session\\/%1$s", "Expiration": "%2$s"}
        """
            .formatted(id, now.plusSeconds(3600)));
  }

  private void openWithWebIdentity() throws IOException {
    write("AWS_WEB_IDENTITY_TOKEN_FILE", "jwt.one");
    environment.put("AWS_ROLE_ARN", "arn:aws:iam::1:role/logs");
    environment.put("AWS_ENDPOINT_URL_STS", "http://127.0.0.1:" + sts.port());
    open();
  }

  private void open() {
    InstantSource time = () -> now;
    bucket =
        Buckets.open(
            "s3://logs",
            new ClientOptions(environment, time.withZone(ZoneOffset.UTC), Duration.ofSeconds(10)));
  }

  private void write(String variable, String content) throws IOException {
    environment.put(variable, Files.writeString(dir.resolve(variable), content).toString());
  }

  private synchronized void advanceSeconds(long seconds) {
    now = now.plusSeconds(seconds);
  }

  private void awaitKey(String id) throws IOException {
    while (!keyOfNextRequest().equals(id)) {
      LockSupport.parkNanos(MILLISECONDS.toNanos(5));
    }
  }

  private static void awaitRequest(ScriptedServer source) {
    while (source.received.isEmpty()) {
      assertFalse(Thread.interrupted(), "the keys were not refreshed");
      LockSupport.parkNanos(MILLISECONDS.toNanos(5));
    }
  }

  private String keyOfNextRequest() throws IOException {
    bucket.put("key", new byte[0]);
    return s3.lastHeader("Authorization").replaceFirst(".*Credential=(\\w+)/.*", "$1");
  }

  private HttpHandler keys(String id) {
    return respond(
        200,
        """
        <AssumeRoleWithWebIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/">
          <AssumeRoleWithWebIdentityResult>
            <Credentials>
              <SessionToken>session-%1$s</SessionToken>
              <SecretAccessKey>secret</SecretAccessKey>
              <Expiration>%2$s</Expiration>
              <AccessKeyId>%1$s</AccessKeyId>
            </Credentials>
          </AssumeRoleWithWebIdentityResult>
        </AssumeRoleWithWebIdentityResponse>
        """
            .formatted(id, now.plusSeconds(3600)));
  }

  private static HttpHandler stsError(int status, String code) {
    return respond(
        status,
        "<ErrorResponse><Error><Code>%s</Code><Message>bad jwt.one</Message></Error></ErrorResponse>"
            .formatted(code));
  }
}
