package io.minikafka.group.config;

import io.minikafka.Names;
import io.minikafka.result.Echo;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The configs of a group, under Kafka's names. The defaults are Kafka's too, except for {@link
 * GroupConfig#KAFKA_DEFAULTS}. The ranges are wider than those of a Kafka broker with default
 * settings, so that they need no settings of their own.
 */
public enum GroupConfigKey {
  COMMIT_DURABILITY(
      "commit.durability",
      "flushed",
      new Values(Type.STRING, "flushed or written", List.of("flushed", "written")::contains),
      "With written, a member's commit that advances its offsets is acknowledged before it is durable, so a crash can repeat records. Transactions and share groups always wait. Kafka does not have this config."),
  CONSUMER_SESSION_TIMEOUT_MS(
      "consumer.session.timeout.ms",
      "45000",
      Values.between(100, 1_800_000),
      "Time without a heartbeat after which a KIP-848 member is removed."),
  CONSUMER_HEARTBEAT_INTERVAL_MS(
      "consumer.heartbeat.interval.ms",
      "5000",
      Values.between(10, 600_000),
      "Time between heartbeats of a KIP-848 member. Must be below the session timeout. The default"
          + " is capped at a third of it."),
  CONSUMER_ASSIGNMENT_INTERVAL_MS(
      "consumer.assignment.interval.ms",
      "1000",
      Values.between(0, 600_000),
      "No effect: assignments are computed at once."),
  CONSUMER_ASSIGNOR_OFFLOAD_ENABLE(
      "consumer.assignor.offload.enable", "true", Values.BOOLEAN, "No effect."),
  SHARE_SESSION_TIMEOUT_MS(
      "share.session.timeout.ms",
      "45000",
      Values.between(100, 1_800_000),
      "Time without a heartbeat after which a member of a share group is removed."),
  SHARE_HEARTBEAT_INTERVAL_MS(
      "share.heartbeat.interval.ms",
      "5000",
      Values.between(10, 600_000),
      "Time between heartbeats of a member of a share group. Must be below the session timeout."
          + " The default is capped at a third of it."),
  SHARE_RECORD_LOCK_DURATION_MS(
      "share.record.lock.duration.ms",
      "30000",
      Values.between(1_000, 3_600_000),
      "Time that a member has to acknowledge a record before it is delivered again."),
  SHARE_DELIVERY_COUNT_LIMIT(
      "share.delivery.count.limit",
      "5",
      Values.between(2, 25),
      "Deliveries after which a record is not delivered again."),
  SHARE_PARTITION_MAX_RECORD_LOCKS(
      "share.partition.max.record.locks",
      "2000",
      Values.between(100, 10_000),
      "Records in flight per partition."),
  SHARE_AUTO_OFFSET_RESET(
      "share.auto.offset.reset",
      "earliest",
      new Values(
          Type.STRING,
          "latest, earliest or by_duration:PnDTnHnMn.nS",
          text -> List.of("latest", "earliest").contains(text) || duration(text).isPresent()),
      "Where a share group starts in a topic that it has not read before. Unless this is set, it does not repeat what other groups have finished. A partition that is added later starts at its first record."),
  SHARE_ISOLATION_LEVEL(
      "share.isolation.level",
      "read_committed",
      new Values(
          Type.STRING,
          "read_committed or read_uncommitted",
          List.of("read_committed", "read_uncommitted")::contains),
      "Whether a share group receives the records of open and aborted transactions."),
  SHARE_RENEW_ACKNOWLEDGE_ENABLE(
      "share.renew.acknowledge.enable",
      "true",
      Values.BOOLEAN,
      "Whether members may renew the lock of a record."),
  SHARE_ASSIGNMENT_INTERVAL_MS(
      "share.assignment.interval.ms",
      "1000",
      Values.between(0, 600_000),
      "No effect: assignments are computed at once."),
  SHARE_ASSIGNOR_OFFLOAD_ENABLE(
      "share.assignor.offload.enable", "true", Values.BOOLEAN, "No effect."),

  SHARE_RETRY_BACKOFF_MS(
      "share.retry.backoff.ms",
      "10000",
      Values.between(0, 86_400_000),
      "Delay before the second delivery of a record. It doubles with each further delivery. Kafka does not have this config."),
  SHARE_RETRY_BACKOFF_MAX_MS(
      "share.retry.backoff.max.ms",
      "900000",
      Values.between(0, 86_400_000),
      "The retry delay stops doubling at this value, but is never below share.retry.backoff.ms. Kafka does not have this config."),
  SHARE_MAX_DELIVERIES_PER_SECOND(
      "share.max.deliveries.per.second",
      "0",
      Values.between(0, 1_000_000),
      "Deliveries per second to all members together, with a burst of one second; 0 for no limit. Kafka does not have this config."),
  SHARE_ORDERED(
      "share.ordered",
      "false",
      Values.BOOLEAN,
      "Whether a partition delivers a record only after the previous one has finished or failed. Kafka does not have this config."),
  DEAD_LETTER_TOPIC(
      "errors.deadletterqueue.topic.name",
      "",
      new Values(
          Type.STRING,
          "empty, or a topic name that does not start with __",
          text ->
              text.isEmpty() || (!text.startsWith("__") && Names.topicNameError(text).isEmpty())),
      "The topic that gets a dead letter for each record that a share group rejects or that runs out of attempts. If it is empty, the group keeps only their positions."),
  DEAD_LETTER_COPY(
      "errors.deadletterqueue.copy.record.enable",
      "false",
      Values.BOOLEAN,
      "Whether a dead letter holds the key, value and headers of its record, besides its position."),
  /** Set by the broker, and hidden from clients. */
  DEAD_LETTER_USER(
      "errors.deadletterqueue.user",
      "",
      new Values(Type.STRING, "empty, or USER@HOST", text -> text.isEmpty() || text.contains("@")),
      "Whose permissions apply to dead letters. Empty for a user without restrictions."),
  /** Set by a pause, hidden from clients, and deleted with the group. */
  SHARE_PAUSED_AT_MS("share.paused.at.ms", "0", Values.TIME, "When the share group was paused."),
  /** Set by the broker, hidden from clients, and deleted with the group. */
  UNCOPIED_UNTIL_MS(
      "errors.deadletterqueue.uncopied.until.ms",
      "0",
      Values.TIME,
      "When the share group stopped writing dead letters that are not copies.");

  /** The type of a value. */
  public enum Type {
    INT,
    BOOLEAN,
    STRING
  }

  private static final String BY_DURATION = "by_duration:";
  private static final int MAX_DURATION_LENGTH = 64;

  private final String key;
  private final String byDefault;

  @SuppressWarnings("ImmutableEnumChecker") // The predicates are stateless.
  private final Values values;

  private final String doc;

  GroupConfigKey(String key, String byDefault, Values values, String doc) {
    this.key = key;
    this.byDefault = byDefault;
    this.values = values;
    this.doc = doc;
  }

  private record Values(Type type, String description, Predicate<String> accepts) {
    static final Values BOOLEAN =
        new Values(
            Type.BOOLEAN,
            "true or false",
            text -> text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false"));

    static final Values TIME =
        new Values(Type.STRING, "ms since the epoch", text -> text.matches("-?[0-9]{1,18}"));

    static Values between(int min, int max) {
      return new Values(
          Type.INT,
          min + " to " + max,
          text ->
              text.matches("\\+?[0-9]{1,9}")
                  && Integer.parseInt(text) >= min
                  && Integer.parseInt(text) <= max);
    }
  }

  /** The configs that clients can see and set. */
  public static List<GroupConfigKey> settable() {
    return Arrays.stream(values()).filter(key -> !key.isHidden()).toList();
  }

  public boolean isHidden() {
    return this == DEAD_LETTER_USER || this == SHARE_PAUSED_AT_MS || this == UNCOPIED_UNTIL_MS;
  }

  /** Whether release 0.12.0 cannot read it, so that it needs a finalized upgrade. */
  public boolean needsQueueFormat() {
    return this == SHARE_MAX_DELIVERIES_PER_SECOND
        || this == SHARE_ORDERED
        || this == SHARE_PAUSED_AT_MS;
  }

  /** Whether it decides which topics the broker reads and writes for dead letters. */
  public boolean controlsDeadLetters() {
    return this == DEAD_LETTER_TOPIC || this == DEAD_LETTER_COPY;
  }

  public static Optional<GroupConfigKey> of(String key) {
    return ofStored(key).filter(settable()::contains);
  }

  static Optional<GroupConfigKey> ofStored(String key) {
    return Arrays.stream(values()).filter(known -> known.key.equals(key)).findFirst();
  }

  /** The name in requests and in the offsets log. */
  public String key() {
    return key;
  }

  /** The default, unless a broker setting replaces it. */
  public String byDefault() {
    return byDefault;
  }

  public Type type() {
    return values.type;
  }

  /** The valid values, in words. */
  public String bounds() {
    return values.description;
  }

  public String doc() {
    return doc;
  }

  /** Why the value is invalid; empty if it is valid. */
  public Optional<String> valueError(String value) {
    return values.accepts.test(value)
        ? Optional.empty()
        : Optional.of("%s is '%s', must be %s".formatted(key, Echo.of(value), bounds()));
  }

  /** The stored form of a valid value. */
  public String canonical(String value) {
    return switch (type()) {
      case INT -> String.valueOf(Integer.parseInt(value));
      case BOOLEAN -> String.valueOf(Boolean.parseBoolean(value));
      case STRING -> value;
    };
  }

  /** The duration of a valid {@code by_duration:} value; otherwise empty. */
  static Optional<Duration> duration(String value) {
    if (!value.startsWith(BY_DURATION) || value.length() > MAX_DURATION_LENGTH) {
      return Optional.empty();
    }
    try {
      return Optional.of(Duration.parse(value.substring(BY_DURATION.length())))
          .filter(duration -> !duration.isNegative());
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }
}
