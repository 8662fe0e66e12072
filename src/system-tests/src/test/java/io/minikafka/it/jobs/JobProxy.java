package io.minikafka.it.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Stands between a client and a broker on loopback, to record requests and to inject faults. */
final class JobProxy implements AutoCloseable {
  record Request(String method, URI uri, String body) {
    Request(URI uri, String body) {
      this("POST", uri, body);
    }
  }

  /**
   * @param isMarked whether it has the header of the broker's own responses
   */
  record Response(int status, String body, boolean isMarked) {
    /** Closes the connection instead. */
    static final Response NONE = new Response(0, "");

    Response(int status, String body) {
      this(status, body, false);
    }
  }

  interface Fault {
    Response apply(Request request) throws Exception;
  }

  private static final String MARK = "Minikafka-Api";

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
  private final Queue<Fault> faults = new ConcurrentLinkedQueue<>();
  private final Set<InetSocketAddress> clients = ConcurrentHashMap.newKeySet();
  private final String broker;
  private final HttpServer server;
  private volatile Fault otherwise = this::forward;

  JobProxy(String broker) throws IOException {
    this.broker = broker;
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::handle);
    server.setExecutor(threads);
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** Each fault handles one of the next requests. */
  void inject(Fault... next) {
    faults.addAll(List.of(next));
  }

  /** Handles every request for which no fault was injected. */
  void intercept(Fault fault) {
    otherwise = fault;
  }

  List<String> bodiesWith(String text) {
    return requests.stream().map(Request::body).filter(body -> body.contains(text)).toList();
  }

  int connections() {
    return clients.size();
  }

  Response forward(Request request) throws IOException, InterruptedException {
    var response =
        http.send(
            HttpRequest.newBuilder(URI.create(broker + request.uri()))
                .method(request.method(), BodyPublishers.ofString(request.body()))
                .build(),
            BodyHandlers.ofString());
    boolean isMarked = response.headers().firstValue(MARK).isPresent();
    return new Response(response.statusCode(), response.body(), isMarked);
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      var body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
      var request = new Request(exchange.getRequestMethod(), exchange.getRequestURI(), body);
      Fault fault = faults.poll();
      requests.add(request);
      clients.add(exchange.getRemoteAddress());
      Response response = (fault == null ? otherwise : fault).apply(request);
      if (!response.equals(Response.NONE)) {
        byte[] bytes = response.body().getBytes(UTF_8);
        // Many proxies send this hint, and Node's agent derives a timeout from it.
        exchange.getResponseHeaders().set("Keep-Alive", "timeout=5");
        if (response.isMarked()) {
          exchange.getResponseHeaders().set(MARK, "1");
        }
        exchange.sendResponseHeaders(response.status(), bytes.length);
        exchange.getResponseBody().write(bytes);
      }
    } catch (Exception e) {
      throw new IOException(e);
    }
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
    http.shutdownNow();
  }
}
