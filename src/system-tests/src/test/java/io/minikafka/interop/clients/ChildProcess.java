package io.minikafka.interop.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A running program whose standard streams are files. */
final class ChildProcess {
  static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("interop.timeout-seconds", 180));
  private static final int LOG_TAIL_CHARS = 4000;

  private final Path stdout;
  private final Path stderr;
  private final Process process;

  ChildProcess(Program program, List<String> input, Path directory) throws IOException {
    stdout = directory.resolve("stdout");
    stderr = directory.resolve("stderr");
    process =
        new ProcessBuilder(program.command())
            .redirectInput(Files.write(directory.resolve("stdin"), input).toFile())
            .redirectOutput(stdout.toFile())
            .redirectError(stderr.toFile())
            .start();
  }

  /** Waits for a successful exit and returns the lines of standard output. */
  List<String> output() throws IOException, InterruptedException {
    assertEquals(0, exitCode(), log());
    return Files.readAllLines(stdout);
  }

  int exitCode() throws IOException, InterruptedException {
    assertTrue(process.waitFor(TIMEOUT), "The program did not exit" + log());
    return process.exitValue();
  }

  /** Sends SIGTERM and waits for the exit. */
  void stop() throws IOException, InterruptedException {
    process.destroy();
    exitCode();
  }

  void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }

  /** The end of both output streams, without Java stack frames. */
  String log() throws IOException {
    String errors = read(stderr);
    // A client logs so much while it shuts down that the cause is not among the last lines.
    String warnings = errors.replaceAll("(?m)^.* INFO .*\n", "");
    return "\nstdout:\n"
        + tail(read(stdout))
        + "\nstderr:\n"
        + tail(errors)
        + (warnings.equals(errors) ? "" : "\nstderr without INFO:\n" + tail(warnings));
  }

  private static String read(Path file) throws IOException {
    return new String(Files.readAllBytes(file), UTF_8).replaceAll("\n\tat .*", "");
  }

  private static String tail(String text) {
    return text.substring(Math.max(0, text.length() - LOG_TAIL_CHARS));
  }
}
