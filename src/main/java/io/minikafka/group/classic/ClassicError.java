package io.minikafka.group.classic;

/** The outcomes of classic requests. Each has the name of the Kafka error that reports it. */
public enum ClassicError {
  NONE,
  INVALID_GROUP_ID,
  INVALID_SESSION_TIMEOUT,
  INCONSISTENT_GROUP_PROTOCOL,
  UNKNOWN_MEMBER_ID,
  FENCED_INSTANCE_ID,
  ILLEGAL_GENERATION,
  REBALANCE_IN_PROGRESS,
  GROUP_ID_NOT_FOUND,
  NON_EMPTY_GROUP,
  GROUP_SUBSCRIBED_TO_TOPIC,
  UNKNOWN_TOPIC_OR_PARTITION,
  OFFSET_METADATA_TOO_LARGE
}
