package io.minikafka.app;

import io.minikafka.app.settings.ClusterMode;
import io.minikafka.app.settings.reader.SettingNormalizer;
import io.smallrye.config.ConfigValue;
import io.smallrye.config.SmallRyeConfig;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the data that an operator probably meant, so that the broker does not start empty beside
 * it. Only reads; may block.
 *
 * @param directory the data directory; all paths are absolute
 * @param isDefault whether no setting names it
 * @param replacesDefault whether the environment or the settings file names it, for a single broker
 *     under systemd, whose data may still be in the unit's own directory
 * @param imageDefault the default data directory of the container image or the systemd unit
 */
public record NearbyData(
    Path directory,
    boolean isDefault,
    boolean replacesDefault,
    Optional<Path> imageDefault,
    Path workDir) {
  private static final String DEFAULT_NAME = "minikafka-data";
  private static final List<String> USUAL_NAMES = List.of("data", DEFAULT_NAME);
  private static final long NEVER = -1;

  /** systemd sets it for every service. A container does not inherit it. */
  private static final String SYSTEMD_VARIABLE = "INVOCATION_ID";

  public static NearbyData of(Path directory, SmallRyeConfig config) {
    ConfigValue setting = config.getConfigValue(SettingNormalizer.DATA_DIR);
    return new NearbyData(
        directory.toAbsolutePath().normalize(),
        SettingNormalizer.isDefault(setting),
        SettingNormalizer.isFromEnvironmentOrFile(setting)
            && config.getOptionalValue(SYSTEMD_VARIABLE, String.class).isPresent()
            && config.getOptionalValue(ClusterMode.PEERS, String.class).isEmpty(),
        config.getOptionalValue(SettingNormalizer.IMAGE_DATA_DIR, String.class).map(Path::of),
        Path.of("").toAbsolutePath());
  }

  /** Why the broker must not start, naming both directories. */
  public Optional<String> error() {
    long usedMs = lastUsedMs(directory);
    if (usedMs == NEVER) {
      return candidates().stream()
          .filter(other -> lastUsedMs(other) != NEVER)
          .findFirst()
          .map(other -> hasNoData(other) + "; set --data-dir to that directory, or move it away")
          .or(() -> dataLeftInDefault(usedMs));
    }
    return dataLeftInDefault(usedMs);
  }

  private Optional<String> dataLeftInDefault(long usedMs) {
    return newerDefault(usedMs)
        .filter(_ -> replacesDefault)
        .map(other ->
            "%s; remove the setting (MINIKAFKA_DATA_DIR) to serve %s, or move that directory"
                .formatted(usedMs == NEVER ? hasNoData(other) : isNewer(other), other));
  }

  /** A flag or a container can name another directory on purpose, as in a restore drill. */
  Optional<String> warning() {
    long usedMs = lastUsedMs(directory);
    return newerDefault(usedMs)
        .map(other -> usedMs == NEVER ? "Starting empty: " + hasNoData(other) : isNewer(other));
  }

  private Optional<Path> newerDefault(long usedMs) {
    // A copy made with tar keeps only whole seconds.
    return imageDefault.filter(other -> lastUsedMs(other) >= usedMs + 1_000);
  }

  private String isNewer(Path other) {
    return other + " was used more recently than the data directory " + directory;
  }

  private String hasNoData(Path other) {
    return "the data directory %s has no data, but %s has".formatted(directory, other);
  }

  private List<Path> candidates() {
    List<Path> candidates = new ArrayList<>();
    // A volume's root and the data directory in it are easily confused.
    USUAL_NAMES.forEach(name -> candidates.add(directory.resolve(name)));
    if (isDefault) {
      candidates.add(workDir.resolve(DEFAULT_NAME));
    }
    Path parent = directory.getParent();
    if (parent != null) {
      String name = String.valueOf(directory.getFileName());
      if (USUAL_NAMES.contains(name)) {
        candidates.add(parent);
      }
    }
    return candidates;
  }

  private static long lastUsedMs(Path data) {
    File checkpoint = data.resolve("checkpoint").toFile();
    return checkpoint.isFile() && data.resolve("meta").toFile().isDirectory()
        ? checkpoint.lastModified()
        : NEVER;
  }
}
