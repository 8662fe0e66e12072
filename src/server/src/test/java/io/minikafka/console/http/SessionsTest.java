package io.minikafka.console.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SessionsTest {
  private Instant now = Instant.EPOCH;
  private final Sessions<String> sessions =
      new Sessions<>(Duration.ofHours(1), () -> now, _ -> Optional.empty());

  @Test
  void aSessionEndsAfterItsLifetimeEvenIfItIsUsed() {
    String token = sessions.open("alice", "identity");
    now = now.plusSeconds(3599);
    assertEquals(Optional.of("identity"), sessions.find(token));
    now = now.plusSeconds(1);
    assertEquals(Optional.empty(), sessions.find(token));
    assertEquals(Optional.of("It reached its time limit."), sessions.whyEnded(token));
  }

  @Test
  void manyLoginsOfOneUserEndOnlyThatUsersOldestSession() {
    String other = sessions.open("bob", "bob");
    String oldest = sessions.open("alice", "oldest");
    for (int i = 0; i < Sessions.MAX_PER_USER; i++) {
      sessions.open("alice", "newer");
    }
    assertEquals(Optional.empty(), sessions.find(oldest));
    assertEquals(Optional.of("bob"), sessions.find(other));
  }

  @Test
  void aScriptsLoginsDoNotEndASessionInUse() {
    String browser = sessions.open("alice", "browser");
    for (int i = 0; i < 2 * Sessions.MAX_PER_USER; i++) {
      sessions.open("alice", "script");
      assertEquals(Optional.of("browser"), sessions.find(browser));
    }
  }

  @Test
  void aLargeSessionCountsAsSeveral() {
    String large = sessions.open("alice", "large", Sessions.MAX_TOTAL - 1);
    assertThrows(StatusRuntimeException.class, () -> sessions.open("bob", "two", 2));
    sessions.close(large);
    assertEquals(Optional.of("two"), sessions.find(sessions.open("bob", "two", 2)));
  }

  @Test
  void atTheLimitALoginFailsUntilASessionExpires() {
    for (int i = 0; i < Sessions.MAX_TOTAL; i++) {
      sessions.open("user" + i, "identity");
    }
    assertThrows(StatusRuntimeException.class, () -> sessions.open("late", "late"));
    now = now.plusSeconds(3600);
    assertEquals(Optional.of("late"), sessions.find(sessions.open("late", "late")));
  }
}
