package io.minikafka.it.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.minikafka.interop.clients.Program;
import io.minikafka.suite.Poll;
import io.minikafka.suite.TestTools;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * A process that uses the Node or Python client, through a driver in {@code programs/jobs}. Both
 * drivers behave alike, so each test covers both clients.
 *
 * <p>A driver's argument is a JSON object with url, topic and the login. Without a group, each line
 * of its input is an array of jobs, which it sends concurrently. With a group, it works, and a
 * job's text says what its handler does: "hold…" waits for {@link #openGate}, "…fail" throws in the
 * first attempt, and "reject" rejects. Each line of its output is an event: sent, failed, started,
 * finished, lost, error or stopped.
 */
final class ClientProcess implements AutoCloseable {
  static final ObjectMapper JSON = new ObjectMapper();
  static final Path CLIENTS =
      Path.of(System.getProperty("clients", "src/clients")).toAbsolutePath();

  enum Language {
    NODE,
    PYTHON,
    NEWEST_PYTHON;

    private static final String OLDEST_PYTHON =
        System.getProperty("interop.python", "/usr/bin/python3");

    /** Returns a program in {@code programs/jobs}. */
    Program program(String name) {
      String path = "src/system-tests/programs/jobs/" + name;
      return new Program(
          switch (this) {
            case NODE -> List.of(TestTools.require("node").toString(), path + ".mjs");
            case PYTHON -> List.of(OLDEST_PYTHON, "-Xutf8", path + ".py");
            case NEWEST_PYTHON ->
                List.of(TestTools.require("newest-python").toString(), "-Xutf8", path + ".py");
          });
    }
  }

  private final Process process;
  private final Thread reader;
  private final Queue<JsonNode> events = new ConcurrentLinkedQueue<>();
  private final Queue<String> otherLines = new ConcurrentLinkedQueue<>();

  ClientProcess(Language language, Map<String, ?> options) throws Exception {
    this(language.program("driver").with(JSON.writeValueAsString(options)).command(), Map.of());
  }

  /** Starts another program that uses a client. */
  ClientProcess(List<String> words, Map<String, String> environment) throws IOException {
    var command = new ProcessBuilder(words);
    command.environment().put("CLIENTS", CLIENTS.toString());
    command.environment().put("PYTHONPATH", CLIENTS.toString());
    command.environment().put("PYTHONPYCACHEPREFIX", "target/pycache");
    command.environment().put("NODE_OPTIONS", "--max-old-space-size=128");
    command.environment().putAll(environment);
    process = command.redirectErrorStream(true).start();
    reader =
        Thread.ofPlatform()
            .daemon()
            .start(() -> process.inputReader(UTF_8).lines().forEach(this::onLine));
  }

  private void onLine(String line) {
    try {
      JsonNode event = JSON.readTree(line);
      if (event.has("event")) {
        events.add(event);
      } else {
        otherLines.add(line);
      }
    } catch (IOException notAnEvent) {
      otherLines.add(line);
    }
  }

  ClientProcess send(List<? extends Map<String, ?>> jobs) throws IOException {
    write(JSON.writeValueAsString(jobs));
    return this;
  }

  void openGate() throws IOException {
    write("go");
  }

  /** Stops the worker through its signal or event. */
  void requestStop() throws IOException {
    write("stop");
  }

  /** Sends SIGTERM. */
  ClientProcess terminate() {
    process.toHandle().destroy();
    return this;
  }

  private void write(String line) throws IOException {
    process.outputWriter(UTF_8).write(line + "\n");
    process.outputWriter(UTF_8).flush();
  }

  List<JsonNode> events() {
    return List.copyOf(events);
  }

  List<JsonNode> events(String type) {
    return events.stream().filter(event -> event.path("event").asText().equals(type)).toList();
  }

  /** Returns the output that is not an event. */
  List<String> lines() {
    return List.copyOf(otherLines);
  }

  /** Returns the reports of retried requests. */
  List<String> retries() {
    return values("error", "message").stream().filter(text -> text.startsWith("Retrying")).toList();
  }

  /** Returns one field of each event of this type. */
  List<String> values(String type, String field) {
    return events(type).stream().map(event -> event.path(field).asText()).toList();
  }

  List<JsonNode> await(String type, int count) throws Exception {
    new Poll(60, 10)
        .until(
            () -> "%d times %s in %s".formatted(count, type, this),
            () -> !reader.isAlive() || events(type).size() >= count);
    assertTrue(events(type).size() >= count, this::toString);
    return events(type);
  }

  /** Ends the input of a sender, which must then exit by itself. */
  ClientProcess finish() throws Exception {
    process.getOutputStream().close();
    return awaitExit(0);
  }

  ClientProcess awaitExit(int code) throws InterruptedException {
    assertTrue(process.waitFor(60, SECONDS), this::toString);
    reader.join();
    assertEquals(code, process.exitValue(), this::toString);
    return this;
  }

  /** The last events, and all other output. */
  @Override
  public String toString() {
    List<JsonNode> all = events();
    return all.subList(Math.max(0, all.size() - 20), all.size())
        + "\n"
        + String.join("\n", otherLines);
  }

  @Override
  public void close() {
    List<ProcessHandle> children = process.descendants().toList();
    process.toHandle().destroyForcibly();
    children.forEach(ProcessHandle::destroyForcibly);
  }
}
