package io.minikafka.junit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds a Java installation that can run the broker. */
final class Jdk {
  private static final int REQUIRED = 25;
  private static final String PROPERTY = "minikafka.junit.java-home";
  private static final Pattern VERSION = Pattern.compile("(?m)^JAVA_VERSION=\"(\\d{1,4})");

  /** Where package managers, IDEs and build tools install JDKs. */
  private static final List<String> DIRECTORIES =
      List.of(
          "/usr/lib/jvm",
          "/usr/local/lib/jvm",
          "/opt/java",
          "/opt",
          "/Library/Java/JavaVirtualMachines",
          "/opt/homebrew/opt/openjdk/libexec",
          "~/Library/Java/JavaVirtualMachines",
          "~/.sdkman/candidates/java",
          "~/.jdks",
          "~/.gradle/jdks");

  private Jdk() {}

  static Path find() throws IOException {
    String chosen = System.getProperty(PROPERTY, "");
    return firstSuitable(chosen.isEmpty() ? candidates() : List.of(Path.of(chosen)));
  }

  private static Path firstSuitable(List<Path> homes) throws IOException {
    List<String> tooOld = new ArrayList<>();
    for (Path home : homes) {
      int version = version(home);
      if (version >= REQUIRED) {
        return home.toRealPath();
      }
      if (version > 0) {
        tooOld.add(home + " is too old");
      }
    }
    throw new IOException(
        ("minikafka needs JDK %d or later for the broker's process, and found none (%s). Install"
                + " one, and set the system property %s or the variable JAVA_HOME_%d to its"
                + " directory. The tests can keep their Java version.")
            .formatted(
                REQUIRED,
                tooOld.isEmpty()
                    ? homes.get(0) + " is not a JDK"
                    : String.join(", ", tooOld.stream().distinct().toList()),
                PROPERTY,
                REQUIRED));
  }

  private static List<Path> candidates() throws IOException {
    List<Path> homes = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"))));
    // Includes the JAVA_HOME_25_X64 of GitHub Actions.
    System.getenv().entrySet().stream()
        .filter(variable -> variable.getKey().startsWith("JAVA_HOME"))
        .sorted(Map.Entry.comparingByKey())
        .forEach(variable -> homes.add(Path.of(variable.getValue())));
    for (String bin : System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1)) {
      Path java = Path.of(bin, "java");
      if (Files.isExecutable(java)) {
        homes.add(java.toRealPath().resolveSibling("..").normalize());
      }
    }
    for (String directory : DIRECTORIES) {
      File[] children =
          new File(directory.replace("~", System.getProperty("user.home"))).listFiles();
      if (children != null) {
        Stream.of(children)
            .sorted()
            .map(File::toPath)
            .forEach(home -> homes.addAll(List.of(home, home.resolve("Contents/Home"))));
      }
    }
    return homes;
  }

  /** The feature version, or 0 if the directory is not a Java home. */
  private static int version(Path home) throws IOException {
    Path release = home.resolve("release");
    if (!Files.isExecutable(home.resolve("bin/java")) || !Files.isReadable(release)) {
      return 0;
    }
    Matcher version = VERSION.matcher(Files.readString(release, ISO_8859_1));
    return version.find() ? Integer.parseInt(version.group(1)) : 0;
  }
}
