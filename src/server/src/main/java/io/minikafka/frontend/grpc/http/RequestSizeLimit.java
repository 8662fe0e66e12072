package io.minikafka.frontend.grpc.http;

import io.minikafka.frontend.http.RequestHeaders;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * Enforces the request size limits of gRPC calls. Oversized headers are rejected here, far below
 * the HTTP port's own limit, because that limit can only close the whole connection. The Quarkus
 * unified server rejects an oversized body with a bare status, before any service or interceptor
 * sees it; this filter adds the message. Runs on event loops.
 */
@ApplicationScoped
public class RequestSizeLimit {
  private static final int PRIORITY = 100;

  /** For all headers of a call. A bearer token is exempt, because its issuer decides its size. */
  static final int MAX_HEADER_BYTES = 16 << 10;

  private static final String STATUS = "grpc-status";
  private static final String MESSAGE = "grpc-message";
  private static final String EXHAUSTED =
      String.valueOf(io.grpc.Status.Code.RESOURCE_EXHAUSTED.value());

  private final int maxBytes;

  RequestSizeLimit(
      @ConfigProperty(name = "quarkus.grpc.server.max-inbound-message-size") int maxBytes) {
    this.maxBytes = maxBytes;
  }

  void install(@Observes Filters filters) {
    filters.register(this::watch, PRIORITY);
  }

  private void watch(RoutingContext context) {
    if (RequestHeaders.isGrpc(context.request())) {
      int headerBytes =
          RequestHeaders.bytes(context.request().headers())
              - RequestHeaders.tokenBytes(context.request());
      if (headerBytes > MAX_HEADER_BYTES) {
        refuse(context.response(), headerBytes);
        return;
      }
      context.addHeadersEndHandler(ignored -> explain(context.response().headers()));
    }
    context.next();
  }

  private static void refuse(HttpServerResponse response, int headerBytes) {
    response.putHeader("content-type", "application/grpc");
    response.putHeader(STATUS, EXHAUSTED);
    response.putHeader(
        MESSAGE,
        "request headers are %d bytes; the limit is %d".formatted(headerBytes, MAX_HEADER_BYTES));
    response.end();
  }

  /** The broker's own errors always have a message. The one added here needs no escaping. */
  private void explain(MultiMap headers) {
    if (EXHAUSTED.equals(headers.get(STATUS)) && !headers.contains(MESSAGE)) {
      headers.set(MESSAGE, "the request exceeds the limit of %d bytes".formatted(maxBytes));
    }
  }
}
