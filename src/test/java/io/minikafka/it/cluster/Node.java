package io.minikafka.it.cluster;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/**
 * A broker or a storage node: a command and a data directory, run as one process after another.
 * Each process prints to a file of its own beside the directory. One thread.
 */
public final class Node implements AutoCloseable {
  static final int LIMIT_S = 120;

  private final Path dataDir;
  private final List<String> command;
  private Process process;
  private Path log;
  private int starts;
  private String javaOptions = "";

  /**
   * @param command without {@code --data-dir}
   */
  Node(Path dataDir, List<String> command) {
    this.dataDir = dataDir;
    this.command = List.copyOf(command);
  }

  static String launcher() {
    return Path.of(System.getProperty("it.launcher", "target/minikafka"))
        .toAbsolutePath()
        .toString();
  }

  /** Polls until the condition holds. */
  public static void await(String what, Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + SECONDS.toNanos(LIMIT_S);
    while (!condition.call()) {
      assertTrue(System.nanoTime() - deadline < 0, "timed out waiting for " + what);
      Thread.sleep(50);
    }
  }

  /** Sets further JVM options for the processes that start from now on. */
  Node javaOptions(String options) {
    javaOptions = options;
    return this;
  }

  /** Starts a process and does not wait for it. */
  public Node start(String... moreFlags) throws IOException {
    assertFalse(isAlive(), this + " is still running");
    List<String> words = new ArrayList<>(command);
    words.addAll(List.of("--data-dir", dataDir.toString()));
    words.addAll(List.of(moreFlags));
    log = dataDir.resolveSibling("%s.%d.out".formatted(dataDir.getFileName(), ++starts));
    ProcessBuilder builder = new ProcessBuilder(words);
    builder.environment().merge("JAVA_OPTS", javaOptions, (own, more) -> own + " " + more);
    process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    return this;
  }

  public Path dataDir() {
    return dataDir;
  }

  public boolean isAlive() {
    return process != null && process.isAlive();
  }

  /** What the latest process has printed. */
  public String output() throws IOException {
    return log == null ? "" : Files.readString(log);
  }

  /** Fails if the process ends without printing the text. */
  public void awaitOutput(String text) throws Exception {
    await(
        "'%s' from %s".formatted(text, this),
        () -> {
          boolean alive = isAlive();
          String output = output();
          assertTrue(alive || output.contains(text), () -> this + " has ended:\n" + output);
          return output.contains(text);
        });
  }

  /** Waits until the process has ended by itself. */
  public int exitCode() throws Exception {
    await(this + " to end", () -> !isAlive());
    return process.exitValue();
  }

  /** Waits until the process has failed with this code and one line that contains the text. */
  public void assertRefused(int exitCode, String text) throws Exception {
    int actual = exitCode();
    String output = output();
    assertEquals(exitCode, actual, output);
    assertTrue(output.lines().toList().getLast().contains(text), output);
    assertFalse(output.contains("\tat "), output);
  }

  /** SIGTERM; returns the exit code. */
  public int terminate() throws Exception {
    process.destroy();
    return exitCode();
  }

  /** SIGKILL; returns when the process is gone. */
  public void kill() {
    if (process != null) {
      process.destroyForcibly().onExit().orTimeout(LIMIT_S, SECONDS).join();
    }
  }

  /** Kills the process and deletes its data directory. */
  public void wipe() throws IOException {
    kill();
    try (Stream<Path> tree = Files.walk(dataDir)) {
      for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }

  public void suspend() throws Exception {
    signal("-STOP");
  }

  public void resume() throws Exception {
    signal("-CONT");
  }

  void signal(String name) throws Exception {
    assertEquals(0, new ProcessBuilder("kill", name, "" + process.pid()).start().waitFor());
  }

  @Override
  public void close() {
    kill();
  }

  @Override
  public String toString() {
    return dataDir.getFileName().toString();
  }
}
