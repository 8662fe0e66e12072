package io.minikafka.client;

import org.jspecify.annotations.Nullable;

/**
 * The record is certainly not in the log, so sending it again creates no duplicate. The usual
 * reasons are:
 *
 * <ul>
 *   <li>The producer was closed, or the sending thread was interrupted.
 *   <li>The producer could not get a connection or metadata in time.
 *   <li>An earlier batch of the partition has an unknown outcome, so sending this record could
 *       break the order. That batch's exception is the cause.
 * </ul>
 */
public final class NotSentException extends MinikafkaException {
  private static final long serialVersionUID = 1;

  NotSentException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
