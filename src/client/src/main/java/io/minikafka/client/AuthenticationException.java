package io.minikafka.client;

/**
 * The credentials are missing or were rejected. Thrown at once, without waiting for {@code
 * outageMs}.
 */
public final class AuthenticationException extends ConnectionException {
  private static final long serialVersionUID = 1;

  AuthenticationException(String message) {
    super(message, null);
  }
}
