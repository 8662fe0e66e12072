package io.minikafka.kafka;

import io.minikafka.protocol.ErrorCode;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Translates the broker's error codes to Kafka's. */
public final class KafkaErrors {
  /** The generated responses share no interface for their error code. */
  private static final ClassValue<Optional<Method>> ERROR_CODE =
      new ClassValue<>() {
        @Override
        protected Optional<Method> computeValue(Class<?> type) {
          return Arrays.stream(type.getMethods())
              .filter(method -> method.getName().equals("errorCode"))
              .findAny();
        }
      };

  private KafkaErrors() {}

  /** The usual translation for topics and partitions. Some APIs need a more specific one. */
  public static Errors of(ErrorCode code) {
    return switch (code) {
      case NONE -> Errors.NONE;
      case UNKNOWN_TOPIC -> Errors.UNKNOWN_TOPIC_OR_PARTITION;
      case OFFSET_OUT_OF_RANGE, LOG_TRUNCATED -> Errors.OFFSET_OUT_OF_RANGE;
      // Consumers report this one without advancing; a storage error would be retried silently.
      case CORRUPT_MESSAGE, DAMAGED_RANGE -> Errors.CORRUPT_MESSAGE;
      case INVALID_REQUEST -> Errors.INVALID_REQUEST;
      case TOPIC_EXISTS -> Errors.TOPIC_ALREADY_EXISTS;
      case UNKNOWN_MEMBER -> Errors.UNKNOWN_MEMBER_ID;
      case ILLEGAL_GENERATION, NOT_OWNER -> Errors.ILLEGAL_GENERATION;
      case REBALANCE_IN_PROGRESS -> Errors.REBALANCE_IN_PROGRESS;
      case MESSAGE_TOO_LARGE -> Errors.MESSAGE_TOO_LARGE;
      case INTERNAL_ERROR -> Errors.UNKNOWN_SERVER_ERROR;
      case UNKNOWN_API, UNSUPPORTED_VERSION -> Errors.UNSUPPORTED_VERSION;
      case NOT_LEADER, SHUTTING_DOWN -> Errors.NOT_LEADER_OR_FOLLOWER;
      case DISK_FULL, STORAGE_FAILED -> Errors.KAFKA_STORAGE_ERROR;
      case OUT_OF_ORDER_SEQUENCE -> Errors.OUT_OF_ORDER_SEQUENCE_NUMBER;
      // A partition rejects an unknown producer only in a transaction.
      case UNKNOWN_PRODUCER -> Errors.INVALID_TXN_STATE;
      case FENCED_PRODUCER -> Errors.INVALID_PRODUCER_EPOCH;
      case UNAUTHENTICATED -> Errors.SASL_AUTHENTICATION_FAILED;
      case FORBIDDEN -> Errors.TOPIC_AUTHORIZATION_FAILED;
      case THROTTLED -> Errors.THROTTLING_QUOTA_EXCEEDED;
      case FENCED_INSTANCE -> Errors.FENCED_INSTANCE_ID;
      case LIMIT_REACHED -> Errors.POLICY_VIOLATION;
    };
  }

  static Errors topLevel(ApiMessage response) {
    Optional<Method> getter = ERROR_CODE.get(response.getClass());
    try {
      return getter.isEmpty() ? Errors.NONE : Errors.forCode((short) getter.get().invoke(response));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Cannot read the error code of " + response.getClass(), e);
    }
  }
}
