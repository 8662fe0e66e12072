package io.minikafka.frontend.grpc.http;

import io.minikafka.frontend.http.JobPaths;
import io.minikafka.frontend.http.RequestHeaders;
import io.minikafka.net.http.Responses;
import io.quarkus.runtime.ShutdownDelayInitiatedEvent;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.ext.web.RoutingContext;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Ends the requests that would delay shutdown: those whose clients do not read their responses,
 * endless ones such as a health watch, and those that wait for a timer or a thread of the stopped
 * broker. With a request open, the HTTP port closes much later.
 *
 * <p>Runs on event loops, and once on the shutdown thread.
 */
@ApplicationScoped
public class CallShutdown {
  /** Runs before calls are dispatched to their services. */
  private static final int PRIORITY = 105;

  /** Runs after the broker has stopped; calls are served until then. */
  private static final int AFTER_THE_BROKER = 10_000;

  /** Time for the end of a response to cross a slow network. */
  private static final long TAKE_MS = 1_000;

  /** The HTTP/2 code for a reset without an error. Clients report it as UNAVAILABLE. */
  private static final long NO_ERROR = 0;

  /** A browser would keep a partial download after {@link #NO_ERROR}. */
  private static final long INTERNAL_ERROR = 2;

  private final Vertx vertx;
  private final Set<Open> open = ConcurrentHashMap.newKeySet();

  /** A call in flight. Compared by identity. */
  private static final class Open {
    private final RoutingContext exchange;
    private final Context loop;

    Open(RoutingContext exchange, Context loop) {
      this.exchange = exchange;
      this.loop = loop;
    }

    void reset() {
      loop.runOnContext(ignored -> {
        if (exchange.response().ended() || exchange.response().closed()) {
          return;
        }
        if (JobPaths.contains(exchange.normalizedPath()) && !exchange.response().headWritten()) {
          JobPaths.refuse(
              exchange, 503, "The broker stopped during the request, which may have taken effect");
        } else {
          Responses.abort(
              exchange.request(),
              RequestHeaders.isGrpc(exchange.request()) ? NO_ERROR : INTERNAL_ERROR);
        }
      });
    }
  }

  CallShutdown(Vertx vertx) {
    this.vertx = vertx;
  }

  void install(@Observes Filters filters) {
    filters.register(this::watch, PRIORITY);
  }

  private void watch(RoutingContext exchange) {
    Open call = new Open(exchange, Vertx.currentContext());
    open.add(call);
    exchange.addEndHandler(ended -> open.remove(call));
    exchange.next();
  }

  void end(@Observes @Priority(AFTER_THE_BROKER) ShutdownDelayInitiatedEvent stopping) {
    vertx.setTimer(TAKE_MS, due -> open.forEach(Open::reset));
  }
}
