package io.minikafka.broker.api;

import io.minikafka.security.LoginPolicy;

/**
 * The listener that accepted a connection.
 *
 * @param port the bound port
 */
public record Endpoint(String listener, int port, LoginPolicy logins) {
  /** For a broker that has one listener and no name for it. */
  public static final Endpoint DEFAULT = new Endpoint("PLAINTEXT", 0, LoginPolicy.ANY_CREDENTIALS);
}
