package io.minikafka.app.kafkaenv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.toMap;

import io.minikafka.app.settings.ListenerSyntax;
import io.minikafka.app.settings.reader.SettingNormalizer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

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

  /** The image declares a volume here, so Docker mounts an anonymous one unless the user has. */
  private static final String DECLARED_VOLUME = "/var/lib/kafka/data";

  /** Docker and Podman add "/_data". containerd, which Kubernetes uses, does not. */
  private static final Pattern ANONYMOUS_VOLUME = Pattern.compile(".*/\\p{XDigit}{64}(/_data)?");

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
    String ownDefault =
        environment.getOrDefault(SettingNormalizer.IMAGE_DATA_DIR, "minikafka-data");
    Map<String, String> mounts = mounts();
    if (!directories.isEmpty()) {
      variables.set(SETTING, directories.getFirst());
    } else if (variables.explicit(SETTING).isEmpty()) {
      mountedDefault(mounts).ifPresent(mounted -> choose(mounted, ownDefault));
    }
    String chosen =
        variables.explicit(SETTING).orElse(variables.derived().getOrDefault(SETTING, ownDefault));
    refuseHiddenVolume(chosen, mounts);
  }

  /** The next container would get another anonymous volume, and start empty. */
  private void refuseHiddenVolume(String directory, Map<String, String> mounts) {
    if (Path.of(directory).startsWith(DECLARED_VOLUME)
        && mounts.containsKey("/var/lib/kafka")
        && !ANONYMOUS_VOLUME.matcher(mounts.get("/var/lib/kafka")).matches()
        && ANONYMOUS_VOLUME.matcher(mounts.getOrDefault(DECLARED_VOLUME, "")).matches()
        && !hasData(directory)) {
      throw new IllegalArgumentException(
          ("an anonymous volume hides %1$s in your volume at /var/lib/kafka, so a new container"
                  + " would start empty; mount your volume at %1$s instead")
              .formatted(DECLARED_VOLUME));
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
  private static Optional<String> mountedDefault(Map<String, String> mounts) {
    return IMAGE_DEFAULTS.stream()
        .filter(image -> image.mountPoints.stream().anyMatch(mounts::containsKey))
        .map(ImageDefault::directory)
        .findFirst();
  }

  /** The source of each mount point, as a path in its file system. */
  private Map<String, String> mounts() {
    try {
      return Files.readAllLines(root.resolve("proc/self/mountinfo"), ISO_8859_1).stream()
          .map(line -> line.split(" ", 6))
          .filter(fields -> fields.length == 6)
          .collect(toMap(fields -> fields[4], fields -> fields[3], (_, upper) -> upper));
    } catch (IOException notLinux) {
      return Map.of();
    }
  }

  private boolean hasData(String directory) {
    Path underRoot = root.resolve(root.getRoot().relativize(Path.of(directory).toAbsolutePath()));
    return Files.isDirectory(underRoot.resolve("meta"));
  }
}
