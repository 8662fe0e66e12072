package io.minikafka.topic;

import io.minikafka.partition.PartitionSettings;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * The properties of a {@link SettingKey}. They are set where the enum constant is declared, and
 * never change afterwards.
 */
public final class SettingSpec {
  /** Whether {@code minikafka import} copies a config. */
  public enum Import {
    /**
     * Copies the value even if it is only the source cluster's default, because the config decides
     * which records are accepted and kept.
     */
    ALWAYS,
    IF_SET,
    NEVER
  }

  /** Whether Apache Kafka accepts a config, and how the Kafka API shows it. */
  public enum Kafka {
    STANDARD,
    /** Accepted by Kafka, and listed only if set. */
    INTERNAL,
    /** Unknown to Kafka. It is listed only if set, and keeps its value if AlterConfigs omits it. */
    EXTENSION,
    /** Unknown to Kafka, but listed and reset like a standard config. */
    LISTED_EXTENSION
  }

  /** The type of a setting's value. */
  public enum Unit {
    BYTES("bytes"),
    MS("ms"),
    COUNT(""),
    /** A list of partition:broker pairs. */
    REPLICAS(""),
    /** A topic's name, or empty. */
    TOPIC(""),
    /** A decimal number. */
    RATIO(""),
    /** One of a few words. */
    CHOICE("");

    private final String text;

    Unit(String text) {
      this.text = text;
    }

    public String text() {
      return text;
    }
  }

  Unit unit = Unit.CHOICE;
  long min;
  long max;
  OptionalLong off = OptionalLong.empty();
  List<String> choices = List.of();
  String byDefault = "";
  Optional<Function<PartitionSettings, Object>> reader = Optional.empty();
  Optional<String> brokerConfig = Optional.empty();
  boolean hasEffect = true;
  Import imported = Import.IF_SET;
  Kafka kafka = Kafka.STANDARD;

  private SettingSpec() {}

  static SettingSpec range(Unit unit, long min, long max) {
    var spec = new SettingSpec();
    spec.unit = unit;
    spec.min = min;
    spec.max = max;
    return spec;
  }

  static SettingSpec atLeast(Unit unit, long min) {
    return range(unit, min, Long.MAX_VALUE);
  }

  /** The first choice is the default. */
  static SettingSpec choice(List<String> choices) {
    var spec = new SettingSpec();
    spec.choices = choices;
    return spec.byDefault(choices.getFirst());
  }

  static SettingSpec flag() {
    return choice(List.of("false", "true"));
  }

  SettingSpec orMinusOne() {
    off = OptionalLong.of(-1);
    return this;
  }

  SettingSpec byDefault(Object value) {
    byDefault = value.toString();
    return this;
  }

  /**
   * Sets the accessor that reads the config's value from default or effective {@link
   * PartitionSettings}. Use it for configs that {@link TopicSettings#over} applies.
   */
  SettingSpec readFrom(Function<PartitionSettings, Object> field) {
    reader = Optional.of(field);
    return this;
  }

  SettingSpec brokerConfig(String name) {
    brokerConfig = Optional.of(name);
    return this;
  }

  SettingSpec noEffect() {
    hasEffect = false;
    return imported(Import.NEVER);
  }

  SettingSpec imported(Import rule) {
    imported = rule;
    return this;
  }

  SettingSpec kafka(Kafka support) {
    kafka = support;
    return this;
  }
}
