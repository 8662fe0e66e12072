package io.minikafka.broker.api;

import io.minikafka.security.login.LoginPolicy;

/**
 * The listener that accepted a connection.
 *
 * @param port the bound port
 */
public record Endpoint(String listener, int port, LoginPolicy logins) {
  /** The endpoint of a broker with a single, unnamed listener. */
  public static final Endpoint DEFAULT = new Endpoint("PLAINTEXT", 0, LoginPolicy.ANY_CREDENTIALS);
}
