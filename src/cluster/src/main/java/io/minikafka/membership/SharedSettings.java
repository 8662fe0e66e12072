package io.minikafka.membership;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The settings that all brokers of a cluster must agree on. A broker stores its own when it takes
 * over. A broker with other values may take over only if its version is higher. A raised version
 * therefore permits one change, and cannot be left switched on by mistake.
 *
 * @param values by name, without those that have their default
 */
public record SharedSettings(long version, Map<String, String> values) {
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

  /** Whether these must be stored in place of the others at a takeover. */
  public boolean replaces(SharedSettings stored) {
    return version > stored.version;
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
        .filter(name -> !Objects.equals(values.get(name), stored.values.get(name)))
        .sorted()
        .toList();
  }
}
