package io.minikafka.frontend.http;

import io.minikafka.net.http.OpenCalls;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Admits the requests of all routes, and tells {@link OpenCalls} the size and the end of each. Runs
 * on event loops.
 */
@ApplicationScoped
public class CallAdmission {
  /** Before all other filters. */
  private static final int PRIORITY = 10_000;

  /** A body is held as received and as parsed. */
  private static final int BODY_COPIES = 2;

  private static final String BODY_IS_READ = "minikafka.body-is-read";

  void install(@Observes Filters filters) {
    filters.register(CallAdmission::admit, PRIORITY);
  }

  private static void admit(RoutingContext routing) {
    HttpServerRequest request = routing.request();
    int headerBytes = RequestHeaders.bytes(request.headers()) + request.uri().length();
    // Only plain responses have a length. ResponseMemory counts those of gRPC.
    var responseBytes = new AtomicLong();
    routing.addHeadersEndHandler(_ -> {
      String length = routing.response().headers().get(HttpHeaders.CONTENT_LENGTH);
      responseBytes.set(length == null ? 0 : Long.parseLong(length));
    });
    LongSupplier bytes =
        JobPaths.contains(routing.normalizedPath())
            ? () -> headerBytes + BODY_COPIES * unboundedJobBytes(routing)
            : () -> headerBytes + BODY_COPIES * request.bytesRead() + responseBytes.get();
    OpenCalls.of(request).ifPresent(calls -> calls.watchForEnd(request));
    if (!RequestHeaders.isGrpc(request)) {
      OpenCalls.of(request)
          .map(OpenCalls::requestStarted)
          .ifPresent(onEnd -> routing.addEndHandler(_ -> onEnd.run()));
    }
    if (OpenCalls.of(request)
        .map(calls -> calls.admit(routing.response().streamId(), bytes))
        .orElse(true)) {
      checkBodyHeaders(routing);
    }
  }

  /** The HTTP server applies neither rule, and a standby does not forward these headers. */
  private static void checkBodyHeaders(RoutingContext routing) {
    MultiMap headers = routing.request().headers();
    if (routing.request().version() == HttpVersion.HTTP_1_0) {
      // Such a client would take "100 Continue" for the response.
      headers.remove(HttpHeaders.EXPECT);
    }
    if (headers.getAll(HttpHeaders.TRANSFER_ENCODING).stream()
        .allMatch("chunked"::equalsIgnoreCase)) {
      routing.next();
    } else {
      // The body would be stored still encoded, with nothing to say so.
      routing.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
      JobPaths.refuse(
          routing,
          400,
          "Transfer-Encoding must be chunked; name a compression in Content-Encoding");
    }
  }

  /**
   * Jobs pass through the heap in chunks, under flow control. Only the body of an {@code Upgrade:
   * h2c} request has none, so it piles up until its route reads it.
   */
  private static long unboundedJobBytes(RoutingContext routing) {
    HttpServerRequest request = routing.request();
    return request.headers().contains(HttpHeaders.UPGRADE) && !routing.get(BODY_IS_READ, false)
        ? request.bytesRead()
        : 0;
  }

  /** Records that a route for jobs takes each chunk of the body as it arrives. */
  public static void setBodyIsRead(RoutingContext routing) {
    routing.put(BODY_IS_READ, true);
  }
}
