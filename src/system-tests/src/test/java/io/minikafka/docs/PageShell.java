package io.minikafka.docs;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** Runs the lines that a page tells the reader to type, each in a shell of its own. */
final class PageShell implements AutoCloseable {
  private static final long LIMIT_S = 60;

  /** Debian's Python packages are visible only to Debian's interpreter. */
  private static final String PYTHON = System.getProperty("interop.python", "/usr/bin/python3");

  private static final String FUNCTIONS =
      """
      minikafka() { "$LAUNCHER" "$@"; }
      java() { "$TEST_JAVA" -XX:TieredStopAtLevel=1 "$@"; }
      python3() { "$TEST_PYTHON" "$@"; }
      """;

  private final Path directory;
  private final Map<String, String> environment;
  private final List<Process> inBackground = new ArrayList<>();

  /** Commands connect to these ports instead of the default ones. */
  PageShell(Path directory, int port, int httpPort, Map<String, String> variables) {
    this.directory = directory;
    environment = new HashMap<>(variables);
    environment.put("LAUNCHER", Path.of("target/minikafka").toAbsolutePath().toString());
    environment.put("TEST_JAVA", System.getProperty("java.home") + "/bin/java");
    environment.put("TEST_PYTHON", PYTHON);
    environment.put("MINIKAFKA_BROKER", "127.0.0.1:" + port);
    environment.put("MINIKAFKA_ADMIN", "127.0.0.1:" + httpPort);
  }

  /** Returns the line's output, or nothing if it ends with {@code &}. */
  String run(String line) throws IOException, InterruptedException {
    if (line.equals("kill %1")) {
      endFirstJob(false);
      return "";
    }
    if (line.startsWith("kill -9 %1;")) {
      endFirstJob(true);
      return run(line.split(";", 2)[1]);
    }
    boolean background = line.endsWith("&");
    Path out = Files.createTempFile(directory, "out", ".txt");
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-c", FUNCTIONS + line + (background ? " wait" : ""))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(out.toFile());
    builder.environment().putAll(environment);
    Process process = builder.start();
    process.getOutputStream().close();
    if (background) {
      inBackground.add(process);
      return "";
    }
    if (!process.waitFor(LIMIT_S, SECONDS)) {
      kill(process);
      throw new IOException("has not ended: " + line);
    }
    return Files.readString(out, StandardCharsets.UTF_8).strip();
  }

  /** Also waits for what the job's shell started, which may first disconnect from the broker. */
  private void endFirstJob(boolean forcibly) throws InterruptedException, IOException {
    Process shell = inBackground.getFirst();
    List<ProcessHandle> started = shell.descendants().toList();
    started.forEach(forcibly ? ProcessHandle::destroyForcibly : ProcessHandle::destroy);
    shell.waitFor(LIMIT_S, SECONDS);
    for (ProcessHandle each : started) {
      try {
        each.onExit().get(LIMIT_S, SECONDS);
      } catch (ExecutionException | TimeoutException e) {
        throw new IOException("has not ended: " + each.info(), e);
      }
    }
  }

  private static void kill(Process process) {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
  }

  @Override
  public void close() {
    inBackground.forEach(PageShell::kill);
  }
}
