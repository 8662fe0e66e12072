package io.minikafka.frontend.grpc.http;

import io.minikafka.frontend.grpc.BrokerAccess;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.RequestOptions;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import org.jspecify.annotations.Nullable;

/**
 * Forwards admin calls from a standby to the leader, so that any gRPC client can use an address
 * that leads to all brokers. With TLS or security the caller gets a referral instead: the leader
 * must see the caller's own certificate and address. Runs on event loops.
 */
@ApplicationScoped
public class LeaderProxy {
  /** After {@link RequestSizeLimit}, and before {@link CallAuthentication}. */
  private static final int PRIORITY = 95;

  private static final String ADMIN = "/minikafka.admin.v1.";

  /** A standby serves this one itself, so that it works without a leader. */
  private static final String CLUSTER = ADMIN + "ClusterService/";

  /** Prevents a loop between brokers that each take the other for the leader. */
  private static final String FORWARDED = "minikafka-forwarded";

  private static final int CONNECT_TIMEOUT_MS = 3_000;

  /** HTTP/2 error codes. Clients report the first as UNAVAILABLE. */
  private static final long NO_ERROR = 0;

  private static final long CANCEL = 8;

  private final BrokerAccess broker;
  private final Vertx vertx;
  private @Nullable HttpClient client;

  LeaderProxy(BrokerAccess broker, Vertx vertx) {
    this.broker = broker;
    this.vertx = vertx;
  }

  void install(@Observes Filters filters) {
    filters.register(this::filter, PRIORITY);
  }

  private void filter(RoutingContext routing) {
    if (!mayForward(routing.request())
        || !(broker.state() instanceof BrokerAccess.State.Unavailable standby)
        || standby.leader().isEmpty()) {
      routing.next();
      return;
    }
    var options =
        new RequestOptions()
            .setMethod(HttpMethod.POST)
            .setAbsoluteURI("http://" + standby.leader().get() + routing.request().path())
            .setConnectTimeout(CONNECT_TIMEOUT_MS);
    // If the leader cannot be reached, the service responds with the referral.
    client().request(options).onSuccess(call -> send(routing, call)).onFailure(_ -> routing.next());
  }

  private boolean mayForward(HttpServerRequest request) {
    return RequestSizeLimit.isCall(request)
        && request.path().startsWith(ADMIN)
        && !request.path().startsWith(CLUSTER)
        && !request.headers().contains(FORWARDED)
        && !request.isSSL()
        && !broker.requiresAuthentication();
  }

  private synchronized HttpClient client() {
    if (client == null) {
      client =
          vertx.createHttpClient(
              new HttpClientOptions()
                  .setProtocolVersion(HttpVersion.HTTP_2)
                  .setHttp2ClearTextUpgrade(false)
                  .setConnectTimeout(CONNECT_TIMEOUT_MS));
    }
    return client;
  }

  private static void send(RoutingContext routing, HttpClientRequest call) {
    HttpServerResponse response = routing.response();
    if (response.closed()) {
      call.reset(CANCEL);
      return;
    }
    routing.addEndHandler(_ -> call.reset(CANCEL));
    call.headers().addAll(routing.request().headers()).add(FORWARDED, "true");
    call.send(routing.request())
        .onSuccess(result -> relay(result, response))
        .onFailure(_ -> abort(response));
  }

  private static void relay(HttpClientResponse result, HttpServerResponse response) {
    response.setStatusCode(result.statusCode()).headers().addAll(result.headers());
    result
        .pipe()
        .endOnComplete(false)
        .to(response)
        .onSuccess(
            _ -> {
              result.trailers().forEach((name, value) -> response.putTrailer(name, value));
              response.end();
            })
        .onFailure(_ -> abort(response));
  }

  private static void abort(HttpServerResponse response) {
    if (!response.ended() && !response.closed()) {
      response.reset(NO_ERROR);
    }
  }
}
