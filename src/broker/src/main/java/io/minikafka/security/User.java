package io.minikafka.security;

import static io.minikafka.codec.Field.field;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.Caller;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;
import io.minikafka.protocol.Scram;
import io.minikafka.text.Printable;
import java.util.List;
import java.util.Optional;

/**
 * A principal with a password.
 *
 * @param credentials at most one per mechanism, newest first; PLAIN and Basic use the newest
 */
public record User(String name, List<ScramCredential> credentials) {
  static final int MAX_NAME_CHARS = 255;
  static final int MAX_PASSWORD_BYTES = 1024;

  static final Codec<User> CODEC =
      Messages.of(
          User::new,
          field("name", Codecs.STR, User::name),
          field("credentials", Codecs.list(ScramCredential.CODEC), User::credentials));

  public User {
    credentials = List.copyOf(credentials);
  }

  Optional<ScramCredential> credential(Scram scram) {
    return credentials.stream().filter(credential -> credential.scram() == scram).findAny();
  }

  /** Whether the broker or an ACL gives this name a special meaning. */
  static boolean isReserved(String name) {
    return name.equals(Caller.ANONYMOUS)
        || name.equals(Security.ANONYMOUS_USER)
        || name.equals(Caller.BROKER.principal())
        || name.equals("*");
  }

  /** The same rules for a user of the broker's configuration, where admin and broker are usual. */
  public static Optional<String> configuredNameError(String name) {
    return name.equals(Security.ADMIN) || name.equals(Caller.BROKER.principal())
        ? Optional.empty()
        : nameError(name);
  }

  static Optional<String> nameError(String name) {
    if (name.equals(Security.ADMIN)) {
      return Optional.of(
          "User 'admin' is built in; its password is set by minikafka.security.admin-password-file");
    }
    if (isReserved(name)) {
      return Optional.of("The user name '%s' is reserved".formatted(name));
    }
    // A colon ends the name in Basic credentials.
    boolean valid =
        !name.isEmpty()
            && name.length() <= MAX_NAME_CHARS
            && !name.contains(":")
            && name.equals(Printable.of(name).strip());
    return valid
        ? Optional.empty()
        : Optional.of(
            "A user name must have 1 to %d printable characters, without ':' or surrounding spaces"
                .formatted(MAX_NAME_CHARS));
  }

  public static Optional<String> passwordError(String password) {
    boolean valid =
        !password.isEmpty()
            && password.getBytes(UTF_8).length <= MAX_PASSWORD_BYTES
            && password.indexOf(0) < 0;
    return valid
        ? Optional.empty()
        : Optional.of(
            "A password must have 1 to %d bytes, without NUL characters"
                .formatted(MAX_PASSWORD_BYTES));
  }
}
