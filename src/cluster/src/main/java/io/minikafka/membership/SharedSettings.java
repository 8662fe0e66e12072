package io.minikafka.membership;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.minikafka.text.PropertiesText;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;

/**
 * The settings that all brokers of a cluster must agree on. A broker stores its own when it takes
 * over. A broker with other values may take over only if its version is higher. A raised version
 * therefore permits one change, and cannot be left switched on by mistake.
 *
 * @param values by name, without those that have their default, except {@link #GROUP_DEFAULTS}
 */
public record SharedSettings(long version, Map<String, String> values) {
  /**
   * Release 0.4.0 does not share this setting, and refuses to join a cluster that stores a name it
   * lacks. So the setting is stored as a comment, and compared only if both sides have it.
   */
  public static final String GROUP_DEFAULTS = "minikafka.group.defaults";

  private static final String VERSION = "settings-version";

  /** Why a broker with these settings must not lead a cluster that has stored the others. */
  public Optional<String> conflictWith(SharedSettings stored) {
    List<String> different = differentFrom(stored);
    if (different.isEmpty() || version > stored.version) {
      return Optional.empty();
    }
    // Without values, because the health check shows this to anyone.
    return Optional.of(
        "its settings differ from the cluster's in %s; use the cluster's values, or set minikafka.cluster.settings-version=%d on every broker to change them"
            .formatted(String.join(", ", different), stored.version + 1));
  }

  /**
   * What the cluster has once a broker with these settings has taken over.
   *
   * @throws IOException if they conflict with the stored ones
   */
  public SharedSettings adoptedOver(Optional<SharedSettings> stored) throws IOException {
    Optional<String> conflict = stored.flatMap(this::conflictWith);
    if (conflict.isPresent()) {
      throw new IOException(conflict.get());
    }
    return new SharedSettings(
        Math.max(version, stored.map(SharedSettings::version).orElse(0L)), values);
  }

  public byte[] encode() throws IOException {
    Properties fields = new Properties();
    fields.putAll(values);
    fields.setProperty(VERSION, Long.toString(version));
    return replaceLineStart(PropertiesText.encode(fields), GROUP_DEFAULTS, "#" + GROUP_DEFAULTS);
  }

  /**
   * @throws IllegalArgumentException if the text is malformed
   */
  public static SharedSettings decode(byte[] text) throws IOException {
    Properties fields =
        PropertiesText.decode(replaceLineStart(text, "#" + GROUP_DEFAULTS, GROUP_DEFAULTS));
    Map<String, String> values = new HashMap<>();
    fields.stringPropertyNames().forEach(name -> values.put(name, fields.getProperty(name)));
    values.remove(VERSION);
    return new SharedSettings(Long.parseLong(fields.getProperty(VERSION)), values);
  }

  private static byte[] replaceLineStart(byte[] text, String from, String to) {
    return new String(text, UTF_8).replace("\n" + from, "\n" + to).getBytes(UTF_8);
  }

  /** Both values of each difference, for the log. Empty if there is none. */
  public String describeDifferences(SharedSettings stored) {
    return differentFrom(stored).stream()
        .map(
            name ->
                "%s is %s here and %s in the cluster"
                    .formatted(name, show(name), stored.show(name)))
        .collect(joining("; "));
  }

  private String show(String name) {
    return values.containsKey(name) ? "'" + values.get(name) + "'" : "the default";
  }

  private List<String> differentFrom(SharedSettings stored) {
    return Stream.concat(values.keySet().stream(), stored.values.keySet().stream())
        .distinct()
        .filter(
            name ->
                !name.equals(GROUP_DEFAULTS)
                    || (values.containsKey(name) && stored.values.containsKey(name)))
        .filter(name -> !Objects.equals(values.get(name), stored.values.get(name)))
        .sorted()
        .toList();
  }
}
