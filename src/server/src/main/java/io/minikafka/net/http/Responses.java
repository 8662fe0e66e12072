package io.minikafka.net.http;

import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.impl.ConnectionBase;

/** Ends a response early. */
public final class Responses {
  private Responses() {}

  /**
   * Ends the response so that the client sees it as incomplete, even if the client is not reading.
   *
   * <p>Over HTTP/1, Vert.x's {@code reset} never calls the end handlers. The request would keep its
   * place and its memory, and every later shutdown would wait for it.
   */
  public static void abort(HttpServerRequest request, long http2Code) {
    if (request.version() == HttpVersion.HTTP_2) {
      request.response().reset(http2Code);
    } else if (!request.response().ended() && !request.response().closed()) {
      var _ =
          ((ConnectionBase) request.connection())
              .channel()
              .flush()
              .pipeline()
              .firstContext()
              .close();
    }
  }
}
