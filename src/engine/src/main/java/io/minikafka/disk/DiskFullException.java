package io.minikafka.disk;

import java.io.IOException;

/** The file system has no free space, or the quota is exhausted. */
public final class DiskFullException extends IOException {
  private static final long serialVersionUID = 1;

  public DiskFullException(String message, Throwable cause) {
    super(message, cause);
  }

  public DiskFullException(String message) {
    super(message);
  }
}
