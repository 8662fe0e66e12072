package io.minikafka.frontend.grpc.http;

import io.minikafka.admin.v1.SchemaServiceGrpc;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;

/**
 * Lets a connection that encodes records have several requests in flight. HTTP/2's default window
 * admits only 64 KiB per round trip. The window of each stream keeps that size, which limits what a
 * waiting job body holds. The bytes of gRPC requests count in {@code CallMemory} as they arrive.
 */
final class EncodeWindow {
  /** Twice what {@code produce} has in flight, because a window is renewed when half is read. */
  private static final int WINDOW_BYTES = 1 << 20;

  private static final String PATH = "/" + SchemaServiceGrpc.getEncodeMethod().getFullMethodName();

  private EncodeWindow() {}

  /** Call it on the event loop, for a request that has passed authentication. */
  static void widenFor(HttpServerRequest request) {
    HttpConnection connection = request.connection();
    if (request.version() == HttpVersion.HTTP_2
        && PATH.equals(request.path())
        && connection.getWindowSize() < WINDOW_BYTES) {
      connection.setWindowSize(WINDOW_BYTES);
    }
  }
}
