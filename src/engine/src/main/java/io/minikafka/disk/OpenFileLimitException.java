package io.minikafka.disk;

import java.io.IOException;

/** The process has reached its limit of open files ({@code ulimit -n}). */
public final class OpenFileLimitException extends IOException {
  private static final long serialVersionUID = 1;

  public OpenFileLimitException(String message, Throwable cause) {
    super(message, cause);
  }
}
