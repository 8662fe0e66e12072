package io.minikafka.app.process;

/**
 * A startup error that an operator can fix, such as a port in use. The message is one line with the
 * problem and its fix. {@code serve} prints it without a stack trace and exits with 1.
 */
public final class StartRefused extends RuntimeException {
  private static final long serialVersionUID = 1;

  public StartRefused(String message) {
    super(message);
  }

  public StartRefused(String message, Throwable cause) {
    super(message, cause);
  }
}
