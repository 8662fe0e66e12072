package io.minikafka.cli.topic;

import io.minikafka.Names;
import io.minikafka.cli.option.KeyValues;
import io.minikafka.cli.output.ShellCommand;
import io.minikafka.text.Units;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What {@code --queue}, {@code queue: true} and the console's box stand for. The queue {@code
 * mails} is three ordinary things, which are created in this order:
 *
 * <ol>
 *   <li>The schedule {@code mails.later}, whose target is {@code mails}.
 *   <li>The topic {@code mails}, which names that schedule and deletes only finished jobs.
 *   <li>The share group {@code mails}, which starts at the topic's first job.
 * </ol>
 *
 * @param configs all configs of the topic
 */
public record QueueShorthand(String name, Map<String, String> configs) {
  public static final String SCHEDULE = "schedule.topic";
  public static final String TARGET = "schedule.target.topic";

  private static final String SUFFIX = ".later";
  private static final String FINISHED = "retention.finished.ms";
  private static final String MAX_BYTES = "max.message.bytes";

  /** All but the first override the broker's defaults, which could delete unfinished jobs. */
  private static final Map<String, String> RETENTION =
      Map.ofEntries(
          Map.entry(FINISHED, Units.normalize(FINISHED, "7d")),
          Map.entry("retention.ms", "-1"),
          Map.entry("retention.bytes", "-1"),
          Map.entry("cleanup.policy", "delete"));

  /**
   * @param explicit the user's configs, which win
   */
  public static QueueShorthand of(String name, Map<String, String> explicit) {
    Map<String, String> configs = new TreeMap<>(RETENTION);
    configs.put(SCHEDULE, name + SUFFIX);
    explicit.forEach((key, value) -> configs.put(KeyValues.key(key), value.strip()));
    return new QueueShorthand(name, configs);
  }

  public String schedule() {
    return configs.getOrDefault(SCHEDULE, "");
  }

  public String group() {
    return name;
  }

  /** A job that fits the queue must also fit while it is delayed. */
  public Map<String, String> scheduleConfigs() {
    Map<String, String> values = new TreeMap<>(Map.of(TARGET, name));
    if (configs.containsKey(MAX_BYTES)) {
      values.put(MAX_BYTES, configs.get(MAX_BYTES));
    }
    return values;
  }

  /** The mistakes that the broker would not report, or only in terms of the schedule. */
  public Optional<String> error() {
    int maxLength = Names.MAX_TOPIC_NAME_LENGTH - SUFFIX.length();
    if (name.length() > maxLength && schedule().equals(name + SUFFIX)) {
      return Optional.of(
          "a queue's name has %d characters; the limit is %d, because its schedule adds '%s'"
              .formatted(name.length(), maxLength, SUFFIX));
    }
    if (configs.containsKey(TARGET)) {
      return Optional.of("a queue cannot have %s; it gets its own schedule".formatted(TARGET));
    }
    return schedule().isEmpty()
        ? Optional.of("a queue's %s cannot be empty".formatted(SCHEDULE))
        : Names.topicNameError(name);
  }

  /**
   * Refuses an existing topic that is not a queue. Its users may replay finished jobs, and a new
   * group would run them again, so only the operator can convert it.
   *
   * @param existing the configs of the topic that has the queue's name
   */
  public Optional<String> topicError(Map<String, String> existing) {
    if (existing.containsKey(TARGET)) {
      return Optional.of("topic '%s' already exists, and is a schedule".formatted(name));
    }
    if (!existing.getOrDefault(SCHEDULE, "").isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "topic '%s' already exists, and is not a queue. To convert it, run `minikafka %s && minikafka %s`. It keeps its groups, and then deletes finished jobs"
            .formatted(
                name,
                command("topic create", schedule(), scheduleConfigs()).flag("--if-not-exists"),
                command("topic alter", name, configs)));
  }

  /**
   * Refuses to take over a topic that is not this queue's schedule.
   *
   * @param existing the configs of the topic that has the schedule's name
   * @param mayBePaused whether an empty target is accepted
   */
  public Optional<String> scheduleError(Map<String, String> existing, boolean mayBePaused) {
    String target = existing.get(TARGET);
    return name.equals(target) || (mayBePaused && "".equals(target))
        ? Optional.empty()
        : Optional.of(
            "topic '%s' is not a schedule with the target '%s'; delete it, or give the queue another %s"
                .formatted(schedule(), name, SCHEDULE));
  }

  private static ShellCommand command(String words, String topic, Map<String, String> values) {
    var command = new ShellCommand(words, topic);
    values.forEach((key, value) -> {
      String readable = value.equals("-1") ? value : Units.format(key, value);
      command.option("--config", key + "=" + readable);
    });
    return command;
  }
}
