package io.minikafka.client;

import io.minikafka.protocol.Authenticate;
import io.minikafka.protocol.Scram;

/**
 * A user name and password; see {@link ClientSettings.Builder#credentials}.
 *
 * @param mechanism SCRAM-SHA-256, SCRAM-SHA-512, or PLAIN, which sends the password itself
 */
public record Credentials(String user, String password, String mechanism) {
  public Credentials {
    Bounds.within("user name length", user.length(), 1, 255);
    Bounds.within("password length", password.length(), 1, 1024);
    if (!Authenticate.MECHANISMS.contains(mechanism)) {
      throw new IllegalArgumentException(
          "the SASL mechanism must be one of " + String.join(", ", Authenticate.MECHANISMS));
    }
  }

  /** With SCRAM-SHA-256. */
  public static Credentials of(String user, String password) {
    return new Credentials(user, password, Scram.SHA_256.mechanism());
  }

  /** Omits the password. */
  @Override
  public String toString() {
    return "Credentials[user=%s, mechanism=%s]".formatted(user, mechanism);
  }
}
