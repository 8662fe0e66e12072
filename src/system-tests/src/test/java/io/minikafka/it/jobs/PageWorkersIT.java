package io.minikafka.it.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.minikafka.suite.Interop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The manual's workers, against a server that responds with each kind of error in turn. */
@Interop
class PageWorkersIT {
  private static final int DISCONNECT = 0;
  private static final int HALF_A_JOB = 1;

  private final Queue<Integer> script =
      new ConcurrentLinkedQueue<>(
          List.of(DISCONNECT, 429, HALF_A_JOB, 200, 503, 410, 200, 204, 403));
  private final Queue<String> requests = new ConcurrentLinkedQueue<>();

  @ParameterizedTest
  @EnumSource
  void retriesWhatPassesAndStopsAtTheRest(PageWorker worker, @TempDir Path dir) throws Exception {
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/v1/", this::respond);
    server.start();
    try {
      String url = "http://127.0.0.1:" + server.getAddress().getPort();
      Process process =
          worker
              .save(dir, url, "ada:secret", source -> source)
              .redirectOutput(dir.resolve("out").toFile())
              .redirectError(dir.resolve("err").toFile())
              .start();
      boolean ended = process.waitFor(2, TimeUnit.MINUTES);
      process.destroyForcibly();
      String errors = Files.readString(dir.resolve("err"));

      assertTrue(ended && process.exitValue() == 1 && errors.contains("error 403"), errors);
      assertEquals(2, errors.lines().filter(line -> line.startsWith("retrying: ")).count(), errors);
      assertEquals(
          List.of("next", "next", "next", "next", "accept", "accept", "next", "accept", "next"),
          List.copyOf(requests));
      assertEquals(
          "ada\nthe lock was gone\nada\naccept\n",
          Files.readString(dir.resolve("out")).replaceAll("mail to |archived ", ""));
    } finally {
      server.stop(0);
    }
  }

  private void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      requests.add(exchange.getRequestURI().getPath().replaceAll(".*/", ""));
      int status = script.remove();
      exchange.getResponseHeaders().add("Retry-After", "0");
      exchange.getResponseHeaders().add("Minikafka-Receipt", "r");
      switch (status) {
        case DISCONNECT -> {}
        case HALF_A_JOB -> send(exchange, 200, "{\"to\":", 6);
        case 200 -> send(exchange, 200, "{\"to\":\"ada\"}", 0);
        case 204 -> exchange.sendResponseHeaders(204, -1);
        default -> send(exchange, status, "{\"message\":\"error " + status + "\"}", 0);
      }
    }
  }

  private static void send(HttpExchange exchange, int status, String body, int missingBytes)
      throws IOException {
    exchange.sendResponseHeaders(status, (long) body.length() + missingBytes);
    exchange.getResponseBody().write(body.getBytes(UTF_8));
    exchange.getResponseBody().flush();
  }
}
