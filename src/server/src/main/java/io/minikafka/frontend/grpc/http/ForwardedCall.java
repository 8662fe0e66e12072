package io.minikafka.frontend.grpc.http;

import io.grpc.Status;
import io.minikafka.frontend.http.JobPaths;
import io.minikafka.frontend.http.RequestHeaders;
import io.minikafka.net.http.Responses;
import io.minikafka.registry.RegistryError;
import io.minikafka.registry.rest.RestPaths;
import io.minikafka.registry.rest.RestResponse;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.StreamResetException;
import io.vertx.core.net.HostAndPort;
import io.vertx.ext.web.RoutingContext;
import java.util.Locale;
import java.util.Set;

/**
 * Streams a request to the leader and its response back, with back-pressure. Runs on event loops.
 */
final class ForwardedCall {
  private static final Set<String> HOP_BY_HOP =
      Set.of(
          "connection",
          "expect",
          "host",
          "http2-settings",
          "keep-alive",
          "proxy-connection",
          "te",
          "transfer-encoding",
          "upgrade");

  // HTTP/2 error codes.
  private static final long INTERNAL_ERROR = 2;
  private static final long CANCEL = 8;

  private ForwardedCall() {}

  static void send(RoutingContext exchange, HttpClientRequest call) {
    HttpServerRequest request = exchange.request();
    copy(request.headers(), call.headers());
    // The console checks this name, and derives its cookies' names from the port.
    HostAndPort authority = request.authority();
    if (authority != null) {
      call.authority(authority);
    }
    exchange.addEndHandler(ended -> {
      if (ended.failed() || !request.isEnded()) {
        cancel(call);
      }
      if (!request.isEnded()) {
        // Discards the rest of a refused body, because most clients read only after sending.
        request.handler(null).resume();
      }
    });
    call.response()
        .onSuccess(result -> respond(exchange, result))
        .onFailure(cause -> abort(exchange, cause));
    if (request.isEnded()) {
      call.end();
    } else {
      call.setChunked(!call.headers().contains(HttpHeaders.CONTENT_LENGTH));
      if ("100-continue".equalsIgnoreCase(request.getHeader(HttpHeaders.EXPECT))) {
        exchange.response().writeContinue();
      }
      if (!RequestHeaders.isGrpc(request)) {
        // Otherwise the leader could neither refuse nor time out a body that has not begun.
        var _ = call.sendHead();
      }
      // A truncated request must not look complete.
      var _ = request.pipe().endOnFailure(false).to(call);
    }
  }

  static void cancel(HttpClientRequest call) {
    call.reset(CANCEL);
  }

  private static void respond(RoutingContext exchange, HttpClientResponse result) {
    HttpServerResponse response = exchange.response().setStatusCode(result.statusCode());
    copy(result.headers(), response.headers());
    response.setChunked(!result.headers().contains(HttpHeaders.CONTENT_LENGTH));
    result
        .pipe()
        .endOnComplete(false)
        .to(response)
        .onSuccess(_ -> {
          result.trailers().forEach((name, value) -> response.putTrailer(name, value));
          response.end();
        })
        .onFailure(cause -> {
          abort(exchange, cause);
          cancel(result.request());
        });
  }

  private static void copy(MultiMap from, MultiMap to) {
    from.forEach((name, value) -> {
      if (!name.startsWith(":") && !HOP_BY_HOP.contains(name.toLowerCase(Locale.ROOT))) {
        to.add(name, value);
      }
    });
  }

  private static void abort(RoutingContext exchange, Throwable cause) {
    HttpServerResponse response = exchange.response();
    if (response.ended() || response.closed()) {
      return;
    }
    if (cause instanceof StreamResetException reset) {
      Responses.abort(exchange.request(), reset.getCode());
    } else if (response.headWritten()) {
      // gRPC clients retry after the code 0, but a browser would keep a partial download.
      Responses.abort(
          exchange.request(), RequestHeaders.isGrpc(exchange.request()) ? 0 : INTERNAL_ERROR);
    } else {
      respondUnavailable(exchange, "the connection to the leader was lost");
    }
  }

  /**
   * @param message printable ASCII without a percent sign
   */
  static void respondUnavailable(RoutingContext exchange, String message) {
    HttpServerResponse response = exchange.response();
    response.headers().clear();
    if (RequestHeaders.isGrpc(exchange.request())) {
      response
          .putHeader("content-type", "application/grpc")
          .putHeader("grpc-status", String.valueOf(Status.Code.UNAVAILABLE.value()))
          .putHeader("grpc-message", message)
          .end();
    } else if (JobPaths.contains(exchange.normalizedPath())) {
      JobPaths.refuse(exchange, 503, message);
    } else if (RestPaths.contains(exchange.normalizedPath())) {
      RestResponse error = RestResponse.error(RegistryError.UNAVAILABLE.exception(message));
      response
          .setStatusCode(503)
          .putHeader("content-type", RestPaths.CONTENT_TYPE)
          .end(Buffer.buffer(error.bytes().toArray()));
    } else {
      response.setStatusCode(503).putHeader("content-type", "text/plain").end(message);
    }
  }
}
