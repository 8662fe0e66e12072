package io.minikafka.security;

import io.minikafka.EngineObserver;
import io.minikafka.Timers;
import io.minikafka.audit.Audit;
import io.minikafka.caller.Caller;
import io.minikafka.caller.UserGroups;
import io.minikafka.directory.MetaStore;
import io.minikafka.protocol.Authenticate;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The security state of a broker, shared by all protocols. Any thread. */
public final class Security {
  /** The built-in superuser, whose password comes from a file. */
  public static final String ADMIN = "admin";

  /**
   * The principal of a client that a listener admits without credentials. The name is Kafka's. It
   * differs from {@link Caller#ANONYMOUS}, which is a client that has yet to authenticate and may
   * do nothing.
   */
  public static final String ANONYMOUS_USER = "ANONYMOUS";

  private final Options options;
  private final @Nullable Authorizer authorizer;
  private final boolean ignoresAcls;
  private final TopicOrigins origins;
  private final LetterKeys letterKeys;
  private final Users users;
  private final Quotas quotas;
  private final Optional<BearerTokens> tokens;
  private final Timers timers;
  private final ConnectionGroups connectionGroups =
      new ConnectionGroups(Runtime.getRuntime().maxMemory() / 32);
  private final Audit audit;

  /** Null if security is disabled, so that the broker then starts without loading cryptography. */
  private final @Nullable Authenticator authenticator;

  /**
   * The settings under {@code minikafka.security}.
   *
   * @param maxReauthMs how long a SASL login lasts at most; 0 for no limit
   * @param principalRules maps a certificate's subject to its principal, or to an empty string
   */
  public record Options(
      boolean enabled,
      Set<String> superUsers,
      boolean useCommonName,
      long authenticationTimeoutMs,
      long maxReauthMs,
      AclMode aclMode,
      UnaryOperator<String> principalRules,
      boolean singleSignOn) {}

  /**
   * The parts of the broker that security uses.
   *
   * @param worker runs tasks that may block
   * @param hasher one thread that hashes passwords and verifies tokens, so that logins cannot delay
   *     storage work
   * @param topics finds an existing topic by name
   */
  public record Dependencies(
      MetaStore meta,
      Executor worker,
      Executor hasher,
      Timers timers,
      EngineObserver observer,
      Function<String, Optional<Topic>> topics,
      Audit audit) {
    /** Without an audit trail. */
    public Dependencies(
        MetaStore meta,
        Executor worker,
        Executor hasher,
        Timers timers,
        EngineObserver observer,
        Function<String, Optional<Topic>> topics) {
      this(meta, worker, hasher, timers, observer, topics, Audit.OFF);
    }
  }

  /** Without bearer tokens. */
  public Security(Options options, Dependencies dependencies) {
    this(options, Optional.empty(), dependencies);
  }

  /** Loads the stored state; blocks. See {@link StoredValue} for failures. */
  public Security(Options options, Optional<BearerTokens> tokens, Dependencies dependencies) {
    this.options = options;
    this.tokens = tokens;
    this.timers = dependencies.timers();
    this.origins = new TopicOrigins(dependencies, this::onAccessChanged);
    this.audit = dependencies.audit();

    this.letterKeys = new LetterKeys(dependencies);
    this.users = new Users(dependencies, this::onAccessChanged);
    this.authorizer =
        options.enabled()
            ? new Authorizer(options.aclMode() == AclMode.PERMISSIVE, origins, users, dependencies)
            : null;
    this.ignoresAcls = !options.enabled() && Authorizer.hasStoredAcls(dependencies);
    this.quotas = new Quotas(dependencies);
    this.authenticator =
        options.enabled()
            ? new Authenticator(
                users, options.useCommonName(), options.principalRules(), tokens, dependencies)
            : null;
  }

  public boolean enabled() {
    return options.enabled();
  }

  /** Present if security is disabled although the data has users or ACLs. */
  public Optional<String> unenforcedWarning() {
    boolean ignoresUsers = !enabled() && !users.list().isEmpty();
    if (!ignoresUsers && !ignoresAcls) {
      return Optional.empty();
    }
    String stored = !ignoresUsers ? "ACLs" : ignoresAcls ? "users and ACLs" : "users";
    return Optional.of(
        "This data has "
            + stored
            + ", which are not enforced without minikafka.security.enabled=true");
  }

  /** Present if OAuth is configured. */
  public Optional<BearerTokens> tokens() {
    return tokens;
  }

  /** Whether a token or a single sign-on without the groups claim can have unknown groups. */
  boolean requiresGroupsClaim() {
    return options.singleSignOn() || requiresGroupsClaim(Acl.ANY);
  }

  /**
   * Whether this principal can have unknown groups because its token or single sign-on lacks the
   * groups claim.
   */
  boolean requiresGroupsClaim(String principal) {
    return principal.startsWith(Authenticator.SSO_PREFIX)
        || tokens
            .filter(issuer -> issuer.groupsWithoutClaim().equals(UserGroups.UNKNOWN))
            .isPresent();
  }

  /**
   * Whether a name is a local user's, is {@link #ANONYMOUS_USER}, or looks like a certificate's
   * subject.
   */
  boolean isLocal(String principal) {
    return users.login(principal).isPresent()
        || principal.equals(ANONYMOUS_USER)
        || principal.matches("(\\w+=.*,)?CN=.*");
  }

  /** Whether a token or a certificate can give a client this name without a local user. */
  boolean mayBeExternal(String principal) {
    return tokens.isPresent()
        || options.useCommonName()
        || !options.principalRules().apply("CN=" + principal).equals("CN=" + principal);
  }

  /** The SASL mechanisms of a secured broker. */
  public static List<String> mechanisms(boolean withTokens) {
    return withTokens
        ? Stream.concat(Authenticate.MECHANISMS.stream(), Stream.of(Authenticate.OAUTHBEARER))
            .toList()
        : Authenticate.MECHANISMS;
  }

  /** Whether the principal is exempt from ACLs. */
  public boolean isSuperUser(String principal) {
    return options.superUsers().contains(principal);
  }

  /** Quotas also apply while security is disabled. All clients are then anonymous. */
  public Quotas quotas() {
    return quotas;
  }

  public Audit audit() {
    return audit;
  }

  public TopicOrigins origins() {
    return origins;
  }

  private void onAccessChanged() {
    if (authorizer != null) {
      authorizer.notifyListeners();
    }
  }

  public LetterKeys letterKeys() {
    return letterKeys;
  }

  public Users users() {
    return users;
  }

  /** Call it only if security is {@link #enabled}. */
  public Authenticator authenticator() {
    return Objects.requireNonNull(authenticator);
  }

  public long authenticationTimeoutMs() {
    return options.authenticationTimeoutMs();
  }

  /** Limits the lifetime of a login from a SASL exchange to {@link Options#maxReauthMs}. */
  Login forSaslSession(Login verified) {
    return options.maxReauthMs() == 0
        ? verified
        : verified.expiringWithin(options.maxReauthMs(), timers);
  }

  ConnectionGroups connectionGroups() {
    return connectionGroups;
  }

  public Access access(Caller caller) {
    boolean withoutAcls =
        options.aclMode() == AclMode.OFF && !caller.principal().equals(Caller.ANONYMOUS);
    return authorizer == null || withoutAcls || isSuperUser(caller.principal())
        ? Access.UNRESTRICTED
        : new Access(authorizer, caller);
  }

  /** Returns the authorizer, or an error if ACLs are not enforced. */
  public Result<Authorizer> authorizer() {
    if (authorizer != null && options.aclMode() == AclMode.OFF) {
      return Result.refused(
          BrokerError.SECURITY_DISABLED,
          "ACLs are off: set minikafka.security.acl-mode, or with --kafka-env an authorizer");
    }
    return authorizer != null
        ? Result.done(authorizer)
        : Result.refused(
            Refusal.of(
                BrokerError.SECURITY_DISABLED, "ACLs require minikafka.security.enabled=true"));
  }
}
