package io.minikafka.docs;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/**
 * Runs the lines that a page tells the reader to type, all in one bash. Variables, the working
 * directory and background jobs carry over as they do for the reader, and nothing waits for a
 * process unless the page does.
 */
final class PageShell implements AutoCloseable {
  /** A restore after a crash waits for up to 75 s. */
  private static final long LIMIT_S = 135;

  /** Debian's Python packages are visible only to Debian's interpreter. */
  private static final String PYTHON = System.getProperty("interop.python", "/usr/bin/python3");

  private static final String FUNCTIONS =
      """
      java() { "$TEST_JAVA" -XX:TieredStopAtLevel=1 "$@"; }
      python3() { "$TEST_PYTHON" "$@"; }
      """;

  /** Bash reports a job that a signal has ended. The pages omit that. */
  private static final Pattern JOB_NOTICE =
      Pattern.compile("(?m)^\\S+: line \\d+: +\\d+ (Killed|Terminated) .*\n");

  private final Path directory;
  private final Process bash;
  private Optional<ProcessHandle> otherJob = Optional.empty();

  /** Commands connect to these ports instead of the default ones. */
  PageShell(Path directory, int port, int httpPort, Map<String, String> variables)
      throws IOException {
    this.directory = directory;
    ProcessBuilder builder =
        new ProcessBuilder("bash")
            .directory(directory.toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    Map<String, String> environment = builder.environment();
    environment.putAll(variables);
    environment.put("PATH", Path.of("target").toAbsolutePath() + ":" + environment.get("PATH"));
    environment.put("LANGUAGE", "C");
    environment.put("TEST_JAVA", System.getProperty("java.home") + "/bin/java");
    environment.put("TEST_PYTHON", PYTHON);
    environment.put("MINIKAFKA_BROKER", "127.0.0.1:" + port);
    environment.put("MINIKAFKA_ADMIN", "127.0.0.1:" + httpPort);
    bash = builder.start();
    bash.outputWriter().write(FUNCTIONS);
  }

  /** Starts a job of the reader's own, which takes the number 1. No later line may stop it. */
  PageShell withOtherJob() throws IOException, InterruptedException {
    long pid = Long.parseLong(run("sleep 3600 & echo $!"));
    otherJob = Optional.of(ProcessHandle.of(pid).orElseThrow());
    return this;
  }

  /** Returns what the line has printed when the prompt would return. */
  String run(String line) throws IOException, InterruptedException {
    Path script = Files.writeString(Files.createTempFile(directory, "line", ".sh"), line + "\n");
    Path out = Files.createTempFile(directory, "out", ".txt");
    bash.outputWriter().write(". '%s' >'%s' 2>&1 </dev/null; echo\n".formatted(script, out));
    bash.outputWriter().flush();
    FutureTask<Boolean> prompt = new FutureTask<>(() -> bash.inputReader().readLine() != null);
    Thread.ofPlatform().daemon().start(prompt);
    try {
      assertTrue(prompt.get(LIMIT_S, SECONDS), "has ended the reader's shell: " + line);
    } catch (ExecutionException | TimeoutException e) {
      close();
      throw new IOException("has not ended: " + line + "\n" + Files.readString(out), e);
    }
    otherJob.ifPresent(job ->
        assertTrue(job.isAlive(), "the page has stopped another job, at or before: " + line));
    return JOB_NOTICE.matcher(Files.readString(out)).replaceAll("").strip();
  }

  @Override
  public void close() {
    // Bash goes first, so that a loop cannot start another process.
    List<ProcessHandle> started = bash.descendants().toList();
    bash.destroyForcibly();
    started.forEach(ProcessHandle::destroyForcibly);
  }
}
