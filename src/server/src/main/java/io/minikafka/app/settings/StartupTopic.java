package io.minikafka.app.settings;

import static io.minikafka.topic.SettingKey.SCHEDULE_TARGET_TOPIC;

import io.minikafka.Counted;
import io.minikafka.Names;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.text.RetentionTypo;
import io.minikafka.topic.SettingChange;
import io.minikafka.topic.TopicSettings;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * An item of {@code minikafka.topics}: {@code NAME[:PARTITIONS][:KEY=VALUE]...}.
 *
 * @param typo why the topic must not be created; an existing one is only compared
 */
public record StartupTopic(
    String name,
    int partitions,
    boolean hasCount,
    List<SettingChange> configs,
    Optional<String> typo) {
  /** Stands for the one comma that separates values and not topics. */
  private static final String AND = "&";

  /**
   * The topics in their order.
   *
   * @throws IllegalArgumentException if {@link #error} is present
   */
  public static List<StartupTopic> all(BrokerSettings settings) {
    if (settings.topics().isEmpty()) {
      return List.of();
    }
    String text =
        settings
            .topics()
            .get()
            .replaceAll(
                "(?i)(policy\\s*=\\s*)\\[?(compact|delete)\\s*,\\s*(compact|delete)(?![\\w.-])]?",
                "$1$2" + AND + "$3");
    List<StartupTopic> all = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (String item : ListenerSyntax.items(text.replace(';', ','))) {
      StartupTopic topic = parse(item, settings.kafka().defaultPartitions());
      if (!names.add(topic.name)) {
        throw malformed(item, "the topic is listed twice");
      }
      all.add(topic);
    }
    return List.copyOf(all);
  }

  /** A warning if the existing topic differs from what this item states. */
  public Optional<String> mismatch(
      int actualPartitions, List<TopicSettings.EffectiveSetting> actualConfigs) {
    List<String> differences = new ArrayList<>();
    if (hasCount && partitions != actualPartitions) {
      differences.add(Counted.of(actualPartitions, "partition") + " instead of " + partitions);
    }
    if (TopicSettings.NONE.with(configs) instanceof Result.Done<TopicSettings>(var stated)) {
      // An ordinary topic does not list this config.
      if (stated.isSchedule()
          && actualConfigs.stream().noneMatch(one -> one.key() == SCHEDULE_TARGET_TOPIC)) {
        differences.add("no %s, so its jobs never run".formatted(SCHEDULE_TARGET_TOPIC.key()));
      }
      for (TopicSettings.EffectiveSetting actual : actualConfigs) {
        String wanted = stated.own().get(actual.key());
        if (wanted != null && !wanted.equals(actual.value())) {
          differences.add(
              "%s=%s instead of %s".formatted(actual.key().key(), actual.value(), wanted));
        }
      }
    }
    return differences.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Topic '%s' has %s. minikafka.topics (MINIKAFKA_TOPICS) only creates missing topics; change this one with `minikafka apply` (see docs/operate/apply.md)"
                .formatted(name, String.join(", ", differences)));
  }

  public static Optional<String> error(BrokerSettings settings) {
    try {
      var _ = all(settings);
      return Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  private static StartupTopic parse(String item, int defaultPartitions) {
    String[] parts = item.split("\\s*:\\s*", -1);
    boolean hasCount = parts.length > 1 && parts[1].matches("-?[0-9]{1,9}");
    int partitions = hasCount ? Integer.parseInt(parts[1]) : defaultPartitions;
    List<SettingChange> configs = new ArrayList<>();
    Optional<String> typo = Optional.empty();
    for (int i = hasCount ? 2 : 1; i < parts.length; i++) {
      String[] config = parts[i].split("=", 2);
      if (config.length < 2) {
        throw malformed(item, "write NAME[:PARTITIONS][:KEY=VALUE]...");
      }
      configs.add(SettingChange.set(config[0], config[1].replace(AND, ",")));
      typo = typo.or(() -> RetentionTypo.inConfig(config[0], config[1]));
    }
    Optional<String> error =
        Names.topicNameError(parts[0]).or(() -> Names.partitionCountError(partitions));
    if (error.isPresent()) {
      throw malformed(item, error.get());
    }
    return switch (TopicSettings.NONE.with(configs)) {
      case Result.Refused<TopicSettings>(Refusal why) -> throw malformed(item, why.message());
      case Result.Done<TopicSettings>(TopicSettings own) ->
          new StartupTopic(
              parts[0],
              own.isSchedule() && !hasCount ? 1 : partitions,
              hasCount,
              List.copyOf(configs),
              typo);
    };
  }

  private static IllegalArgumentException malformed(String item, String why) {
    return new IllegalArgumentException(
        "minikafka.topics has \"%s\": %s".formatted(item.replace(AND, ","), why));
  }
}
