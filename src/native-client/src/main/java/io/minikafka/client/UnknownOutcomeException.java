package io.minikafka.client;

import org.jspecify.annotations.Nullable;

/**
 * A batch was sent, but the connection was lost, the request timed out, or the broker had an
 * internal or storage error. Its records may be in the log, or may still get there. An idempotent
 * producer reports this only when it stops retrying. Sending the records again may write them
 * twice.
 */
public final class UnknownOutcomeException extends MinikafkaException {
  private static final long serialVersionUID = 1;

  UnknownOutcomeException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
