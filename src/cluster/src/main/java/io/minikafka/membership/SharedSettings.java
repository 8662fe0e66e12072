package io.minikafka.membership;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The settings that all brokers of a cluster must agree on. {@link SettingsRules} decides when they
 * change.
 *
 * @param values by name. At its default, a {@linkplain #isLegacy legacy} setting is absent, and any
 *     other is empty. Those others are compared only if both sides know them.
 */
public record SharedSettings(long version, Map<String, String> values) {
  public static final String GROUP_DEFAULTS = "minikafka.group.defaults";

  /** Part of the stored format: never add a name. */
  private static final Pattern LEGACY =
      Pattern.compile(
          "minikafka\\.(security\\.(enabled|acl-mode|admin-password-file|super-users|use-common-name"
              + "|oauth-(jwks-url|issuer|audience|(audience|principal)-claim|allow-unverified-audience))"
              + "|tls\\.(cert|client-ca)-file|console\\.(enabled|read-only)|kafka\\.enabled"
              + "|log\\.retention-(ms|bytes)|group\\.(offsets-retention-ms|strict-offsets-retention)"
              + "|delete-topic-enable|cluster\\.(replicas|ledgers-path)|bucket\\.(url|history-ms))"
              + "|the default listener|listener .*|KAFKA_LOG_CLEANUP_POLICY");

  private static final String AUDIT = "minikafka.audit.enabled";

  /** The limits on what is kept, with the defaults that are not stored. -1 is unlimited. */
  private static final Map<String, Long> RETENTION_DEFAULTS =
      Map.of(
          "minikafka.log.retention-ms", -1L,
          "minikafka.log.retention-bytes", -1L,
          "minikafka.group.offsets-retention-ms", 604_800_000L,
          "minikafka.bucket.history-ms", 604_800_000L,
          "minikafka.audit.retention-ms", 31_536_000_000L,
          "minikafka.audit.retention-bytes", 33_554_432L);

  /** Whether the setting is stored only if it is not at its default. */
  public static boolean isLegacy(String name) {
    return LEGACY.matcher(name).matches();
  }

  /** Equal for equal values, whatever the version. It detects mistakes, not forgeries. */
  public String checksum() {
    Map<String, String> changed = new TreeMap<>(values);
    changed.values().removeIf(String::isEmpty);
    return UUID.nameUUIDFromBytes(changed.toString().getBytes(UTF_8)).toString();
  }

  /** Both values of each difference, for the log. Empty if there is none. */
  public String describeDifferences(SharedSettings stored) {
    return differentFrom(stored).stream()
        .map(name ->
            "%s is %s here and %s in the cluster".formatted(name, show(name), stored.show(name)))
        .collect(joining("; "));
  }

  private String show(String name) {
    return values.getOrDefault(name, "").isEmpty() ? "the default" : "'" + values.get(name) + "'";
  }

  /** Whether every difference keeps more records, offsets, recovery points or audit events. */
  boolean keepsMoreThan(SharedSettings stored) {
    return differentFrom(stored).stream()
        .allMatch(name ->
            name.equals(AUDIT)
                ? "true".equals(values.get(name))
                : RETENTION_DEFAULTS.containsKey(name) && limit(name) >= stored.limit(name));
  }

  private long limit(String name) {
    String value = values.getOrDefault(name, "").strip();
    long limit =
        value.isEmpty() ? RETENTION_DEFAULTS.getOrDefault(name, 0L) : Long.parseLong(value);
    return limit < 0 ? Long.MAX_VALUE : limit;
  }

  /** The names of the settings that differ, sorted. */
  public List<String> differentFrom(SharedSettings stored) {
    return Stream.concat(values.keySet().stream(), stored.values.keySet().stream())
        .distinct()
        .filter(
            name -> isLegacy(name) || (values.containsKey(name) && stored.values.containsKey(name)))
        .filter(name -> !Objects.equals(values.get(name), stored.values.get(name)))
        .sorted()
        .toList();
  }
}
