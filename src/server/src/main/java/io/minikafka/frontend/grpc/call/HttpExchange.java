package io.minikafka.frontend.grpc.call;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The HTTP request and response that carry a call.
 *
 * @param written completes when the messages so far have been sent; call it on the event loop
 * @param over completes when the response has ended or the client is gone
 */
public record HttpExchange(Supplier<Future<Void>> written, CompletableFuture<Void> over) {
  /** The exchange of the call that is starting on this thread. */
  public static HttpExchange current() {
    return Vertx.currentContext().getLocal(HttpExchange.class);
  }
}
