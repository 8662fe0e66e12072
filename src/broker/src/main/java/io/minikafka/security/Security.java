package io.minikafka.security;

import io.minikafka.audit.Audit;
import io.minikafka.caller.Caller;
import io.minikafka.caller.UserGroups;
import io.minikafka.registry.BuiltInRegistry;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.security.acl.Acl;
import io.minikafka.security.acl.Authorizer;
import io.minikafka.security.acl.Explanation;
import io.minikafka.security.acl.SubjectAcls;
import io.minikafka.security.acl.TopicOrigins;
import io.minikafka.security.login.Authenticator;
import io.minikafka.security.login.BearerTokens;
import io.minikafka.security.login.User;
import io.minikafka.security.login.Users;
import io.minikafka.security.quota.Quotas;
import io.minikafka.security.store.SecurityDependencies;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The security state of a broker, shared by all protocols. Any thread. */
public final class Security implements Explanation.Principals {
  private final Options options;
  private final @Nullable Authorizer authorizer;
  private final boolean ignoresAcls;
  private final TopicOrigins origins;
  private final LetterKeys letterKeys;
  private final Users users;
  private final Quotas quotas;
  private final Optional<BearerTokens> tokens;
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

  /** Without bearer tokens. */
  public Security(Options options, SecurityDependencies dependencies) {
    this(options, Optional.empty(), dependencies);
  }

  /** Loads the stored state; blocks. See {@link StoredValue} for failures. */
  public Security(
      Options options, Optional<BearerTokens> tokens, SecurityDependencies dependencies) {
    this.options = options;
    this.tokens = tokens;
    this.origins = new TopicOrigins(dependencies, this::onAccessChanged);
    this.audit = dependencies.audit();

    this.letterKeys = new LetterKeys(dependencies);
    this.users = new Users(dependencies, this::onAccessChanged);
    this.authorizer =
        options.enabled()
            ? new Authorizer(
                options.aclMode() == AclMode.PERMISSIVE, origins, users::groups, dependencies)
            : null;
    this.ignoresAcls = !options.enabled() && Authorizer.hasStoredAcls(dependencies);
    this.quotas = new Quotas(dependencies);
    this.authenticator =
        options.enabled()
            ? new Authenticator(
                users,
                options.useCommonName(),
                options.principalRules(),
                options.maxReauthMs(),
                tokens,
                dependencies)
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

  @Override
  public boolean requiresGroupsClaim(String principal) {
    return principal.startsWith(Authenticator.SSO_PREFIX)
        || tokens
            .filter(issuer -> issuer.groupsWithoutClaim().equals(UserGroups.UNKNOWN))
            .isPresent();
  }

  @Override
  public boolean isLocal(String principal) {
    return users.login(principal).isPresent()
        || principal.equals(User.ANONYMOUS)
        || principal.matches("(\\w+=.*,)?CN=.*");
  }

  /** Whether a token or a certificate can give a client this name without a local user. */
  boolean mayBeExternal(String principal) {
    return tokens.isPresent()
        || options.useCommonName()
        || !options.principalRules().apply("CN=" + principal).equals("CN=" + principal);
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

  /** Empty if security is disabled. */
  public Optional<Authenticator> optionalAuthenticator() {
    return Optional.ofNullable(authenticator);
  }

  public SubjectAcls subjectAcls(BuiltInRegistry registry, Caller caller) {
    return new SubjectAcls(access(caller), registry.topics(), caller, audit);
  }

  @Override
  public Access access(Caller caller) {
    boolean withoutAcls =
        options.aclMode() == AclMode.OFF && !caller.principal().equals(Caller.ANONYMOUS);
    return authorizer == null || withoutAcls || isSuperUser(caller.principal())
        ? Access.UNRESTRICTED
        : new Access(authorizer, caller);
  }

  @Override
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
