package io.minikafka.cli.command;

import java.io.IOException;

/** A command stopped at corrupt records. The message says how to continue. */
public final class CorruptRangeException extends IOException {
  private static final long serialVersionUID = 1;

  public CorruptRangeException(String message, Exception cause) {
    super(message, cause);
  }
}
