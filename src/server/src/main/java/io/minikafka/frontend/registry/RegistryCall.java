package io.minikafka.frontend.registry;

import io.minikafka.broker.ControlPlane;
import io.minikafka.caller.Caller;
import io.minikafka.frontend.grpc.BrokerAccess;
import io.minikafka.frontend.grpc.ClientOrigin;
import io.minikafka.frontend.grpc.http.CallAuthentication;
import io.minikafka.net.http.OpenCalls;
import io.minikafka.registry.BuiltInRegistry;
import io.minikafka.registry.RegistryError;
import io.minikafka.registry.RegistryException;
import io.minikafka.registry.SubjectAccess;
import io.minikafka.registry.rest.RestApi;
import io.minikafka.registry.rest.RestPaths;
import io.minikafka.registry.rest.RestResponse;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Futures;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.Login;
import io.minikafka.security.Security;
import io.minikafka.security.SubjectAcls;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One request, on its event loop. Its body is read only after authentication. */
final class RegistryCall {
  private static final System.Logger LOG = System.getLogger(RegistryCall.class.getName());
  private static final List<String> JSON_TYPES =
      List.of(RestPaths.CONTENT_TYPE, "application/vnd.schemaregistry+json", "application/json");
  private static final long HTTP2_INTERNAL_ERROR = 2;

  private final RegistryRoutes shared;
  private final BrokerAccess broker;
  private final RoutingContext routing;
  private final HttpServerRequest request;
  private final HttpServerResponse response;
  private final Context loop = Vertx.currentContext();

  /** Apart from the body, because the connection keeps it after this call. */
  private final AtomicInteger bodyBytes = new AtomicInteger();

  private Buffer body = Buffer.buffer(0);
  private @Nullable CompletableFuture<?> awaited;
  private boolean over;

  RegistryCall(RegistryRoutes shared, RoutingContext routing) {
    this.shared = shared;
    this.broker = shared.broker;
    this.routing = routing;
    this.request = routing.request();
    this.response = routing.response();
  }

  void start() {
    routing.addEndHandler(_ -> onEnded());
    request.exceptionHandler(_ -> onEnded());
    response
        .putHeader("content-type", responseType())
        .putHeader("x-content-type-options", "nosniff")
        .putHeader("cache-control", "no-store");
    step(this::authenticate);
  }

  private void onEnded() {
    over = true;
    dropBody();
    if (awaited != null) {
      awaited.cancel(false);
    }
  }

  private String responseType() {
    String accepted = header("accept");
    return JSON_TYPES.stream()
        .filter(accepted::contains)
        .findFirst()
        .orElse(RestPaths.CONTENT_TYPE);
  }

  private String header(String name) {
    return Objects.requireNonNullElse(request.getHeader(name), "").toLowerCase(Locale.ROOT);
  }

  private void authenticate() {
    // A browser sends Origin with every change, also when DNS rebinding makes it look same-origin.
    if (!request.method().equals(HttpMethod.GET) && request.headers().contains("origin")) {
      throw RegistryError.FORBIDDEN.exception(
          "The registry refuses changes from web pages: the request has an Origin header");
    }
    ControlPlane controls = controls();
    BuiltInRegistry registry =
        controls.registry().orElseThrow(() -> RegistryError.OFF.exception(BuiltInRegistry.OFF));
    RestApi api = shared.api(registry);

    Security security = controls.security();
    ClientOrigin client = ClientOrigin.of(request, broker).orElseThrow();
    if (!broker.requiresAuthentication()) {
      readBody(
          api,
          SubjectAcls.of(security, registry, new Caller(-1, Caller.ANONYMOUS, "", client.host())));
      return;
    }
    await(
        CallAuthentication.check(request, client, "registry", security.authenticator()),
        result -> {
          Login login = login(result);
          var caller = new Caller(-1, login.principal(), "", client.host(), login.groups());
          OpenCalls.of(request).ifPresent(OpenCalls::authenticated);
          readBody(api, SubjectAcls.of(security, registry, caller));
        });
  }

  private ControlPlane controls() {
    Optional<String> fenced = broker.whyFenced();
    if (fenced.isPresent()) {
      throw RegistryError.UNAVAILABLE.exception(fenced.get());
    }
    return switch (broker.state()) {
      case BrokerAccess.State.Serving(ControlPlane controls) -> controls;
      case BrokerAccess.State.Unavailable state ->
          throw RegistryError.UNAVAILABLE.exception(state.message());
    };
  }

  private static Login login(Result<Login> result) {
    return switch (result) {
      case Result.Done<Login>(Login login) when login.isRevoked() || login.isExpired() ->
          throw RegistryError.UNAUTHENTICATED.exception(login.whyEnded());
      case Result.Done<Login>(Login login) -> login;
      case Result.Refused<Login>(Refusal why) ->
          throw (why.error() == BrokerError.THROTTLED
                  ? RegistryError.BUSY
                  : RegistryError.UNAUTHENTICATED)
              .exception(why.message());
    };
  }

  private void readBody(RestApi api, SubjectAccess who) {
    if (request.isEnded()) {
      dispatch(api, who);
      return;
    }
    OpenCalls.of(request).ifPresent(calls -> calls.countHttp1Body(bodyBytes::get));
    request.handler(chunk -> step(() -> append(chunk, api.maxBodyBytes())));
    request.endHandler(_ -> step(() -> dispatch(api, who)));
    if (header("expect").equals("100-continue")) {
      response.writeContinue();
    }
    request.resume();
  }

  private void append(Buffer chunk, int maxBytes) {
    if (body.length() + chunk.length() > maxBytes) {
      throw RegistryError.REQUEST_TOO_LARGE.exception(
          "The request has over %d bytes; the limit grows with the heap (-Xmx)"
              .formatted(maxBytes));
    }
    bodyBytes.set(body.appendBuffer(chunk).length());
  }

  private void dropBody() {
    body = Buffer.buffer(0);
    bodyBytes.set(0);
  }

  private void dispatch(RestApi api, SubjectAccess who) {
    String type = header("content-type").split(";", 2)[0].strip();
    if (body.length() > 0
        && !type.isEmpty()
        && !JSON_TYPES.contains(type)
        && !type.equals("application/octet-stream")) {
      throw RegistryError.UNSUPPORTED_MEDIA_TYPE.exception(
          "Content-Type must be application/json or " + RestPaths.CONTENT_TYPE);
    }
    byte[] bytes = body.getBytes();
    dropBody();
    String uri = request.path() + "?" + Objects.requireNonNullElse(request.query(), "");
    await(api.handle(request.method().name(), uri, bytes, who), part -> send(api, part));
  }

  private void send(RestApi api, RestResponse part) {
    if (request.method().equals(HttpMethod.HEAD)) {
      response.end();
      return;
    }
    if (part.rest().isEmpty()) {
      response.end(buffer(part));
      return;
    }
    if (!response.headWritten()) {
      if (!shared.longListings.tryAcquire()) {
        throw RegistryError.BUSY.exception("Too many long listings are being sent; retry");
      }
      routing.addEndHandler(_ -> shared.longListings.release());
      response.setChunked(true);
    }
    response
        .write(buffer(part))
        .onSuccess(_ -> step(() -> await(api.next(part), next -> send(api, next))));
  }

  private <T> void await(CompletableFuture<T> future, Consumer<T> next) {
    awaited = future;
    var _ =
        future.whenComplete(
            (_, _) ->
                loop.runOnContext(
                    _ ->
                        step(
                            () -> {
                              awaited = null;
                              // Even "not found" would be stale without the lease.
                              if (!broker.holdsLease() || broker.whyFenced().isPresent()) {
                                throw RegistryError.UNAVAILABLE.exception(
                                    "This broker stopped or lost its lease during the call; a change may have been applied");
                              }
                              next.accept(future.join());
                            })));
  }

  private void step(Runnable step) {
    if (over || response.ended()) {
      return;
    }
    try {
      step.run();
    } catch (RuntimeException e) {
      if (Futures.cause(e) instanceof RegistryException refused) {
        refuse(refused);
      } else {
        LOG.log(System.Logger.Level.ERROR, "A schema registry request failed", e);
        refuse(RegistryError.INTERNAL.exception("Internal error; see the broker's log"));
      }
    }
  }

  private void refuse(RegistryException failure) {
    if (response.headWritten()) {
      // A truncated listing must not look complete.
      response.reset(HTTP2_INTERNAL_ERROR);
      return;
    }
    switch (failure.error()) {
      case UNAUTHENTICATED -> response.putHeader("www-authenticate", "Basic realm=\"minikafka\"");
      case BUSY, UNAVAILABLE -> response.putHeader("retry-after", "1");
      default -> {}
    }
    response.setStatusCode(failure.error().httpStatus()).end(buffer(RestResponse.error(failure)));
    if (!request.isEnded()) {
      // Discards the body, so that the connection can serve its next request.
      request.resume();
    }
  }

  private static Buffer buffer(RestResponse part) {
    return Buffer.buffer(part.bytes().toArray());
  }
}
