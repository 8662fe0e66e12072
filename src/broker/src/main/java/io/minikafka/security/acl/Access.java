package io.minikafka.security.acl;

import static io.minikafka.security.acl.Operation.DELETE;
import static io.minikafka.security.acl.Operation.DESCRIBE;
import static io.minikafka.security.acl.Operation.IDEMPOTENT_WRITE;
import static io.minikafka.security.acl.Operation.WRITE;
import static io.minikafka.security.acl.ResourceType.CLUSTER;
import static io.minikafka.security.acl.ResourceType.GROUP;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.caller.Caller;
import io.minikafka.caller.UserGroups;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import io.minikafka.text.Printable;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one caller may do. Every method reads the current ACLs, so holding an instance does not
 * delay a revocation. Any thread.
 *
 * <p>Check a name before looking it up, so that errors do not reveal whether it exists.
 */
public final class Access {
  /** For superusers, for the broker itself, and for everyone when security is disabled. */
  public static final Access UNRESTRICTED = new Access(null, Caller.BROKER);

  static final String UNKNOWN_GROUPS =
      "the token's groups are unknown (its groups claim is missing or incomplete), so the denies of all groups apply and their allows do not";

  private static final int MAX_SHOWN_CHARS = 255;

  private final @Nullable Authorizer authorizer;
  private final Caller caller;
  private final boolean quiet;

  public Access(@Nullable Authorizer authorizer, Caller caller) {
    this(authorizer, caller, false);
  }

  private Access(@Nullable Authorizer authorizer, Caller caller, boolean quiet) {
    this.authorizer = authorizer;
    this.caller = caller;
    this.quiet = quiet;
  }

  /** Makes the same decisions and logs no denial, for a request that the caller has not made. */
  public Access quiet() {
    return new Access(authorizer, caller, true);
  }

  public boolean isUnrestricted() {
    return authorizer == null;
  }

  /** Does not log a denial, so it is suitable for filtering listings. */
  public boolean allows(Operation operation, ResourceType type, String name) {
    return authorizer == null || decide(operation, type, name).allowed();
  }

  /** Like {@link #allows}, but false for a resource that is open only because it has no ACL. */
  public boolean allowsExplicitly(Operation operation, ResourceType type, String name) {
    if (authorizer == null) {
      return true;
    }
    Decision decision = decide(operation, type, name);
    return decision.allowed() && decision.acl() != null;
  }

  /** Must not be called if {@link #isUnrestricted} is true. */
  Decision decide(Operation operation, ResourceType type, String name) {
    return isAuthenticated()
        ? Objects.requireNonNull(authorizer).decide(caller, operation, type, name)
        : Decision.NO_ACL;
  }

  private boolean isAuthenticated() {
    return !caller.principal().equals(Caller.ANONYMOUS);
  }

  /** Whether the operation is allowed on at least one possible name. Does not log. */
  public boolean allowsAny(Operation operation, ResourceType type) {
    return authorizer == null
        || (isAuthenticated() && authorizer.allowsAny(caller, operation, type));
  }

  public boolean allowsCluster(Operation operation) {
    return allows(operation, CLUSTER, ResourceType.CLUSTER_NAME);
  }

  public boolean seesTopic(String name) {
    return allows(DESCRIBE, TOPIC, name);
  }

  /** Whether a group appears in the list of groups. */
  public boolean seesGroup(String name) {
    return allowsCluster(DESCRIBE) || allows(DESCRIBE, GROUP, name);
  }

  /** The opposite of {@link #allows}, but it also logs a denial. */
  public boolean denies(Operation operation, ResourceType type, String name) {
    if (allows(operation, type, name)) {
      return false;
    }
    log(action(operation, type, name), type == TOPIC ? name : "");
    return true;
  }

  /** Like {@link #denies}, with the error for the client. */
  public Optional<Refusal> check(Operation operation, ResourceType type, String name) {
    return allows(operation, type, name)
        ? Optional.empty()
        : Optional.of(deny(operation, type, name));
  }

  public Optional<Refusal> checkCluster(Operation operation) {
    return check(operation, CLUSTER, ResourceType.CLUSTER_NAME);
  }

  /** Returns the first denial among topics that the caller named in its request. */
  public Optional<Refusal> checkTopics(Operation operation, Stream<String> names) {
    return names.flatMap(name -> check(operation, TOPIC, name).stream()).findFirst();
  }

  /**
   * Checks a topic that the broker found by its ID or through a consumer group. The caller may not
   * know the name, so the error includes it only if the caller may describe the topic.
   */
  public Optional<Refusal> checkResolvedTopic(Operation operation, String name) {
    return checkResolvedTopic(operation, name, "a topic of this request");
  }

  /**
   * @param role what the error calls a topic that the caller may not describe
   */
  public Optional<Refusal> checkResolvedTopic(Operation operation, String name, String role) {
    return check(operation, TOPIC, name)
        .map(refusal -> seesTopic(name) ? refusal : refusal(operation + " " + role));
  }

  /** CREATE and DELETE of a topic can also be granted on the cluster. */
  public Optional<Refusal> checkTopicOrCluster(Operation operation, String name) {
    return allowsCluster(operation) ? Optional.empty() : check(operation, TOPIC, name);
  }

  /**
   * Checks the deletion of a topic by name. DELETE implies DESCRIBE, but as in Kafka a deny of
   * DESCRIBE prevents the deletion.
   */
  public Optional<Refusal> checkDeleteTopic(String name) {
    return allowsCluster(DELETE)
        ? Optional.empty()
        : check(DELETE, TOPIC, name).or(() -> check(DESCRIBE, TOPIC, name));
  }

  /** Whether the caller may have a producer id. */
  public Optional<Refusal> checkIdempotentWrite() {
    return allowsCluster(IDEMPOTENT_WRITE) || allowsAny(WRITE, TOPIC)
        ? Optional.empty()
        : refuse("WRITE any topic");
  }

  /**
   * Refuses every caller that is subject to ACLs. This guards the operations that no ACL can grant,
   * which include every API without an authorization rule.
   */
  public Optional<Refusal> checkSuperUser(String api) {
    return authorizer == null ? Optional.empty() : refuse("use " + api + " (superusers only)");
  }

  /** Runs the listener after each change of the ACLs, until the returned action is run. */
  public Runnable whenChanged(Runnable listener) {
    return authorizer == null ? () -> {} : authorizer.whenChanged(listener);
  }

  /** The ACLs of all users that match a topic's name. */
  Stream<Acl> topicAcls(String name) {
    return authorizer == null ? Stream.empty() : authorizer.acls().matching(TOPIC, name);
  }

  /** See {@link TopicOrigins#withRecordsOf}. */
  Stream<String> topicsWithRecordsOf(String source) {
    return authorizer == null ? Stream.empty() : authorizer.origins().withRecordsOf(source);
  }

  String principal() {
    return caller.principal();
  }

  /** See {@link Authorizer#topicsWrittenBy}. */
  Stream<String> topicsWrittenBy(
      String user, UserGroups groups, Supplier<Stream<String>> existing) {
    return authorizer == null ? Stream.empty() : authorizer.topicsWrittenBy(user, groups, existing);
  }

  /**
   * The groups in the caller's token that have an ACL for writing topics. Groups with a deny come
   * first, so that a truncated list keeps them.
   */
  Stream<String> tokenGroupsThatWrite() {
    return authorizer == null
        ? Stream.empty()
        : authorizer
            .writeAcls(authorizer.requester(caller))
            .filter(acl -> acl.forGroup() && caller.groups().names().contains(acl.grantee()))
            .sorted(Comparator.comparing(acl -> !acl.deny()))
            .map(Acl::grantee)
            .distinct();
  }

  /**
   * The caller in a form that can be stored, for decisions that are made after its request has
   * ended. A token's groups become unknown, because the broker would never learn that they have
   * changed.
   */
  public Caller storableCaller() {
    boolean unknown = hasToken() && authorizer != null;
    return new Caller(
        0, caller.principal(), "", caller.host(), unknown ? UserGroups.UNKNOWN : UserGroups.LOCAL);
  }

  /** What {@link #storableCaller} may do. */
  public Access storable() {
    return new Access(authorizer, storableCaller());
  }

  public boolean hasToken() {
    return !caller.groups().equals(UserGroups.LOCAL);
  }

  boolean isCoveredBy(Acl acl, Operation operation) {
    return isAuthenticated()
        && Objects.requireNonNull(authorizer).requester(caller).isCoveredBy(acl, operation);
  }

  /**
   * Logs a denial that was decided elsewhere, such as in {@link SubjectAcls}, and returns the error
   * for the client.
   */
  Refusal deny(Operation operation, ResourceType type, String name) {
    String action = action(operation, type, name);
    log(action, type == TOPIC ? name : "");
    return refusal(action);
  }

  private Optional<Refusal> refuse(String action) {
    log(action, "");
    return Optional.of(refusal(action));
  }

  private void log(String action, String topic) {
    if (!quiet) {
      Objects.requireNonNull(authorizer).audit().denied(caller, action + hint(), topic);
    }
  }

  private Refusal refusal(String action) {
    return Refusal.of(
        BrokerError.FORBIDDEN,
        Printable.of("User '" + caller.principal() + "' is not authorized to " + action + hint()));
  }

  private String hint() {
    return caller.groups().equals(UserGroups.UNKNOWN)
            && Objects.requireNonNull(authorizer).acls().hasGroups()
        ? "; " + UNKNOWN_GROUPS
        : "";
  }

  /** See {@link Authorizer#deniedTarget}. */
  Optional<String> deniedTarget(Operation operation, ResourceType type, String name) {
    return authorizer == null || !isAuthenticated()
        ? Optional.empty()
        : authorizer.deniedTarget(caller, operation, type, name);
  }

  private String action(Operation operation, ResourceType type, String name) {
    Optional<String> target = deniedTarget(operation, type, name);
    if (target.isPresent()) {
      return "WRITE topic '%s', the target of schedule '%s'".formatted(target.get(), name);
    }
    String shown = name.length() > MAX_SHOWN_CHARS ? Echo.of(name) : name;
    return operation + (type == CLUSTER ? " the cluster" : " " + type.label() + " '" + shown + "'");
  }
}
