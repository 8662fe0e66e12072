package io.minikafka.frontend.registry;

import io.minikafka.broker.ControlPlane;
import io.minikafka.frontend.http.HttpCall;
import io.minikafka.net.http.OpenCalls;
import io.minikafka.registry.BuiltInRegistry;
import io.minikafka.registry.RegistryError;
import io.minikafka.registry.RegistryException;
import io.minikafka.registry.SubjectAccess;
import io.minikafka.registry.rest.RestApi;
import io.minikafka.registry.rest.RestPaths;
import io.minikafka.registry.rest.RestResponse;
import io.minikafka.result.Refusal;
import io.minikafka.security.Security;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One request, on its event loop. Its body is read only after authentication. */
final class RegistryCall extends HttpCall<RegistryException> {
  private static final List<String> JSON_TYPES =
      List.of(RestPaths.CONTENT_TYPE, "application/vnd.schemaregistry+json", "application/json");

  private final RegistryRoutes shared;

  /** Apart from the body, because the connection keeps it after this call. */
  private final AtomicInteger bodyBytes = new AtomicInteger();

  private Buffer body = Buffer.buffer(0);
  private @Nullable CompletableFuture<?> awaited;

  RegistryCall(RegistryRoutes shared, RoutingContext routing) {
    super(shared.broker, routing, "registry", RegistryException.class);
    this.shared = shared;
  }

  void start() {
    request().exceptionHandler(_ -> onEnded());
    response().putHeader("content-type", responseType());
    begin(this::admit);
  }

  @Override
  protected void onEnded() {
    super.onEnded();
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
    return Objects.requireNonNullElse(request().getHeader(name), "").toLowerCase(Locale.ROOT);
  }

  private void admit() {
    // A browser sends Origin with every change, also when DNS rebinding makes it look same-origin.
    if (!request().method().equals(HttpMethod.GET) && request().headers().contains("origin")) {
      throw RegistryError.FORBIDDEN.exception(
          "The registry refuses changes from web pages: the request has an Origin header");
    }
    ControlPlane controls = controls();
    BuiltInRegistry registry =
        controls.registry().orElseThrow(() -> RegistryError.OFF.exception(BuiltInRegistry.OFF));
    RestApi api = shared.api(registry);

    Security security = controls.security();
    authenticate(security, -1, "", caller -> readBody(api, security.subjectAcls(registry, caller)));
  }

  private void readBody(RestApi api, SubjectAccess who) {
    if (request().isEnded()) {
      dispatch(api, who);
      return;
    }
    OpenCalls.of(request()).ifPresent(calls -> calls.countHttp1Body(bodyBytes::get));
    request().handler(chunk -> step(() -> append(chunk, api.maxBodyBytes())));
    request().endHandler(_ -> step(() -> dispatch(api, who)));
    if (header("expect").equals("100-continue")) {
      response().writeContinue();
    }
    request().resume();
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
    String uri = request().path() + "?" + Objects.requireNonNullElse(request().query(), "");
    await(api.handle(request().method().name(), uri, bytes, who), part -> send(api, who, part));
  }

  private void send(RestApi api, SubjectAccess who, RestResponse part) {
    if (request().method().equals(HttpMethod.HEAD)) {
      response().end();
      return;
    }
    if (part.rest().isEmpty()) {
      response().end(buffer(part));
      return;
    }
    if (!response().headWritten()) {
      if (!shared.longListings.tryAcquire(who.name())) {
        throw RegistryError.BUSY.exception("Too many long listings are being sent; retry");
      }
      onEnd(() -> shared.longListings.release(who.name()));
      response().setChunked(true);
    }
    response()
        .write(buffer(part))
        .onSuccess(_ -> step(() -> await(api.next(part), next -> send(api, who, next))));
  }

  /** Also cancels the future if the call ends first. */
  @Override
  public <T> void await(CompletableFuture<T> future, Consumer<T> next) {
    awaited = future;
    super.await(
        future,
        value -> {
          awaited = null;
          next.accept(value);
        });
  }

  @Override
  protected RegistryException error(Refusal why) {
    RegistryError error =
        switch (why.error()) {
          case UNAUTHENTICATED -> RegistryError.UNAUTHENTICATED;
          case THROTTLED -> RegistryError.BUSY;
          case SHUTTING_DOWN -> RegistryError.UNAVAILABLE;
          default -> RegistryError.INTERNAL;
        };
    return error.exception(why.message());
  }

  @Override
  protected void refuse(RegistryException failure) {
    switch (failure.error()) {
      case UNAUTHENTICATED -> response().putHeader("www-authenticate", "Basic realm=\"minikafka\"");
      case BUSY, UNAVAILABLE -> response().putHeader("retry-after", "1");
      default -> {}
    }
    response().setStatusCode(failure.error().httpStatus()).end(buffer(RestResponse.error(failure)));
    if (!request().isEnded()) {
      // Discards the body, so that the connection can serve its next request.
      request().resume();
    }
  }

  private static Buffer buffer(RestResponse part) {
    return Buffer.buffer(part.bytes().toArray());
  }
}
