package io.minikafka.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/** Outside programs. A test is skipped if its program is missing. */
final class Tools {
  private Tools() {}

  static void require(String program) {
    assumeTrue(
        Arrays.stream(System.getenv("PATH").split(File.pathSeparator, -1))
            .anyMatch(folder -> Files.isExecutable(Path.of(folder, program))),
        "no " + program + " on the PATH");
  }

  /** Fails with the program's output unless it exits with 0. */
  static void run(Path directory, String... command) throws Exception {
    require(command[0]);
    run(new ProcessBuilder(command).directory(directory.toFile()), 0);
  }

  record Result(int exitCode, String out, String err) {}

  /** Runs a program with a time limit, and collects its output in a scratch directory. */
  static Result capture(Path scratch, List<String> command) throws Exception {
    require(command.getFirst());
    Path out = scratch.resolve("out.txt");
    Path err = scratch.resolve("err.txt");
    Process process =
        new ProcessBuilder(command)
            .redirectOutput(out.toFile())
            .redirectError(err.toFile())
            .start();
    try {
      assertTrue(process.waitFor(Duration.ofMinutes(1)), () -> command + " has not ended");
      return new Result(process.exitValue(), Files.readString(out), Files.readString(err));
    } finally {
      process.destroyForcibly();
    }
  }

  static void run(ProcessBuilder builder, int exitCode) throws Exception {
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(exitCode, process.waitFor(), output);
  }

  /** Reads {@code prometheus.yml} in the directory. */
  static Process startPrometheus(Path dir, int port) throws IOException {
    return new ProcessBuilder(
            "prometheus",
            "--config.file=prometheus.yml",
            "--storage.tsdb.path=tsdb",
            "--web.listen-address=127.0.0.1:" + port)
        .directory(dir.toFile())
        .redirectErrorStream(true)
        .redirectOutput(dir.resolve("prometheus.log").toFile())
        .start();
  }
}
