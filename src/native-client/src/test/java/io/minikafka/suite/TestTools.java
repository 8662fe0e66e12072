package io.minikafka.suite;

import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The outside programs in {@code .ci/tools.txt}. A test that lacks one is skipped, unless {@code
 * REQUIRE_TEST_TOOLS} is true. The scripts that install them set it, so that a failed install
 * cannot pass as a green run.
 */
public final class TestTools {
  private TestTools() {}

  public static Optional<Path> find(String program) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .map(directory -> Path.of(directory, program))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /** Returns the program's file on the {@code PATH}. */
  public static Path require(String program) {
    return find(program).orElseGet(() -> missing(program));
  }

  public static void require(boolean installed, String what) {
    if (!installed) {
      missing(what);
    }
  }

  /** Skips or fails the test, and so never returns. */
  @SuppressWarnings("TypeParameterUnusedInFormals")
  public static <T> T missing(String what) {
    String reason = "not installed (see .ci/tools.txt): " + what;
    return Boolean.parseBoolean(System.getenv("REQUIRE_TEST_TOOLS")) ? fail(reason) : abort(reason);
  }
}
