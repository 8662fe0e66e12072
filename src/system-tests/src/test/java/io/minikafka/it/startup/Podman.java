package io.minikafka.it.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.Launcher.Result;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Builds and runs the images of {@code deploy/container}. It never pulls an image. {@code
 * -Dpodman.build} and {@code -Dpodman.run} pass options, such as {@code --build-arg BASE=NAME}.
 */
final class Podman {
  private static final Path CONTAINERFILE = Path.of("deploy/container/Containerfile");
  private static final Pattern BASE_IMAGE = Pattern.compile("(?m)^ARG (JDK=|BASE=)(\\S+)$");
  private static final int BUILD_LIMIT_S = 600;

  private Podman() {}

  /** Skips the test without a working Podman or without the base images. */
  static void buildOrSkip(String image, String... options) throws Exception {
    skipUnless(installed(), "no podman on the PATH");
    List<String> bases =
        BASE_IMAGE.matcher(Files.readString(CONTAINERFILE)).results().map(Podman::base).toList();
    assertEquals(2, bases.size());
    for (String base : bases) {
      skipUnless(podman("image", "exists", base).exitCode() == 0, "podman has no image " + base);
    }
    skipUnlessRuns(bases.getLast(), image);
    Result built = build(CONTAINERFILE, Launcher.path().resolveSibling(""), image, options);
    assertEquals(0, built.exitCode(), () -> built.out() + built.err());
  }

  static void removeImage(String image) throws IOException, InterruptedException {
    if (installed()) {
      podman("rmi", "--force", image);
    }
  }

  /** By default a container has no network, so that it takes no port. */
  static List<String> runOptions() {
    return words("podman.run", "--network=none");
  }

  /** Returns the standard output of a command that must succeed. */
  static String ok(String... args) throws IOException, InterruptedException {
    Result result = podman(args);
    assertEquals(0, result.exitCode(), () -> String.join(" ", args) + ": " + result.err());
    return result.out();
  }

  static Result podman(String... args) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("podman"));
    command.addAll(List.of(args));
    return Launcher.runCommand(Map.of(), command);
  }

  private static boolean installed() {
    return Arrays.stream(System.getenv("PATH").split(File.pathSeparator, -1))
        .anyMatch(folder -> Files.isExecutable(Path.of(folder, "podman")));
  }

  private static String base(MatchResult argument) {
    return words("podman.build", "").stream()
        .filter(word -> word.startsWith(argument.group(1)))
        .map(word -> word.substring(argument.group(1).length()))
        .findFirst()
        .orElse(argument.group(2));
  }

  /** A failure with the bare base image says nothing about ours. */
  private static void skipUnlessRuns(String base, String image) throws Exception {
    Path context = Files.createTempDirectory("containerfile");
    Path file = context.resolve("Containerfile");
    try {
      Files.writeString(file, "FROM " + base + "\nRUN true\n");
      Result built = build(file, context, image);
      skipUnless(built.exitCode() == 0, "podman builds nothing here: " + built.err().strip());
    } finally {
      Files.delete(file);
      Files.delete(context);
    }
    List<String> command = new ArrayList<>(List.of("run", "--rm", "--pull=never"));
    command.add("--env=AWS_EC2_METADATA_DISABLED=true");
    command.addAll(runOptions());
    command.addAll(List.of(image, "true"));
    Result ran = podman(command.toArray(String[]::new));
    removeImage(image);
    skipUnless(ran.exitCode() == 0, "podman runs nothing here: " + ran.err().strip());
  }

  private static Result build(Path containerfile, Path context, String image, String... options)
      throws Exception {
    // Without layers, no intermediate images are left behind.
    List<String> command = new ArrayList<>(List.of("podman", "build", "--layers=false"));
    command.addAll(List.of("--pull=never", "-f", containerfile.toString(), "-t", image));
    command.addAll(List.of(options));
    command.addAll(words("podman.build", ""));
    command.add(context.toString());
    return Launcher.runCommand(Map.of(), command, BUILD_LIMIT_S);
  }

  private static void skipUnless(boolean condition, String reason) {
    if (!condition) {
      System.out.println("Image test skipped: " + reason);
    }
    assumeTrue(condition, reason);
  }

  private static List<String> words(String property, String otherwise) {
    String options = System.getProperty(property, otherwise).strip();
    return options.isEmpty() ? List.of() : List.of(options.split("\\s+"));
  }
}
