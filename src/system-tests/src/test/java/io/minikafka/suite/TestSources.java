package io.minikafka.suite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The test sources of all modules. */
public final class TestSources {
  private TestSources() {}

  public static List<Path> all() throws IOException {
    return under("src/test/java");
  }

  /** The files below this directory of each module. */
  public static List<Path> under(String directory) throws IOException {
    List<Path> sources = new ArrayList<>();
    try (var modules = Files.newDirectoryStream(Path.of("src"))) {
      for (Path module : modules) {
        Path root = module.resolve(directory);
        if (Files.isDirectory(root)) {
          try (var files = Files.walk(root)) {
            files.filter(Files::isRegularFile).forEach(sources::add);
          }
        }
      }
    }
    return sources;
  }
}
