package io.minikafka.client;

import io.minikafka.protocol.Authenticate;
import io.minikafka.protocol.Scram;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A user name and password, or a source of OAuth access tokens; see {@link
 * ClientSettings.Builder#credentials}.
 *
 * @param mechanism the SASL mechanism. A password needs SCRAM-SHA-256, SCRAM-SHA-512 or PLAIN,
 *     which sends the password itself. A token needs OAUTHBEARER
 * @param token see {@link #ofToken}; the user and password are then unused
 */
public record Credentials(
    String user, String password, String mechanism, Optional<Supplier<String>> token) {
  /**
   * Validates the credentials. Without a token, the user name must have 1 to 255 characters, and
   * the password 1 to 1,024.
   *
   * @throws IllegalArgumentException if a length or the mechanism is invalid
   */
  public Credentials {
    if (token.isEmpty()) {
      checkPassword(user, password, mechanism);
    } else if (!mechanism.equals(Authenticate.OAUTHBEARER)) {
      throw new IllegalArgumentException("a token needs the SASL mechanism OAUTHBEARER");
    }
  }

  /** Creates password credentials for the given mechanism. */
  public Credentials(String user, String password, String mechanism) {
    this(user, password, mechanism, Optional.empty());
  }

  private static void checkPassword(String user, String password, String mechanism) {
    Bounds.within("user name length", user.length(), 1, 255);
    Bounds.within("password length", password.length(), 1, 1024);
    if (!Authenticate.MECHANISMS.contains(mechanism)) {
      throw new IllegalArgumentException(
          "the SASL mechanism must be one of " + String.join(", ", Authenticate.MECHANISMS));
    }
  }

  /**
   * Creates credentials for SCRAM-SHA-256.
   *
   * @throws IllegalArgumentException if the user name or password is empty or too long
   */
  public static Credentials of(String user, String password) {
    return new Credentials(user, password, Scram.SHA_256.mechanism());
  }

  /**
   * Creates credentials for OAUTHBEARER. The supplier is called for each connection and may block.
   * When a token expires, the broker closes the connection and the client opens a new one.
   */
  public static Credentials ofToken(Supplier<String> token) {
    return new Credentials("", "", Authenticate.OAUTHBEARER, Optional.of(token));
  }

  /** Omits the password and the token. */
  @Override
  public String toString() {
    return "Credentials[user=%s, mechanism=%s]".formatted(user, mechanism);
  }
}
