package io.minikafka.net;

import io.minikafka.security.login.LoginPolicy;
import java.net.BindException;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/**
 * One port of a {@link DataServer}.
 *
 * @param port 0 for any that is free
 * @param tls supplies an engine for each connection; empty for plaintext
 */
public record Listener(
    String name, String host, int port, Optional<Supplier<SSLEngine>> tls, LoginPolicy logins) {

  /** A listener's port could not be bound. */
  public static final class BindFailure extends BindException {
    private static final long serialVersionUID = 1;

    private final String listener;

    BindFailure(String listener, Throwable cause) {
      super(cause.getMessage());
      initCause(cause);
      this.listener = listener;
    }

    public String listener() {
      return listener;
    }
  }
}
