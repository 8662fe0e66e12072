package io.minikafka.security.login;

import static io.minikafka.codec.Field.field;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.caller.Caller;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.MalformedException;
import io.minikafka.codec.Messages;
import io.minikafka.codec.Sink;
import io.minikafka.protocol.Scram;
import io.minikafka.result.Echo;
import io.minikafka.text.Pasted;
import io.minikafka.text.Printable;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A principal with a password.
 *
 * @param credentials at most one per mechanism, newest first; PLAIN and Basic use the newest
 * @param groups the user's groups, which ACLs for {@code Group:NAME} match
 */
public record User(String name, List<ScramCredential> credentials, Set<String> groups) {
  /** The built-in superuser, whose password comes from a file. */
  public static final String ADMIN = "admin";

  /**
   * The principal of a client that a listener admits without credentials. The name is Kafka's. It
   * differs from {@link Caller#ANONYMOUS}, which is a client that has yet to authenticate and may
   * do nothing.
   */
  public static final String ANONYMOUS = "ANONYMOUS";

  static final int MAX_NAME_CHARS = 255;
  static final int MAX_PASSWORD_BYTES = 1024;
  static final int MAX_GROUPS = 100;

  private static final Codec<List<User>> WITHOUT_GROUPS =
      Codecs.list(
          Messages.of(
              User::new,
              field("name", Codecs.STR, User::name),
              field("credentials", Codecs.list(ScramCredential.CODEC), User::credentials)));

  private static final Codec<List<List<String>>> GROUPS = Codecs.list(Codecs.list(Codecs.STR));

  /**
   * Writes the groups only if a user has some. Otherwise the bytes are the same as in release
   * 0.5.0.
   */
  static final Codec<List<User>> LIST_CODEC =
      new Codec<>() {
        @Override
        public void write(List<User> users, Sink out) {
          WITHOUT_GROUPS.write(users, out);
          if (users.stream().anyMatch(user -> !user.groups.isEmpty())) {
            GROUPS.write(users.stream().map(User::sortedGroups).toList(), out);
          }
        }

        @Override
        public List<User> read(ByteBuffer in) {
          List<User> users = WITHOUT_GROUPS.read(in);
          if (!in.hasRemaining()) {
            return users;
          }
          List<List<String>> groups = GROUPS.read(in);
          if (groups.size() != users.size()) {
            throw new MalformedException("the lists of users and of their groups differ in length");
          }
          return IntStream.range(0, users.size())
              .mapToObj(i ->
                  new User(users.get(i).name, users.get(i).credentials, Set.copyOf(groups.get(i))))
              .toList();
        }

        @Override
        public String layout() {
          return WITHOUT_GROUPS.layout() + ", optionally " + GROUPS.layout();
        }

        @Override
        public int leastBytes() {
          return WITHOUT_GROUPS.leastBytes();
        }
      };

  public User {
    credentials = List.copyOf(credentials);
    // Interning saves memory, because many users share a few group names.
    groups = groups.stream().map(String::intern).collect(Collectors.toUnmodifiableSet());
  }

  public User(String name, List<ScramCredential> credentials) {
    this(name, credentials, Set.of());
  }

  public List<String> sortedGroups() {
    return groups.stream().sorted().toList();
  }

  Optional<ScramCredential> credential(Scram scram) {
    return credentials.stream().filter(credential -> credential.scram() == scram).findAny();
  }

  /** Whether the broker or an ACL gives this name a special meaning. */
  static boolean isReserved(String name) {
    return name.equals(Caller.ANONYMOUS)
        || name.equals(ANONYMOUS)
        || name.equals(Caller.BROKER.principal())
        || name.equals("*")
        || name.startsWith(Authenticator.SSO_PREFIX);
  }

  /**
   * Like {@link #nameError}, for a user in the broker's configuration. The names admin and broker
   * are common there, so they are allowed.
   */
  public static Optional<String> configuredNameError(String name) {
    return name.equals(ADMIN) || name.equals(Caller.BROKER.principal())
        ? Optional.empty()
        : nameError(name);
  }

  static Optional<String> nameError(String name) {
    if (name.equals(ADMIN)) {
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

  /**
   * Also rejects a list, a pattern or a principal, such as "a,b", "a*" or "Group:a". It would be
   * taken as one literal name, so the denies of the intended group would not apply to the user.
   */
  static Optional<String> groupsError(Set<String> groups) {
    if (groups.size() > MAX_GROUPS) {
      return Optional.of("A user can have at most %d groups".formatted(MAX_GROUPS));
    }
    return groups.stream()
        .filter(group ->
            group.isEmpty()
                || group.length() > MAX_NAME_CHARS
                || !group.equals(Pasted.trim(Printable.of(group)))
                || group.matches("(?i)group:.*|.*[,*].*"))
        .findAny()
        .map(group ->
            "The group '%s' must have 1 to %d printable characters, without ',', '*', the prefix 'Group:' or surrounding spaces"
                .formatted(Echo.of(group), MAX_NAME_CHARS));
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
