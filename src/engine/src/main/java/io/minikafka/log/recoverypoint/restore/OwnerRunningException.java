package io.minikafka.log.recoverypoint.restore;

import java.io.IOException;
import java.util.Objects;
import java.util.stream.Stream;

/** A restore has not claimed a prefix, because a broker of its owner is running. */
public final class OwnerRunningException extends IOException {
  private static final long serialVersionUID = 1;

  OwnerRunningException(String message) {
    super(message);
  }

  /** Whether the failure is one of these, or was caused by one. */
  public static boolean isCauseOf(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .anyMatch(OwnerRunningException.class::isInstance);
  }
}
