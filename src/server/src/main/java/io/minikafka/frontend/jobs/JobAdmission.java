package io.minikafka.frontend.jobs;

import io.minikafka.broker.HttpUse;
import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.frontend.http.JobPaths;
import io.minikafka.net.http.HttpSettings;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.IntConsumer;

/**
 * Limits and measures the requests for jobs. The port does not close a connection during a request,
 * so these requests get only half of the connections, and none of those that streams must leave to
 * probes. A further request is refused, after which its connection can be replaced.
 */
public final class JobAdmission {
  /** After the host check, and before a standby forwards the request. */
  private static final int LIMIT_ORDER = -96;

  /** After a standby has forwarded the request, so that only the leader counts it. */
  private static final int MEASURE_ORDER = -94;

  private final BrokerAccess broker;
  private final JobObserver observer;
  private final Semaphore places;
  private final int reservedPlaces;

  public JobAdmission(BrokerAccess broker, HttpSettings settings, JobObserver observer) {
    this.broker = broker;
    this.observer = observer;
    this.places = new Semaphore(settings.maxConnections() / 2);
    this.reservedPlaces = places.availablePermits() / 32;
  }

  public void install(Router router) {
    JobRoutes.onJobPaths(router, LIMIT_ORDER, this::limit);
    JobRoutes.onJobPaths(
        router,
        MEASURE_ORDER,
        (routing, route) -> {
          measure(routing, route);
          routing.next();
        });
  }

  private void limit(RoutingContext routing, Optional<JobRoute> route) {
    if (broker.http().map(HttpUse::hasRoomForStream).orElse(true)
        && places.availablePermits() > placesToLeave(route.orElse(JobRoute.SEND))
        && places.tryAcquire()) {
      routing.addEndHandler(_ -> places.release());
      routing.next();
    } else {
      measure(routing, route);
      JobPaths.refuse(
          routing,
          429,
          "Too many requests are in progress; retry, or raise minikafka.http.max-connections");
    }
  }

  /**
   * Receipts come first, because a finished job runs again if its receipt is late. Workers come
   * before senders, so that a flood of jobs cannot stop the queue from draining.
   */
  private int placesToLeave(JobRoute route) {
    return switch (route) {
      case SEND -> 2 * reservedPlaces;
      case NEXT -> reservedPlaces;
      case ACCEPT, RELEASE, REJECT, RENEW, RETURN -> 0;
    };
  }

  private void measure(RoutingContext routing, Optional<JobRoute> route) {
    IntConsumer onResponse = observer.onRequest(route.map(JobRoute::label).orElse("unknown"));
    routing.addHeadersEndHandler(_ -> onResponse.accept(routing.response().getStatusCode()));
  }
}
