package io.minikafka.security;

import io.minikafka.codec.Bytes;
import io.minikafka.protocol.Authenticate;
import io.minikafka.result.BrokerError;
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
 * The authentication state of one data port connection, on its event loop. A connection gets one
 * SASL exchange, whose result replaces the identity of a client certificate.
 */
public final class Authentication {
  /** The largest frame that an unauthenticated client may send. */
  public static final int MAX_FRAME_BYTES = 8 << 10;

  private final Security security;
  private final String host;
  private final Executor loop;
  private final Consumer<String> onPrincipal;
  private final Runnable onRevoked;

  private @Nullable Login login;
  private @Nullable SSLSession tls;
  private Runnable unsubscribe = () -> {};
  private boolean begun;
  private boolean closed;

  /** Null unless a token is expected. */
  private @Nullable SaslExchange exchange;

  private @Nullable CompletableFuture<Result<SaslExchange.Step>> evaluating;

  /** The callbacks run on the event loop. */
  public Authentication(
      Security security,
      String host,
      Executor loop,
      Consumer<String> onPrincipal,
      Runnable onRevoked) {
    this.security = security;
    this.host = host;
    this.loop = loop;
    this.onPrincipal = onPrincipal;
    this.onRevoked = onRevoked;
  }

  /** Whether the connection is limited to handshakes. */
  public boolean isRequired() {
    return security.enabled() && (login == null || login.isRevoked());
  }

  /** The SASL mechanisms that {@link #begin} accepts now. */
  public List<String> mechanisms() {
    return security.enabled() && !begun ? Authenticate.MECHANISMS : List.of();
  }

  public boolean expectsToken() {
    return exchange != null;
  }

  /** Takes the identity of the client certificate, if there is one. */
  public void useCertificate(SSLSession tls) {
    if (isRequired() && !begun) {
      this.tls = tls;
      security.authenticator().certificate(tls).ifPresent(this::accept);
    }
  }

  /** Starts the exchange, or says why not. Call it only if there are {@link #mechanisms}. */
  public Optional<Refusal> begin(String protocol, String mechanism) {
    boolean supported = mechanisms().contains(mechanism);
    begun = true;
    login = null;
    if (!supported) {
      return Optional.of(
          refuse(
              protocol,
              "Unsupported SASL mechanism '%s'; use one of %s"
                  .formatted(Echo.of(mechanism), Authenticate.MECHANISMS)));
    }
    exchange =
        new SaslExchange(
            security.authenticator(), new Authenticator.Source(protocol, host), mechanism);
    return Optional.empty();
  }

  /** Evaluates an expected token. Completes on the event loop, with the token for the client. */
  public CompletableFuture<Result<Bytes>> evaluate(byte[] token) {
    SaslExchange current = Objects.requireNonNull(exchange);
    exchange = null;
    evaluating = current.evaluate(token);
    return evaluating.thenApplyAsync(result -> result.map(step -> advance(current, step)), loop);
  }

  private Bytes advance(SaslExchange current, SaslExchange.Step step) {
    Login verified = step.login();
    if (verified == null) {
      exchange = current;
    } else if (!closed) {
      accept(verified);
    }
    return step.token();
  }

  private void accept(Login verified) {
    login = verified;
    onPrincipal.accept(verified.principal());
    unsubscribe = verified.whenRevoked(() -> loop.execute(onRevoked));
  }

  /** Counts and logs a request that came while authentication {@link #isRequired}. */
  public Refusal refuseRequest(String protocol) {
    return refuse(
        protocol,
        login == null ? Authenticator.whyRequired(begun ? null : tls, "SASL") : Login.REVOKED);
  }

  private Refusal refuse(String protocol, String message) {
    return security.authenticator().refuse(new Authenticator.Source(protocol, host), message);
  }

  public void close() {
    closed = true;
    unsubscribe.run();
    if (evaluating != null) {
      // A delayed response must not keep the connection in memory.
      evaluating.complete(Result.refused(BrokerError.UNAUTHENTICATED, "The connection is closed"));
    }
  }
}
