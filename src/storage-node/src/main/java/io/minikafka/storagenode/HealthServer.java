package io.minikafka.storagenode;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/**
 * The probes and metrics of {@code --http-port}, on the broker's paths. A node is ready when the
 * cluster can rely on it while another node is down. Any thread.
 */
final class HealthServer {
  private volatile Optional<String> problem = Optional.of("joining the cluster");

  /** Serves until the process ends. */
  void start(InetAddress listen, int port, Supplier<String> metrics) {
    HttpServer server;
    try {
      server = HttpServer.create(new InetSocketAddress(listen, port), 0);
    } catch (IOException e) {
      throw new NodeFailure(
          "%s:%d cannot be opened: %s; check --http-port",
          listen.getHostAddress(), port, String.valueOf(e.getMessage()));
    }
    server.createContext("/q/health/live", exchange -> respond(exchange, Optional.empty()));
    server.createContext("/q/health/ready", exchange -> respond(exchange, problem));
    server.createContext(
        "/q/metrics",
        exchange -> {
          exchange
              .getResponseHeaders()
              .set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
          respond(exchange, 200, metrics.get());
        });
    // A client that stalls must not delay a probe.
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.start();
  }

  void report(
      boolean hasQuorum, boolean refilling, boolean readOnly, Optional<String> roleProblem) {
    if (!hasQuorum) {
      problem = Optional.of("ZooKeeper has no quorum");
    } else if (refilling) {
      problem = Optional.of("refilling");
    } else if (readOnly) {
      problem = Optional.of("the bookie is read-only");
    } else {
      problem = roleProblem.map(phrase -> "this node " + phrase);
    }
  }

  boolean isReady() {
    return problem.isEmpty();
  }

  private static void respond(HttpExchange exchange, Optional<String> problem) throws IOException {
    respond(
        exchange,
        problem.isPresent() ? 503 : 200,
        problem.map(reason -> "DOWN: " + reason).orElse("UP") + "\n");
  }

  private static void respond(HttpExchange exchange, int status, String text) throws IOException {
    try (exchange) {
      byte[] body = text.getBytes(UTF_8);
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
