package io.minikafka.frontend.grpc.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.broker.ControlPlane;
import io.minikafka.frontend.grpc.AuthenticationResult;
import io.minikafka.frontend.grpc.BrokerAccess;
import io.minikafka.frontend.grpc.ClientOrigin;
import io.minikafka.frontend.grpc.HttpExchange;
import io.minikafka.frontend.grpc.Statuses;
import io.minikafka.net.http.OpenCalls;
import io.minikafka.result.Result;
import io.minikafka.security.login.Authenticator;
import io.minikafka.security.login.Login;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;

/**
 * Authenticates a gRPC call by its Basic credentials, bearer token or client certificate, before
 * its body is read. {@code CallContext} enforces the result. Runs on event loops.
 */
@ApplicationScoped
public class CallAuthentication {
  /** After {@link DisconnectDetector} and {@link RequestSizeLimit}. */
  private static final int PRIORITY = 90;

  private static final String BASIC = "Basic ";
  private static final String BEARER = "Bearer ";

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
    } else if (!RequestSizeLimit.isCall(request)
        || request.path().startsWith("/" + AuthenticationResult.HEALTH_SERVICE)) {
      routing.next();
    } else {
      switch (broker.state()) {
        case BrokerAccess.State.Unavailable unavailable ->
            proceed(routing, new AuthenticationResult(null, Statuses.of(explained(unavailable))));
        case BrokerAccess.State.Serving(ControlPlane controls) ->
            await(
                routing,
                check(
                    request,
                    ClientOrigin.of(request, broker).orElseThrow(),
                    "grpc",
                    controls.security().authenticator()));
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
    var _ = over.thenRun(() -> checking.cancel(false));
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

  /** Checks the credentials of any request on the HTTP port. */
  public static CompletableFuture<Result<Login>> check(
      HttpServerRequest request,
      ClientOrigin client,
      String protocol,
      Authenticator authenticator) {

    var source = new Authenticator.Source(protocol, client.host());
    String header = request.getHeader("authorization");
    if (header == null) {
      return CompletableFuture.completedFuture(
          client
              .subject()
              .flatMap(authenticator::certificateSubject)
              .map(Result::done)
              .orElseGet(() ->
                  Result.refused(
                      authenticator.refuse(
                          source,
                          Authenticator.whyRequired(
                              request.isSSL(),
                              client.subject(),
                              AuthenticationResult.CREDENTIALS)))));
    }
    if (header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
      return authenticator.token(source, header.substring(BEARER.length()).strip());
    }
    String[] parts = decode(header).split(":", 2);
    return parts.length == 2
        ? authenticator.password(source, parts[0], parts[1])
        : Result.refusedFuture(
            authenticator.refuse(
                source,
                "The authorization header must be 'Basic ' and the Base64 of user:password, or 'Bearer ' and a token"));
  }

  /** Empty if the header is malformed. */
  private static String decode(String header) {
    try {
      return header.regionMatches(true, 0, BASIC, 0, BASIC.length())
          ? new String(Base64.getDecoder().decode(header.substring(BASIC.length()).strip()), UTF_8)
          : "";
    } catch (IllegalArgumentException e) {
      return "";
    }
  }
}
