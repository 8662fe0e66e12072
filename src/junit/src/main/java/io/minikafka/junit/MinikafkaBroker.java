package io.minikafka.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The broker of a {@link MinikafkaTest}. Its ports and data stay the same across restarts. It is
 * thread-safe.
 *
 * <p>{@link #start}, {@link #stop} and {@link #createTopic} each block for up to two minutes. They
 * throw {@link IllegalStateException} if the thread is interrupted, and {@link
 * UncheckedIOException} if a process cannot be started or its output cannot be read.
 */
public final class MinikafkaBroker implements MinikafkaExtension.Resource {
  private static final String HOST = "127.0.0.1";
  private static final Pattern READY =
      Pattern.compile(" serves: data port (\\d+), HTTP port (\\d+),");
  private static final int TIMEOUT_SECONDS = 120;
  private static final int POLL_MS = 10;

  private final Installation installation;
  private final Workspace workspace;
  private final List<String> options;
  private final Path log;
  private final Deque<Runnable> beforeClose = new ConcurrentLinkedDeque<>();

  private @Nullable Process process;
  private volatile int port;
  private volatile int httpPort;

  private MinikafkaBroker(Installation installation, List<String> options) throws IOException {
    this.installation = installation;
    this.options = options;
    workspace = new Workspace();
    log = workspace.directory().resolve("broker.log");
  }

  static MinikafkaBroker launch(
      Installation installation, List<String> topics, List<String> settings) {
    List<String> options = new ArrayList<>();
    if (!topics.isEmpty()) {
      options.add("-Dminikafka.topics=" + String.join(",", topics));
    }
    settings.forEach(setting -> options.add(option(setting)));
    MinikafkaBroker broker = unchecked(() -> new MinikafkaBroker(installation, options));
    try {
      broker.start();
      return broker;
    } catch (RuntimeException e) {
      broker.close();
      throw e;
    }
  }

  private static String option(String setting) {
    String[] parts = setting.split("\\s*=\\s*", 2);
    // The broker would ignore a Kafka setting such as num.partitions.
    if (parts.length < 2 || !parts[0].matches("(minikafka|quarkus)\\..+")) {
      throw new IllegalArgumentException(
          "The setting '%s' is not of the form minikafka.NAME=VALUE; see docs/reference/settings.md"
              .formatted(setting));
    }
    // File paths are made absolute, because the broker runs in a different working directory.
    boolean isPath = parts[0].endsWith("-file") && !parts[1].matches("[~$].*");
    return "-D" + parts[0] + "=" + (isPath ? Path.of(parts[1]).toAbsolutePath() : parts[1]);
  }

  /** Returns the {@code HOST:PORT} for Kafka's and minikafka's clients. */
  public String bootstrapServers() {
    return HOST + ":" + port;
  }

  /** Returns the {@code HOST:PORT} of gRPC, metrics and health checks. */
  public String httpAddress() {
    return HOST + ":" + httpPort;
  }

  /**
   * Returns the {@code schema.registry.url} of the built-in schema registry, for a broker without
   * TLS.
   */
  public String schemaRegistryUrl() {
    return "http://" + httpAddress();
  }

  /** Returns everything that the broker has printed, across restarts. */
  public String output() {
    return unchecked(() -> read(log));
  }

  /**
   * Creates a topic and waits for the result. This runs {@code minikafka topic create} as an
   * anonymous user without TLS.
   *
   * @param configs topic settings, such as {@code cleanup.policy=compact}
   * @throws IllegalStateException if the command fails or times out
   */
  public void createTopic(String name, int partitions, String... configs) {
    List<String> command = new ArrayList<>(List.of("topic", "create", "--admin", httpAddress()));
    command.add("--partitions=" + partitions);
    for (String config : configs) {
      command.add("--config=" + config);
    }
    command.addAll(List.of("--", name));
    unchecked(() -> {
      Path output = Files.createTempFile(workspace.directory(), "command", ".log");
      Process create = installation.start(workspace, command, output);
      if (!create.waitFor(TIMEOUT_SECONDS, SECONDS) || create.exitValue() != 0) {
        throw new IllegalStateException("Cannot create " + name + ":\n" + read(output));
      }
      return create;
    });
  }

  /**
   * Starts the broker, unless it is running, and waits until it is ready.
   *
   * @throws IllegalStateException if the broker exits or times out; the message includes its output
   */
  public synchronized void start() {
    if (process == null || !process.isAlive()) {
      process = unchecked(this::serve);
    }
  }

  /**
   * Shuts the broker down cleanly, and waits until it has exited.
   *
   * @throws IllegalStateException if the shutdown times out; the broker is then killed
   */
  public synchronized void stop() {
    Process running = process;
    if (running != null) {
      running.destroy();
      if (!unchecked(() -> running.waitFor(TIMEOUT_SECONDS, SECONDS))) {
        kill();
        throw new IllegalStateException("The broker did not stop. Its output:\n" + output());
      }
    }
  }

  /** Simulates a crash with SIGKILL, and waits until the broker has exited. */
  public synchronized void kill() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }

  /** Calls {@link #stop} and then {@link #start}. */
  public synchronized void restart() {
    stop();
    start();
  }

  /**
   * Kills the broker, deletes its data, and waits for both. JUnit calls this after the last test.
   */
  @Override
  public void close() {
    try {
      for (Runnable action = beforeClose.poll(); action != null; action = beforeClose.poll()) {
        action.run();
      }
    } finally {
      workspace.close();
    }
  }

  void beforeClose(Runnable action) {
    beforeClose.push(action);
  }

  private Process serve() throws IOException, InterruptedException {
    // The ports are passed as properties, not flags, so that the test's settings can override them.
    List<String> command = new ArrayList<>(List.of("serve", "-Dminikafka.host=" + HOST));
    command.addAll(List.of("-Dminikafka.port=" + port, "-Dquarkus.http.port=" + httpPort));
    command.addAll(options);
    int earlier = read(log).length();
    Process started = installation.start(workspace, command, log);
    long deadline = System.nanoTime() + SECONDS.toNanos(TIMEOUT_SECONDS);
    while (true) {
      boolean exited = started.waitFor(POLL_MS, MILLISECONDS);
      String output = read(log).substring(earlier);
      Matcher ready = READY.matcher(output);
      if (!exited && ready.find()) {
        port = Integer.parseInt(ready.group(1));
        httpPort = Integer.parseInt(ready.group(2));
        return started;
      }
      if (exited || System.nanoTime() - deadline > 0) {
        started.destroyForcibly();
        String problem = exited ? "exited with code " + started.exitValue() : "timed out";
        throw new IllegalStateException(
            "The broker " + problem + " during startup. Its output:\n" + output);
      }
    }
  }

  private static String read(Path file) throws IOException {
    return Files.exists(file) ? new String(Files.readAllBytes(file), UTF_8) : "";
  }

  private static <T> T unchecked(Blocking<T> call) {
    try {
      return call.call();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("Interrupted while waiting for the broker", e);
    }
  }

  private interface Blocking<T> {
    T call() throws IOException, InterruptedException;
  }
}
