package io.minikafka.topic;

import io.minikafka.text.Units;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * A requested change of one setting, not yet validated.
 *
 * @param key the setting's name; see {@link SettingKey}
 * @param value the new value; empty removes the override, so that the default applies again
 */
public record SettingChange(String key, Optional<String> value, Operation operation) {
  /** How the value combines with the current one. APPEND and SUBTRACT apply only to lists. */
  public enum Operation {
    SET,
    APPEND,
    SUBTRACT
  }

  public SettingChange(String key, Optional<String> value) {
    this(key, value, Operation.SET);
  }

  /** Normalizes letter case, spaces and units here, so that every API accepts the same forms. */
  public SettingChange {
    String name = key.strip().toLowerCase(Locale.ROOT);
    key = name;
    value = value.map(text -> normalize(name, text.strip()));
  }

  private static String normalize(String name, String text) {
    if (name.endsWith(".policy")) {
      return text.toLowerCase(Locale.ROOT);
    }
    if (name.endsWith(".topic")) {
      return text;
    }
    return text.equalsIgnoreCase("unlimited")
        ? SettingKey.of(name).flatMap(SettingKey::unlimited).orElse(text)
        : Units.ungroup(Units.normalize(name, text));
  }

  public static SettingChange set(String key, String value) {
    return new SettingChange(key, Optional.of(value));
  }

  public static SettingChange reset(String key) {
    return new SettingChange(key, Optional.empty());
  }

  String applyTo(String current) {
    String given = value.orElseThrow();
    if (operation == Operation.SET) {
      return given;
    }
    Set<String> items = new LinkedHashSet<>(SettingKey.items(current));
    if (operation == Operation.APPEND) {
      items.addAll(SettingKey.items(given));
    } else {
      SettingKey.items(given).forEach(items::remove);
    }
    return String.join(",", items);
  }
}
