package io.minikafka.cli.bench;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Has the curves drawn, by a process of its own: what it needs (XChart and {@code java.desktop}) is
 * no part of the program, and may be missing, as it is in an image of the broker. One thread.
 */
final class BenchCurves {
  /** Not imported: who draws is not on this process's class path. */
  private static final String DRAWER = "io.minikafka.bench.report.Charts";

  private final PrintWriter err;

  BenchCurves(PrintWriter err) {
    this.err = err;
  }

  /** The names of the images, beside the rows; none if they cannot be drawn here. */
  List<String> draw(Path directory, String run) throws IOException, InterruptedException {
    Optional<Path> home = ProgramFile.find().map(Path::getParent);
    if (home.isEmpty() || !Files.isDirectory(home.get().resolve("report"))) {
      err.println("plots skipped: the chart libraries (target/report) are not installed");
      return List.of();
    }
    if (ModuleLayer.boot().findModule("java.desktop").isEmpty()) {
      err.println("plots skipped: this Java runtime lacks the java.desktop module");
      return List.of();
    }
    Process drawing = start(home.get(), directory, run);
    String said = new String(drawing.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    int exitCode = drawing.waitFor();
    if (exitCode != 0) {
      throw new IOException("plotting failed with exit code %d".formatted(exitCode));
    }
    return said.lines().toList();
  }

  private static Process start(Path home, Path directory, String run) throws IOException {
    // The manifest names this release's jars. Their directories may also hold an earlier release's.
    String classPath =
        Stream.of("quarkus-app/quarkus-run.jar", "report/*")
            .map(jars -> home.resolve(jars).toString())
            .collect(Collectors.joining(File.pathSeparator));
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            classPath,
            DRAWER,
            directory.toString(),
            run)
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }
}
