package io.minikafka.frontend.jobs;

import io.minikafka.broker.HttpUse;
import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.frontend.http.JobPaths;
import io.minikafka.net.http.HttpSettings;
import io.minikafka.net.http.Responses;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntConsumer;

/**
 * Measures the requests for jobs, and keeps them from the connections that probes need. A standby
 * also limits their number. Its limit is above those of {@link JobPlaces}, so that the leader
 * decides which request yields. A standby with a lower limit than its leader decides in the same
 * way, but ends only requests whose bodies are incomplete or whose clients read slowly.
 */
public final class JobAdmission {
  /** After the host check, and before a standby forwards the request. */
  private static final int LIMIT_ORDER = -96;

  /** After a standby has forwarded the request, so that only the leader counts it. */
  private static final int MEASURE_ORDER = -94;

  private static final long HTTP2_CANCEL = 8;

  private final BrokerAccess broker;
  private final JobObserver observer;
  private final JobPlaces places;

  public JobAdmission(BrokerAccess broker, HttpSettings settings, JobObserver observer) {
    this.broker = broker;
    this.observer = observer;
    this.places = new JobPlaces(settings.maxConnections() * 3 / 4, 0);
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
    } else if (hasRoom && takePlace(routing, route)) {
      routing.next();
    } else {
      refuse(routing, route, JobPlaces.FULL);
    }
  }

  /** Only the leader can check a login, so the credentials stand for the user. */
  private boolean takePlace(RoutingContext routing, Optional<JobRoute> route) {
    HttpServerRequest request = routing.request();
    Context loop = Vertx.currentContext();
    var place = places.new Place(step -> loop.runOnContext(_ -> run(step, routing, route)));
    boolean sends = route.filter(one -> one == JobRoute.SEND || one == JobRoute.BATCH).isPresent();
    try {
      place.take(
          sends ? JobPlaces.Priority.SENDER : JobPlaces.Priority.RECEIPT,
          Objects.requireNonNullElse(request.getHeader("authorization"), ""),
          route.map(one -> one.rawTopic(routing.normalizedPath())).orElse(""));
    } catch (JobError _) {
      return false;
    }
    routing.addEndHandler(_ -> place.leave());
    routing.addHeadersEndHandler(_ -> place.startResponse(loop.owner()));
    if (route.filter(JobRoute::readsBody).isPresent() && !request.isEnded()) {
      place.awaitBody();
      request.end().onComplete(_ -> place.stopWaiting());
    }
    return true;
  }

  private void run(Runnable step, RoutingContext routing, Optional<JobRoute> route) {
    try {
      step.run();
    } catch (JobError e) {
      if (routing.response().ended() || routing.response().closed()) {
        return;
      }
      if (routing.response().headWritten()) {
        Responses.abort(routing.request(), HTTP2_CANCEL);
      } else {
        refuse(routing, route, String.valueOf(e.getMessage()));
      }
    }
  }

  private void refuse(RoutingContext routing, Optional<JobRoute> route, String message) {
    measure(routing, route);
    JobPaths.refuse(routing, 429, message);
  }

  private void measure(RoutingContext routing, Optional<JobRoute> route) {
    IntConsumer onResponse = observer.onRequest(route.map(JobRoute::label).orElse("unknown"));
    routing.addHeadersEndHandler(_ -> onResponse.accept(routing.response().getStatusCode()));
  }
}
