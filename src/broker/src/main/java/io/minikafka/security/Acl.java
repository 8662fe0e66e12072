package io.minikafka.security;

import static io.minikafka.codec.Field.field;
import static io.minikafka.security.ResourceType.CLUSTER;
import static io.minikafka.security.ResourceType.TOPIC;

import io.minikafka.caller.Caller;
import io.minikafka.caller.UserGroups;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.MalformedException;
import io.minikafka.codec.Messages;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Allows or denies one operation on the resources that match a name.
 *
 * @param grantee the name of a user or group, or {@link #ANY} for every user
 * @param host an IP address as the JDK prints it, or {@link #ANY}
 * @param name the whole name, {@link #ANY}, or a prefix if {@code prefixed}
 */
public record Acl(
    boolean forGroup,
    String grantee,
    String host,
    Operation operation,
    ResourceType type,
    String name,
    boolean prefixed,
    boolean deny) {
  public static final String ANY = "*";

  private static final String USER = "User:";
  private static final String GROUP = "Group:";

  /** Marks a group in the stored form. No release has accepted it in a user's name. */
  private static final String STORED_GROUP = "\0";

  private static final int MAX_CHARS = 1024;

  static final Comparator<Acl> ORDER =
      Comparator.comparing(Acl::forGroup)
          .thenComparing(Acl::grantee)
          .thenComparing(Acl::type)
          .thenComparing(Acl::name)
          .thenComparing(Acl::prefixed)
          .thenComparing(Acl::operation)
          .thenComparing(Acl::host)
          .thenComparing(Acl::deny);

  static final Codec<Acl> CODEC =
      Messages.of(
          Acl::stored,
          field("user", Codecs.STR, (Acl acl) -> (acl.forGroup ? STORED_GROUP : "") + acl.grantee),
          field("host", Codecs.STR, Acl::host),
          field("operation", Codecs.STR, (Acl acl) -> acl.operation.name()),
          field("type", Codecs.STR, (Acl acl) -> acl.type.name()),
          field("name", Codecs.STR, Acl::name),
          field("prefixed", Codecs.BOOL, Acl::prefixed),
          field("deny", Codecs.BOOL, Acl::deny));

  /** An ACL for a user. */
  public Acl(
      String user,
      String host,
      Operation operation,
      ResourceType type,
      String name,
      boolean prefixed,
      boolean deny) {
    this(false, user, host, operation, type, name, prefixed, deny);
  }

  private static Acl stored(
      String user,
      String host,
      String operation,
      String type,
      String name,
      boolean prefixed,
      boolean deny) {
    boolean forGroup = user.startsWith(STORED_GROUP);
    try {
      return new Acl(
          forGroup,
          forGroup ? user.substring(STORED_GROUP.length()) : user,
          host,
          Operation.valueOf(operation),
          ResourceType.valueOf(type),
          name,
          prefixed,
          deny);
    } catch (IllegalArgumentException _) {
      throw new MalformedException("unknown ACL for %s on %s".formatted(operation, type));
    }
  }

  /** Validates an ACL from a client. A mistyped deny that never matches would leave access open. */
  public static Result<Acl> parse(
      String principal,
      String host,
      String operation,
      String type,
      String name,
      boolean prefixed,
      boolean deny) {
    boolean forGroup = principal.startsWith(GROUP);
    String grantee = principal.substring(principal.indexOf(':') + 1);
    if (!(forGroup || principal.startsWith(USER))
        || !isName(grantee)
        || (forGroup && grantee.equals(ANY))) {
      return invalid("principal", principal, "User:NAME, User:* or Group:NAME");
    }
    Optional<String> address = canonicalHost(host);
    if (address.isEmpty()) {
      return invalid("host", host, "an IP address or *");
    }
    if (!isName(name)) {
      return invalid("resource name", name, "1 to %d printable characters".formatted(MAX_CHARS));
    }
    return constant("resource type", ResourceType.values(), type)
        .flatMap(
            resource ->
                constant("operation", Operation.values(), operation)
                    .flatMap(
                        known ->
                            new Acl(
                                    forGroup,
                                    grantee,
                                    address.get(),
                                    known,
                                    resource,
                                    name,
                                    prefixed,
                                    deny)
                                .checkName()));
  }

  private Result<Acl> checkName() {
    if (type == CLUSTER && !matches(ResourceType.CLUSTER_NAME)) {
      return invalid("cluster name", name, ResourceType.CLUSTER_NAME);
    }
    if (name.equals(ANY) ? prefixed : type == TOPIC && name.contains(ANY)) {
      return invalid("resource name", name, "a literal * alone, or a name or prefix without *");
    }
    return Result.done(this);
  }

  /** The stored form of a host; empty if it is invalid. Never resolves a name. */
  public static Optional<String> canonicalHost(String host) {
    if (host.equals(ANY)) {
      return Optional.of(ANY);
    }
    try {
      String address = InetAddress.ofLiteral(host).getHostAddress();
      // The JDK also reads "10.1" as an address.
      return host.contains(":") || address.equals(host)
          ? Optional.of(withoutZone(address))
          : Optional.empty();
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private static String withoutZone(String address) {
    int zone = address.indexOf('%');
    return zone < 0 ? address : address.substring(0, zone);
  }

  private static boolean isName(String text) {
    return !text.isEmpty()
        && text.length() <= MAX_CHARS
        && text.chars().noneMatch(Character::isISOControl);
  }

  private static <E extends Enum<E>> Result<E> constant(String what, E[] values, String given) {
    return Arrays.stream(values)
        .filter(value -> value.name().equalsIgnoreCase(given.replace('-', '_')))
        .findAny()
        .map(Result::done)
        .orElseGet(() -> invalid(what, given, "one of " + Arrays.toString(values)));
  }

  private static <T> Result<T> invalid(String what, String given, String expected) {
    return Result.refused(
        Refusal.invalid(
            "acls", "The %s is '%s', must be %s".formatted(what, Echo.of(given), expected)));
  }

  public String principal() {
    return (forGroup ? GROUP : USER) + grantee;
  }

  /** The user, or someone who is only in the group and whom no ACL names as a user. */
  Caller typicalCaller() {
    return forGroup
        ? new Caller(0, "", "", host, UserGroups.ofToken(List.of(grantee)))
        : new Caller(0, grantee, "", host);
  }

  public boolean matches(String resource) {
    return prefixed ? resource.startsWith(name) : name.equals(ANY) || name.equals(resource);
  }

  boolean covers(Operation wanted, String clientHost) {
    return (deny ? operation.includes(wanted) : operation.implies(wanted))
        && (host.equals(ANY) || host.equals(withoutZone(clientHost)));
  }

  @Override
  public String toString() {
    return "%s '%s' from %s to %s %s%s '%s'"
        .formatted(
            deny ? "deny" : "allow",
            principal(),
            host,
            operation,
            type.label(),
            prefixed ? " prefix" : "",
            name);
  }
}
