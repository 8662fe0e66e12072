package io.minikafka.security.login;

import static io.minikafka.security.TestAcls.done;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.minikafka.HandTimers;
import io.minikafka.LogLines;
import io.minikafka.caller.Caller;
import io.minikafka.partition.FakeStores;
import io.minikafka.protocol.Scram;
import io.minikafka.security.TestSecurity;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Setting a password that Kafka's API has already stored. The user starts with password "a". */
class SetPasswordTest {
  private final Users users =
      TestSecurity.of(true, new FakeStores().meta(), new HandTimers()).users();

  @BeforeEach
  void createAlice() {
    done(users.create(Caller.BROKER, "alice", "a", false).join());
  }

  /** Each letter is a password that Kafka's API stores for that mechanism. */
  @ParameterizedTest
  @CsvSource({
    "b, b, b, true",
    "b, '', b, true",
    "ba, '', a, true",
    "bbbbbbbbbb, bbbbbbbbbb, b, true",
    "aaaaaaaaba, aaaaaaaaaa, a, true",
    "a, a, a, false",
    "aaaaaaaaaa, aaaaaaaaaa, a, false"
  })
  void loginsEndOnceIfAnotherPasswordWasValid(
      String sha256, String sha512, String password, boolean ends) {
    var closed = new AtomicInteger();
    login().whenRevoked(closed::incrementAndGet);
    upsertEach(Scram.SHA_256, sha256);
    upsertEach(Scram.SHA_512, sha512);
    done(users.setPassword(Caller.BROKER, "alice", password, true).join());
    assertEquals(0, closed.get());

    assertSetPassword(password, ends);
    assertEquals(ends ? 1 : 0, closed.get());
    assertSetPassword(password, false);
  }

  @Test
  void aDeletedUsersPasswordsAreForgotten() {
    upsertEach(Scram.SHA_256, "b");
    done(users.delete(Caller.BROKER, "alice", false).join());
    done(users.create(Caller.BROKER, "alice", "b", false).join());
    assertSetPassword("b", false);
  }

  private void assertSetPassword(String password, boolean endsLogins) {
    Login before = login();
    boolean skippedByApply = users.hasPassword("alice", password).join();
    try (var log = new LogLines(Users.class.getName())) {
      done(users.setPassword(Caller.BROKER, "alice", password, false).join());
      assertEquals(endsLogins, before.isRevoked());
      assertEquals(endsLogins ? 1 : 0, log.lines().size());
    }
    assertEquals(!endsLogins, skippedByApply);
    assertFalse(login().isRevoked());
  }

  private Login login() {
    return users.login("alice").orElseThrow();
  }

  private void upsertEach(Scram scram, String passwords) {
    for (int i = 0; i < passwords.length(); i++) {
      byte[] salt = {(byte) i};
      byte[] salted =
          scram.saltedPassword(passwords.substring(i, i + 1), salt, Scram.MIN_ITERATIONS);
      var credential = ScramCredential.of(scram, Scram.MIN_ITERATIONS, salt, salted);
      done(users.setCredential(Caller.BROKER, "alice", credential).join());
    }
  }
}
