package io.minikafka.client;

/**
 * The credentials are missing or were rejected. Thrown at once, without the retries that {@link
 * ClientSettings#outageMs} allows.
 */
public final class AuthenticationException extends ConnectionException {
  private static final long serialVersionUID = 1;

  AuthenticationException(String message) {
    super(message, null);
  }
}
