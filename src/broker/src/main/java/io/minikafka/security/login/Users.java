package io.minikafka.security.login;

import io.minikafka.audit.Audit;
import io.minikafka.audit.AuditAction;
import io.minikafka.caller.Caller;
import io.minikafka.protocol.Scram;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.store.SecurityDependencies;
import io.minikafka.security.store.StoredValue;
import io.minikafka.text.Printable;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The stored users, the built-in admin and the users of the configuration. A change that removes a
 * credential closes the user's connections, except for {@link #setCredential}. Any thread.
 */
public final class Users {
  private static final System.Logger LOG = System.getLogger(Users.class.getName());

  private final StoredValue<List<User>> stored;
  private final Executor hasher;
  private final Audit audit;
  private final Runnable onGroupsChanged;

  // Written under this.
  private final Map<String, User> builtIn = new ConcurrentHashMap<>();
  private volatile Map<String, Login> logins = Map.of();

  // Guarded by this.
  private final ReplacedCredentials replaced = new ReplacedCredentials();

  /** Computes a user's new credentials. A user without any does not exist. */
  private interface Change {
    Result<List<ScramCredential>> apply(List<ScramCredential> current);

    /** The groups that the user must have before the change; empty accepts any. */
    default Optional<Set<String>> expectedGroups() {
      return Optional.empty();
    }
  }

  private record Regrouping(String name, Optional<Set<String>> expectedGroups) implements Change {
    @Override
    public Result<List<ScramCredential>> apply(List<ScramCredential> current) {
      return current.isEmpty() ? unknown(name) : Result.done(current);
    }
  }

  /** Decides whether a successful change closes the user's connections. */
  private interface Connections {
    Connections CLOSE = _ -> true;
    Connections KEEP = _ -> false;

    /**
     * @param used the credentials with which the open connections may have logged in
     */
    boolean mustClose(List<ScramCredential> used);
  }

  public Users(SecurityDependencies dependencies, Runnable onGroupsChanged) {
    this.onGroupsChanged = onGroupsChanged;
    stored =
        new StoredValue<>(
            dependencies.meta(), dependencies.worker(), "users", User.LIST_CODEC, List.of());
    hasher = dependencies.hasher();
    audit = dependencies.audit();
    refresh(Set.of());
  }

  /** Sorted by name. */
  public List<User> list() {
    return logins.values().stream().map(login -> login.user).toList();
  }

  public Optional<User> find(String name) {
    return login(name).map(login -> login.user);
  }

  public boolean isBuiltIn(String name) {
    return builtIn.containsKey(name);
  }

  public Optional<Login> login(String name) {
    return Optional.ofNullable(logins.get(name));
  }

  /** Empty for an unknown user. */
  public Set<String> groups(String name) {
    Login login = logins.get(name);
    return login == null ? Set.of() : login.user.groups();
  }

  public void setAdminPassword(String password) {
    configure(User.ADMIN, password);
  }

  /**
   * Sets a user that no API can change, in place of any stored one. Hashes on the calling thread.
   * The hash is not stored.
   */
  public synchronized void configure(String name, String password) {
    builtIn.put(name, new User(name, ScramCredential.hash(password)));
    refresh(Set.of(name)).forEach(Login::notifyListeners);
  }

  public CompletableFuture<Result<String>> create(
      Caller caller, String name, String password, boolean validateOnly) {
    return create(caller, name, password, Set.of(), validateOnly);
  }

  /**
   * Creates the user and sets its groups in one write, so that the denies of those groups apply to
   * its first request.
   */
  public CompletableFuture<Result<String>> create(
      Caller caller, String name, String password, Set<String> groups, boolean validateOnly) {
    Refusal exists =
        Refusal.of(BrokerError.USER_EXISTS, "User '%s' already exists".formatted(Echo.of(name)));
    return hash(password)
        .thenCompose(hashed ->
            hashed.compose(_ ->
                change(
                    caller,
                    AuditAction.USER_CREATE,
                    groups.isEmpty()
                        ? "created"
                        : "created with the groups " + new TreeSet<>(groups),
                    name,
                    groups,
                    validateOnly,
                    Connections.KEEP,
                    current -> current.isEmpty() ? hashed : Result.refused(exists))));
  }

  /**
   * Replaces a user's groups. When the future completes, the new groups also apply to open
   * connections and streams.
   */
  public CompletableFuture<Result<String>> setGroups(
      Caller caller, String name, Set<String> groups, boolean validateOnly) {
    return setGroups(caller, name, Optional.empty(), groups, validateOnly);
  }

  /**
   * @param expected the groups that a preview showed; empty accepts any
   */
  public CompletableFuture<Result<String>> setGroups(
      Caller caller,
      String name,
      Optional<Set<String>> expected,
      Set<String> groups,
      boolean validateOnly) {
    return change(
        caller,
        AuditAction.USER_SET_GROUPS,
        "groups set to " + new TreeSet<>(groups),
        name,
        groups,
        validateOnly,
        Connections.KEEP,
        new Regrouping(name, expected));
  }

  /**
   * Sets the password for all mechanisms, and closes the user's connections if one of them may have
   * used another password. Credentials that already match are kept, so repeating the call changes
   * nothing.
   */
  public CompletableFuture<Result<String>> setPassword(
      Caller caller, String name, String password, boolean validateOnly) {
    return hash(password)
        .thenComposeAsync(
            result ->
                result.compose(hashed -> {
                  List<ScramCredential> matching =
                      matching(withReplaced(name, published(name)), password);
                  return change(
                      caller,
                      AuditAction.USER_SET_PASSWORD,
                      "password changed",
                      name,
                      validateOnly,
                      used -> !matching.containsAll(used),
                      current ->
                          current.isEmpty()
                              ? unknown(name)
                              : Result.done(merge(current, matching, hashed)));
                }),
            hasher);
  }

  /** Whether {@link #setPassword} would change nothing. */
  public CompletableFuture<Boolean> hasPassword(String name, String password) {
    return CompletableFuture.supplyAsync(
        () -> {
          List<ScramCredential> current = published(name);
          return current.size() == Scram.values().length
              && withReplaced(name, current).stream()
                  .allMatch(one -> one.matchesPassword(password));
        },
        hasher);
  }

  private List<ScramCredential> published(String name) {
    return find(name).map(User::credentials).orElse(List.of());
  }

  private synchronized List<ScramCredential> withReplaced(
      String name, List<ScramCredential> current) {
    return Stream.concat(current.stream(), replaced.of(name).stream()).toList();
  }

  /** This is slow, because it runs PBKDF2 for each credential. */
  private static List<ScramCredential> matching(
      List<ScramCredential> credentials, String password) {
    return credentials.stream().filter(credential -> credential.matchesPassword(password)).toList();
  }

  private static List<ScramCredential> merge(
      List<ScramCredential> current, List<ScramCredential> matching, List<ScramCredential> hashed) {
    List<ScramCredential> kept = current.stream().filter(matching::contains).toList();
    Stream<ScramCredential> missing =
        hashed.stream().filter(next -> kept.stream().noneMatch(old -> old.scram() == next.scram()));
    return Stream.concat(kept.stream(), missing).toList();
  }

  public CompletableFuture<Result<String>> delete(
      Caller caller, String name, boolean validateOnly) {
    return change(
        caller,
        AuditAction.USER_DELETE,
        "deleted",
        name,
        validateOnly,
        Connections.CLOSE,
        current -> current.isEmpty() ? unknown(name) : Result.done(List.of()));
  }

  /**
   * Sets the credential of one mechanism, and creates the user if needed. Connections stay open, as
   * in Kafka. Clients choose a new salt for each request, so the broker cannot tell a repeated
   * password from a new one.
   */
  public CompletableFuture<Result<String>> setCredential(
      Caller caller, String name, ScramCredential credential) {
    return change(
        caller,
        AuditAction.USER_SET_PASSWORD,
        credential.scram().mechanism() + " credential set",
        name,
        false,
        Connections.KEEP,
        current ->
            Result.done(
                Stream.concat(Stream.of(credential), without(credential.scram(), current).stream())
                    .toList()));
  }

  /** Deletes the credential of one mechanism, and the user if it was the last. */
  public CompletableFuture<Result<String>> deleteCredential(
      Caller caller, String name, Scram scram) {
    return change(
        caller,
        AuditAction.USER_DELETE_CREDENTIAL,
        scram.mechanism() + " credential deleted",
        name,
        false,
        Connections.CLOSE,
        current -> {
          List<ScramCredential> rest = without(scram, current);
          return rest.size() < current.size()
              ? Result.done(rest)
              : notFound("User '%s' has no %s credential".formatted(name, scram.mechanism()));
        });
  }

  private static List<ScramCredential> without(Scram scram, List<ScramCredential> credentials) {
    return credentials.stream().filter(credential -> credential.scram() != scram).toList();
  }

  private CompletableFuture<Result<List<ScramCredential>>> hash(String password) {
    Optional<String> error = User.passwordError(password);
    return error.isPresent()
        ? invalid("password", error.get())
        : CompletableFuture.supplyAsync(() -> Result.done(ScramCredential.hash(password)), hasher);
  }

  private CompletableFuture<Result<String>> change(
      Caller caller,
      AuditAction event,
      String action,
      String name,
      boolean validateOnly,
      Connections connections,
      Change change) {
    return change(caller, event, action, name, null, validateOnly, connections, change);
  }

  /**
   * @param groups null keeps the user's groups
   */
  private CompletableFuture<Result<String>> change(
      Caller caller,
      AuditAction event,
      String action,
      String name,
      @Nullable Set<String> groups,
      boolean validateOnly,
      Connections connections,
      Change change) {
    // The caller gets a separate future, so that cancelling it cannot prevent the revocation.
    var done = new CompletableFuture<Result<String>>();
    List<Login> revoked = new CopyOnWriteArrayList<>();
    var _ =
        audit
            .change(
                caller,
                event,
                name,
                validateOnly,
                audited ->
                    store(
                        name,
                        groups,
                        validateOnly,
                        change,
                        (before, after) -> {
                          boolean close =
                              connections.mustClose(withReplaced(name, credentials(before, name)));
                          revoked.addAll(refresh(close ? Set.of(name) : Set.of()));
                          report(caller, action, name, before, after, close, audited);
                        }))
            .whenComplete((result, failure) -> {
              // Respond before closing connections: the caller may have changed its own
              // password.
              var _ = failure == null ? done.complete(result) : done.completeExceptionally(failure);
              revoked.forEach(Login::notifyListeners);
            });
    return done;
  }

  private void report(
      Caller caller,
      String action,
      String name,
      List<User> before,
      List<User> after,
      boolean closed,
      Audit.Change audited) {
    boolean regrouped = !groupsIn(after, name).equals(groupsIn(before, name));
    if (regrouped) {
      onGroupsChanged.run();
    }
    if (regrouped || closed || !credentials(after, name).equals(credentials(before, name))) {
      LOG.log(
          Level.INFO,
          "User '%s': %s by %s from %s"
              .formatted(name, action, Printable.of(caller.principal()), caller.host()));
      audited.applied(
          event -> event.difference(publicValues(before, name), publicValues(after, name)));
    }
  }

  private static Map<String, String> publicValues(List<User> users, String name) {
    Map<String, String> values = new TreeMap<>();
    values.put("groups", String.join(",", new TreeSet<>(groupsIn(users, name))));
    values.put(
        "mechanisms",
        credentials(users, name).stream()
            .map(one -> one.scram().mechanism())
            .sorted()
            .collect(Collectors.joining(",")));
    values.values().removeIf(String::isEmpty);
    return values;
  }

  /**
   * @param onStored called after a successful change, with all users before and after it
   */
  private CompletableFuture<Result<String>> store(
      String name,
      @Nullable Set<String> groups,
      boolean validateOnly,
      Change change,
      BiConsumer<List<User>, List<User>> onStored) {
    Optional<String> error = User.nameError(name);
    if (error.isPresent()) {
      return invalid("name", error.get());
    }
    if (builtIn.containsKey(name)) {
      return invalid("name", "User '%s' is set by the broker's JAAS configuration".formatted(name));
    }
    if (groups != null && !groups.isEmpty()) {
      error = User.groupsError(groups);
      if (error.isPresent()) {
        return invalid("groups", error.get());
      }
    }
    if (validateOnly) {
      return CompletableFuture.completedFuture(
          apply(stored.get(), name, groups, change).map(_ -> name));
    }
    var before = new AtomicReference<List<User>>();
    return stored
        .update(users -> {
          before.set(users);
          return apply(users, name, groups, change);
        })
        .thenApply(result -> {
          if (result instanceof Result.Done<List<User>>(var users)) {
            onStored.accept(Objects.requireNonNull(before.get()), users);
          }
          return result.map(_ -> name);
        });
  }

  private static List<ScramCredential> credentials(List<User> users, String name) {
    return users.stream()
        .filter(user -> user.name().equals(name))
        .flatMap(user -> user.credentials().stream())
        .toList();
  }

  private static Set<String> groupsIn(List<User> users, String name) {
    return users.stream()
        .filter(user -> user.name().equals(name))
        .findAny()
        .map(User::groups)
        .orElse(Set.of());
  }

  private static Result<List<User>> apply(
      List<User> users, String name, @Nullable Set<String> groups, Change change) {
    if (change.expectedGroups().filter(shown -> !shown.equals(groupsIn(users, name))).isPresent()) {
      return Result.refused(
          Refusal.sincePreview("The groups of user '%s' have changed".formatted(name)));
    }
    Map<String, User> byName = new TreeMap<>();
    users.forEach(user -> byName.put(user.name(), user));
    User current = byName.remove(name);
    return change
        .apply(current == null ? List.of() : current.credentials())
        .map(credentials -> {
          if (!credentials.isEmpty()) {
            byName.put(
                name, new User(name, credentials, groups == null ? groupsIn(users, name) : groups));
          }
          return List.copyOf(byName.values());
        });
  }

  /**
   * Publishes the current users. Revokes and returns the logins of the deleted users and of those
   * in {@code revoke}.
   */
  private synchronized List<Login> refresh(Set<String> revoke) {
    Map<String, Login> next = new TreeMap<>();
    for (User user : Stream.concat(stored.get().stream(), builtIn.values().stream()).toList()) {
      next.put(
          user.name(),
          login(user.name())
              .filter(_ -> !revoke.contains(user.name()))
              .map(login -> login.with(user))
              .orElseGet(() -> new Login(user)));
    }
    List<Login> revoked =
        logins.values().stream()
            .filter(
                login -> revoke.contains(login.principal()) || !next.containsKey(login.principal()))
            .toList();
    next.forEach(
        (name, login) -> find(name).ifPresent(old -> replaced.addDifference(old, login.user)));
    revoked.forEach(login -> replaced.forget(login.principal()));
    // Revoke before publishing. Otherwise a deleted user's connections could briefly make requests
    // without the denies of its groups.
    revoked.forEach(Login::revoke);
    logins = next;
    return revoked;
  }

  private static <T> Result<T> unknown(String name) {
    return notFound("User '%s' does not exist".formatted(name));
  }

  private static <T> Result<T> notFound(String message) {
    return Result.refused(Refusal.of(BrokerError.UNKNOWN_USER, message));
  }

  private static <T> CompletableFuture<Result<T>> invalid(String field, String message) {
    return Result.refusedFuture(Refusal.invalid(field, message));
  }
}
