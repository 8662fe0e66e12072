package io.minikafka.junit;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;

/**
 * A temporary directory and the processes that run in it. Neither outlives this JVM.
 *
 * <p>A watchdog shell reads the ids of the running processes from a pipe. When the pipe closes, the
 * watchdog kills those processes and deletes the directory. The pipe closes even if this JVM gets
 * SIGKILL. The watchdog starts before the directory exists, and a new process runs its command only
 * after its id was sent to the watchdog.
 */
final class Workspace {
  /**
   * The watchdog's script. It kills the process group that setsid created for each process. macOS
   * has no setsid, so there pgrep finds the children.
   */
  private static final String WATCHDOG =
      """
      trap '' HUP INT TERM
      running=
      while read -r line; do running=$line; done
      for pid in $running; do kill -s KILL -- "-$pid" || kill -s KILL $(pgrep -P "$pid") "$pid"; done
      rm -rf -- "$1" || { sleep 1; rm -rf -- "$1"; }
      """;

  /**
   * Runs a command in a new session, which is safe from signals sent to the test's process group.
   */
  private static final String DETACH = "exec $(command -v setsid >/dev/null && echo setsid) \"$@\"";

  /**
   * Environment variables that the broker does not inherit. They configure the application under
   * test, including its debug and coverage agents.
   */
  private static final Pattern NOT_INHERITED =
      Pattern.compile("(MINIKAFKA|QUARKUS|SMALLRYE|KAFKA)_.*|.*JAVA.*_OPT(ION)?S");

  private final Path directory;
  private final Process watchdog;
  private final Set<Process> running = new HashSet<>();

  Workspace() throws IOException {
    // Not createTempDirectory: the watchdog needs the name first, and SecureRandom is slow to load.
    String name = "minikafka-junit-" + Long.toHexString(ThreadLocalRandom.current().nextLong());
    Path parent = Path.of(System.getProperty("java.io.tmpdir")).toAbsolutePath();
    parent.toFile().mkdirs();
    directory = parent.resolve(name);
    watchdog =
        shell(DETACH, List.of("sh", "-c", WATCHDOG, "minikafka-watchdog", directory.toString()))
            .redirectOutput(Redirect.DISCARD)
            .start();
    Files.createDirectory(
        directory,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
  }

  Path directory() {
    return directory;
  }

  /** Starts a program of the broker's distribution, and appends its output to {@code log}. */
  synchronized Process start(Path javaHome, List<String> command, Path log) throws IOException {
    ProcessBuilder builder =
        shell("read -r go && " + DETACH, command)
            .directory(directory.toFile())
            .redirectOutput(Redirect.appendTo(log.toFile()));
    builder.environment().keySet().removeIf(NOT_INHERITED.asMatchPredicate());
    builder.environment().put("JAVA_HOME", javaHome.toString());
    // These paths are relative, because Java options are split at spaces.
    builder.environment().put("TMPDIR", ".");
    builder.environment().put("JDK_JAVA_OPTIONS", "-Djava.io.tmpdir=. -XX:TieredStopAtLevel=1");
    // The extension builds the AOT caches by itself, so the broker must not ask for them.
    builder.environment().put("JAVA_OPTS", "-Dio.minikafka.needsAotCache=false");
    Process process = builder.start();
    try (OutputStream gate = process.getOutputStream()) {
      running.add(process);
      tellWatchdog();
      gate.write('\n');
    }
    var unused = process.onExit().thenRun(() -> forget(process));
    return process;
  }

  /** Removes an exited process from the watchdog's list, because its id may be reused. */
  private synchronized void forget(Process process) {
    try {
      running.remove(process);
      tellWatchdog();
    } catch (IOException closed) {
      // The watchdog has finished.
    }
  }

  private void tellWatchdog() throws IOException {
    String ids = running.stream().map(process -> "" + process.pid()).collect(joining(" "));
    watchdog.getOutputStream().write((ids + "\n").getBytes(US_ASCII));
    watchdog.getOutputStream().flush();
  }

  /** Kills the processes and deletes the directory. */
  void close() {
    List<Process> remaining;
    synchronized (this) {
      remaining = List.copyOf(running);
      try {
        watchdog.getOutputStream().close();
      } catch (IOException watchdogKilled) {
        remaining.forEach(Process::destroyForcibly);
      }
    }
    watchdog.onExit().join();
    remaining.forEach(process -> process.destroyForcibly().onExit().join());
  }

  private static ProcessBuilder shell(String script, List<String> arguments) {
    List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", script, "sh"));
    command.addAll(arguments);
    return new ProcessBuilder(command).redirectErrorStream(true);
  }
}
