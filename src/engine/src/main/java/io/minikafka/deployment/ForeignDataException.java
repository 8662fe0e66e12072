package io.minikafka.deployment;

import java.io.IOException;

/** The data is not this broker's to serve, and a retry cannot help. The message names the fix. */
public final class ForeignDataException extends IOException {
  private static final long serialVersionUID = 1;

  public ForeignDataException(String message) {
    super(message);
  }
}
