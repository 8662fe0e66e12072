package io.minikafka.frontend.jobs;

import io.minikafka.frontend.grpc.BrokerAccess;
import io.minikafka.frontend.grpc.http.JobPaths;
import io.minikafka.net.http.HttpSettings;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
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

  public JobAdmission(BrokerAccess broker, HttpSettings settings, JobObserver observer) {
    this.broker = broker;
    this.observer = observer;
    this.places = new Semaphore(settings.maxConnections() / 2);
  }

  public void install(Router router) {
    router.route().order(LIMIT_ORDER).handler(this::limit);
    router
        .route()
        .order(MEASURE_ORDER)
        .handler(
            routing -> {
              if (JobPaths.contains(routing.normalizedPath())) {
                measure(routing);
              }
              routing.next();
            });
  }

  private void limit(RoutingContext routing) {
    if (!JobPaths.contains(routing.normalizedPath())) {
      routing.next();
    } else if (broker.http().filter(use -> !use.hasRoomForStream()).isEmpty()
        && places.tryAcquire()) {
      routing.addEndHandler(_ -> places.release());
      routing.next();
    } else {
      measure(routing);
      JobPaths.refuse(
          routing,
          429,
          "Too many requests are in progress; retry, or raise minikafka.http.max-connections");
    }
  }

  private void measure(RoutingContext routing) {
    IntConsumer onResponse =
        observer.onRequest(
            JobRoute.of(routing.normalizedPath()).map(JobRoute::label).orElse("unknown"));
    routing.addHeadersEndHandler(_ -> onResponse.accept(routing.response().getStatusCode()));
  }
}
