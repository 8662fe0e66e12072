package io.minikafka.frontend.grpc.http;

import io.minikafka.frontend.grpc.call.AuthenticationResult;
import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.frontend.http.ClientOrigin;
import io.minikafka.frontend.http.JobPaths;
import io.minikafka.frontend.http.RequestHeaders;
import io.minikafka.net.relay.Route;
import io.minikafka.net.relay.Routing;
import io.minikafka.registry.rest.RestPaths;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * Forwards gRPC, console, schema registry and job requests from a standby to the leader, with their
 * {@link ClientOrigin}. Health and metrics share the port and describe the standby itself, so the
 * bytes cannot be relayed as on the data port. Runs on event loops.
 */
@ApplicationScoped
public class LeaderProxy {
  /** After {@link RequestSizeLimit}, and before {@link CallAuthentication}. */
  private static final int PRIORITY = 95;

  private static final String ADMIN = "/minikafka.admin.v1.";
  private static final String CLUSTER_STATUS = ADMIN + "ClusterService/Describe";

  /** Prevents a loop between brokers that each take the other for the leader. */
  private static final String FORWARDED = "minikafka-forwarded";

  private static final long RETRY_MS = 100;

  private final BrokerAccess broker;
  private final Vertx vertx;
  private final long waitMs;

  LeaderProxy(
      BrokerAccess broker,
      Vertx vertx,
      @ConfigProperty(name = "minikafka.http.request-timeout-ms", defaultValue = "10000")
          long requestTimeoutMs) {
    this.broker = broker;
    this.vertx = vertx;
    // The client should get an error before the port closes its connection.
    this.waitMs = Math.max(1, requestTimeoutMs * 4 / 5);
  }

  void install(@Observes Filters filters) {
    filters.register(this::filter, PRIORITY);
  }

  private void filter(RoutingContext exchange) {
    if (exchange.request().headers().contains(ClientOrigin.HEADER)) {
      acceptForwarded(exchange);
    } else if (isStandby() && needsLeader(exchange)) {
      new Pending(exchange, broker.routing().orElseThrow()).attempt();
    } else {
      exchange.next();
    }
  }

  private void acceptForwarded(RoutingContext exchange) {
    Optional<ClientOrigin> origin = ClientOrigin.of(exchange.request(), broker);
    // A standby's request for an earlier process at this address gets this too, and may be retried.
    String error = "the header " + ClientOrigin.HEADER + " is not signed for this broker";
    if (origin.isPresent()) {
      Vertx.currentContext().putLocal(ClientOrigin.class, origin.get());
      exchange.next();
    } else {
      ForwardedCall.respondUnavailable(exchange, error);
    }
  }

  private boolean isStandby() {
    return broker.routing().isPresent()
        && broker.state() instanceof BrokerAccess.State.Unavailable state
        && state.why() == BrokerAccess.Why.NOT_LEADER;
  }

  private boolean needsLeader(RoutingContext exchange) {
    String path = exchange.normalizedPath();
    if (exchange.request().headers().contains(FORWARDED)) {
      return false;
    }
    if (!RequestHeaders.isGrpc(exchange.request())) {
      return path.startsWith("/ui") || RestPaths.contains(path) || JobPaths.contains(path);
    }
    // Only the leader can authenticate. Otherwise reflection and the status work without one.
    return broker.requiresAuthentication()
        ? !path.startsWith("/" + AuthenticationResult.HEALTH_SERVICE)
        : path.startsWith(ADMIN) && !path.equals(CLUSTER_STATUS);
  }

  /** A request that has not been sent to a leader, so it can wait for the next one. */
  private final class Pending {
    private final RoutingContext exchange;
    private final HttpServerRequest request;
    private final Routing routing;
    private final long deadlineTimer;
    private boolean done;

    Pending(RoutingContext exchange, Routing routing) {
      this.exchange = exchange;
      this.request = exchange.request();
      this.routing = routing;
      this.deadlineTimer = vertx.setTimer(waitMs, _ -> serveLocally());
      exchange.addEndHandler(_ -> finish());
    }

    void attempt() {
      if (done) {
        return;
      }
      Optional<Route> route = routing.route();
      if (!isStandby()
          || (route.isPresent() && route.get().publicKey().isEmpty() == request.isSSL())) {
        serveLocally();
      } else if (route.isPresent()) {
        String origin = ClientOrigin.of(request, broker).orElseThrow().sign(route.get().key());
        send(open(route.get().http()).map(call -> call.putHeader(ClientOrigin.HEADER, origin)));
      } else {
        retryLater();
      }
    }

    private Future<HttpClientRequest> open(InetSocketAddress leader) {
      return LeaderConnection.of(request, vertx, broker).open(request, leader);
    }

    private void send(Future<HttpClientRequest> opening) {
      opening
          .onFailure(_ -> retryLater())
          .onSuccess(call -> {
            if (finish()) {
              ForwardedCall.send(exchange, call.putHeader(FORWARDED, "true"));
            } else {
              ForwardedCall.cancel(call);
            }
          });
    }

    private void retryLater() {
      if (routing.expectsLeader()) {
        vertx.setTimer(RETRY_MS, _ -> attempt());
      } else {
        serveLocally();
      }
    }

    /** Unless this broker has taken over, the response is an error that names the leader. */
    private void serveLocally() {
      if (finish()) {
        exchange.next();
      }
    }

    /** True only the first time. */
    private boolean finish() {
      boolean first = !done;
      done = true;
      vertx.cancelTimer(deadlineTimer);
      return first;
    }
  }
}
