package io.minikafka.app.settings;

import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.result.Echo;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reads the broker's defaults of group configs. */
public final class GroupDefaults {
  public static final String SETTING = "minikafka.group.defaults";

  private GroupDefaults() {}

  /**
   * The configs of a group that has none of its own.
   *
   * @throws IllegalArgumentException if {@link #error} is present
   */
  public static GroupConfig of(BrokerSettings settings) {
    Map<GroupConfigKey, String> defaults = new EnumMap<>(GroupConfigKey.class);
    for (String item : ListenerSyntax.items(settings.group().defaults().orElse(""))) {
      String[] parts = item.split("\\s*=\\s*", 2);
      GroupConfigKey key =
          GroupConfigKey.of(parts[0])
              .filter(_ -> parts.length == 2)
              .orElseThrow(() ->
                  invalid(
                      "\"%s\" is not NAME=VALUE with the name of a group config"
                          .formatted(Echo.of(item))));
      if (key == GroupConfigKey.CONSUMER_SESSION_TIMEOUT_MS) {
        throw invalid("set minikafka.kafka.consumer-session-ms instead of " + key.key());
      }
      Optional<String> error = key.valueError(parts[1]);
      if (error.isPresent()) {
        throw invalid(error.get());
      }
      if (defaults.put(key, parts[1]) != null) {
        throw invalid(key.key() + " is listed twice");
      }
    }
    defaults.put(
        GroupConfigKey.CONSUMER_SESSION_TIMEOUT_MS,
        String.valueOf(settings.kafka().consumerSessionMs()));
    return new GroupConfig(Map.of(), defaults);
  }

  /** The setting without its spacing and order, for comparing brokers. */
  public static String normalized(BrokerSettings settings) {
    return ListenerSyntax.items(settings.group().defaults().orElse("")).stream()
        .map(item -> item.replaceFirst("\\s*=\\s*", "="))
        .sorted()
        .collect(Collectors.joining(","));
  }

  public static Optional<String> error(BrokerSettings settings) {
    try {
      var _ = of(settings);
      return Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  private static IllegalArgumentException invalid(String why) {
    return new IllegalArgumentException(SETTING + " is invalid: " + why);
  }
}
