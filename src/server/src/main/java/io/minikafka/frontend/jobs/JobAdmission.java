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
 * Measures the requests for jobs, and keeps them from the connections that probes need. A standby
 * also limits their number. Its limit is above those of {@link JobPlaces}, so that the leader
 * decides which request yields.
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
    this.places = new Semaphore(settings.maxConnections() * 3 / 4);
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
    boolean hasRoom = broker.http().map(HttpUse::hasRoomForStream).orElse(true);
    if (hasRoom && broker.state() instanceof BrokerAccess.State.Serving) {
      routing.next();
    } else if (hasRoom && places.tryAcquire()) {
      routing.addEndHandler(_ -> places.release());
      routing.next();
    } else {
      measure(routing, route);
      JobPaths.refuse(routing, 429, JobPlaces.FULL);
    }
  }

  private void measure(RoutingContext routing, Optional<JobRoute> route) {
    IntConsumer onResponse = observer.onRequest(route.map(JobRoute::label).orElse("unknown"));
    routing.addHeadersEndHandler(_ -> onResponse.accept(routing.response().getStatusCode()));
  }
}
