package io.minikafka.cli.apply;

import io.minikafka.admin.v1.GroupSetting;
import io.minikafka.admin.v1.Setting;
import io.minikafka.admin.v1.SettingSource;
import io.minikafka.text.RetentionTypo;
import io.minikafka.text.Units;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The configs of a topic or group, as the broker reports them.
 *
 * @param own those that override a default
 */
record Configs(Map<String, String> effective, Map<String, String> own) {
  private static final List<String> UNITS = List.of("d", "h", "m", "s", "TiB", "GiB", "MiB", "KiB");

  static Configs ofTopic(List<Setting> settings) {
    var configs = new Configs(new TreeMap<>(), new TreeMap<>());
    settings.forEach(one ->
        configs.put(
            one.getKey(), one.getValue(), one.getSource() == SettingSource.SETTING_SOURCE_TOPIC));
    return configs;
  }

  static Configs ofGroup(List<GroupSetting> settings) {
    var configs = new Configs(new TreeMap<>(), new TreeMap<>());
    settings.forEach(one -> configs.put(one.getKey(), one.getValue(), one.getOverridden()));
    return configs;
  }

  private void put(String key, String value, boolean isOwn) {
    effective.put(key, value);
    if (isOwn) {
      own.put(key, value);
    }
  }

  String get(String key) {
    return effective.getOrDefault(key, "");
  }

  List<String> changesTo(Configs after) {
    return Stream.concat(own.keySet().stream(), after.own.keySet().stream())
        .distinct()
        .sorted()
        .filter(key -> !show(key).equals(after.show(key)))
        .map(key -> changeTo(after, key))
        .toList();
  }

  String changeTo(Configs after, String key) {
    return "%s %s -> %s".formatted(key, show(key), after.show(key));
  }

  private String show(String key) {
    if (!effective.containsKey(key)) {
      return "(default)";
    }
    return (get(key).isEmpty() ? "\"\"" : withUnit(key, get(key)))
        + (own.containsKey(key) ? "" : " (default)");
  }

  static Map<String, String> withUnits(Map<String, String> values) {
    Map<String, String> readable = new TreeMap<>(values);
    readable.replaceAll(Configs::withUnit);
    return readable;
  }

  /** Uses the largest unit that keeps the value exact. */
  static String withUnit(String key, String value) {
    if (value.matches("[1-9][0-9]{0,17}")) {
      long number = Long.parseLong(value);
      for (String unit : UNITS) {
        String size = Units.normalize(key, "1" + unit);
        if (!size.endsWith(unit) && number % Long.parseLong(size) == 0) {
          return number / Long.parseLong(size) + unit;
        }
      }
    }
    return RetentionTypo.inConfig(key, value).isPresent() ? value + "ms" : value;
  }
}
