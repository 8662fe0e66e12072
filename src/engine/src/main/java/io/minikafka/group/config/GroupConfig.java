package io.minikafka.group.config;

import static io.minikafka.group.config.GroupConfigKey.COMMIT_DURABILITY;
import static io.minikafka.group.config.GroupConfigKey.CONSUMER_HEARTBEAT_INTERVAL_MS;
import static io.minikafka.group.config.GroupConfigKey.CONSUMER_SESSION_TIMEOUT_MS;
import static io.minikafka.group.config.GroupConfigKey.DEAD_LETTER_COPY;
import static io.minikafka.group.config.GroupConfigKey.DEAD_LETTER_TOPIC;
import static io.minikafka.group.config.GroupConfigKey.DEAD_LETTER_USER;
import static io.minikafka.group.config.GroupConfigKey.SHARE_AUTO_OFFSET_RESET;
import static io.minikafka.group.config.GroupConfigKey.SHARE_DELIVERY_COUNT_LIMIT;
import static io.minikafka.group.config.GroupConfigKey.SHARE_HEARTBEAT_INTERVAL_MS;
import static io.minikafka.group.config.GroupConfigKey.SHARE_ISOLATION_LEVEL;
import static io.minikafka.group.config.GroupConfigKey.SHARE_MAX_DELIVERIES_PER_SECOND;
import static io.minikafka.group.config.GroupConfigKey.SHARE_ORDERED;
import static io.minikafka.group.config.GroupConfigKey.SHARE_PARTITION_MAX_RECORD_LOCKS;
import static io.minikafka.group.config.GroupConfigKey.SHARE_PAUSED_AT_MS;
import static io.minikafka.group.config.GroupConfigKey.SHARE_RECORD_LOCK_DURATION_MS;
import static io.minikafka.group.config.GroupConfigKey.SHARE_RENEW_ACKNOWLEDGE_ENABLE;
import static io.minikafka.group.config.GroupConfigKey.SHARE_RETRY_BACKOFF_MAX_MS;
import static io.minikafka.group.config.GroupConfigKey.SHARE_RETRY_BACKOFF_MS;
import static io.minikafka.group.config.GroupConfigKey.SHARE_SESSION_TIMEOUT_MS;
import static io.minikafka.group.config.GroupConfigKey.UNCOPIED_UNTIL_MS;

import io.minikafka.caller.Caller;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The configs of one group. Rules get it from {@code GroupTable.config} for each event, so a change
 * applies to a running group. Immutable.
 *
 * @param overrides the values that are set for the group
 * @param brokerDefaults the defaults that broker settings replace
 * @param kafkaDefaults whether {@link #KAFKA_DEFAULTS} apply where no broker setting does
 */
public record GroupConfig(
    Map<GroupConfigKey, String> overrides,
    Map<GroupConfigKey, String> brokerDefaults,
    boolean kafkaDefaults) {
  /** The built-in defaults. */
  public static final GroupConfig DEFAULT = new GroupConfig(Map.of(), Map.of());

  /**
   * Where Kafka differs. With its values, a queue skips the jobs from before its first worker, runs
   * aborted ones, and uses up a job's attempts within a short outage.
   */
  public static final Map<GroupConfigKey, String> KAFKA_DEFAULTS =
      Map.of(
          SHARE_AUTO_OFFSET_RESET, "latest",
          SHARE_ISOLATION_LEVEL, "read_uncommitted",
          SHARE_RETRY_BACKOFF_MS, "0");

  public GroupConfig {
    overrides = Map.copyOf(overrides);
    brokerDefaults = Map.copyOf(brokerDefaults);
  }

  public GroupConfig(
      Map<GroupConfigKey, String> overrides, Map<GroupConfigKey, String> brokerDefaults) {
    this(overrides, brokerDefaults, false);
  }

  /** Where a share group starts in a topic that it has not read before. */
  public sealed interface OffsetReset {
    /** At the log start. */
    record Earliest() implements OffsetReset {}

    /** At the log end. */
    record Latest() implements OffsetReset {}

    /** At the first record that is at most this old. */
    record ByDuration(Duration age) implements OffsetReset {}
  }

  public GroupConfig withKafkaDefaults(boolean apply) {
    return new GroupConfig(overrides, brokerDefaults, apply);
  }

  public GroupConfig withOverrides(Map<GroupConfigKey, String> values) {
    return new GroupConfig(values, brokerDefaults, kafkaDefaults);
  }

  public boolean acknowledgesWrittenCommits() {
    return value(COMMIT_DURABILITY).equals("written");
  }

  public int consumerSessionMs() {
    return number(CONSUMER_SESSION_TIMEOUT_MS);
  }

  public int consumerHeartbeatMs() {
    return heartbeatMs(CONSUMER_HEARTBEAT_INTERVAL_MS, consumerSessionMs());
  }

  public int shareSessionMs() {
    return number(SHARE_SESSION_TIMEOUT_MS);
  }

  public int shareHeartbeatMs() {
    return heartbeatMs(SHARE_HEARTBEAT_INTERVAL_MS, shareSessionMs());
  }

  public int shareLockMs() {
    return number(SHARE_RECORD_LOCK_DURATION_MS);
  }

  public int shareDeliveryLimit() {
    return number(SHARE_DELIVERY_COUNT_LIMIT);
  }

  public int shareMaxRecordLocks() {
    return number(SHARE_PARTITION_MAX_RECORD_LOCKS);
  }

  public boolean shareReadCommitted() {
    return value(SHARE_ISOLATION_LEVEL).equals("read_committed");
  }

  public boolean shareRenewEnabled() {
    return Boolean.parseBoolean(value(SHARE_RENEW_ACKNOWLEDGE_ENABLE));
  }

  /** Deliveries per second; 0 for no limit. */
  public int shareMaxRate() {
    return number(SHARE_MAX_DELIVERIES_PER_SECOND);
  }

  public boolean shareOrdered() {
    return Boolean.parseBoolean(value(SHARE_ORDERED));
  }

  public boolean isPaused() {
    return overrides.containsKey(SHARE_PAUSED_AT_MS);
  }

  /** On the wall clock; empty unless the group is paused. */
  public OptionalLong pausedAtMs() {
    return isPaused()
        ? OptionalLong.of(Long.parseLong(value(SHARE_PAUSED_AT_MS)))
        : OptionalLong.empty();
  }

  /** The delay after this many deliveries, at least one. */
  public long shareRetryDelayMs(int deliveries) {
    long firstMs = number(SHARE_RETRY_BACKOFF_MS);
    return Math.clamp(number(SHARE_RETRY_BACKOFF_MAX_MS), firstMs, firstMs << (deliveries - 1));
  }

  /** Empty if failed records are dropped. */
  public String deadLetterTopic() {
    return value(DEAD_LETTER_TOPIC);
  }

  public boolean deadLetterCopies() {
    return Boolean.parseBoolean(value(DEAD_LETTER_COPY));
  }

  /** Whether new dead letters hold only a position, and so depend on their originals. */
  public boolean writesUncopiedLetters() {
    return !deadLetterTopic().isEmpty() && !deadLetterCopies();
  }

  /** When {@link #writesUncopiedLetters} last became false, on the wall clock; otherwise 0. */
  public long uncopiedUntilMs() {
    return Long.parseLong(value(UNCOPIED_UNTIL_MS));
  }

  /** Who last changed the dead-letter configs; empty if no ACLs applied to that user. */
  public Optional<Caller> deadLetterUser() {
    String user = value(DEAD_LETTER_USER);
    return user.isEmpty() ? Optional.empty() : Optional.of(DeadLetterUser.parse(user));
  }

  /** Empty if only the built-in default applies, which is not a request to repeat a history. */
  public Optional<OffsetReset> shareOffsetReset() {
    var key = SHARE_AUTO_OFFSET_RESET;
    if (!kafkaDefaults && !overrides.containsKey(key) && !brokerDefaults.containsKey(key)) {
      return Optional.empty();
    }
    return Optional.of(
        switch (value(key)) {
          case "earliest" -> new OffsetReset.Earliest();
          case "latest" -> new OffsetReset.Latest();
          default -> new OffsetReset.ByDuration(GroupConfigKey.duration(value(key)).orElseThrow());
        });
  }

  /** The group's own value, or else the default. */
  public String value(GroupConfigKey key) {
    String own = overrides.get(key);
    return own != null ? own : byDefault(key);
  }

  /** As in Kafka, an internal config is listed only if it is set. */
  public boolean isListed(GroupConfigKey key) {
    return !key.isHidden()
        && (overrides.containsKey(key) || !key.key().endsWith(".offload.enable"));
  }

  public String byDefault(GroupConfigKey key) {
    return brokerDefaults.getOrDefault(
        key, kafkaDefaults ? KAFKA_DEFAULTS.getOrDefault(key, key.byDefault()) : key.byDefault());
  }

  /** The property that holds the default on a Kafka broker, if it has one. */
  public static Optional<String> brokerName(GroupConfigKey key) {
    return switch (key) {
      case COMMIT_DURABILITY,
          SHARE_AUTO_OFFSET_RESET,
          SHARE_ISOLATION_LEVEL,
          SHARE_RENEW_ACKNOWLEDGE_ENABLE,
          SHARE_RETRY_BACKOFF_MS,
          SHARE_RETRY_BACKOFF_MAX_MS,
          SHARE_MAX_DELIVERIES_PER_SECOND,
          SHARE_ORDERED,
          SHARE_PAUSED_AT_MS,
          DEAD_LETTER_TOPIC,
          DEAD_LETTER_COPY,
          DEAD_LETTER_USER,
          UNCOPIED_UNTIL_MS ->
          Optional.empty();
      default -> Optional.of("group." + key.key());
    };
  }

  /** Why the values contradict each other; empty if they do not. */
  public Optional<String> conflict() {
    return conflict(CONSUMER_HEARTBEAT_INTERVAL_MS, CONSUMER_SESSION_TIMEOUT_MS)
        .or(() -> conflict(SHARE_HEARTBEAT_INTERVAL_MS, SHARE_SESSION_TIMEOUT_MS));
  }

  private Optional<String> conflict(GroupConfigKey heartbeat, GroupConfigKey session) {
    return overrides.containsKey(heartbeat) && number(heartbeat) >= number(session)
        ? Optional.of(
            "%s (%s) must be greater than %s (%s)"
                .formatted(session.key(), value(session), heartbeat.key(), value(heartbeat)))
        : Optional.empty();
  }

  /** A restart can lower the default session timeout below an interval that was valid. */
  private int heartbeatMs(GroupConfigKey key, int sessionMs) {
    int intervalMs = number(key);
    return overrides.containsKey(key) && intervalMs < sessionMs
        ? intervalMs
        : Math.min(intervalMs, sessionMs / 3);
  }

  private int number(GroupConfigKey key) {
    return Integer.parseInt(value(key));
  }
}
