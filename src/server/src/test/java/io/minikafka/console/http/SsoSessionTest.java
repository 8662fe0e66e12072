package io.minikafka.console.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.oauth2.sdk.token.RefreshToken;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.caller.UserGroups;
import io.minikafka.console.sso.Account;
import io.minikafka.frontend.grpc.local.Identity;
import io.minikafka.suite.Poll;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class SsoSessionTest {
  private static final Account FIRST = account(Optional.of(new RefreshToken("first")));
  private static final Account SECOND = account(Optional.of(new RefreshToken("second")));
  private static final SsoSession.Provider DOWN = failing(Status.UNAVAILABLE);

  private long nanos;
  private final SsoSession session = new SsoSession(FIRST, () -> nanos);

  private static Account account(Optional<RefreshToken> token) {
    return new Account(
        "a", "a", new Identity.Profile("", ""), UserGroups.UNKNOWN, Duration.ofNanos(10), token);
  }

  private static SsoSession.Provider failing(Status status) {
    return (_, _) -> {
      throw status.asRuntimeException();
    };
  }

  @Test
  void anOutageSuspendsASessionFromItsExpiryUntilItIsRenewed() {
    nanos = 9;
    assertEquals(Optional.of(FIRST), session.current(DOWN));
    nanos = 10;
    assertThrows(StatusRuntimeException.class, () -> session.current(DOWN));
    assertEquals(Optional.of(SECOND), session.current((_, _) -> SECOND));
    nanos = 19;
    assertEquals(Optional.of(SECOND), session.current(DOWN));
  }

  @Test
  void aRetryUsesTheTokenThatAFailedRenewalReceived() {
    nanos = 10;
    SsoSession.Provider failsAfterRotation =
        (old, keep) -> {
          keep.accept(SECOND);
          return DOWN.renew(old, keep);
        };
    assertThrows(StatusRuntimeException.class, () -> session.current(failsAfterRotation));
    assertThrows(StatusRuntimeException.class, () -> session.current(DOWN));
    assertEquals(Optional.of(SECOND), session.current((old, _) -> old));
  }

  @Test
  void aRefusalIsFinal() {
    nanos = 10;
    assertEquals(
        Optional.empty(),
        session.current(failing(Status.UNAUTHENTICATED.withDescription("disabled"))));
    assertEquals(Optional.empty(), session.current((_, _) -> SECOND));
    assertEquals(Optional.of("Disabled."), session.whyEnded());
  }

  @Test
  void withoutARefreshTokenItEndsWithTheIdToken() {
    var brief = new SsoSession(account(Optional.empty()), () -> nanos);
    assertTrue(brief.current(DOWN).isPresent());
    nanos = 10;
    assertTrue(brief.whyEnded().orElseThrow().contains("no refresh token"));
    assertEquals(Optional.empty(), brief.current(DOWN));
  }

  @Test
  void concurrentRequestsShareOneRenewal() throws Exception {
    nanos = 10;
    var other = new FutureTask<>(() -> session.current(DOWN));
    session.current((_, _) -> {
      Thread thread = Thread.ofPlatform().start(other);
      new Poll(60, 1)
          .untilUnchecked(thread::getState, () -> thread.getState() == Thread.State.TIMED_WAITING);
      return SECOND;
    });
    assertEquals(Optional.of(SECOND), other.get());
  }
}
