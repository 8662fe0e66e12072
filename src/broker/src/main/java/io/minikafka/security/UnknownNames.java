package io.minikafka.security;

import io.minikafka.security.acl.Access;
import io.minikafka.security.acl.Acl;
import io.minikafka.security.acl.Operation;
import io.minikafka.security.acl.ResourceType;
import io.minikafka.security.login.Authenticator;
import io.minikafka.security.login.User;
import io.minikafka.security.quota.Quota;
import io.minikafka.text.Printable;
import io.minikafka.text.Spelling;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the names in a new ACL or quota that may be misspelled. A rule often precedes its topic,
 * and an identity provider has its own users and groups. Such a name is therefore reported only if
 * it resembles one that exists. Do not call it on an event loop.
 *
 * @param access the caller's, who learns no names that it may not describe
 */
public record UnknownNames(Security security, Access access) {
  /** Each name is compared with all existing ones. */
  private static final int MAX_NAMES = 20;

  /**
   * @param topics the names of the existing topics
   */
  public List<String> inAcls(List<Acl> acls, List<String> topics) {
    List<String> visible = topics.stream().filter(access::seesTopic).toList();
    return Stream.of(
            acls.stream()
                .filter(acl -> !acl.forGroup())
                .map(Acl::grantee)
                .distinct()
                .limit(MAX_NAMES)
                .map(this::inUser),
            acls.stream()
                .filter(Acl::forGroup)
                .map(Acl::grantee)
                .distinct()
                .limit(MAX_NAMES)
                .map(this::inGroup),
            acls.stream()
                .filter(acl -> acl.type() == ResourceType.TOPIC && !acl.prefixed())
                .map(Acl::name)
                .filter(access::seesTopic)
                .distinct()
                .limit(MAX_NAMES)
                .map(name -> misspelled("there is no topic", name, visible)))
        .flatMap(found -> found.flatMap(Optional::stream))
        .toList();
  }

  public Optional<String> inUser(String name) {
    if (!security.enabled()
        || !access.allowsCluster(Operation.DESCRIBE)
        || name.equals(Acl.ANY)
        || name.equals(Quota.DEFAULT)
        || name.contains("=")
        || name.startsWith(Authenticator.SSO_PREFIX)
        || security.isLocal(name)
        || security.isSuperUser(name)) {
      return Optional.empty();
    }
    List<String> users = security.users().list().stream().map(User::name).toList();
    return misspelled("there is no user", name, users)
        .or(() ->
            Optional.of(Printable.of("there is no user '%s' yet".formatted(name)))
                .filter(_ -> !security.mayBeExternal(name)));
  }

  private Optional<String> inGroup(String name) {
    List<String> groups =
        security.users().list().stream()
            .flatMap(user -> user.groups().stream())
            .distinct()
            .toList();
    return misspelled("no local user is in the group", name, groups)
        .filter(_ -> access.allowsCluster(Operation.DESCRIBE));
  }

  private static Optional<String> misspelled(String problem, String name, List<String> known) {
    if (name.equals(Acl.ANY) || known.contains(name)) {
      return Optional.empty();
    }
    int edits = name.length() < 8 ? 1 : 2;
    Predicate<String> similarLength = other -> Math.abs(other.length() - name.length()) <= edits;
    return Spelling.nearest(name, known.stream().filter(similarLength).toList(), edits)
        .map(meant -> Printable.of("%s '%s'; did you mean '%s'?".formatted(problem, name, meant)));
  }
}
