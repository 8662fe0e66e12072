package io.minikafka.frontend.kafka.admin;

import io.minikafka.topic.SettingKey;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The startup settings that the admin APIs need.
 *
 * @param maxReplicationFactor the highest factor accepted; one copy is stored in any case
 * @param builtInDefaults the topic defaults that apply if no startup setting changes them; only for
 *     keys that have such a setting
 */
public record AdminOptions(
    int maxReplicationFactor, Map<SettingKey, String> builtInDefaults, List<ReadOnly> readOnly) {
  /**
   * A broker config that cannot change at run time.
   *
   * @param name Kafka's name for it
   * @param value a Boolean, Short, Integer, Long, String or List
   */
  public record ReadOnly(String name, Object value, String builtIn, String doc) {
    String text() {
      return text(value);
    }

    /** A value as Kafka writes it. */
    public static String text(Object value) {
      return value instanceof List<?> items
          ? items.stream().map(String::valueOf).collect(Collectors.joining(","))
          : value.toString();
    }
  }
}
