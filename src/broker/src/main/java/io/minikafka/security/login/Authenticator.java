package io.minikafka.security.login;

import io.minikafka.EngineObserver;
import io.minikafka.Timers;
import io.minikafka.audit.Audit;
import io.minikafka.audit.AuditAction;
import io.minikafka.caller.Caller;
import io.minikafka.caller.UserGroups;
import io.minikafka.codec.Bytes;
import io.minikafka.protocol.Authenticate;
import io.minikafka.protocol.Scram;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Futures;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.store.SecurityDependencies;
import io.minikafka.text.Printable;
import io.minikafka.time.LogRateLimiter;
import java.lang.System.Logger.Level;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Verifies passwords and tokens and maps certificates for every protocol. Failures are delayed,
 * counted and logged. Any thread; never blocks.
 *
 * <p>A refusal is UNAUTHENTICATED, or THROTTLED if the credentials could not be checked.
 */
public final class Authenticator {
  public static final String SSO_PREFIX = "sso:";

  private static final System.Logger LOG = System.getLogger(Authenticator.class.getName());

  private final Users users;
  private final boolean useCommonName;
  private final UnaryOperator<String> principalRules;
  private final Optional<BearerTokens> tokens;
  private final Timers timers;
  private final EngineObserver observer;
  private final Audit audit;
  private final long maxReauthMs;
  final ConnectionGroups connectionGroups =
      new ConnectionGroups(Runtime.getRuntime().maxMemory() / 32);
  private final LoginQueue hashing;
  private final FailureDelays delays = new FailureDelays();
  private final byte[] fingerprintKey = Scram.random();
  private final byte[] decoyKey = Scram.random();
  private final LogRateLimiter warnings = new LogRateLimiter(Duration.ofSeconds(1));

  /**
   * Where an authentication attempt comes from.
   *
   * @param protocol kafka, native, grpc, registry or http
   * @param excludedUsers the users whose passwords are not valid on that listener
   * @param over completes when the client has left, which ends its attempt
   */
  public record Source(
      String protocol, String host, Set<String> excludedUsers, CompletableFuture<Void> over) {
    public Source(String protocol, String host, CompletableFuture<Void> over) {
      this(protocol, host, Set.of(), over);
    }

    public Source(String protocol, String host) {
      this(protocol, host, new CompletableFuture<>());
    }
  }

  public Authenticator(
      Users users,
      boolean useCommonName,
      UnaryOperator<String> principalRules,
      long maxReauthMs,
      Optional<BearerTokens> tokens,
      SecurityDependencies dependencies) {
    this.users = users;
    this.useCommonName = useCommonName;
    this.principalRules = principalRules;
    this.maxReauthMs = maxReauthMs;
    this.tokens = tokens;
    timers = dependencies.timers();
    observer = dependencies.observer();
    audit = dependencies.audit();
    hashing = new LoginQueue(dependencies.hasher());
  }

  /** The SASL mechanisms of a secured broker. */
  public static List<String> mechanisms(boolean withTokens) {
    return withTokens
        ? Stream.concat(Authenticate.MECHANISMS.stream(), Stream.of(Authenticate.OAUTHBEARER))
            .toList()
        : Authenticate.MECHANISMS;
  }

  boolean acceptsTokens() {
    return tokens.isPresent();
  }

  /** Limits the lifetime of a login from a SASL exchange. */
  Login forSaslSession(Login verified) {
    return maxReauthMs == 0 ? verified : verified.expiringWithin(maxReauthMs, timers);
  }

  /** The identity in the client certificate that the TLS handshake has verified, if any. */
  public Optional<Login> certificate(@Nullable SSLSession tls) {
    return subject(tls).flatMap(this::certificateSubject);
  }

  /** The subject of the verified client certificate, if there is one. */
  public static Optional<String> subject(@Nullable SSLSession tls) {
    try {
      return tls == null ? Optional.empty() : Optional.of(tls.getPeerPrincipal().getName());
    } catch (SSLPeerUnverifiedException e) {
      return Optional.empty();
    }
  }

  /** The login of a certificate that this broker or a standby has verified. */
  public Optional<Login> certificateSubject(String subject) {
    try {
      String name = useCommonName ? commonName(subject) : principalRules.apply(subject);
      return name.isEmpty() || User.isReserved(name)
          ? Optional.empty()
          : Optional.of(new Login(new User(name, List.of())));
    } catch (InvalidNameException e) {
      return Optional.empty();
    }
  }

  /**
   * The error for a client that sent no password and has no usable {@link #certificate}.
   *
   * @param password how a client of this protocol sends a password, such as "SASL"
   */
  public static String whyRequired(@Nullable SSLSession tls, String password) {
    return whyRequired(tls != null, subject(tls), password);
  }

  public static String whyRequired(boolean tls, Optional<String> subject, String password) {
    String required =
        "Authentication is required: use %s or a client certificate".formatted(password);
    if (!tls) {
      return required;
    }
    if (subject.isPresent()) {
      return required
          + (subject.get().isEmpty()
              ? ". This certificate has an empty subject, so it names no user; issue it with a common name (cert-manager: commonName)"
              : ". This certificate's common name is empty or reserved");
    }
    return required
        + ". Clients do not send a certificate unless its CA is in minikafka.tls.client-ca-file";
  }

  private static String commonName(String subject) throws InvalidNameException {
    for (Rdn part : new LdapName(subject).getRdns().reversed()) {
      if (part.getType().equals("CN") && part.getValue() instanceof String name) {
        return name;
      }
    }
    return subject;
  }

  /** Checks a plaintext password, from SASL PLAIN or HTTP Basic authentication. */
  public CompletableFuture<Result<Login>> password(Source source, String name, String password) {
    if (name.length() > User.MAX_NAME_CHARS || User.passwordError(password).isPresent()) {
      return untilOver(source, conclude(source, name, null, invalidCredentials("")));
    }
    byte[] fingerprint = Scram.SHA_256.hmac(fingerprintKey, name + ":" + password);
    Optional<Login> known =
        users.login(name).filter(login -> MessageDigest.isEqual(fingerprint, login.verified));
    CompletableFuture<Result<Login>> checked =
        known.isPresent()
            ? CompletableFuture.completedFuture(Result.done(known.get()))
            : inTurn(source, name, () -> verify(name, password, fingerprint));
    return untilOver(
        source,
        checked.thenCompose(result -> conclude(source, name, Bytes.of(fingerprint), result)));
  }

  private <T> CompletableFuture<T> inTurn(Source source, String name, Supplier<T> check) {
    CompletableFuture<T> turn = hashing.submit(source.host(), name, check);
    var _ = source.over().thenRun(() -> turn.cancel(false));
    return turn;
  }

  /**
   * Completes early if the client leaves, so that a delayed response keeps nothing of it in memory.
   */
  static CompletableFuture<Result<Login>> untilOver(
      Source source, CompletableFuture<Result<Login>> verdict) {
    Result<Login> unchecked =
        Result.refused(BrokerError.THROTTLED, "The credentials were not checked; retry");
    var result =
        verdict.exceptionallyCompose(failure ->
            Futures.cause(failure) instanceof CancellationException
                ? CompletableFuture.completedFuture(unchecked)
                : CompletableFuture.failedFuture(failure));
    var _ = source.over().thenRun(() -> result.complete(unchecked));
    return result;
  }

  /** Checks an OAuth access token. Failures are not delayed, since tokens cannot be guessed. */
  public CompletableFuture<Result<Login>> token(Source source, String token) {
    if (tokens.isEmpty()) {
      return Result.refusedFuture(
          refuse(source, "Bearer tokens need minikafka.security.oauth-jwks-url on the broker"));
    }
    return untilOver(
        source,
        tokens
            .get()
            .verify(token, check -> inTurn(source, "", check))
            .thenApply(result -> {
              if (result instanceof Result.Refused<Login>(Refusal refusal)) {
                report(source, "", refusal);
              }
              return result;
            }));
  }

  /**
   * Returns the login of an account that the console's identity provider has authenticated. Its
   * principal starts with {@code sso:}, which no user, token or certificate can use. The login does
   * not expire, so that a download continues when the session is renewed. The console checks the
   * session instead.
   */
  public Result<Login> singleSignOn(String account, UserGroups groups) {
    String principal = SSO_PREFIX + account;
    if (account.isEmpty()
        || principal.length() > User.MAX_NAME_CHARS
        || !account.equals(Printable.of(account).strip())) {
      return Jwt.refused("has a name that is empty, too long or not printable");
    }
    return Result.done(new Login(new User(principal, List.of()), groups));
  }

  private Result<Login> verify(String name, String password, byte[] fingerprint) {
    Login login = loginOrDecoy(name, null);
    if (MessageDigest.isEqual(fingerprint, login.verified)
        || login.user.credentials().getFirst().matchesPassword(password)) {
      login.verified = fingerprint;
      return Result.done(login);
    }
    return invalidCredentials("");
  }

  /**
   * Returns the user's login, or a decoy if there is no such user or credential. The decoy has a
   * stable salt and keys that no password matches, so a client cannot tell an unknown user from a
   * wrong password.
   *
   * @param wanted the mechanism that the user must have a credential for; null for any
   */
  Login loginOrDecoy(String name, @Nullable Scram wanted) {
    Scram scram = Objects.requireNonNullElse(wanted, Scram.SHA_256);
    byte[] secret = Scram.random();
    byte[] salt = Arrays.copyOf(scram.hmac(decoyKey, name), secret.length);
    var decoy =
        new Login(
            new User(name, List.of(ScramCredential.of(scram, Scram.MIN_ITERATIONS, salt, secret))));
    return users
        .login(name)
        .filter(login -> wanted == null || login.user.credential(wanted).isPresent())
        .orElse(decoy);
  }

  static Result<Login> invalidCredentials(String detail) {
    return Result.refused(
        BrokerError.UNAUTHENTICATED,
        "Authentication failed: invalid user name or password" + detail);
  }

  /**
   * Records the result of an attempt, and returns it after the delay that {@link FailureDelays}
   * imposes.
   *
   * @param fingerprint identifies the password; null for SCRAM, which does not reveal it
   */
  CompletableFuture<Result<Login>> conclude(
      Source source, String name, @Nullable Bytes fingerprint, Result<Login> checked) {
    Result<Login> result = source.excludedUsers().contains(name) ? invalidCredentials("") : checked;
    if (result instanceof Result.Refused<Login>(Refusal refusal)) {
      // An unknown name is not logged, because it may be a password in the wrong field.
      String known = users.login(name).isPresent() ? name : "";
      String who = known.isEmpty() ? " (unknown user)" : " (user '%s')".formatted(known);
      report(source, known, Refusal.of(refusal.error(), refusal.message() + who));
    }
    long delayMs =
        delays.delayMs(
            source.host(), name, fingerprint, result instanceof Result.Done, timers.nanoTime());
    if (delayMs == 0) {
      return CompletableFuture.completedFuture(result);
    }
    var delayed = new CompletableFuture<Result<Login>>();
    timers.after(TimeUnit.MILLISECONDS.toNanos(delayMs), () -> delayed.complete(result));
    return delayed;
  }

  /** Counts and logs a failure that involves no password check, such as missing credentials. */
  public Refusal refuse(Source source, String message) {
    var refusal = Refusal.of(BrokerError.UNAUTHENTICATED, message);
    report(source, "", refusal);
    return refusal;
  }

  private void report(Source source, String user, Refusal refusal) {
    audit.count(
        new Caller(0, user, "", source.host()),
        AuditAction.AUTH_FAILURE,
        source.protocol(),
        "",
        refusal.error());
    observer.onAuthenticationFailed(source.protocol());
    LOG.log(
        warnings.tryAcquire(timers.nanoTime()) ? Level.WARNING : Level.DEBUG,
        () ->
            "Refused a %s client from %s. %s"
                .formatted(source.protocol(), source.host(), refusal.message()));
  }
}
