package io.minikafka.frontend.grpc.http;

import io.minikafka.frontend.grpc.call.HttpExchange;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.core.Vertx;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.util.concurrent.CompletableFuture;

/**
 * Detects that a call's connection has closed or its stream was reset, for any reason. The Quarkus
 * unified server tells services only about resets with the code CANCEL, so a streaming response
 * would otherwise continue without a client. Runs on event loops.
 */
@ApplicationScoped
public class DisconnectDetector {
  /** Runs before calls are dispatched to their services. */
  private static final int PRIORITY = 110;

  void install(@Observes Filters filters) {
    filters.register(
        context -> {
          CompletableFuture<Void> over = new CompletableFuture<>();
          context.addEndHandler(ended -> over.complete(null));
          // Each request has its own Vert.x context, which follows it to a worker thread.
          // gRPC does not report when a message is written; an empty write after it does.
          var exchange = new HttpExchange(() -> context.response().write(""), over);
          Vertx.currentContext().putLocal(HttpExchange.class, exchange);
          context.next();
        },
        PRIORITY);
  }
}
