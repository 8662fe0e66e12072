package io.minikafka.bucket.gcs;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The HTTP server of a mock, on loopback. A test can handle the next requests itself. */
@NullMarked
final class MockServer implements AutoCloseable {
  @SuppressWarnings("ArrayRecordComponent")
  record Request(String method, URI uri, Headers headers, byte[] body) {
    String header(String name) {
      return Objects.requireNonNullElse(headers.getFirst(name), "");
    }
  }

  /**
   * @param sentBytes the connection is closed after this much of the body
   */
  @SuppressWarnings("ArrayRecordComponent")
  record Response(int status, Map<String, String> headers, byte[] body, int sentBytes) {
    Response(int status, Map<String, String> headers, byte[] body) {
      this(status, headers, body, body.length);
    }

    static Response text(int status, String body) {
      return new Response(status, Map.of("Content-Type", "text/html"), body.getBytes(UTF_8));
    }

    static Response json(int status, JsonNode body) {
      return new Response(
          status, Map.of("Content-Type", "application/json"), body.toString().getBytes(UTF_8));
    }

    Response truncated(int bytes) {
      return new Response(status, headers, body, bytes);
    }
  }

  interface Handler {
    Response handle(Request request) throws IOException;
  }

  /** Each of these handles one request instead of the mock. */
  final Queue<Handler> next = new ConcurrentLinkedQueue<>();

  final AtomicInteger requests = new AtomicInteger();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final HttpServer server;

  MockServer(Handler mock) throws IOException {
    this(mock, null);
  }

  MockServer(Handler mock, @Nullable SSLContext tls) throws IOException {
    server = tls == null ? HttpServer.create() : HttpsServer.create();
    if (server instanceof HttpsServer https) {
      https.setHttpsConfigurator(new HttpsConfigurator(tls));
    }
    server.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 200);
    server.setExecutor(threads);
    server.createContext(
        "/", exchange -> serve(exchange, Objects.requireNonNullElse(next.poll(), mock)));
    server.start();
  }

  /** Gives this response to every further request. */
  void always(Response response) {
    next.clear();
    next.add(_ -> {
      always(response);
      return response;
    });
  }

  String authority() {
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  String url() {
    return (server instanceof HttpsServer ? "https://" : "http://") + authority();
  }

  static Map<String, String> form(@Nullable String encoded) {
    Map<String, String> fields = new HashMap<>();
    if (encoded != null) {
      for (String field : encoded.split("&", -1)) {
        String[] pair = field.split("=", 2);
        fields.put(pair[0], URLDecoder.decode(pair[1], UTF_8));
      }
    }
    return fields;
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }

  private void serve(HttpExchange exchange, Handler handler) throws IOException {
    requests.incrementAndGet();
    try (exchange) {
      Response response =
          handler.handle(
              new Request(
                  exchange.getRequestMethod(),
                  exchange.getRequestURI(),
                  exchange.getRequestHeaders(),
                  exchange.getRequestBody().readAllBytes()));
      response.headers().forEach(exchange.getResponseHeaders()::add);
      int length = response.body().length;
      exchange.sendResponseHeaders(response.status(), length == 0 ? -1 : length);
      if (length > 0) {
        exchange.getResponseBody().write(response.body(), 0, response.sentBytes());
        exchange.getResponseBody().flush();
      }
    }
  }
}
