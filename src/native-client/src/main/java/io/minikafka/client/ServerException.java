package io.minikafka.client;

import io.minikafka.TopicPartition;
import io.minikafka.protocol.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * The broker rejected a request. The request had no effect, except that its outcome is unknown
 * after {@link ErrorCode#STORAGE_FAILED} or {@link ErrorCode#INTERNAL_ERROR}.
 */
public final class ServerException extends MinikafkaException {
  private static final long serialVersionUID = 1;
  private final ErrorCode error;
  private final transient @Nullable TopicPartition partition;

  ServerException(ErrorCode error, String message) {
    this(error, message, null);
  }

  private ServerException(ErrorCode error, String message, @Nullable TopicPartition partition) {
    super(message, null);
    this.error = error;
    this.partition = partition;
  }

  /** The error of one partition in a response. */
  static ServerException of(ErrorCode error, TopicPartition partition) {
    if (error == ErrorCode.FORBIDDEN) {
      return forbidden("READ", partition.topic());
    }
    String problem =
        error == ErrorCode.STORAGE_FAILED
            ? "is offline: its storage failed; see the broker log"
            : "cannot be read";
    return new ServerException(error, "%s: %s %s".formatted(error, partition, problem), partition);
  }

  boolean isStorageFailureOf(TopicPartition candidate) {
    return error == ErrorCode.STORAGE_FAILED && candidate.equals(partition);
  }

  /** Whether the same request is likely to succeed shortly. */
  boolean isTransient() {
    return error == ErrorCode.NOT_LEADER
        || error == ErrorCode.THROTTLED
        || error == ErrorCode.SHUTTING_DOWN;
  }

  /** Returns the reason for the rejection. */
  public ErrorCode error() {
    return error;
  }

  /** Creates an authorization error for a response that carries only the code. */
  static ServerException forbidden(String action, String topic) {
    return new ServerException(
        ErrorCode.FORBIDDEN, "FORBIDDEN: not authorized to %s topic '%s'".formatted(action, topic));
  }
}
