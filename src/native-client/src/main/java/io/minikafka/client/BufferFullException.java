package io.minikafka.client;

import org.jspecify.annotations.Nullable;

/**
 * The record does not fit within the producer's {@code maxBufferedBytes}. The producer either was
 * not allowed to wait for space or has waited for {@code maxBlockMs}. It did not accept the record,
 * so sending it again is safe.
 */
public final class BufferFullException extends MinikafkaException {
  private static final long serialVersionUID = 1;

  BufferFullException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
