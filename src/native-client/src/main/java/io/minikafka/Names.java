package io.minikafka;

import java.util.Optional;
import java.util.Set;

/** The rules for topic names and partition counts. Thread-safe. */
public final class Names {
  /** The maximum length of a topic name. All valid characters are ASCII. */
  public static final int MAX_TOPIC_NAME_LENGTH = 249;

  /** The maximum number of partitions per topic. */
  public static final int MAX_PARTITIONS = 10_000;

  /** The prefix of internal topic names. Only names that match {@link #isInternal} are reserved. */
  public static final String INTERNAL_PREFIX = "__";

  /** Kafka clients treat these names specially. */
  private static final Set<String> KAFKA_INTERNAL =
      Set.of(
          "__consumer_offsets", "__transaction_state", "__share_group_state", "__cluster_metadata");

  private Names() {}

  /** Returns why a client cannot give a topic this name, or empty if the name is valid. */
  public static Optional<String> topicNameError(String name) {
    if (name.isEmpty()) {
      return Optional.of("topic name is empty");
    }
    if (name.length() > MAX_TOPIC_NAME_LENGTH) {
      return Optional.of(
          "topic name has %d characters; the limit is %d"
              .formatted(name.length(), MAX_TOPIC_NAME_LENGTH));
    }
    for (int i = 0; i < name.length(); i++) {
      if (!isLegal(name.charAt(i))) {
        return Optional.of(
            "topic name has an illegal character at index %d; allowed characters are A-Z a-z 0-9 . _ -"
                .formatted(i));
      }
    }
    if (name.equals(".") || name.equals("..")) {
      return Optional.of("topic name must not be '.' or '..'");
    }
    if (isInternal(name)) {
      return Optional.of("topic name '%s' is reserved for the broker".formatted(name));
    }
    return Optional.empty();
  }

  /** Returns why the partition count is invalid, or empty if it is valid. */
  public static Optional<String> partitionCountError(long count) {
    if (count < 1 || count > MAX_PARTITIONS) {
      return Optional.of(
          "partition count %d must be between 1 and %d".formatted(count, MAX_PARTITIONS));
    }
    return Optional.empty();
  }

  /**
   * Returns whether the name is one of Kafka's internal topics or starts with {@code __minikafka}.
   */
  public static boolean isInternal(String topic) {
    return topic.startsWith(INTERNAL_PREFIX)
        && (KAFKA_INTERNAL.contains(topic) || topic.startsWith("__minikafka"));
  }

  private static boolean isLegal(char c) {
    return (c >= 'a' && c <= 'z')
        || (c >= 'A' && c <= 'Z')
        || (c >= '0' && c <= '9')
        || c == '.'
        || c == '_'
        || c == '-';
  }
}
