package io.minikafka.security;

import static io.minikafka.security.RuleWarning.Severity.INVALID;
import static io.minikafka.security.RuleWarning.Severity.NO_EFFECT;
import static io.minikafka.security.RuleWarning.Severity.SUSPECT;
import static io.minikafka.security.acl.Operation.ALL;
import static io.minikafka.security.acl.Operation.ALTER;
import static io.minikafka.security.acl.Operation.ALTER_CONFIGS;
import static io.minikafka.security.acl.Operation.CREATE;
import static io.minikafka.security.acl.Operation.DELETE;
import static io.minikafka.security.acl.Operation.DESCRIBE;
import static io.minikafka.security.acl.Operation.DESCRIBE_CONFIGS;
import static io.minikafka.security.acl.Operation.IDEMPOTENT_WRITE;
import static io.minikafka.security.acl.Operation.READ;
import static io.minikafka.security.acl.Operation.WRITE;

import io.minikafka.Names;
import io.minikafka.caller.Caller;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Acl;
import io.minikafka.security.acl.Authorizer;
import io.minikafka.security.acl.Operation;
import io.minikafka.security.acl.ResourceType;
import io.minikafka.security.acl.SubjectAcls;
import io.minikafka.security.login.User;
import io.minikafka.security.quota.Quota;
import io.minikafka.text.Pasted;
import io.minikafka.text.Printable;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/**
 * Finds ACLs and quotas that look active but match nothing. A deny with a mistyped name leaves
 * access open, and nothing else would reveal it. Any thread; never blocks.
 */
public final class RuleWarnings {
  private static final Pattern COMMON_NAME = Pattern.compile("(?i)\\bCN ?=");
  private static final int MAX_EXAMPLES = 10;

  private final Security security;

  public RuleWarnings(Security security) {
    this.security = security;
  }

  /** The most certain mistake in an ACL. */
  public Optional<RuleWarning> in(Acl acl) {
    return Stream.of(
            acl.forGroup() ? inGroup(acl.grantee()) : inPrincipal(acl.grantee()),
            inClient(acl),
            inResource(acl),
            inOperation(acl))
        .flatMap(Optional::stream)
        .max(Comparator.comparing(RuleWarning::severity));
  }

  /**
   * Like {@link #in}, for an ACL that is being created. It also warns that a group's deny stops
   * clients outside the group if their token has no groups claim. That is not a mistake in the ACL,
   * so {@link #in} does not report it.
   */
  public Optional<RuleWarning> inNew(Acl acl) {
    return in(acl).or(() -> inGroupDeny(acl));
  }

  private Optional<RuleWarning> inGroupDeny(Acl deny) {
    if (!deny.deny()
        || !deny.forGroup()
        || !security.requiresGroupsClaim()
        || !(security.authorizer() instanceof Result.Done<Authorizer>(Authorizer authorizer))) {
      return Optional.empty();
    }
    List<String> others =
        authorizer.list().stream()
            .filter(allow -> !allow.deny() && !allow.forGroup() && overlap(allow, deny))
            .map(Acl::grantee)
            .filter(name ->
                !name.equals(Acl.ANY)
                    && security.requiresGroupsClaim(name)
                    && !security.isLocal(name))
            .distinct()
            .limit(MAX_EXAMPLES)
            .toList();
    return found(
        SUSPECT,
        "a group's deny also stops every service or person whose token has no groups claim"
            + (others.isEmpty() ? "" : ", which may include " + String.join(", ", others)));
  }

  private static boolean overlap(Acl allow, Acl deny) {
    return allow.type() == deny.type()
        && (allow.matches(deny.name()) || deny.matches(allow.name()))
        && (deny.operation() == ALL || allow.operation().implies(deny.operation()));
  }

  /** The mistake in the user of a quota. */
  public Optional<RuleWarning> inQuota(String user) {
    boolean applies =
        security.enabled() || user.equals(Quota.DEFAULT) || user.equals(Caller.ANONYMOUS);
    return inPrincipal(user)
        .or(() ->
            applies
                ? Optional.empty()
                : found(
                    NO_EFFECT,
                    "security is off, so every client is the user '%s'"
                        .formatted(Caller.ANONYMOUS)));
  }

  private Optional<RuleWarning> inPrincipal(String user) {
    if (user.equals(Acl.ANY) || security.users().find(user).isPresent()) {
      return Optional.empty();
    }
    // A certificate's subject can end with an escaped space.
    if (!user.equals(Pasted.trim(user)) && !user.endsWith("\\ ")) {
      return found(
          INVALID,
          "the user '%s' starts or ends with a space or an invisible character".formatted(user));
    }
    if (user.regionMatches(true, 0, "user:", 0, "user:".length())) {
      // Only a token's subject can plausibly have this prefix.
      return found(
          security.tokens().isPresent() ? SUSPECT : INVALID,
          "the prefix in '%s' is taken as part of the user's name".formatted(user));
    }
    if (user.regionMatches(true, 0, "group:", 0, "group:".length())) {
      return found(
          SUSPECT,
          "'%s' is taken as a user's name; only an ACL can name a group, as Group:NAME without User:"
              .formatted(user));
    }
    if (COMMON_NAME.matcher(user).find()) {
      return isRfc2253(user)
          ? Optional.empty()
          : found(
              SUSPECT,
              "'%s' matches no certificate; write the subject in RFC 2253 form, as in the broker's log of denials (see docs/operate/security.md)"
                  .formatted(user));
    }
    return user.contains("=") ? Optional.empty() : inLiteral("user", user);
  }

  /** An unknown group is not a mistake, because an identity provider may have it. */
  private static Optional<RuleWarning> inGroup(String group) {
    if (!group.equals(Pasted.trim(group))) {
      return found(
          INVALID,
          "the group '%s' starts or ends with a space or an invisible character".formatted(group));
    }
    if (group.matches("(?i)(user|group):.*")) {
      return found(
          SUSPECT, "the prefix in '%s' is taken as part of the group's name".formatted(group));
    }
    // A directory's groups have names such as CN=ops,DC=example.
    return group.contains("=") ? Optional.empty() : inLiteral("group of users", group);
  }

  /**
   * Whether a certificate's subject is in the form that the broker compares. openssl and keytool
   * print subjects in other forms, in which the order of the parts is ambiguous.
   */
  private static boolean isRfc2253(String name) {
    try {
      return new X500Principal(name).getName().equals(name);
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /** Finds a principal or host that is valid, but to which the ACL can never apply. */
  private Optional<RuleWarning> inClient(Acl acl) {
    if (acl.deny() && !acl.forGroup() && security.isSuperUser(acl.grantee())) {
      return found(
          NO_EFFECT, "'%s' is a superuser, whom no ACL restricts".formatted(acl.grantee()));
    }
    if (!acl.forGroup() && acl.grantee().equals(Caller.ANONYMOUS)) {
      return found(
          NO_EFFECT, "a client without credentials is the user '%s'".formatted(User.ANONYMOUS));
    }
    return List.of("0.0.0.0", "0:0:0:0:0:0:0:0").contains(acl.host())
        ? found(
            NO_EFFECT,
            "no client has the address %s; * matches every address".formatted(acl.host()))
        : Optional.empty();
  }

  private static Optional<RuleWarning> inResource(Acl acl) {
    String name = acl.name();
    if (name.equals(Acl.ANY) || acl.type() == ResourceType.CLUSTER) {
      return Optional.empty();
    }
    if (acl.type() != ResourceType.TOPIC) {
      return inLiteral(acl.type().label(), name);
    }
    // A topic ACL can also name the subject of an imported schema file, or its directory.
    if (SubjectAcls.isFile(name) || (acl.prefixed() && name.endsWith("/"))) {
      name = name.replace('/', '_');
    }
    // The prefixes "." and ".." are not names themselves.
    String example = acl.prefixed() && name.length() <= 2 ? name + "a" : name;
    return Names.topicNameError(example)
        .filter(_ -> !Names.isInternal(example))
        .flatMap(
            error -> found(INVALID, "no topic can match '%s': %s".formatted(acl.name(), error)));
  }

  /** Kafka allows any character in these names, so a mistake is never certain. */
  private static Optional<RuleWarning> inLiteral(String kind, String name) {
    if (!name.equals(Pasted.trim(name))) {
      return found(
          SUSPECT,
          "the %s '%s' starts or ends with a space or an invisible character"
              .formatted(kind, name));
    }
    return name.contains(",") || name.contains("*")
        ? found(
            SUSPECT,
            "'%s' is taken as the name of one %s, not as a list or a pattern".formatted(name, kind))
        : Optional.empty();
  }

  private static Optional<RuleWarning> inOperation(Acl acl) {
    Operation operation = acl.operation();
    if (operation == ALL || operations(acl.type()).contains(operation)) {
      return Optional.empty();
    }
    return !acl.deny() && operation.implies(DESCRIBE)
        ? found(SUSPECT, "%s on a %s allows only DESCRIBE".formatted(operation, acl.type().label()))
        : found(NO_EFFECT, "no request needs %s on a %s".formatted(operation, acl.type().label()));
  }

  /**
   * The operations that requests need on a type of resource. See "Operations" in
   * docs/reference/security.md.
   */
  private static List<Operation> operations(ResourceType type) {
    return switch (type) {
      case TOPIC ->
          List.of(READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
      case GROUP -> List.of(READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
      case CLUSTER ->
          List.of(
              CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS, IDEMPOTENT_WRITE);
      case TRANSACTIONAL_ID -> List.of(WRITE, DESCRIBE);
    };
  }

  private static Optional<RuleWarning> found(RuleWarning.Severity severity, String reason) {
    return Optional.of(new RuleWarning(severity, Printable.of(reason)));
  }
}
