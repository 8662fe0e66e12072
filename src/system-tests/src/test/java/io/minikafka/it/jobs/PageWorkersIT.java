package io.minikafka.it.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.function.Predicate.not;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.minikafka.suite.Interop;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The manual's workers, against a server that follows a script. */
@Interop
class PageWorkersIT {
  private static final int DISCONNECT = 0;
  private static final int HALF_A_JOB = 1;
  private static final int BAD_JOB = 2;

  private final Queue<Integer> script = new ConcurrentLinkedQueue<>();
  private final Queue<String> requests = new ConcurrentLinkedQueue<>();
  private volatile int lockMs = 600_000;

  @TempDir Path dir;
  private HttpServer server;
  private Process process;

  @BeforeEach
  void startServer() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/v1/", this::respond);
    server.start();
  }

  @AfterEach
  void stop() {
    if (process != null) {
      process.destroyForcibly();
    }
    server.stop(0);
  }

  private void start(PageWorker worker, UnaryOperator<String> edit, Integer... responses)
      throws Exception {
    script.addAll(List.of(responses));
    process =
        worker
            .save(dir, "http://127.0.0.1:" + server.getAddress().getPort(), "ada:secret", edit)
            .redirectOutput(dir.resolve("out").toFile())
            .redirectError(dir.resolve("err").toFile())
            .start();
  }

  /** Returns the worker's standard error. */
  private String awaitExit(int code) throws Exception {
    boolean ended = process.waitFor(2, TimeUnit.MINUTES);
    String errors = Files.readString(dir.resolve("err"));
    assertTrue(ended && process.exitValue() == code, errors);
    return errors;
  }

  @ParameterizedTest
  @EnumSource
  void retriesWhatPassesAndStopsAtTheRest(PageWorker worker) throws Exception {
    start(worker, source -> source, DISCONNECT, 429, HALF_A_JOB, 200, 503, 410, 200, 204, 403);
    String errors = awaitExit(1);

    assertTrue(errors.contains("error 403"), errors);
    assertEquals(2, errors.lines().filter(line -> line.startsWith("retrying: ")).count(), errors);
    assertEquals(
        List.of("next", "next", "next", "next", "accept", "accept", "next", "accept", "next"),
        List.copyOf(requests));
    assertEquals(
        "ada\nthe lock was gone\nada\naccept\n",
        Files.readString(dir.resolve("out")).replaceAll("mail to |archived ", ""));
  }

  @ParameterizedTest
  @EnumSource
  void reportsWhyAJobFailed(PageWorker worker) throws Exception {
    start(worker, source -> source, BAD_JOB, 204, 204);
    String errors = awaitExit(0);

    assertTrue(errors.startsWith("failed: ") && errors.contains("JSON"), errors);
    assertEquals(List.of("next", "release", "next"), List.copyOf(requests));
  }

  @ParameterizedTest
  @EnumSource
  void renewsALongJobAndReturnsItAtSigterm(PageWorker worker) throws Exception {
    lockMs = 300;
    start(
        worker,
        source ->
            source
                .replace("print(\"mail to\"", "time.sleep(600); print(\"mail to\"")
                .replace("console.log(\"archived\"", "await sleep(600_000); console.log(\"\""),
        200,
        204);
    new Poll(30, 20).until(() -> requests, () -> Collections.frequency(requests, "renew") >= 3);
    process.destroy();
    awaitExit(0);

    assertEquals(
        List.of("next", "return"), requests.stream().filter(not("renew"::equals)).toList());
  }

  private void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      requests.add(exchange.getRequestURI().getPath().replaceAll(".*/", ""));
      int status = exchange.getRequestURI().getPath().endsWith("/renew") ? 204 : script.remove();
      exchange.getResponseHeaders().add("Retry-After", "0");
      exchange.getResponseHeaders().add("Minikafka-Receipt", "r");
      exchange.getResponseHeaders().add("Minikafka-Lock-Ms", "" + lockMs);
      switch (status) {
        case DISCONNECT -> {}
        case HALF_A_JOB -> send(exchange, 200, "{\"to\":", 6);
        case BAD_JOB -> send(exchange, 200, "garbage", 0);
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
