package io.minikafka.app.settings;

import io.minikafka.topic.SettingKey;
import io.smallrye.config.ConfigMappings;
import io.smallrye.config.ConfigMappings.ConfigClass;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One setting, as {@link BrokerSettings} declares it. Immutable.
 *
 * @param range present if the setting is numeric
 */
public record Setting(String name, String defaultValue, Method method, Optional<ValidRange> range) {
  /** Every setting, by its full name. */
  public static final SortedMap<String, Setting> ALL = declared();

  private static SortedMap<String, Setting> declared() {
    SortedMap<String, Setting> all = new TreeMap<>();
    for (var property :
        ConfigMappings.getProperties(ConfigClass.configClass(BrokerSettings.class)).entrySet()) {
      String name = property.getKey();
      Method method = property.getValue().getMethod();
      all.put(
          name,
          new Setting(name, property.getValue().getDefaultValue(), method, range(name, method)));
    }
    return Collections.unmodifiableSortedMap(all);
  }

  private static Optional<ValidRange> range(String name, Method method) {
    String unit = name.contains("bytes") ? " bytes" : name.endsWith("-ms") ? " ms" : "";
    RangeOf topic = method.getAnnotation(RangeOf.class);
    if (topic != null) {
      SettingKey key = topic.value();
      return Optional.of(new ValidRange(key.staticMin(), key.max(), key.off(), unit));
    }
    Range range = method.getAnnotation(Range.class);
    if (range == null) {
      return Optional.empty();
    }
    var special = range.or() == Range.NONE ? OptionalLong.empty() : OptionalLong.of(range.or());
    return Optional.of(new ValidRange(range.min(), range.max(), special, unit));
  }

  /** The values that a {@link Range} or {@link RangeOf} allows. */
  public record ValidRange(long min, long max, OptionalLong special, String unitSuffix) {
    public boolean contains(long value) {
      return (min <= value && value <= max) || special.equals(OptionalLong.of(value));
    }

    /** The wording of error messages and docs/reference/settings.md. */
    public String text() {
      String range = (max == Long.MAX_VALUE ? "at least " + min : min + " to " + max) + unitSuffix;
      return special.isPresent() ? special.getAsLong() + " or " + range : range;
    }
  }
}
