package io.minikafka.security.login;

import io.minikafka.caller.UserGroups;
import io.minikafka.codec.Bytes;
import io.minikafka.protocol.Authenticate;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The authentication state of one data port connection. It is accessed only by the connection's
 * event loop. A connection gets one SASL exchange, whose result replaces the identity of a client
 * certificate.
 *
 * <p>A login that expires can be renewed by further exchanges with the same mechanism and principal
 * (KIP-368). This is allowed even after it has expired, because Kafka's Java client
 * re-authenticates only when it has a request to send.
 */
public final class Authentication {
  /** The largest frame that an unauthenticated client may send, unless it may send a token. */
  public static final int MAX_FRAME_BYTES = 16 << 10;

  private final Optional<Authenticator> authenticator;
  private final LoginPolicy policy;
  private final String host;
  private final Executor loop;
  private final Consumer<Login> onLogin;
  private final Runnable onRevoked;

  private @Nullable Login login;
  private @Nullable SSLSession tls;
  private Runnable unsubscribe = () -> {};
  private boolean begun;
  private String mechanism = "";
  private String protocol = "";
  private boolean closed;

  /** Each exchange has its own, so that re-authentications leave no callbacks behind. */
  private CompletableFuture<Void> over = new CompletableFuture<>();

  /** The exchange that waits for the client's next SASL token, or null if none is expected. */
  private @Nullable Exchange exchange;

  private interface Exchange {
    CompletableFuture<Result<SaslExchange.Step>> evaluate(byte[] token);
  }

  /** The authenticator is empty if security is disabled. The callbacks run on the event loop. */
  public Authentication(
      Optional<Authenticator> authenticator,
      LoginPolicy policy,
      String host,
      Executor loop,
      Consumer<Login> onLogin,
      Runnable onRevoked) {
    this.authenticator = authenticator;
    this.policy = policy;
    this.host = host;
    this.loop = loop;
    this.onLogin = onLogin;
    this.onRevoked = onRevoked;
  }

  /** Whether the client must authenticate before it may send anything but handshake requests. */
  public boolean isRequired() {
    return authenticator.isPresent() && (login == null ? !policy.anonymous() : login.isRevoked());
  }

  /** The largest frame that the client may send while authentication {@link #isRequired}. */
  public int maxFrameBytes() {
    return authenticator.filter(Authenticator::acceptsTokens).isPresent()
            && policy.mechanisms().test(Authenticate.OAUTHBEARER)
        ? BearerTokens.MAX_MESSAGE_BYTES
        : MAX_FRAME_BYTES;
  }

  /**
   * Whether the login has expired. Any request except a re-authentication must then close the
   * connection.
   */
  public boolean isExpired() {
    return login != null && login.isExpired();
  }

  /** The time in which the client must re-authenticate, or 0 for never. */
  public long sessionLifetimeMs() {
    return login == null || expectsToken() ? 0 : login.lifetimeMs();
  }

  /** The SASL mechanisms that {@link #begin} accepts now. */
  public List<String> mechanisms() {
    if (authenticator.isPresent() && !begun) {
      return Authenticator.mechanisms(authenticator.get().acceptsTokens()).stream()
          .filter(policy.mechanisms())
          .toList();
    }
    boolean renewable = login != null && login.expires() && !expectsToken();
    return renewable ? List.of(mechanism) : List.of();
  }

  public boolean expectsToken() {
    return exchange != null;
  }

  /** Takes the identity of the client certificate, if there is one. */
  public void useCertificate(SSLSession tls) {
    if (authenticator.isPresent() && policy.certificates() && login == null && !begun) {
      this.tls = tls;
      authenticator.orElseThrow().certificate(tls).ifPresent(this::accept);
    }
  }

  /**
   * Starts a SASL exchange, or returns the error if the mechanism is not offered. Call it only if
   * {@link #mechanisms} is not empty.
   */
  public Optional<Refusal> begin(String protocol, String mechanism) {
    List<String> offered = mechanisms();
    boolean supported = offered.contains(mechanism);
    // The old login stays valid during a re-authentication, because large requests may be in
    // flight.
    login = begun && supported ? login : null;
    begun = true;
    if (!supported) {
      return Optional.of(
          refuse(
              protocol,
              "Unsupported SASL mechanism '%s'; use one of %s"
                  .formatted(Echo.of(mechanism), offered)));
    }
    this.protocol = protocol;
    this.mechanism = mechanism;
    over = new CompletableFuture<>();
    var source = new Authenticator.Source(protocol, host, policy.excludedUsers(), over);
    exchange =
        mechanism.equals(Authenticate.OAUTHBEARER)
            ? new OAuthBearerExchange(authenticator.orElseThrow(), source)::evaluate
            : new SaslExchange(authenticator.orElseThrow(), source, mechanism)::evaluate;
    return Optional.empty();
  }

  /**
   * Evaluates the client's SASL token. Call it only if {@link #expectsToken} is true. The future
   * completes on the event loop, with the token to send back.
   */
  public CompletableFuture<Result<Bytes>> evaluate(byte[] token) {
    Exchange current = Objects.requireNonNull(exchange);
    exchange = null;
    return current
        .evaluate(token)
        .thenApplyAsync(done -> done.flatMap(step -> advance(current, step)), loop);
  }

  private Result<Bytes> advance(Exchange current, SaslExchange.Step step) {
    Login verified = step.login();
    if (verified == null) {
      exchange = current;
    } else if (login != null && !login.principal().equals(verified.principal())) {
      return Result.refused(
          refuse(protocol, "Authentication failed: re-authentication cannot change the principal"));
    } else if (!closed) {
      accept(authenticator.orElseThrow().forSaslSession(verified));
    }
    return Result.done(step.token());
  }

  private void accept(Login verified) {
    unsubscribe.run();
    UserGroups groups = authenticator.orElseThrow().connectionGroups.acquire(verified.groups());
    login = verified.withGroups(groups);
    onLogin.accept(login);
    Runnable stopListening = login.whenRevoked(() -> loop.execute(onRevoked));
    unsubscribe =
        () -> {
          unsubscribe = () -> {};
          stopListening.run();
          authenticator.orElseThrow().connectionGroups.release(groups);
        };
  }

  /** Counts and logs a request that came while authentication {@link #isRequired}. */
  public Refusal refuseRequest(String protocol) {
    return refuse(
        protocol,
        login == null ? Authenticator.whyRequired(begun ? null : tls, "SASL") : login.whyEnded());
  }

  private Refusal refuse(String protocol, String message) {
    return authenticator.orElseThrow().refuse(new Authenticator.Source(protocol, host), message);
  }

  public void close() {
    closed = true;
    over.complete(null);
    unsubscribe.run();
  }
}
