package io.minikafka.console.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Status;
import io.minikafka.net.http.Responses;
import io.vertx.core.Context;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.Cookie;
import io.vertx.core.http.CookieSameSite;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * An HTTP request and its response, for one thread that blocks. Create it on the request's event
 * loop, where all its I/O then happens.
 */
public final class Exchange {
  /** The port closes connections that hold much unsent data, so writes wait after this much. */
  private static final int CHUNK_BYTES = 64 << 10;

  /** An HTTP/2 error code. With the default, 0, a browser would keep a partial download. */
  private static final long INTERNAL_ERROR = 2;

  final HttpServerRequest request;
  final String path;
  final Context loop = Vertx.currentContext();

  /** Completes when the response has ended or the client is gone. */
  final CompletableFuture<Void> over = new CompletableFuture<>();

  private final HttpServerResponse response;
  private final MultiMap headers = MultiMap.caseInsensitiveMultiMap();
  private int status = 200;
  private boolean started;
  private boolean secureCookies;
  private volatile CompletableFuture<?> awaited = over;

  public Exchange(RoutingContext routing) {
    request = routing.request();
    response = routing.response();
    path = routing.normalizedPath();
    routing.addEndHandler(_ -> {
      over.complete(null);
      awaited.completeExceptionally(new IOException("the connection is closed"));
    });
  }

  boolean isPost() {
    return request.method().equals(HttpMethod.POST);
  }

  /** Empty if the request does not have it. */
  String header(String name) {
    return Objects.requireNonNullElse(request.getHeader(name), "");
  }

  /** The host and port that the browser asked for. */
  String authority() {
    var authority = request.authority();
    return authority == null
        ? ""
        : authority.host() + (authority.port() < 0 ? "" : ":" + authority.port());
  }

  /** The scheme and authority in the address bar. Only a POST shows that a proxy has ended TLS. */
  String origin() {
    String origin = header("Origin");
    return origin.isEmpty() ? (request.isSSL() ? "https://" : "http://") + authority() : origin;
  }

  /** Restricts the cookies of this response to HTTPS. */
  void useSecureCookies() {
    secureCookies = true;
  }

  /** Empty if the request does not have it. */
  String cookie(String name) {
    Cookie cookie = request.getCookie(cookieName(name));
    return cookie == null ? "" : cookie.getValue();
  }

  /** An age of 0 deletes it. Lax lets a link from another site open a page without a new login. */
  void setCookie(String name, String value, long maxAgeSeconds) {
    Cookie cookie =
        Cookie.cookie(cookieName(name), value)
            .setPath("/ui")
            .setMaxAge(maxAgeSeconds)
            .setHttpOnly(true)
            .setSameSite(CookieSameSite.LAX)
            .setSecure(secureCookies || request.isSSL() || header("Origin").startsWith("https:"));
    headers.add("Set-Cookie", cookie.encode());
  }

  /** Browsers share cookies between the ports of a host, which may lead to different brokers. */
  private String cookieName(String name) {
    var authority = request.authority();
    return "minikafka-" + name + (authority == null ? "" : "-" + Math.max(0, authority.port()));
  }

  Exchange setHeader(String name, String value) {
    headers.set(name, value);
    return this;
  }

  Exchange setStatus(int code) {
    status = code;
    return this;
  }

  /** Whether the status and headers are sent. */
  boolean hasStarted() {
    return started;
  }

  /** Quarkus keeps the request paused until this reads it. */
  String readBody(int maxBytes) throws IOException {
    Buffer body = Buffer.buffer();
    boolean fits =
        this.<Boolean>await(done ->
            request
                .endHandler(_ -> done.complete(true))
                .handler(part -> {
                  if (body.length() + part.length() > maxBytes) {
                    done.complete(false);
                  } else {
                    body.appendBuffer(part);
                  }
                })
                .resume());
    if (!fits) {
      throw Status.INVALID_ARGUMENT
          .withDescription("The form is larger than %d KiB.".formatted(maxBytes >> 10))
          .asRuntimeException();
    }
    return body.toString(UTF_8);
  }

  /** Sends a part of the body, and waits until the socket has taken it. */
  void write(byte[] bytes, int offset, int length) throws IOException {
    boolean first = !started;
    started = true;
    for (int at = offset; at < offset + length; at += CHUNK_BYTES) {
      byte[] chunk = Arrays.copyOfRange(bytes, at, Math.min(at + CHUNK_BYTES, offset + length));
      boolean withHead = first && at == offset;
      this.<Void>await(done -> {
        if (withHead) {
          sendHead();
          response.setChunked(true);
        }
        response
            .write(Buffer.buffer(chunk))
            .onComplete(done::complete, done::completeExceptionally);
      });
    }
  }

  /** Sends the rest of the body. */
  void end(byte[] body) throws IOException {
    boolean small = body.length <= CHUNK_BYTES;
    if (!small) {
      write(body, 0, body.length);
    }
    skipBody();
    unlessOver(() -> {
      if (!response.headWritten()) {
        sendHead();
      }
      var _ = response.end(small ? Buffer.buffer(body) : Buffer.buffer());
    });
  }

  /** A client that is still sending would take an early response for a failure. */
  private void skipBody() throws IOException {
    this.<Boolean>await(done -> {
      if (request.isEnded()) {
        done.complete(true);
      } else {
        request.endHandler(_ -> done.complete(true)).resume();
      }
    });
  }

  private void sendHead() {
    response.setStatusCode(status).headers().addAll(headers);
  }

  /** Ends the response so that the client sees it as incomplete. */
  void abort() {
    unlessOver(() -> Responses.abort(request, INTERNAL_ERROR));
  }

  private void unlessOver(Runnable work) {
    loop.runOnContext(_ -> {
      if (!over.isDone()) {
        work.run();
      }
    });
  }

  private <T> T await(Consumer<CompletableFuture<T>> operation) throws IOException {
    var done = new CompletableFuture<T>();
    awaited = done;
    if (over.isDone()) {
      throw new IOException("the connection is closed");
    }
    unlessOver(() -> {
      try {
        operation.accept(done);
      } catch (RuntimeException e) {
        done.completeExceptionally(e);
      }
    });
    try {
      return done.join();
    } catch (CompletionException e) {
      throw new IOException(e.getCause());
    }
  }
}
