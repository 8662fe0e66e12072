package io.minikafka.disk;

import java.io.IOException;

/** Another process, or another broker in this process, holds the lock. */
public final class AlreadyLockedException extends IOException {
  private static final long serialVersionUID = 1;

  public AlreadyLockedException(String message) {
    super(message);
  }
}
