package io.minikafka.bench;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Runs one program as a process, in a directory, with its output in a file there.
 *
 * @param program the words before each call's arguments
 */
@NullMarked
record Shell(List<String> program, Map<String, String> environment, Path directory) {
  private static final Duration TIMEOUT = Duration.ofMinutes(30);

  /** What a command has printed. The next command replaces it. */
  record Output(Path file) {
    long lineCount() throws IOException {
      return countLines("");
    }

    long countLines(String containing) throws IOException {
      try (Stream<String> lines = Files.lines(file, ISO_8859_1)) {
        return lines.filter(line -> line.contains(containing)).count();
      }
    }

    /** A checksum of the lines that does not depend on their order. */
    long checksum() throws IOException {
      try (Stream<String> lines = Files.lines(file, ISO_8859_1)) {
        return lines.mapToLong(String::hashCode).sum();
      }
    }

    /** The first whole number with this name in JSON output. */
    long number(String field) throws IOException {
      String json = Files.readString(file);
      Matcher found = Pattern.compile("\"" + field + "\":(\\d+)").matcher(json);
      if (!found.find()) {
        throw new IOException("the output has no " + field + ": " + json);
      }
      return Long.parseLong(found.group(1));
    }

    void keepAs(String name) throws IOException {
      Files.move(file, file.resolveSibling(name), REPLACE_EXISTING);
    }
  }

  Shell with(Map<String, String> variables) {
    Map<String, String> all = new HashMap<>(environment);
    all.putAll(variables);
    return new Shell(program, all, directory);
  }

  /**
   * @param arguments separated by spaces
   * @throws IOException unless the command exits with 0
   */
  Output run(String arguments) throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(program);
    words.addAll(List.of(arguments.split(" ", -1)));
    Path errors = directory.resolve("stderr");
    var builder =
        new ProcessBuilder(words)
            .directory(directory.toFile())
            .redirectInput(new File("/dev/null"))
            .redirectOutput(lastOutput().file.toFile())
            .redirectError(errors.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("MINIKAFKA_"));
    builder.environment().putAll(environment);
    Process process = builder.start();
    try {
      boolean exited = process.waitFor(TIMEOUT);
      if (!exited || process.exitValue() != 0) {
        String problem = exited ? "exited with " + process.exitValue() : "timed out";
        throw new IOException(
            "%s %s %s: %s"
                .formatted(program.getFirst(), arguments, problem, Files.readString(errors)));
      }
      return lastOutput();
    } finally {
      process.destroyForcibly();
    }
  }

  /** The output of the last command in this directory. */
  Output lastOutput() {
    return new Output(directory.resolve("stdout"));
  }
}
