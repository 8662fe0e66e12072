package io.minikafka.broker.groups;

import io.minikafka.audit.Audit;
import io.minikafka.audit.AuditAction;
import io.minikafka.caller.Caller;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.group.Groups;
import io.minikafka.group.admin.AdminEvent;
import io.minikafka.group.config.DeadLetterUser;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.share.ShareProtocol;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import io.minikafka.result.Refusal.FieldError;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.security.acl.Acl;
import io.minikafka.security.acl.Operation;
import io.minikafka.security.acl.ResourceType;
import io.minikafka.text.Units;
import io.minikafka.text.UnknownConfig;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads and changes group configs. The groups need not exist. Any thread; nothing blocks. */
public final class GroupConfiguration {
  private static final System.Logger LOG = System.getLogger(GroupConfiguration.class.getName());

  /** The longest group id of Kafka's protocol. */
  private static final int MAX_NAME_BYTES = Short.MAX_VALUE;

  private final Coordinator coordinator;
  private final Audit audit;

  /**
   * @param configured the sorted names of the groups that have configs of their own
   * @param queues see {@link ShareProtocol#queues}
   */
  public record Listed(List<String> configured, SortedMap<String, List<String>> queues) {}

  GroupConfiguration(Coordinator coordinator, Audit audit) {
    this.audit = audit;
    this.coordinator = coordinator;
  }

  public CompletableFuture<Result<GroupConfig>> describe(String name) {
    return query(groups -> groups.config(name));
  }

  /** The configs of each group, by name. */
  public CompletableFuture<Result<Map<String, GroupConfig>>> describe(Set<String> names) {
    return query(groups -> names.stream().collect(Collectors.toMap(name -> name, groups::config)));
  }

  /** The sorted names of the groups that have configs of their own. */
  public CompletableFuture<Result<List<String>>> list() {
    return query(Groups::configured);
  }

  public CompletableFuture<Result<Listed>> listWithQueues() {
    return query(groups -> new Listed(groups.configured(), ShareProtocol.queues(groups)));
  }

  private <T> CompletableFuture<Result<T>> query(Function<Groups, T> query) {
    return coordinator
        .query(groups -> Result.done(query.apply(groups)))
        .exceptionally(failure -> Result.refused(Coordinator.RefusedException.refusal(failure)));
  }

  /**
   * Applies all changes or none, and returns the resulting configs.
   *
   * @param set values by config name; durations may have units
   * @param reset names of the configs that return to their defaults
   */
  public CompletableFuture<Result<GroupConfig>> update(
      Access access,
      Caller caller,
      String group,
      Map<String, String> set,
      Collection<String> reset,
      boolean validateOnly) {
    return audit.change(
        caller,
        AuditAction.GROUP_CONFIGURE,
        group,
        validateOnly,
        change -> alter(access, caller, group, set, reset, validateOnly, change));
  }

  private static Map<String, String> overrides(GroupConfig config) {
    Map<String, String> values = new HashMap<>();
    config.overrides().forEach((key, value) -> values.put(key.key(), value));
    return values;
  }

  private CompletableFuture<Result<GroupConfig>> alter(
      Access access,
      Caller caller,
      String group,
      Map<String, String> set,
      Collection<String> reset,
      boolean validateOnly,
      Audit.Change change) {
    List<FieldError> errors = new ArrayList<>();
    if (group.getBytes(StandardCharsets.UTF_8).length > MAX_NAME_BYTES) {
      errors.add(new FieldError("group", "group is longer than " + MAX_NAME_BYTES + " bytes"));
    }
    Map<GroupConfigKey, String> values = parse(set, errors);
    Set<GroupConfigKey> defaults = EnumSet.noneOf(GroupConfigKey.class);
    for (String name : reset) {
      if (set.containsKey(name)) {
        errors.add(new FieldError("reset", Echo.of(name) + " is both set and reset"));
      }
      key("reset", name, errors).ifPresent(defaults::add);
    }
    if (!errors.isEmpty()) {
      return Result.refusedFuture(Refusal.invalid(errors));
    }
    String topic = values.getOrDefault(GroupConfigKey.DEAD_LETTER_TOPIC, "");
    Optional<Refusal> denied =
        topic.isEmpty()
            ? Optional.empty()
            : access.check(Operation.WRITE, ResourceType.TOPIC, topic);
    if (denied.isPresent()) {
      return Result.refusedFuture(denied.get());
    }
    Map<GroupConfigKey, String> stored = new HashMap<>(values);
    var checked = CompletableFuture.completedFuture(Result.done(topic));
    if (Stream.concat(values.keySet().stream(), defaults.stream())
        .anyMatch(GroupConfigKey::controlsDeadLetters)) {
      boolean unchecked = access.isUnrestricted() || isAdministratorByToken(access);
      if (access.hasToken() && !unchecked) {
        boolean keepsTopic =
            !values.containsKey(GroupConfigKey.DEAD_LETTER_TOPIC)
                && !defaults.contains(GroupConfigKey.DEAD_LETTER_TOPIC);
        checked =
            (keepsTopic ? query(groups -> groups.config(group).deadLetterTopic()) : checked)
                .thenApply(found -> found.flatMap(name -> checkWithoutGroups(access, name)));
      }
      // The topics that the group will read are not known yet. This user's ACLs are therefore
      // checked for each dead letter.
      stored.put(
          GroupConfigKey.DEAD_LETTER_USER,
          unchecked ? "" : DeadLetterUser.format(access.storableCaller()));
    }
    return checked
        .thenCompose(allowed ->
            allowed.compose(_ ->
                coordinator.observe(
                    ticket ->
                        new AdminEvent.AlterConfig(ticket, group, stored, defaults, validateOnly),
                    groups -> overrides(groups.config(group)))))
        .thenApply(result -> {
          if (result instanceof Result.Refused<?>(Refusal why)
              && why.error() == BrokerError.INVALID_REQUEST) {
            return Result.refused(Refusal.invalid("set", why.message()));
          }
          if (result instanceof Result.Done(var observed) && !validateOnly) {
            log(caller, group, values, defaults);
            if (observed.isChange()) {
              change.applied(event -> event.difference(observed.before(), observed.after()));
            }
          }
          return result.map(done -> ((GroupResult.Configured) done.result()).config());
        });
  }

  /**
   * Whether the caller has a token and is an administrator. A token's groups cannot be stored for
   * later ACL checks. An administrator needs no such checks, because it could give itself any
   * permanent ACL.
   */
  private static boolean isAdministratorByToken(Access access) {
    return access.hasToken()
        && access.allowsExplicitly(Operation.ALTER, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME)
        && access.allowsExplicitly(Operation.READ, ResourceType.TOPIC, Acl.ANY);
  }

  /**
   * Checks that the user may write to the dead-letter topic without its token's groups. Dead
   * letters are written without those groups, and would wait indefinitely if the write were denied.
   */
  private static Result<String> checkWithoutGroups(Access access, String topic) {
    return topic.isEmpty() || access.storable().allows(Operation.WRITE, ResourceType.TOPIC, topic)
        ? Result.done(topic)
        : Result.refused(
            BrokerError.FORBIDDEN,
            "Dead letters are written as the user who sets these configs, with no allows of a token's groups and the denies of all groups. That user could not WRITE the dead-letter topic; allow it by the user's name, or set the configs as a user with a password or certificate");
  }

  private static Map<GroupConfigKey, String> parse(
      Map<String, String> set, List<FieldError> errors) {
    Map<GroupConfigKey, String> values = new EnumMap<>(GroupConfigKey.class);
    for (var entry : new TreeMap<>(set).entrySet()) {
      String value = Units.ungroup(Units.normalize(entry.getKey(), entry.getValue()));
      key("set", entry.getKey(), errors)
          .ifPresent(key ->
              values.put(
                  key, key == GroupConfigKey.DEAD_LETTER_TOPIC ? entry.getValue().strip() : value));
    }
    values.forEach((key, value) ->
        key.valueError(value).ifPresent(error -> errors.add(new FieldError("set", error))));
    return values;
  }

  private static Optional<GroupConfigKey> key(String field, String name, List<FieldError> errors) {
    Optional<GroupConfigKey> key = GroupConfigKey.of(name);
    // An unknown name is reported only as the first error, because the message is long and a
    // request can have many such names.
    if (key.isEmpty() && errors.isEmpty()) {
      var known = GroupConfigKey.settable().stream().map(GroupConfigKey::key).toList();
      errors.add(
          new FieldError(
              field,
              "unknown group config '%s'; %s"
                  .formatted(Echo.of(name), UnknownConfig.advice(name, known, known))));
    }
    return key;
  }

  private static void log(
      Caller caller, String group, Map<GroupConfigKey, String> set, Set<GroupConfigKey> reset) {
    String changes =
        Stream.concat(
                set.entrySet().stream().map(one -> one.getKey().key() + "=" + one.getValue()),
                reset.stream().map(key -> key.key() + " reset"))
            .collect(Collectors.joining(", "));
    if (!changes.isEmpty()) {
      LOG.log(
          Level.INFO,
          "configs of group '%s' were changed by %s at %s: %s"
              .formatted(Echo.of(group), caller.principal(), caller.host(), changes));
    }
  }
}
