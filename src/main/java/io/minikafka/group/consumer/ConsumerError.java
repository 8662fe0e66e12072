package io.minikafka.group.consumer;

/** Why a heartbeat failed. Each has the name of the Kafka error that reports it. */
public enum ConsumerError {
  GROUP_ID_NOT_FOUND,
  GROUP_MAX_SIZE_REACHED,
  UNKNOWN_MEMBER_ID,
  FENCED_MEMBER_EPOCH,
  FENCED_INSTANCE_ID,
  UNRELEASED_INSTANCE_ID,
  INVALID_REGULAR_EXPRESSION;

  public ConsumerResponse because(String message) {
    return new ConsumerResponse.Failed(this, message);
  }
}
