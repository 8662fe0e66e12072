package io.minikafka.client;

import org.jspecify.annotations.Nullable;

/**
 * The broker is unreachable, closed the connection, does not speak this protocol, or did not
 * respond in time. A request that changes state may or may not have taken effect.
 */
public sealed class ConnectionException extends MinikafkaException
    permits AuthenticationException, TlsException {
  private static final long serialVersionUID = 1;

  ConnectionException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
