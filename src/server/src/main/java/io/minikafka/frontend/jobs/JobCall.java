package io.minikafka.frontend.jobs;

import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.caller.Caller;
import io.minikafka.caller.UserGroups;
import io.minikafka.frontend.grpc.BrokerAccess;
import io.minikafka.frontend.grpc.ClientOrigin;
import io.minikafka.frontend.grpc.http.CallAdmission;
import io.minikafka.frontend.grpc.http.CallAuthentication;
import io.minikafka.frontend.grpc.http.JobPaths;
import io.minikafka.net.DataServer;
import io.minikafka.net.http.OpenCalls;
import io.minikafka.net.memory.NetMemory;
import io.minikafka.result.Futures;
import io.minikafka.security.Login;
import io.minikafka.security.Operation;
import io.minikafka.security.ResourceType;
import io.minikafka.security.Throttle;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.ext.web.RoutingContext;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One request, on its event loop. Its handler runs after authentication, as a series of {@linkplain
 * #step steps}. A step that throws a {@link JobError} refuses the request.
 */
final class JobCall {
  private static final System.Logger LOG = System.getLogger(JobCall.class.getName());
  private static final String PROTOCOL = "http";
  private static final long HTTP2_INTERNAL_ERROR = 2;

  /** Counts down, far below the numbers of gRPC calls. */
  private static final AtomicLong LAST_NUMBER = new AtomicLong(Long.MIN_VALUE / 2);

  private final BrokerAccess broker;
  private final RoutingContext routing;
  private final JobRoute route;
  private final Context loop = Vertx.currentContext();

  // Set before the handler runs.
  private @Nullable Parameters parameters;
  private @Nullable DataServer server;
  private @Nullable Caller caller;

  /** Null if security is disabled. */
  private @Nullable Login login;

  private boolean continued;
  private boolean over;

  JobCall(BrokerAccess broker, RoutingContext routing, JobRoute route) {
    this.broker = broker;
    this.routing = routing;
    this.route = route;
  }

  void start(Consumer<JobCall> handler) {
    onEnd(() -> over = true);
    // The end handlers report a lost connection, which Vert.x would otherwise log.
    request().exceptionHandler(_ -> {}).pause();
    response()
        .putHeader("X-Content-Type-Options", "nosniff")
        .putHeader("Cache-Control", "no-store");
    step(() -> authenticate(handler));
  }

  private void authenticate(Consumer<JobCall> handler) {
    // A browser sends Origin with every POST, also when DNS rebinding makes it look same-origin.
    if (request().headers().contains("origin")) {
      throw new JobError(403, "Web pages cannot use this route: the request has an Origin header");
    }
    if (!request().method().equals(HttpMethod.POST)) {
      response().putHeader("Allow", "POST");
      throw new JobError(405, "This route takes only POST");
    }
    ControlPlane controls = controls();
    server = broker.dataServer().orElseThrow();
    ClientOrigin client = ClientOrigin.of(request(), broker).orElseThrow();
    if (!broker.requiresAuthentication()) {
      dispatch(handler, Caller.ANONYMOUS, UserGroups.LOCAL, client);
      return;
    }
    await(
        CallAuthentication.check(request(), client, PROTOCOL, controls.security().authenticator()),
        result -> {
          login = JobError.orThrow(result);
          checkLogin();
          OpenCalls.of(request()).ifPresent(OpenCalls::authenticated);
          dispatch(handler, login.principal(), login.groups(), client);
        });
  }

  private void dispatch(
      Consumer<JobCall> handler, String principal, UserGroups groups, ClientOrigin client) {
    caller = new Caller(LAST_NUMBER.decrementAndGet(), principal, PROTOCOL, client.host(), groups);
    parameters =
        new Parameters(Objects.requireNonNullElse(request().query(), ""), route.parameters());
    if (route != JobRoute.SEND) {
      // The request timeout runs until the body has been read.
      resumeBody();
    }
    handler.accept(this);
  }

  /** Refuses the request unless the broker is serving. */
  ControlPlane controls() {
    broker
        .whyFenced()
        .ifPresent(
            why -> {
              throw JobError.unavailable(why);
            });
    return switch (broker.state()) {
      case BrokerAccess.State.Serving(ControlPlane controls) -> controls;
      case BrokerAccess.State.Unavailable state -> throw JobError.unavailable(state.message());
    };
  }

  JobRoute route() {
    return route;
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

  NetMemory memory() {
    return Objects.requireNonNull(server).memory();
  }

  HttpServerRequest request() {
    return routing.request();
  }

  HttpServerResponse response() {
    return routing.response();
  }

  /** The request's event loop. */
  Context loop() {
    return loop;
  }

  /** Checks the login and the ACLs as they are now, so call it again after a long wait. */
  void authorize(Operation operation, ResourceType type, String name) {
    checkLogin();
    var denial = data().security().access(caller()).check(operation, type, name);
    if (denial.isPresent()) {
      throw JobError.of(denial.get());
    }
  }

  private void checkLogin() {
    if (login != null && (login.isRevoked() || login.isExpired())) {
      throw new JobError(401, login.whyEnded());
    }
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

  /** Lets the client send its body, which is discarded unless the request has a handler. */
  void resumeBody() {
    if (awaitsContinue()) {
      continued = true;
      response().writeContinue();
    }
    CallAdmission.onBodyResumed(routing);
    if (!request().isEnded()) {
      request().resume();
    }
  }

  private boolean awaitsContinue() {
    return !continued && "100-continue".equalsIgnoreCase(request().getHeader("expect"));
  }

  /** Runs the action once, when the response has ended or the client has disconnected. */
  void onEnd(Runnable action) {
    routing.addEndHandler(_ -> action.run());
  }

  /** Whether the response has ended or the client has disconnected. */
  boolean isOver() {
    return over || response().ended();
  }

  /**
   * Continues with a step when the future completes, after {@link #checkLease}. The step does not
   * run if the call is over by then, so it must not be what frees a resource.
   */
  <T> void await(CompletableFuture<T> future, Consumer<T> next) {
    Runnable resume =
        () -> {
          checkLease();
          next.accept(future.join());
        };
    var _ = future.whenComplete((_, _) -> loop.runOnContext(_ -> step(resume)));
  }

  /** Call it before any response that depends on the broker's state, which may be stale. */
  void checkLease() {
    if (!broker.holdsLease() || broker.whyFenced().isPresent()) {
      throw JobError.unavailable(
          "This broker stopped or lost its lease during the request, which may have taken effect");
    }
  }

  /** Runs the step now, unless the call is over. An exception refuses the request. */
  void step(Runnable step) {
    if (isOver()) {
      return;
    }
    try {
      step.run();
    } catch (RuntimeException e) {
      if (Futures.cause(e) instanceof JobError error) {
        refuse(error);
      } else {
        LOG.log(System.Logger.Level.ERROR, "An HTTP request for jobs failed", e);
        refuse(JobError.unavailable("Internal error; see the broker's log"));
      }
    }
  }

  private void refuse(JobError error) {
    if (response().headWritten()) {
      // A truncated value must not look complete.
      response().reset(HTTP2_INTERNAL_ERROR);
      return;
    }
    if (error.status() == 401) {
      response().putHeader("WWW-Authenticate", "Basic realm=\"minikafka\"");
    }
    // The rest of the body may never come, and the next request would be taken for it.
    if ((awaitsContinue() || error.status() == 408) && request().version() != HttpVersion.HTTP_2) {
      response().putHeader("Connection", "close");
    }
    JobPaths.refuse(routing, error.status(), String.valueOf(error.getMessage()));
  }
}
