package io.minikafka.security.acl;

import static io.minikafka.security.acl.Operation.READ;
import static io.minikafka.security.acl.Operation.WRITE;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.audit.AuditAction;
import io.minikafka.caller.Caller;
import io.minikafka.caller.UserGroups;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.security.store.SecurityDependencies;
import io.minikafka.security.store.StoredValue;
import io.minikafka.topic.Topic;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Stores and changes the ACLs. Requests are checked through {@link Access}. Any thread. */
public final class Authorizer {
  /** Limits the heap that ACLs use to a few megabytes. */
  static final int MAX_ACLS = 10_000;

  private final StoredValue<AclSet> stored;
  private final TopicOrigins origins;
  private final Function<String, Set<String>> localGroups;
  private final AuditLog audit;
  private final boolean openWithoutAcls;
  private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();
  private final Function<String, Optional<Topic>> topics;

  public Authorizer(
      boolean openWithoutAcls,
      TopicOrigins origins,
      Function<String, Set<String>> localGroups,
      SecurityDependencies dependencies) {
    this.origins = origins;
    this.localGroups = localGroups;
    this.topics = dependencies.topics();
    this.openWithoutAcls = openWithoutAcls;
    stored = load(dependencies);
    audit = new AuditLog(dependencies.timers(), dependencies.audit());
  }

  private static StoredValue<AclSet> load(SecurityDependencies dependencies) {
    return new StoredValue<>(
        dependencies.meta(), dependencies.worker(), "acls", AclSet.CODEC, new AclSet(List.of()));
  }

  /**
   * Whether the data has ACLs. Blocks. Unreadable ACLs count as present instead of causing an
   * error, because they must not stop a broker that would ignore them.
   */
  public static boolean hasStoredAcls(SecurityDependencies dependencies) {
    try {
      return !load(dependencies).get().all().isEmpty();
    } catch (UncheckedIOException _) {
      return true;
    }
  }

  /** All ACLs, sorted by principal and resource. */
  public List<Acl> list() {
    return acls().all();
  }

  /** The ACLs that apply to a local user, from any host. */
  public List<Acl> list(String user) {
    return list().stream().filter(requester(new Caller(0, user, "", ""))::isNamedBy).toList();
  }

  /** Whether a resource without an ACL is denied. */
  public boolean isStrict() {
    return !openWithoutAcls;
  }

  /** Adds ACLs atomically and returns those that are new. */
  public CompletableFuture<Result<List<Acl>>> create(
      Caller caller, List<Acl> acls, boolean validateOnly) {
    List<Acl> added = new ArrayList<>();
    return change(
        caller,
        AuditAction.ACL_CREATE,
        added,
        validateOnly,
        old -> {
          acls.stream().distinct().filter(acl -> !old.contains(acl)).forEach(added::add);
          return Stream.concat(old.all().stream(), added.stream()).toList();
        });
  }

  /** Removes ACLs atomically and returns them. */
  public CompletableFuture<Result<List<Acl>>> delete(
      Caller caller, Predicate<Acl> filter, boolean validateOnly) {
    List<Acl> removed = new ArrayList<>();
    return change(
        caller,
        AuditAction.ACL_DELETE,
        removed,
        validateOnly,
        old -> {
          List<Acl> kept = new ArrayList<>();
          old.all().forEach(acl -> (filter.test(acl) ? removed : kept).add(acl));
          return kept;
        });
  }

  /**
   * Stores a change, and then notifies the listeners and the audit log.
   *
   * @param edit returns the new list of all ACLs, and adds the created or deleted ones to {@code
   *     changed}
   */
  private CompletableFuture<Result<List<Acl>>> change(
      Caller caller,
      AuditAction action,
      List<Acl> changed,
      boolean validateOnly,
      Function<AclSet, List<Acl>> edit) {
    return audit
        .trail()
        .change(
            caller,
            action,
            "",
            validateOnly,
            audited ->
                stored
                    .update(old -> {
                      List<Acl> next = edit.apply(old);
                      return next.size() > MAX_ACLS
                          ? Result.refused(
                              BrokerError.LIMIT_REACHED,
                              "The limit is %d ACLs; use prefixes or delete unused ones"
                                  .formatted(MAX_ACLS))
                          : Result.done(validateOnly || changed.isEmpty() ? old : new AclSet(next));
                    })
                    .thenApply(result -> {
                      if (!validateOnly && !changed.isEmpty() && result instanceof Result.Done<?>) {
                        notifyListeners();
                        changed.forEach(acl ->
                            audit.changed(caller, action == AuditAction.ACL_CREATE, acl, audited));
                      }
                      return result.map(_ -> changed);
                    }))
        // A caller that cancels must not skip the listeners and the audit log.
        .copy();
  }

  /** The principals that may read the copy, but not the original. */
  public List<String> additionalReaders(TopicOrigin original, TopicOrigin copy) {
    AclSet acls = acls();
    return acls.matching(TOPIC, copy.name())
        .filter(acl -> {
          Requester who = requester(acl.typicalCaller());
          return copy.decide(acls, openWithoutAcls, who, READ).allowed()
              && !original.decide(acls, openWithoutAcls, who, READ).allowed();
        })
        .map(Acl::principal)
        .distinct()
        .toList();
  }

  /**
   * The topics that a user may write, from at least one host. The result is empty if the user may
   * write any name, because such a right says nothing about the topics that it uses.
   *
   * @param existing the names of the existing topics, against which prefixes are matched
   */
  Stream<String> topicsWrittenBy(
      String user, UserGroups groups, Supplier<Stream<String>> existing) {
    Requester who = requester(new Caller(0, user, "", "", groups));
    List<Acl> grants = writeAcls(who).filter(acl -> !acl.deny()).toList();
    if ((openWithoutAcls && !acls().covers(TOPIC, Acl.ANY))
        || grants.stream().anyMatch(acl -> acl.name().equals(Acl.ANY))) {
      return Stream.empty();
    }
    return grants.stream()
        .flatMap(acl ->
            (acl.prefixed() ? existing.get().filter(acl::matches) : Stream.of(acl.name()))
                .filter(topic ->
                    decide(new Caller(0, user, "", acl.host(), groups), WRITE, TOPIC, topic)
                        .allowed()));
  }

  /** The ACLs, for any host, that decide which topics the requester may write. */
  Stream<Acl> writeAcls(Requester who) {
    return list().stream()
        .filter(acl -> acl.type() == TOPIC && acl.operation().implies(WRITE) && who.isNamedBy(acl));
  }

  TopicOrigins origins() {
    return origins;
  }

  public void notifyListeners() {
    listeners.forEach(Runnable::run);
  }

  Runnable whenChanged(Runnable listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  /**
   * A write to a schedule is also a write to its target topic, so it needs WRITE on both, even
   * during a pause. The rule is here so that it applies to every API.
   */
  Decision decide(Caller caller, Operation operation, ResourceType type, String name) {
    return decideByName(
        caller, operation, type, deniedTarget(caller, operation, type, name).orElse(name));
  }

  /**
   * Returns the target of a schedule if the caller may write the schedule but not its target. Empty
   * for every other request.
   */
  Optional<String> deniedTarget(
      Caller caller, Operation operation, ResourceType type, String name) {
    if (operation != WRITE || type != TOPIC) {
      return Optional.empty();
    }
    return topics
        .apply(name)
        .flatMap(topic -> topic.entry().own().lastScheduleTarget())
        .filter(target ->
            !decideByName(caller, WRITE, TOPIC, target).allowed()
                && decideByName(caller, WRITE, TOPIC, name).allowed());
  }

  private Decision decideByName(
      Caller caller, Operation operation, ResourceType type, String name) {
    AclSet acls = acls();
    Requester who = requester(caller);
    if (type == TOPIC && name.equals(Topic.AUDIT)) {
      return decideOnAuditTrail(acls.applying(who, operation, TOPIC, name), operation);
    }
    // It has the texts of all queues, and a text is as confidential as its job.
    if (type == TOPIC && name.equals(Topic.JOB_ERRORS)) {
      return Decision.NO_ACL;
    }
    if (type == TOPIC && origins.mayAffect(name)) {
      return origins.deciding(operation, name).stream()
          .map(origin -> origin.decide(acls, openWithoutAcls, who, operation))
          .min(Comparator.comparing(Decision::allowed))
          .orElseThrow();
    }
    Decision decision = acls.decide(who, operation, type, name);
    return !decision.allowed() && openWithoutAcls && !acls.covers(type, name)
        ? Decision.OPEN
        : decision;
  }

  Requester requester(Caller caller) {
    return new Requester(
        caller.principal(), caller.host(), caller.groups(), localGroups.apply(caller.principal()));
  }

  /**
   * The audit trail can only be read or described, and only with an ACL that has its full name. A
   * wildcard or a prefix allows nothing, but every deny applies.
   */
  private static Decision decideOnAuditTrail(List<Acl> applying, Operation operation) {
    boolean reads =
        operation == READ
            || operation == Operation.DESCRIBE
            || operation == Operation.DESCRIBE_CONFIGS;
    return applying.stream()
        .filter(acl -> acl.deny() || (reads && !acl.prefixed() && acl.name().equals(Topic.AUDIT)))
        .max(Comparator.comparing(Acl::deny))
        .map(Decision::by)
        .orElse(Decision.NO_ACL);
  }

  /** Whether the operation is allowed on at least one possible name. */
  boolean allowsAny(Caller caller, Operation operation, ResourceType type) {
    AclSet acls = acls();
    return acls.allowsAny(requester(caller), operation, type)
        || (openWithoutAcls && !acls.covers(type, Acl.ANY));
  }

  AclSet acls() {
    return stored.get();
  }

  AuditLog audit() {
    return audit;
  }
}
