package io.minikafka.frontend.jobs;

import static java.util.stream.Collectors.joining;

import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.frontend.http.JobPaths;
import io.minikafka.group.share.Acknowledgement.Action;
import io.minikafka.net.http.CallMemory;
import io.minikafka.net.http.HttpSettings;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Adds the routes for jobs to the HTTP port, and passes each request to its handler. */
public final class JobRoutes {
  /** After the filters, and before Quarkus's own limit on bodies, whose error has no message. */
  private static final int ROUTE_ORDER = -10;

  private final BrokerAccess broker;
  private final SendHandler send;
  private final JobPlaces places;
  private final WorkHandler work;

  public JobRoutes(
      BrokerAccess broker, HttpSettings settings, CallMemory memory, InstantSource clock) {
    this.broker = broker;
    // The client should get an error before the port closes its connection.
    long bodyTimeoutMs = Math.max(1, settings.requestTimeoutMs() * 4 / 5);
    this.send = new SendHandler(bodyTimeoutMs, clock);
    this.places = new JobPlaces(settings, memory);
    this.work = new WorkHandler(places.maxWaiting, bodyTimeoutMs, memory);
  }

  public void install(Router router) {
    onJobPaths(router, ROUTE_ORDER, this::serve);
    router.route().order(ROUTE_ORDER).failureHandler(JobRoutes::explainFailure);
  }

  /** The router itself refuses a request without a valid host. */
  private static void explainFailure(RoutingContext routing) {
    String path = routing.request().path();
    if (routing.statusCode() == 400 && path != null && JobPaths.contains(path)) {
      JobPaths.refuse(routing, 400, "The Host header is missing or malformed");
    } else {
      routing.next();
    }
  }

  /** The handler gets no route if the path has one of the prefixes but is otherwise unknown. */
  static void onJobPaths(
      Router router, int order, BiConsumer<RoutingContext, Optional<JobRoute>> handler) {
    router
        .route()
        .order(order)
        .handler(routing -> {
          String path = routing.normalizedPath();
          if (JobPaths.contains(path)) {
            handler.accept(routing, JobRoute.of(path));
          } else {
            routing.next();
          }
        });
  }

  private void serve(RoutingContext routing, Optional<JobRoute> route) {
    if (route.isPresent()) {
      JobPaths.mark(routing.response());
      new JobCall(broker, routing, route.get(), places).start(this::handle);
    } else {
      String known =
          Arrays.stream(JobRoute.values()).map(JobRoute::template).collect(joining(", "));
      JobPaths.refuse(routing, 404, "Unknown path; the routes are " + known);
    }
  }

  private void handle(JobCall call) {
    switch (call.route()) {
      case SEND -> send.sendOne(call);
      case BATCH -> send.sendBatch(call);
      case NEXT -> work.next(call);
      case WORK -> work.work(call);
      case ACCEPT -> ReceiptHandler.handle(call, Action.FINISH);
      case RELEASE -> ReceiptHandler.handle(call, Action.RELEASE);
      case REJECT -> ReceiptHandler.handle(call, Action.REJECT);
      case RENEW -> ReceiptHandler.handle(call, Action.RENEW);
      case RETURN -> ReceiptHandler.handle(call, Action.RETURN);
      case COUNTS -> QueueHandler.describe(call);
      case JOBS -> QueueHandler.listJobs(call);
    }
  }
}
