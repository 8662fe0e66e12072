package io.minikafka.disk;

import java.io.IOException;

/** A newer broker version wrote this data directory, so nothing in it may be modified. */
public final class NewerVersionException extends IOException {
  private static final long serialVersionUID = 1L;

  public NewerVersionException(String message) {
    super(message);
  }
}
