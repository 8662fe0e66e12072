package io.minikafka.frontend.nativeprotocol;

import io.minikafka.protocol.ErrorCode;
import io.minikafka.result.BrokerError;

/** Translates the broker's errors to the codes of the native protocol. */
public final class NativeErrors {
  private NativeErrors() {}

  public static ErrorCode of(BrokerError error) {
    return switch (error) {
      case NONE -> ErrorCode.NONE;
      case UNKNOWN_TOPIC -> ErrorCode.UNKNOWN_TOPIC;
      case OFFSET_OUT_OF_RANGE -> ErrorCode.OFFSET_OUT_OF_RANGE;
      case CORRUPT_MESSAGE -> ErrorCode.CORRUPT_MESSAGE;
      case TOPIC_EXISTS -> ErrorCode.TOPIC_EXISTS;
      case UNKNOWN_MEMBER -> ErrorCode.UNKNOWN_MEMBER;
      case ILLEGAL_GENERATION -> ErrorCode.ILLEGAL_GENERATION;
      case REBALANCE_IN_PROGRESS -> ErrorCode.REBALANCE_IN_PROGRESS;
      case MESSAGE_TOO_LARGE -> ErrorCode.MESSAGE_TOO_LARGE;
      case INTERNAL_ERROR -> ErrorCode.INTERNAL_ERROR;
      case DISK_FULL -> ErrorCode.DISK_FULL;
      case DAMAGED_RANGE -> ErrorCode.DAMAGED_RANGE;
      case LOG_TRUNCATED -> ErrorCode.LOG_TRUNCATED;
      case OUT_OF_ORDER_SEQUENCE -> ErrorCode.OUT_OF_ORDER_SEQUENCE;
      case FENCED_PRODUCER -> ErrorCode.FENCED_PRODUCER;
      case UNAUTHENTICATED -> ErrorCode.UNAUTHENTICATED;
      case FORBIDDEN -> ErrorCode.FORBIDDEN;
      case THROTTLED -> ErrorCode.THROTTLED;
      case SHUTTING_DOWN -> ErrorCode.SHUTTING_DOWN;
      case NOT_OWNER -> ErrorCode.NOT_OWNER;
      case FENCED_INSTANCE -> ErrorCode.FENCED_INSTANCE;
      case LIMIT_REACHED -> ErrorCode.LIMIT_REACHED;
      case NOT_LEADER, COORDINATOR_LOADING, BUCKET_UNAVAILABLE -> ErrorCode.NOT_LEADER;
      case STORAGE_FAILED, PARTITION_OFFLINE, COORDINATOR_UNAVAILABLE -> ErrorCode.STORAGE_FAILED;
      case INVALID_TRANSACTION -> ErrorCode.UNKNOWN_PRODUCER;
      case INVALID_REQUEST, KEY_REQUIRED, SCHEMA_NOT_REGISTERED -> ErrorCode.INVALID_REQUEST;
      // No native request causes these, so they need no code of their own.
      case UNKNOWN_GROUP,
          GROUP_IN_USE,
          UNKNOWN_TRANSACTIONAL_ID,
          TRANSACTION_NOT_ONGOING,
          UNKNOWN_PLAN,
          STATE_MOVED,
          NOTHING_TO_UNDO,
          WITHDRAWN,
          NOT_DAMAGED,
          NOT_POSSIBLE,
          BACKUP_STALLED,
          CANCELLED,
          UNKNOWN_CONNECTION,
          UNKNOWN_SCHEMA,
          NO_REGISTRY,
          REGISTRY_UNAVAILABLE,
          UNKNOWN_USER,
          USER_EXISTS,
          TOPIC_DELETION_DISABLED,
          SECURITY_DISABLED ->
          ErrorCode.INVALID_REQUEST;
    };
  }

  /** The number on the wire. */
  static int code(BrokerError error) {
    return of(error).code();
  }
}
