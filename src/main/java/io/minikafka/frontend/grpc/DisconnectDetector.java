package io.minikafka.frontend.grpc;

import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerResponse;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.util.concurrent.CompletableFuture;

/**
 * Notices when a call's connection breaks or its stream is reset for whatever reason. Of these the
 * unified server tells its services nothing: to them only a stream that was reset as cancelled is
 * over, and an answer in parts would go on for nobody.
 *
 * <p>Made by the container; runs on event loops.
 */
@ApplicationScoped
public class DisconnectDetector {
  /** Before the calls are handed to their services. */
  private static final int PRIORITY = 110;

  void install(@Observes Filters filters) {
    filters.register(
        context -> {
          CompletableFuture<Void> over = new CompletableFuture<>();
          context.addEndHandler(ended -> over.complete(null));
          // Each request has its own Vert.x context, which follows it to a worker thread.
          Vertx.currentContext().putLocal(Exchange.class, new Exchange(context.response(), over));
          context.next();
        },
        PRIORITY);
  }

  /**
   * @param over completes when the response has ended or the client is gone
   */
  record Exchange(HttpServerResponse response, CompletableFuture<Void> over) {}

  /** The HTTP exchange of the call that is starting on this thread. */
  static Exchange current() {
    return Vertx.currentContext().getLocal(Exchange.class);
  }
}
