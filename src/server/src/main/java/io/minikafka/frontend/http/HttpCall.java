package io.minikafka.frontend.http;

import io.minikafka.broker.ControlPlane;
import io.minikafka.caller.Caller;
import io.minikafka.net.http.OpenCalls;
import io.minikafka.net.http.Responses;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Futures;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.Security;
import io.minikafka.security.login.Login;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One request to a plain HTTP API, which runs on its event loop as a series of {@linkplain #step
 * steps}.
 *
 * @param <E> the API's error, which a step throws to refuse the request
 */
public abstract class HttpCall<E extends RuntimeException> {
  private static final System.Logger LOG = System.getLogger(HttpCall.class.getName());
  private static final long HTTP2_INTERNAL_ERROR = 2;

  protected final BrokerAccess broker;
  protected final RoutingContext routing;
  private final String protocol;
  private final Class<E> errorType;
  private final Context loop = Vertx.currentContext();

  /** Null if security is disabled. */
  private @Nullable Login login;

  private final CompletableFuture<Void> over = new CompletableFuture<>();

  /**
   * @param protocol the API's name in the log and the audit trail
   */
  protected HttpCall(
      BrokerAccess broker, RoutingContext routing, String protocol, Class<E> errorType) {
    this.broker = broker;
    this.routing = routing;
    this.protocol = protocol;
    this.errorType = errorType;
  }

  /** Translates UNAUTHENTICATED, THROTTLED, SHUTTING_DOWN or INTERNAL_ERROR. */
  protected abstract E error(Refusal why);

  /** Sends the error's response. Nothing has been sent yet. */
  protected abstract void refuse(E error);

  protected final void begin(Runnable firstStep) {
    onEnd(this::onEnded);
    response()
        .putHeader("X-Content-Type-Options", "nosniff")
        .putHeader("Cache-Control", "no-store");
    step(firstStep);
  }

  protected void onEnded() {
    over.complete(null);
  }

  /** Refuses the request unless the broker is serving. */
  public final ControlPlane controls() {
    Optional<String> fenced = broker.whyFenced();
    if (fenced.isPresent()) {
      throw unavailable(fenced.get());
    }
    return switch (broker.state()) {
      case BrokerAccess.State.Serving(ControlPlane controls) -> controls;
      case BrokerAccess.State.Unavailable state -> throw unavailable(state.message());
    };
  }

  /** Continues with the caller, which gets this connection number and client name. */
  protected final void authenticate(
      Security security, long number, String clientName, Consumer<Caller> next) {
    ClientOrigin client = ClientOrigin.of(request(), broker).orElseThrow();
    if (!broker.requiresAuthentication()) {
      next.accept(new Caller(number, Caller.ANONYMOUS, clientName, client.host()));
      return;
    }
    await(
        RequestHeaders.authenticate(request(), client, protocol, security.authenticator(), over),
        result -> {
          Login user =
              switch (result) {
                case Result.Done<Login>(Login valid) -> valid;
                case Result.Refused<Login>(Refusal why) -> throw error(why);
              };
          login = user;
          checkLogin();
          OpenCalls.of(request()).ifPresent(OpenCalls::authenticated);
          next.accept(
              new Caller(number, user.principal(), clientName, client.host(), user.groups()));
        });
  }

  protected final void checkLogin() {
    if (login != null && (login.isRevoked() || login.isExpired())) {
      throw error(Refusal.of(BrokerError.UNAUTHENTICATED, login.whyEnded()));
    }
  }

  /** Call it before any response that depends on the broker's state, which may be stale. */
  public final void checkLease() {
    if (!broker.holdsLease() || broker.whyFenced().isPresent()) {
      throw unavailable(
          "This broker stopped or lost its lease during the request, which may have taken effect");
    }
  }

  private E unavailable(String message) {
    return error(Refusal.of(BrokerError.SHUTTING_DOWN, message));
  }

  public final HttpServerRequest request() {
    return routing.request();
  }

  public final HttpServerResponse response() {
    return routing.response();
  }

  /** The request's event loop. */
  public final Context loop() {
    return loop;
  }

  /** Runs the action once, when the response has ended or the client has disconnected. */
  public final void onEnd(Runnable action) {
    routing.addEndHandler(_ -> action.run());
  }

  /** Whether the response has ended or the client has disconnected. */
  public final boolean isOver() {
    return over.isDone() || response().ended();
  }

  /**
   * Continues with a step when the future completes, after {@link #checkLease}. The step does not
   * run if the call is over by then, so it must not be what frees a resource.
   */
  public <T> void await(CompletableFuture<T> future, Consumer<T> next) {
    Runnable resume =
        () -> {
          checkLease();
          next.accept(future.join());
        };
    var _ = future.whenComplete((_, _) -> loop.runOnContext(_ -> step(resume)));
  }

  /** Runs the step now, unless the call is over. An exception refuses the request. */
  public final void step(Runnable step) {
    if (isOver()) {
      return;
    }
    try {
      step.run();
    } catch (RuntimeException e) {
      E error = errorOf(Futures.cause(e));
      if (response().headWritten()) {
        // A truncated body must not look complete.
        Responses.abort(request(), HTTP2_INTERNAL_ERROR);
      } else {
        refuse(error);
      }
    }
  }

  private E errorOf(Throwable failure) {
    if (errorType.isInstance(failure)) {
      return errorType.cast(failure);
    }
    if (failure instanceof RejectedExecutionException) {
      return unavailable("The broker is shutting down");
    }
    LOG.log(
        System.Logger.Level.ERROR, "A request to the %s API failed".formatted(protocol), failure);
    return error(Refusal.of(BrokerError.INTERNAL_ERROR, "Internal error; see the broker's log"));
  }
}
