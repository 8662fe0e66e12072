package io.minikafka.security.login;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.EngineObserver;
import io.minikafka.HandTimers;
import io.minikafka.LogLines;
import io.minikafka.caller.Caller;
import io.minikafka.directory.MetaStore;
import io.minikafka.partition.FakeStores;
import io.minikafka.protocol.Authenticate;
import io.minikafka.protocol.Scram;
import io.minikafka.result.Result;
import io.minikafka.security.Security;
import io.minikafka.security.TestAcls;
import io.minikafka.security.TestSecurity;
import io.minikafka.security.acl.Acl;
import io.minikafka.security.acl.Authorizer;
import io.minikafka.security.quota.Quotas;
import io.minikafka.security.store.SecurityDependencies;
import io.minikafka.security.store.StoredValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuthenticatorTest {
  private final HandTimers timers = new HandTimers();
  private final MetaStore meta = new FakeStores().meta();
  private final Security security = TestSecurity.of(true, meta, timers);
  private final Users users = security.users();
  private final Queue<Runnable> hasherTasks = new ArrayDeque<>();

  @BeforeEach
  void createAlice() {
    users.create(Caller.BROKER, "alice", "secret", false).join();
  }

  private CompletableFuture<Result<Login>> attempt(String host, String user, String password) {
    return security
        .authenticator()
        .password(new Authenticator.Source("grpc", host), user, password);
  }

  private Result<Login> after(long delayMs, String user, String password) {
    var result = attempt("h", user, password);
    timers.advanceMs(delayMs - 1);
    assertFalse(result.isDone());
    timers.advanceMs(1);
    return result.resultNow();
  }

  @Test
  void failuresAreSlowedWithoutLockingAnyoneOut() {
    users.setAdminPassword("root");
    for (long delayMs : new long[] {100, 200, 400, 800, 1600, 2000, 2000}) {
      assertInstanceOf(Result.Refused.class, after(delayMs, "alice", "wrong"));
    }
    assertInstanceOf(Result.Done.class, attempt("other", "alice", "secret").resultNow());
    assertInstanceOf(Result.Done.class, attempt("h", "admin", "root").resultNow());
    assertInstanceOf(Result.Done.class, after(2000, "alice", "secret"));
    assertInstanceOf(Result.Done.class, attempt("h", "alice", "secret").resultNow());
  }

  @Test
  void unknownUserLooksLikeAWrongPassword() {
    assertEquals(after(100, "alice", "wrong"), after(100, "nobody", "wrong"));
  }

  @Test
  void onlyAChangeToTheSameUserRevokesALogin() {
    Login login = ((Result.Done<Login>) attempt("h", "alice", "secret").resultNow()).value();
    AtomicInteger notified = new AtomicInteger();
    login.whenRevoked(notified::incrementAndGet);
    users.create(Caller.BROKER, "bob", "other", false).join();
    users.delete(Caller.BROKER, "alice", true).join();
    assertFalse(login.isRevoked());
    users.setPassword(Caller.BROKER, "alice", "new", false).join();
    login.whenRevoked(notified::incrementAndGet);
    assertEquals(2, notified.get());
    assertInstanceOf(Result.Refused.class, after(100, "alice", "secret"));
  }

  @Test
  void storesOnlyHashesAndRefusesACorruptStore() throws IOException {
    assertEquals(users.list(), TestSecurity.of(true, meta, timers).users().list());
    var stored = meta.read("security-users").orElseThrow();
    assertFalse(UTF_8.decode(stored.value()).toString().contains("secret"));
    meta.replace("security-users", ByteBuffer.allocate(1), stored.version());
    assertThrows(UncheckedIOException.class, () -> TestSecurity.of(true, meta, timers));
  }

  @Test
  void refusesInvalidReservedAndExistingUsers() {
    for (String name :
        List.of(
            "",
            "alice",
            "admin",
            "broker",
            "anonymous",
            "*",
            "a:b",
            "a\nb",
            " a",
            "x".repeat(256))) {
      assertInstanceOf(
          Result.Refused.class, users.create(Caller.BROKER, name, "p", false).join(), name);
    }
    assertInstanceOf(Result.Refused.class, users.create(Caller.BROKER, "bob", "", false).join());
    assertEquals(1, users.list().size());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "false|CN=a, O=b|CN=a,O=b",
        "true|CN=a\\,b,O=c|a,b",
        "true|O=c|O=c",
        "true|CN=broker|",
        "true|CN=sso:ada|",
        "false|''|"
      })
  void mapsCertificatesToPrincipals(boolean commonName, String subject, String expected) {
    var tls =
        (SSLSession)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {SSLSession.class},
                (_, _, _) -> new X500Principal(subject));
    var authenticator =
        new Authenticator(
            users,
            commonName,
            UnaryOperator.identity(),
            0,
            Optional.empty(),
            new SecurityDependencies(
                meta,
                Runnable::run,
                Runnable::run,
                timers,
                new EngineObserver() {},
                _ -> Optional.empty()));
    assertEquals(
        Optional.ofNullable(expected), authenticator.certificate(tls).map(Login::principal));
  }

  @Test
  void refusesMalformedTokens() {
    for (String mechanism : Authenticate.MECHANISMS) {
      for (String token :
          List.of(
              "",
              "n,,",
              "admin\0alice\0secret",
              "n,a=admin,n=alice,r=x",
              "p=tls-unique,,n=alice,r=x")) {
        var exchange =
            new SaslExchange(
                security.authenticator(), new Authenticator.Source("kafka", "h"), mechanism);
        assertInstanceOf(
            Result.Refused.class, exchange.evaluate(token.getBytes(UTF_8)).resultNow(), token);
      }
    }
  }

  @Test
  void aRepeatedPasswordIsHashedOnlyOnce() {
    var hashes = new AtomicInteger();
    Executor hasher =
        task -> {
          hashes.incrementAndGet();
          task.run();
        };
    Authenticator authenticator = hashingOn(hasher);
    var source = new Authenticator.Source("http", "h");

    for (int request = 0; request < 3; request++) {
      TestAcls.done(authenticator.password(source, "alice", "secret").resultNow());
    }
    assertEquals(1, hashes.get());
  }

  @Test
  void aFloodOfWrongPasswordsIsQueuedAndOthersTakeTurnsWithIt() {
    users.create(Caller.BROKER, "bob", "secret", false).join();
    users.create(Caller.BROKER, "carol", "secret", false).join();
    Authenticator authenticator = hashingOn(hasherTasks::add);
    var proxy = new Authenticator.Source("http", "proxy");
    var flood =
        Stream.generate(() -> authenticator.password(proxy, "alice", "old")).limit(2000).toList();

    var sameHost = authenticator.password(proxy, "bob", "secret");
    var otherHost =
        authenticator.password(new Authenticator.Source("http", "h"), "carol", "secret");
    for (int turn = 0; turn < 3; turn++) {
      hasherTasks.remove().run();
    }

    assertEquals("bob", TestAcls.done(sameHost.resultNow()).principal());
    assertEquals("carol", TestAcls.done(otherHost.resultNow()).principal());
    timers.advanceMs(2000);
    assertEquals(1, flood.stream().filter(CompletableFuture::isDone).count());
  }

  @Test
  void theAttemptOfAClientThatHasLeftEndsWithoutACheck() {
    Authenticator authenticator = hashingOn(hasherTasks::add);
    var over = new CompletableFuture<Void>();
    var left = authenticator.password(new Authenticator.Source("http", "h", over), "alice", "old");
    var next = authenticator.password(new Authenticator.Source("http", "h"), "alice", "secret");

    over.complete(null);
    hasherTasks.remove().run();

    assertInstanceOf(Result.Refused.class, left.resultNow());
    assertInstanceOf(Result.Done.class, next.resultNow());
    assertEquals(0, hasherTasks.size());
  }

  @Test
  void anAttemptEndsIfTheHasherHasStopped() {
    Authenticator authenticator =
        hashingOn(_ -> {
          throw new RejectedExecutionException();
        });
    for (int i = 0; i < 2; i++) {
      var attempt =
          authenticator.password(new Authenticator.Source("http", "h"), "alice", "secret");
      assertInstanceOf(Result.Refused.class, attempt.resultNow());
    }
  }

  @Test
  void repeatingAnOutdatedPasswordDoesNotDelayTheCurrentOne() {
    assertInstanceOf(Result.Refused.class, after(100, "alice", "old"));
    assertInstanceOf(Result.Done.class, after(200, "alice", "secret"));
    for (long delayMs : new long[] {200, 400, 800, 1600, 2000}) {
      assertInstanceOf(Result.Refused.class, after(delayMs, "alice", "old"));
      assertTrue(attempt("h", "alice", "secret").isDone());
    }
    assertInstanceOf(Result.Refused.class, after(100, "alice", "a guess"));
    assertInstanceOf(Result.Done.class, after(200, "alice", "secret"));
  }

  private Authenticator hashingOn(Executor hasher) {
    var dependencies =
        new SecurityDependencies(
            meta, Runnable::run, hasher, timers, new EngineObserver() {}, _ -> Optional.empty());
    return new Authenticator(
        users, false, UnaryOperator.identity(), 0, Optional.empty(), dependencies);
  }

  @Test
  void settingTheSamePasswordKeepsLoginsAndAddsAMissingMechanism() {
    TestAcls.done(users.deleteCredential(Caller.BROKER, "alice", Scram.SHA_256).join());
    Login login = TestAcls.done(attempt("h", "alice", "secret").resultNow());
    TestAcls.done(users.setPassword(Caller.BROKER, "alice", "secret", false).join());
    assertFalse(login.isRevoked());
    assertEquals(2, users.find("alice").orElseThrow().credentials().size());
    TestAcls.done(users.setPassword(Caller.BROKER, "alice", "other", false).join());
    assertTrue(login.isRevoked());
  }

  @Test
  void repeatingTheSameStateWritesLogsAndNotifiesNothing() throws IOException {
    Authorizer authorizer = TestAcls.done(security.authorizer());
    List<Acl> acls = List.of(TestAcls.done(TestAcls.parse("allow alice read topic t")));
    var quota = new Quotas.Change(Optional.of("alice"), OptionalLong.of(9), OptionalLong.empty());
    Runnable reconcile =
        () -> {
          TestAcls.done(users.setPassword(Caller.BROKER, "alice", "secret", false).join());
          TestAcls.done(authorizer.create(Caller.BROKER, acls, false).join());
          TestAcls.done(security.quotas().alter(Caller.BROKER, quota, false).join());
        };
    reconcile.run();
    List<Long> before = storedVersions();
    AtomicInteger notified = new AtomicInteger();
    security.access(new Caller(0, "alice", "", "")).whenChanged(notified::incrementAndGet);
    try (var log = new LogLines(Security.class.getPackageName())) {
      reconcile.run();
      assertEquals(List.of(), log.lines());
    }
    assertEquals(before, storedVersions());
    assertEquals(0, notified.get());
  }

  private List<Long> storedVersions() throws IOException {
    List<Long> versions = new ArrayList<>();
    for (String name : List.of("users", "acls", "quotas")) {
      versions.add(meta.read(StoredValue.PREFIX + name).orElseThrow().version());
    }
    return versions;
  }
}
