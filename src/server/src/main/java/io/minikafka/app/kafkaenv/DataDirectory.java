package io.minikafka.app.kafkaenv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.minikafka.app.settings.ListenerSyntax;
import io.minikafka.app.settings.reader.SettingNormalizer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses the data directory: the one that the variables name, or else the default of a Kafka image
 * if a volume is mounted there.
 */
final class DataDirectory {
  private static final String SETTING = SettingNormalizer.DATA_DIR;

  /** Bitnami's default, and Apache's with and without variables. */
  private static final List<ImageDefault> IMAGE_DEFAULTS =
      List.of(
          new ImageDefault(
              "/bitnami/kafka/data", List.of("/bitnami", "/bitnami/kafka", "/bitnami/kafka/data")),
          new ImageDefault("/tmp/kafka-logs", List.of("/tmp/kafka-logs")),
          new ImageDefault("/tmp/kraft-combined-logs", List.of("/tmp/kraft-combined-logs")));

  private final KafkaVariables variables;
  private final Path root;

  private record ImageDefault(String directory, List<String> mountPoints) {}

  DataDirectory(KafkaVariables variables, Path root) {
    this.variables = variables;
    this.root = root;
  }

  void translate(Map<String, String> environment) {
    String key = variables.has("log.dirs") ? "log.dirs" : "log.dir";
    List<String> directories = ListenerSyntax.items(variables.get(key).orElse(""));
    if (directories.size() > 1) {
      variables.warn("Using only the first directory of " + variables.name(key));
    }
    if (!directories.isEmpty()) {
      variables.set(SETTING, directories.getFirst());
    } else if (variables.explicit(SETTING).isEmpty()) {
      String ownDefault =
          environment.getOrDefault(SettingNormalizer.IMAGE_DATA_DIR, "minikafka-data");
      mountedDefault().ifPresent(mounted -> choose(mounted, ownDefault));
    }
  }

  /** Release 0.3.0 ignored the volume, so its data is in the broker's own default directory. */
  private void choose(String mounted, String ownDefault) {
    if (!hasData(ownDefault) || ownDefault.equals(mounted)) {
      variables.set(SETTING, mounted);
    } else if (hasData(mounted)) {
      throw new IllegalArgumentException(
          "both %s and %s hold a broker's data; choose one with KAFKA_LOG_DIRS"
              .formatted(mounted, ownDefault));
    } else {
      variables.warn(
          ("Using %1$s, because it holds data. That data is not on the mounted volume and can be"
                  + " lost with the container: stop the broker and move the contents of %1$s to %2$s")
              .formatted(ownDefault, mounted));
    }
  }

  /** The image has these directories so that new volumes are writable; only a mount counts. */
  private Optional<String> mountedDefault() {
    List<String> mountPoints;
    try {
      mountPoints =
          Files.readAllLines(root.resolve("proc/self/mountinfo"), ISO_8859_1).stream()
              .map(line -> line.split(" ", 6))
              .filter(fields -> fields.length == 6)
              .map(fields -> fields[4])
              .toList();
    } catch (IOException notLinux) {
      return Optional.empty();
    }
    return IMAGE_DEFAULTS.stream()
        .filter(image -> image.mountPoints.stream().anyMatch(mountPoints::contains))
        .map(ImageDefault::directory)
        .findFirst();
  }

  private boolean hasData(String directory) {
    Path underRoot = root.resolve(root.getRoot().relativize(Path.of(directory).toAbsolutePath()));
    return Files.isDirectory(underRoot.resolve("meta"));
  }
}
