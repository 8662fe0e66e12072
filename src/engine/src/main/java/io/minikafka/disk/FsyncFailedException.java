package io.minikafka.disk;

import java.io.IOException;

/** A directory entry was created but its fsync failed. A retry would not prove it durable. */
public final class FsyncFailedException extends IOException {
  private static final long serialVersionUID = 1L;

  public FsyncFailedException(String message, Throwable cause) {
    super(message, cause);
  }
}
