package io.minikafka.security.login;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.EngineObserver;
import io.minikafka.HandTimers;
import io.minikafka.LogLines;
import io.minikafka.caller.Caller;
import io.minikafka.caller.UserGroups;
import io.minikafka.codec.Bytes;
import io.minikafka.directory.MetaStore;
import io.minikafka.partition.FakeStores;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.AclMode;
import io.minikafka.security.RuleWarnings;
import io.minikafka.security.Security;
import io.minikafka.security.TestIssuer;
import io.minikafka.security.TestKey;
import io.minikafka.security.acl.Acl;
import io.minikafka.security.acl.Explanation;
import io.minikafka.security.acl.Operation;
import io.minikafka.security.acl.ResourceType;
import io.minikafka.security.store.SecurityDependencies;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.keys.HmacKey;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Token validation, key rotation and the OAUTHBEARER exchange, on a fake clock. */
class BearerTokensTest {
  private static final long START_S = 1_700_000_000;
  private static final long SKEW_MS = 30_000;
  private static final long REFRESH_MS = 300_000;
  private static final int MAX_CHARS = BearerTokens.maxChars(64 << 20);
  private static final TestKey KEY = TestKey.of("RS256", "first");
  private static final TestKey NEXT = TestKey.of("ES256", "next");

  private final MetaStore meta = new FakeStores().meta();
  private HandTimers timers;
  private Security security;
  private SigningKeys keys;

  private Supplier<CompletableFuture<String>> issuer;
  private Executor hasher = Runnable::run;
  private String principalClaim = "sub";
  private Set<String> audiences = Set.of(TestKey.AUDIENCE, "second");
  private String audienceClaim = "aud";
  private long maxReauthMs;
  private GroupsClaim groupsClaim = GroupsClaim.DEFAULT;
  private int downloads;
  private int revocations;

  @BeforeEach
  void start() {
    publish(KEY);
    restart("url");
  }

  private void restart(String url) {
    timers = new HandTimers();
    var dependencies =
        new SecurityDependencies(
            meta,
            Runnable::run,
            work -> hasher.execute(work),
            timers,
            new EngineObserver() {},
            _ -> Optional.empty());
    Supplier<CompletableFuture<String>> download =
        () -> {
          downloads++;
          return issuer.get();
        };
    keys = new SigningKeys(new SigningKeys.Source(url, REFRESH_MS, download), dependencies);
    keys.start();
    InstantSource clock = () -> Instant.ofEpochSecond(START_S, timers.nanoTime());
    var options =
        new BearerTokens.Options(
            TestKey.ISSUER,
            audiences,
            audienceClaim,
            principalClaim,
            groupsClaim,
            SKEW_MS,
            MAX_CHARS);
    security =
        new Security(
            new Security.Options(
                true,
                Set.of(User.ADMIN),
                false,
                10_000,
                maxReauthMs,
                AclMode.STRICT,
                UnaryOperator.identity(),
                false),
            Optional.of(new BearerTokens(options, keys, clock, timers)),
            dependencies);
  }

  private void publish(TestKey... published) {
    issuer = () -> CompletableFuture.completedFuture(TestKey.jwks(published));
  }

  private void stopIssuer() {
    issuer = () -> CompletableFuture.failedFuture(new IOException("cannot connect"));
  }

  private static JwtClaims claims() {
    return TestKey.claims("alice", START_S + 3600);
  }

  private static String token(Consumer<JwtClaims> change) {
    JwtClaims claims = claims();
    change.accept(claims);
    return KEY.sign(claims);
  }

  private CompletableFuture<Result<Login>> verify(String token) {
    return security.authenticator().token(new Authenticator.Source("grpc", "h"), token);
  }

  private static <T> T value(CompletableFuture<Result<T>> result) {
    return switch (result.resultNow()) {
      case Result.Done<T>(T value) -> value;
      case Result.Refused<T>(Refusal refusal) -> throw new AssertionError(refusal);
    };
  }

  private static Refusal refusal(CompletableFuture<? extends Result<?>> result) {
    return assertInstanceOf(Result.Refused.class, result.resultNow()).refusal();
  }

  private static void assertRefused(String why, CompletableFuture<? extends Result<?>> result) {
    Refusal refusal = refusal(result);
    assertEquals(BrokerError.UNAUTHENTICATED, refusal.error());
    assertTrue(refusal.message().contains(why), refusal.message());
  }

  @ParameterizedTest
  @ValueSource(strings = {"PS256", "ES256", "EdDSA"})
  void asymmetricAlgorithmsAreAcceptedEvenWithoutAKeyId(String algorithm) {
    TestKey key = TestKey.of(algorithm, null);
    publish(KEY, NEXT, key);
    var result = verify(key.sign(claims()));
    timers.advanceMs(SigningKeys.MIN_PAUSE_MS);
    assertEquals("alice", value(result).principal());
  }

  @Test
  void invalidTokensAreRefusedWithTheReasonAndCauseNoDownload() {
    String good = KEY.sign(claims());
    String other = token(claims -> claims.setSubject("bob"));
    var publicKeyAsSecret = new HmacKey(KEY.jwk().getPublicKey().getEncoded());
    assertRefused("not signed with RSA", verify(KEY.forge(claims(), "none", null)));
    assertRefused("not signed with RSA", verify(KEY.forge(claims(), "HS256", publicKeyAsSecret)));
    assertRefused(
        "invalid signature",
        verify(other.replaceFirst("[^.]*$", "") + good.substring(good.lastIndexOf('.') + 1)));
    assertRefused("invalid signature", verify(good.replaceFirst("[^.]*$", "")));
    assertRefused("issuer", verify(token(claims -> claims.setIssuer(TestKey.ISSUER + "/"))));
    assertRefused("issuer", verify(token(claims -> claims.unsetClaim("iss"))));
    assertRefused("audience", verify(token(claims -> claims.setAudience("event"))));
    assertRefused("audience", verify(token(claims -> claims.unsetClaim("aud"))));
    assertRefused("no expiry", verify(token(claims -> claims.unsetClaim("exp"))));
    assertRefused("well-formed", verify(token(claims -> claims.setClaim("exp", "never"))));
    assertRefused("no text claim 'sub'", verify(token(claims -> claims.setClaim("sub", 7))));
    assertRefused("memory allows 131072", verify(token(c -> c.setClaim("x", "x".repeat(99_000)))));
    String nested = "{\"iss\":" + "[".repeat(5000) + "]".repeat(5000) + "}";
    for (String junk : List.of("", "opaque", "a.b.c", good + ".d.e", KEY.sign(nested, _ -> {}))) {
      assertRefused("well-formed", verify(junk));
    }
    timers.advanceMs(REFRESH_MS - 1);
    assertEquals(1, downloads);
  }

  @Test
  void theAudienceCanComeFromAnotherClaimOrStayUnverified() {
    String withoutAud =
        token(claims -> {
          claims.unsetClaim("aud");
          claims.setClaim("client_id", "second");
        });
    assertRefused("oauth-audience-claim", verify(withoutAud));

    audienceClaim = "client_id";
    restart("url");
    assertEquals("alice", value(verify(withoutAud)).principal());
    assertRefused("has no audience", verify(token(claims -> claims.setClaim("client_id", "x"))));
    assertRefused("no claim 'client_id'", verify(KEY.sign(claims())));

    audienceClaim = "aud";
    audiences = Set.of();
    restart("url");
    assertEquals("alice", value(verify(withoutAud)).principal());
    assertEquals("alice", value(verify(token(claims -> claims.setAudience("x")))).principal());
    assertRefused("issuer", verify(token(claims -> claims.setIssuer("x"))));
  }

  @Test
  void fewLargeTokensWaitForADownload() {
    JwtClaims claims = claims();
    claims.setClaim("groups", "x".repeat(96_000));
    String large = NEXT.sign(claims);
    for (int round = 0; round < 2; round++) {
      var waiting = Stream.generate(() -> verify(large)).limit(9).toList();
      assertEquals(BrokerError.THROTTLED, refusal(waiting.getLast()).error());
      if (round == 1) {
        publish(NEXT);
      }
      assertFalse(waiting.get(7).isDone());
      timers.advanceMs(SigningKeys.MIN_PAUSE_MS);
    }
    assertEquals("alice", value(verify(large)).principal());
  }

  @Test
  void theReauthenticationLimitShortensATokensSessionButNeverExtendsIt() {
    maxReauthMs = 60_000;
    restart("url");
    assertEquals(60_000, login(KEY.sign(claims())).sessionLifetimeMs());
    assertEquals(SKEW_MS, login(token(c -> c.setClaim("exp", START_S))).sessionLifetimeMs());
  }

  @Test
  void aPasswordSessionIsRenewedOnlyWithItsMechanismAndUser() {
    maxReauthMs = 60_000;
    restart("url");
    for (String user : List.of("alice", "bob")) {
      security.users().create(Caller.BROKER, user, "password", false).join();
    }
    Authentication connection = connect();
    value(plain(connection, "alice"));
    timers.advanceMs(60_000);
    assertTrue(connection.isExpired());
    assertEquals(List.of("PLAIN"), connection.mechanisms());

    assertRefused("cannot change the principal", plain(connection, "bob"));
    assertTrue(connection.isExpired());
    value(plain(connection, "alice"));
    assertEquals(60_000, connection.sessionLifetimeMs());

    security.users().delete(Caller.BROKER, "alice", false).join();
    assertEquals(1, revocations);
  }

  private static CompletableFuture<Result<Bytes>> plain(Authentication on, String user) {
    assertEquals(Optional.empty(), on.begin("kafka", "PLAIN"));
    return on.evaluate(("\0" + user + "\0password").getBytes(UTF_8));
  }

  @Test
  void timesAllowForClockSkew() {
    assertRefused("expired 30 s ago", verify(token(c -> c.setClaim("exp", START_S - 30))));
    assertRefused("not valid yet", verify(token(c -> c.setClaim("nbf", START_S + 31))));
    assertEquals(1000, value(verify(token(c -> c.setClaim("exp", START_S - 29)))).lifetimeMs());
    assertFalse(value(verify(token(c -> c.setClaim("nbf", START_S + 30)))).isExpired());
    assertFalse(value(verify(token(c -> c.setClaim("exp", 253402300799L)))).isExpired());
  }

  @Test
  void principalComesFromTheConfiguredClaimAndIsNeverBuiltIn() {
    principalClaim = "azp";
    restart("url");
    for (String name : List.of("system:serviceaccount:a:b", "auth0|1", "José")) {
      assertEquals(name, value(verify(token(c -> c.setClaim("azp", name)))).principal());
    }
    for (String name :
        List.of("admin", "anonymous", "broker", "*", "sso:a", "", "a\nb", "x".repeat(256))) {
      assertRefused("principal", verify(token(c -> c.setClaim("azp", name))));
    }
  }

  @Test
  void loginCarriesTheGroupsOfItsToken() {
    maxReauthMs = 1000;
    restart("url");
    Login login = value(verify(token(c -> c.setClaim("groups", List.of("a", "b")))));
    assertEquals(UserGroups.UNKNOWN, value(verify(token(_ -> {}))).groups());
    assertEquals(
        UserGroups.ofToken(List.of("a", "b")),
        security.authenticator().forSaslSession(login).groups());
    assertEquals(
        UserGroups.UNKNOWN, value(verify(token(c -> c.setClaim("hasgroups", true)))).groups());
  }

  @Test
  void deletingAUserOfTheSameNameDoesNotEndATokensLogin() {
    security.users().create(Caller.BROKER, "alice", "password", false).join();
    Login login = value(verify(KEY.sign(claims())));
    security.users().delete(Caller.BROKER, "alice", false).join();
    assertFalse(login.isRevoked());
  }

  @Test
  void unknownKeysShareOneRateLimitedDownload() {
    publish(KEY, NEXT);
    var rotated = verify(NEXT.sign(claims()));
    String unknown = TestKey.of("ES256", "unknown").sign(claims());
    var waiting = Stream.generate(() -> verify(unknown)).limit(SigningKeys.MAX_WAITING).toList();
    assertEquals(BrokerError.THROTTLED, refusal(waiting.getLast()).error());
    assertEquals("alice", value(verify(KEY.sign(claims()))).principal());
    timers.advanceMs(SigningKeys.MIN_PAUSE_MS - 1);
    assertEquals(1, downloads);
    timers.advanceMs(1);
    assertEquals(2, downloads);
    assertEquals("alice", value(rotated).principal());
    assertRefused("key that the issuer publishes", waiting.getFirst());
  }

  @Test
  void aWithdrawnKeyStopsWorkingAndClosesOnlyItsConnections() {
    publish(KEY, NEXT);
    timers.advanceMs(REFRESH_MS);
    Authentication old = login(KEY.sign(claims()));
    Authentication renewed = login(KEY.sign(claims()));
    assertEquals(Bytes.EMPTY, value(exchange(renewed, NEXT.sign(claims()))));
    publish(NEXT);
    timers.advanceMs(REFRESH_MS);
    assertTrue(old.isRequired());
    assertFalse(renewed.isRequired());
    assertEquals(1, revocations);

    stopIssuer();
    restart("url");
    var withdrawn = verify(KEY.sign(claims()));
    timers.advanceMs(SigningKeys.MIN_PAUSE_MS);
    assertEquals(BrokerError.THROTTLED, refusal(withdrawn).error());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "<html>", "{}", "{\"keys\":7}", "{\"jwks_uri\":\"x\"}"})
  void knownKeysOutlastAnOutageAndARestartDuringIt(String response) {
    if (response.isEmpty()) {
      stopIssuer();
    } else {
      issuer = () -> CompletableFuture.completedFuture(response);
    }
    try (var log = new LogLines(SigningKeys.class.getName())) {
      timers.advanceMs(REFRESH_MS + 60_000);
      assertEquals(1, log.lines().size(), log.lines()::toString);
    }
    assertEquals(60, keys.staleSeconds());
    assertEquals("alice", value(verify(KEY.sign(claims()))).principal());
    restart("url");
    assertEquals("alice", value(verify(KEY.sign(claims()))).principal());
    publish(KEY, NEXT);
    timers.advanceMs(SigningKeys.RETRY_MS);
    assertEquals(0, keys.staleSeconds());
    assertEquals("alice", value(verify(NEXT.sign(claims()))).principal());
  }

  @Test
  void storedKeysAreUsedOnlyForTheirUrlAndOnlyIfTheDownloadFails() {
    stopIssuer();
    restart("another url");
    assertEquals(List.of(), keys.current());

    var slow = new CompletableFuture<String>();
    issuer = () -> slow;
    restart("url");
    var early = verify(KEY.sign(claims()));
    assertFalse(early.isDone());
    slow.complete(TestKey.jwks(NEXT));
    assertRefused("key that the issuer publishes", early);
  }

  @Test
  void largeTokensOfOneHostCannotFillTheQueue() {
    List<Runnable> queued = new ArrayList<>();
    hasher = queued::add;
    String large = "x".repeat(MAX_CHARS);
    var results = Stream.generate(() -> verify(large)).limit(20).toList();
    assertEquals(BrokerError.THROTTLED, refusal(results.getLast()).error());
    var other =
        security.authenticator().token(new Authenticator.Source("grpc", "b"), KEY.sign(claims()));
    queued.removeFirst().run();
    queued.removeFirst().run();
    assertEquals("alice", value(other).principal());
  }

  private Authentication connect() {
    return new Authentication(
        security.optionalAuthenticator(),
        LoginPolicy.ANY_CREDENTIALS,
        "h",
        Runnable::run,
        _ -> {},
        () -> revocations++);
  }

  private Authentication login(String token) {
    Authentication connection = connect();
    assertEquals(Bytes.EMPTY, value(exchange(connection, token)));
    return connection;
  }

  private static CompletableFuture<Result<Bytes>> exchange(Authentication on, String token) {
    return send(on, "n,,\1auth=Bearer " + token + "\1\1");
  }

  private static CompletableFuture<Result<Bytes>> send(Authentication on, String message) {
    assertEquals(Optional.empty(), on.begin("kafka", "OAUTHBEARER"));
    return on.evaluate(message.getBytes(UTF_8));
  }

  @Test
  void firstMessageMayHaveExtensionsAndAnAuthorizationId() {
    String token = token(claims -> claims.setSubject("a=b,c"));
    for (String form :
        List.of(
            "n,a=a=3Db=2Cc,\1auth=Bearer %s\1logicalCluster=x\1\1",
            "y,,\1host=h\1xauth=Bearer x\1auth=bearer  %s\1\1")) {
      assertEquals(Bytes.EMPTY, value(send(connect(), form.replace("%s", token))));
    }
    assertRefused("authorization id", send(connect(), "n,a=bob,\1auth=Bearer " + token + "\1\1"));
    for (String bad : List.of("", token, "n,,\1auth=Basic x\1\1", "n,,\1auth=Bearer " + token)) {
      assertRefused("malformed", send(connect(), bad));
    }
  }

  @Test
  void anInvalidTokenGetsAChallengeAndNoSecondChance() {
    Authentication connection = connect();
    Bytes challenge = value(exchange(connection, token(claims -> claims.setAudience("x"))));
    assertEquals("{\"status\":\"invalid_token\"}", new String(challenge.toArray(), UTF_8));
    assertTrue(connection.isRequired());
    assertRefused("audience", connection.evaluate(TestIssuer.request(token(_ -> {})).authBytes()));
    assertEquals(List.of(), connection.mechanisms());
  }

  @Test
  void anExpiredLoginIsRenewedOnlyByATokenOfTheSamePrincipal() {
    Authentication connection = login(KEY.sign(claims()));
    long lifetimeMs = 3_600_000 + SKEW_MS;
    assertEquals(lifetimeMs, connection.sessionLifetimeMs());
    timers.advanceMs(lifetimeMs - 1);
    assertFalse(connection.isExpired());
    timers.advanceMs(1);
    assertTrue(connection.isExpired());

    assertRefused(
        "cannot change the principal",
        exchange(connection, KEY.sign(TestKey.claims("bob", START_S + 7200))));
    assertTrue(connection.isExpired());
    value(exchange(connection, KEY.sign(TestKey.claims("alice", START_S + 7200))));
    assertEquals(3_600_000, connection.sessionLifetimeMs());

    assertTrue(connection.begin("kafka", "PLAIN").isPresent());
    assertTrue(connection.isRequired());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void explainAndTheWarningAgreeWithATokenWithoutGroups(boolean allowMissing) throws IOException {
    meta.raiseToLatestFormat();
    groupsClaim = new GroupsClaim("groups", allowMissing);
    restart("url");
    Acl deny = write("Group:contractors", true);
    List<Acl> acls =
        List.of(
            deny, write("User:*", false), write("User:alice", false), write("User:CN=app", false));
    value(value(security.authorizer()).create(Caller.BROKER, acls, false).join());
    var caller = new Caller(1, "alice", "", "h", value(verify(token(_ -> {})).join()).groups());

    assertEquals(
        allowMissing, security.access(caller).allows(Operation.WRITE, ResourceType.TOPIC, "t"));
    assertEquals(allowMissing, explainsAsAllowed("User:alice"));
    assertFalse(explainsAsAllowed("User:sso:alice"));
    assertTrue(explainsAsAllowed("User:CN=app"));
    var ruleWarnings = new RuleWarnings(security);
    assertEquals(
        allowMissing ? Optional.empty() : Optional.of("alice"),
        ruleWarnings.inNew(deny).map(found -> found.reason().replaceFirst(".* may include ", "")));
    assertEquals(Optional.empty(), ruleWarnings.in(deny));
  }

  private boolean explainsAsAllowed(String principal) {
    return value(Explanation.of(security, write(principal, false), UserGroups.LOCAL)).allowed();
  }

  private static Acl write(String principal, boolean deny) {
    return value(Acl.parse(principal, "*", "write", "topic", "t", false, deny));
  }

  private static <T> T value(Result<T> result) {
    return ((Result.Done<T>) result).value();
  }
}
