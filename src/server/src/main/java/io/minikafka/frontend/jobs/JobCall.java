package io.minikafka.frontend.jobs;

import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.broker.jobid.JobIds;
import io.minikafka.broker.jobs.JobRequest;
import io.minikafka.broker.jobs.Jobs;
import io.minikafka.broker.jobs.Work;
import io.minikafka.broker.queue.admin.QueueAdministration;
import io.minikafka.broker.records.RecordAccess;
import io.minikafka.broker.session.DataSessions;
import io.minikafka.caller.Caller;
import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.frontend.http.CallAdmission;
import io.minikafka.frontend.http.HttpCall;
import io.minikafka.frontend.http.JobPaths;
import io.minikafka.net.DataServer;
import io.minikafka.net.SpooledFrame;
import io.minikafka.net.memory.NetMemory;
import io.minikafka.result.Refusal;
import io.minikafka.security.acl.Access;
import io.minikafka.security.acl.Operation;
import io.minikafka.security.acl.ResourceType;
import io.minikafka.security.quota.Throttle;
import io.vertx.core.http.HttpVersion;
import io.vertx.ext.web.RoutingContext;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One request to a route for jobs. Its handler runs after authentication. */
final class JobCall extends HttpCall<JobError> {
  private static final String PROTOCOL = "http";

  /** Counts down, far below the numbers of gRPC calls. */
  private static final AtomicLong LAST_NUMBER = new AtomicLong(Long.MIN_VALUE / 2);

  private final JobRoute route;
  private final JobPlaces.Place place;

  // Set before the handler runs.
  private @Nullable Parameters parameters;
  private @Nullable DataServer server;
  private @Nullable Caller caller;

  private boolean continued;

  JobCall(BrokerAccess broker, RoutingContext routing, JobRoute route, JobPlaces places) {
    super(broker, routing, PROTOCOL, JobError.class);
    this.route = route;
    this.place = places.new Place(task -> later(() -> step(task)));
  }

  void start(Consumer<JobCall> handler) {
    onEnd(place::leave);
    place.startLogin();
    // The end handlers report a lost connection, which Vert.x would otherwise log.
    request().exceptionHandler(_ -> {}).pause();
    begin(() -> admit(handler));
  }

  private void admit(Consumer<JobCall> handler) {
    // A browser sends Origin with every POST, also when DNS rebinding makes it look same-origin.
    if (request().headers().contains("origin")) {
      throw new JobError(403, "Web pages cannot use this route: the request has an Origin header");
    }
    if (!request().method().equals(route.method())) {
      response().putHeader("Allow", route.method().name());
      throw new JobError(405, "This route takes only " + route.method());
    }
    ControlPlane controls = controls();
    server = broker.dataServer().orElseThrow();
    authenticate(
        controls.security(),
        LAST_NUMBER.decrementAndGet(),
        PROTOCOL,
        who -> dispatch(handler, who));
  }

  private void dispatch(Consumer<JobCall> handler, Caller who) {
    caller = who;
    parameters =
        new Parameters(Objects.requireNonNullElse(request().query(), ""), route.parameters());
    if (!route.readsBody()) {
      // The request timeout runs until the body has been read.
      resumeBody();
    }
    handler.accept(this);
  }

  JobRoute route() {
    return route;
  }

  JobPlaces.Place place() {
    return place;
  }

  /**
   * Takes a place, or refuses the call. Check its rights first, because it may end another request.
   * Unknown topics count as one, so that invented names get no more places.
   */
  void takePlace(JobPlaces.Priority priority, String topic) {
    place.take(
        priority, caller().principal(), data().topics().topic(topic).isPresent() ? topic : "");
  }

  /** Returns the part of the path that the route's template calls {@code {name}}. */
  String variable(String name) {
    return route.variable(routing.normalizedPath(), name);
  }

  Parameters parameters() {
    return Objects.requireNonNull(parameters);
  }

  /** Its connection number is unique to this request. */
  Caller caller() {
    return Objects.requireNonNull(caller);
  }

  DataPlane data() {
    return Objects.requireNonNull(server).data();
  }

  /** Starts the request, and abandons it if the call ends first. {@code done} always runs. */
  <H> void work(JobRequest<H> request, Consumer<Reply<Jobs<H>>> done) {
    DataSessions sessions = Objects.requireNonNull(server).sessions();
    var work = new Work<>(sessions, caller(), request, UUID.randomUUID(), this::later, done);
    onEnd(work::abandon);
    work.start();
  }

  /** Runs the task on the call's event loop. Any thread. */
  void later(Runnable task) {
    loop().runOnContext(_ -> task.run());
  }

  QueueAdministration administration() {
    return controls().queues();
  }

  RecordAccess records() {
    return controls().records();
  }

  JobIds jobIds() {
    return Objects.requireNonNull(server).jobIds();
  }

  NetMemory memory() {
    return Objects.requireNonNull(server).memory();
  }

  SpooledFrame newSpooledFrame(int maxBytes) {
    return Objects.requireNonNull(server).newSpooledFrame(this::later, maxBytes);
  }

  /** Checks the login and the ACLs as they are now, so call it again after a long wait. */
  void authorize(Operation operation, ResourceType type, String name) {
    checkLogin();
    JobError.throwIfPresent(access().check(operation, type, name));
  }

  Access access() {
    return data().security().access(caller());
  }

  /**
   * Refuses the request while its user is over a quota. A delayed request would hold a connection.
   *
   * @param name produce or fetch
   */
  void checkQuota(Throttle quota, String name) {
    int delayMs = quota.delayMs(caller().principal());
    if (delayMs > 0) {
      response().putHeader("Retry-After", Integer.toString(Math.ceilDiv(delayMs, 1000)));
      throw new JobError(429, "The %s quota is exceeded; retry in %d ms".formatted(name, delayMs));
    }
  }

  /** The body's length, or -1 if the client does not announce it. */
  long bodyLength() {
    String length = request().getHeader("content-length");
    if (length != null) {
      return Long.parseLong(length);
    }
    boolean streamed =
        request().version() == HttpVersion.HTTP_2
            || request().headers().contains("transfer-encoding");
    return streamed ? -1 : 0;
  }

  /** Lets the client send its body, which is discarded unless the request has a handler. */
  void resumeBody() {
    if (awaitsContinue()) {
      continued = true;
      response().writeContinue();
    }
    CallAdmission.setBodyIsRead(routing);
    if (!request().isEnded()) {
      request().resume();
    }
  }

  private boolean awaitsContinue() {
    return !continued && "100-continue".equalsIgnoreCase(request().getHeader("expect"));
  }

  @Override
  protected JobError error(Refusal why) {
    return JobError.of(why);
  }

  @Override
  protected void refuse(JobError error) {
    if (error.status() == 401) {
      response().putHeader("WWW-Authenticate", "Basic realm=\"minikafka\"");
    }
    // The rest of the body may never come, and the next request would be taken for it.
    if ((awaitsContinue() || error.status() == 408) && request().version() != HttpVersion.HTTP_2) {
      response().putHeader("Connection", "close");
    }
    JobPaths.refuse(
        routing, error.status(), String.valueOf(error.getMessage()), error.moreFields());
  }
}
