package io.minikafka.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.minikafka.suite.TestTools;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Outside programs. A test is skipped if its program is missing. */
final class Tools {
  /** The programs of these tests that {@code .ci/tools.txt} installs. */
  private static final Set<String> INSTALLED_BY_CI =
      Set.of("helm", "kubectl", "prometheus", "promtool", "weed");

  private Tools() {}

  static void require(String program) {
    if (INSTALLED_BY_CI.contains(program)) {
      TestTools.require(program);
    } else {
      assumeTrue(TestTools.find(program).isPresent(), "no " + program + " on the PATH");
    }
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
