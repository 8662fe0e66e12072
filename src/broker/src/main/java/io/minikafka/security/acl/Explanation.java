package io.minikafka.security.acl;

import static io.minikafka.security.acl.Operation.CREATE;
import static io.minikafka.security.acl.Operation.DELETE;
import static io.minikafka.security.acl.Operation.DESCRIBE;
import static io.minikafka.security.acl.ResourceType.CLUSTER;
import static io.minikafka.security.acl.ResourceType.CLUSTER_NAME;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.caller.Caller;
import io.minikafka.caller.UserGroups;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.login.User;
import io.minikafka.text.Printable;
import io.minikafka.topic.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Why a request is allowed or denied. It describes the {@link Decision} that a request would get.
 *
 * @param acl the ACL that decides, if one does
 * @param others the other ACLs that apply to the request
 * @param notes what else the decision depends on
 */
public record Explanation(
    boolean allowed, String reason, Optional<Acl> acl, List<Acl> others, List<String> notes) {
  /** What an explanation must know about the principals and their rights. */
  public interface Principals {
    Access access(Caller caller);

    /** Returns the authorizer, or an error if ACLs are not enforced. */
    Result<Authorizer> authorizer();

    /**
     * Whether this principal can have unknown groups because its token or single sign-on lacks the
     * groups claim.
     */
    boolean requiresGroupsClaim(String principal);

    /**
     * Whether a name is a local user's, is {@link User#ANONYMOUS}, or looks like a certificate's
     * subject.
     */
    boolean isLocal(String principal);
  }

  /**
   * Explains the decision that a request would get.
   *
   * @param request the principal, operation and resource. A group stands for a member of only that
   *     group. The host {@link Acl#ANY} stands for an address that no ACL names.
   * @param groups the user's groups, or {@link UserGroups#LOCAL} if none were given. In that case,
   *     a name that can only come from a token or from single sign-on is assumed to have no groups
   *     claim.
   */
  public static Result<Explanation> of(Principals principals, Acl request, UserGroups groups) {
    if (request.operation() == Operation.ALL) {
      return Result.refused(Refusal.invalid("operation", "A request has one operation, not ALL"));
    }
    if (request.forGroup() && !groups.equals(UserGroups.LOCAL)) {
      return Result.refused(Refusal.invalid("groups", "Only a user can have groups"));
    }
    List<String> notes = new ArrayList<>();
    Caller caller =
        request.forGroup()
            ? request.typicalCaller()
            : new Caller(
                0,
                request.grantee(),
                "",
                request.host(),
                groups.equals(UserGroups.LOCAL)
                    ? assumeGroups(principals, request, notes)
                    : groups);
    if (caller.principal().equals(Caller.ANONYMOUS)) {
      return Result.refused(
          Refusal.invalid(
              "principal",
              "A client without credentials is the user '%s'".formatted(User.ANONYMOUS)));
    }
    Access access = principals.access(caller);
    return principals
        .authorizer()
        .map(authorizer ->
            access.isUnrestricted()
                ? new Explanation(
                    true, "no ACL restricts a superuser", Optional.empty(), List.of(), List.of())
                : explain(access, authorizer, authorizer.requester(caller), request, notes));
  }

  /**
   * Chooses the groups of a user for whom none were given. Adds a note if a group's deny makes the
   * result depend on that choice.
   */
  private static UserGroups assumeGroups(Principals principals, Acl request, List<String> notes) {
    String name = request.grantee();
    Access unknown = principals.access(new Caller(0, name, "", request.host(), UserGroups.UNKNOWN));
    if (!principals.requiresGroupsClaim(name) || unknown.isUnrestricted()) {
      return UserGroups.LOCAL;
    }
    boolean local = principals.isLocal(name);
    Acl deciding = unknown.decide(request.operation(), request.type(), request.name()).acl();
    if (deciding != null && deciding.forGroup()) {
      notes.add(
          local
              ? "a token with this name and no groups claim is denied, because of "
                  + deciding.principal()
              : "no local user has this name, so this assumes a token without a groups claim; otherwise give --member-of, with '' for no group");
    }
    return local ? UserGroups.LOCAL : UserGroups.UNKNOWN;
  }

  private static Explanation explain(
      Access access, Authorizer authorizer, Requester who, Acl request, List<String> notes) {
    Operation operation = request.operation();
    ResourceType type = request.type();
    Optional<String> target = access.deniedTarget(operation, type, request.name());
    target.ifPresent(
        one -> notes.add("the topic is a schedule, and its target '%s' decides".formatted(one)));
    String name = target.orElse(request.name());
    Decision decision = access.decide(operation, type, name);
    if (type == TOPIC && (operation == CREATE || operation == DELETE)) {
      if (!decision.allowed() && access.allowsCluster(operation)) {
        decision = access.decide(operation, CLUSTER, CLUSTER_NAME);
        notes.add(
            "%s on the cluster covers every topic, even one with a deny%s"
                .formatted(operation, operation == DELETE ? ", but not its single records" : ""));
      } else if (decision.allowed()
          && operation == DELETE
          && !access.allowsCluster(DELETE)
          && !access.allows(DESCRIBE, TOPIC, name)) {
        notes.add("a deny of DESCRIBE prevents deleting the topic by name");
      }
    }
    Optional<Acl> acl = Optional.ofNullable(decision.acl());
    acl.filter(_ -> target.isEmpty())
        .ifPresent(deciding -> noteIndirectMatch(deciding, who, request, notes));
    AclSet acls = authorizer.acls();
    if (request.host().equals(Acl.ANY)
        && acls.matching(type, name)
            .anyMatch(one -> !one.host().equals(Acl.ANY) && who.isNamedBy(one))) {
      notes.add("some ACLs apply only to one address, and no address was given");
    }
    List<Acl> others =
        acls.applying(who, operation, type, name).stream()
            .filter(other -> !Optional.of(other).equals(acl))
            .distinct()
            .toList();
    return new Explanation(
        decision.allowed(),
        reason(decision, others, name),
        acl,
        others,
        notes.stream().map(Printable::of).toList());
  }

  private static String reason(Decision decision, List<Acl> others, String name) {
    if (decision.acl() != null) {
      return decision.allowed() ? "an ACL allows it" : "an ACL denies it";
    }
    if (decision.allowed()) {
      return "the resource has no ACL, and the mode is permissive";
    }
    if (name.equals(Topic.AUDIT)) {
      return "the audit trail can only be read, and only with an ACL that names it";
    }
    if (name.equals(Topic.JOB_ERRORS)) {
      return "only superusers may use this topic; 'group jobs' shows a queue's error texts";
    }
    return others.isEmpty()
        ? "no ACL allows it"
        : "the topic has the records of another, and no ACL allows it for those";
  }

  private static void noteIndirectMatch(Acl acl, Requester who, Acl request, List<String> notes) {
    if (acl.type() == request.type() && !acl.matches(request.name())) {
      notes.add("the topic has records of another topic, whose ACLs protect them");
    }
    if (!acl.forGroup() || who.groups().names().contains(acl.grantee())) {
      return;
    }
    switch (who.groups().source()) {
      case LOCAL -> {}
      case TOKEN ->
          notes.add(
              "the local user '%s' is in the group, so its deny applies".formatted(who.name()));
      case UNKNOWN -> notes.add(Access.UNKNOWN_GROUPS);
    }
  }
}
