package io.minikafka.frontend.grpc.http;

import io.minikafka.broker.ControlPlane;
import io.minikafka.frontend.grpc.call.AuthenticationResult;
import io.minikafka.frontend.grpc.call.HttpExchange;
import io.minikafka.frontend.grpc.call.Statuses;
import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.frontend.http.ClientOrigin;
import io.minikafka.frontend.http.RequestHeaders;
import io.minikafka.net.http.OpenCalls;
import io.minikafka.result.Result;
import io.minikafka.security.login.Login;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.util.concurrent.CompletableFuture;

/**
 * Authenticates a gRPC call by its Basic credentials, bearer token or client certificate, before
 * its body is read. {@code CallContext} enforces the result. Runs on event loops.
 */
@ApplicationScoped
public class CallAuthentication {
  /** After {@link DisconnectDetector} and {@link RequestSizeLimit}. */
  private static final int PRIORITY = 90;

  private final BrokerAccess broker;

  CallAuthentication(BrokerAccess broker) {
    this.broker = broker;
  }

  void install(@Observes Filters filters) {
    filters.register(this::filter, PRIORITY);
  }

  private void filter(RoutingContext routing) {
    HttpServerRequest request = routing.request();
    if (!broker.requiresAuthentication()) {
      proceed(routing, AuthenticationResult.OPEN);
    } else if (!RequestHeaders.isGrpc(request)
        || request.path().startsWith("/" + AuthenticationResult.HEALTH_SERVICE)) {
      routing.next();
    } else {
      switch (broker.state()) {
        case BrokerAccess.State.Unavailable unavailable ->
            proceed(routing, new AuthenticationResult(null, Statuses.of(explained(unavailable))));
        case BrokerAccess.State.Serving(ControlPlane controls) ->
            await(
                routing,
                RequestHeaders.authenticate(
                    request,
                    ClientOrigin.of(request, broker).orElseThrow(),
                    "grpc",
                    controls.security().authenticator(),
                    HttpExchange.current().over()));
      }
    }
  }

  /** Even the cluster's status fails then. The readiness probe gives anyone the same reason. */
  private static BrokerAccess.State.Unavailable explained(BrokerAccess.State.Unavailable state) {
    return state.why() == BrokerAccess.Why.NOT_LEADER
        ? new BrokerAccess.State.Unavailable(
            state.why(),
            "no leader can be reached, and only a leader can check credentials; " + state.message(),
            state.leader())
        : state;
  }

  /** Quarkus keeps the request paused until a route reads it. */
  private static void await(RoutingContext routing, CompletableFuture<Result<Login>> checking) {
    Context loop = Vertx.currentContext();
    CompletableFuture<Void> over = HttpExchange.current().over();
    var _ =
        checking.thenAccept(result ->
            loop.runOnContext(_ -> {
              if (!over.isDone()) {
                proceed(routing, AuthenticationResult.of(result));
              }
            }));
  }

  private static void proceed(RoutingContext routing, AuthenticationResult result) {
    if (result.login() != null) {
      OpenCalls.of(routing.request()).ifPresent(OpenCalls::authenticated);
    }
    if (result.login() != null || result.equals(AuthenticationResult.OPEN)) {
      EncodeWindow.widenFor(routing.request());
      BackupBuffer.enlargeFor(routing);
    }
    Vertx.currentContext().putLocal(AuthenticationResult.class, result);
    routing.next();
  }
}
