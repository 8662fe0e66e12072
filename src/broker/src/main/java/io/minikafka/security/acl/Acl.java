package io.minikafka.security.acl;

import static io.minikafka.codec.Field.field;

import io.minikafka.acl.AclSyntax;
import io.minikafka.caller.Caller;
import io.minikafka.caller.UserGroups;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.MalformedException;
import io.minikafka.codec.Messages;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Allows or denies one operation on the resources that match a name.
 *
 * @param grantee the name of a user or group, or {@link #ANY} for every user
 * @param host an IP address as the JDK prints it, or {@link #ANY}
 * @param name the resource's full name, {@link #ANY}, or a prefix if {@code prefixed}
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
  public static final String ANY = AclSyntax.ANY;

  /**
   * Precedes a group's name in the stored form. This is unambiguous, because no release has
   * accepted the character in a user's name.
   */
  private static final String STORED_GROUP = "\0";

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

  /** Validates an ACL from a client. */
  public static Result<Acl> parse(
      String principal,
      String host,
      String operation,
      String type,
      String name,
      boolean prefixed,
      boolean deny) {
    Optional<String> error = AclSyntax.error(principal, host, operation, type, name, prefixed);
    if (error.isPresent()) {
      return Result.refused(Refusal.invalid("acls", error.get()));
    }
    return Result.done(
        new Acl(
            principal.startsWith(AclSyntax.GROUP),
            AclSyntax.grantee(principal),
            AclSyntax.canonicalHost(host).orElseThrow(),
            Operation.valueOf(AclSyntax.constantName(operation)),
            ResourceType.valueOf(AclSyntax.constantName(type)),
            name,
            prefixed,
            deny));
  }

  public String principal() {
    return (forGroup ? AclSyntax.GROUP : AclSyntax.USER) + grantee;
  }

  /**
   * A caller that represents the grantee. For a group, it is a member of only that group, with an
   * empty name so that no ACL for a specific user applies.
   */
  Caller typicalCaller() {
    return forGroup
        ? new Caller(0, "", "", host, UserGroups.ofToken(List.of(grantee)))
        : new Caller(0, grantee, "", host);
  }

  public boolean matches(String resource) {
    return AclSyntax.matches(name, prefixed, resource);
  }

  boolean covers(Operation wanted, String clientHost) {
    return (deny ? operation.includes(wanted) : operation.implies(wanted))
        && (host.equals(ANY) || host.equals(AclSyntax.withoutZone(clientHost)));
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
