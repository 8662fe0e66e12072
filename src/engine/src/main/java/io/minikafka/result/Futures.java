package io.minikafka.result;

import java.util.concurrent.CompletionException;

/** Helps with the failures of futures. */
public final class Futures {
  private Futures() {}

  /** What a stage really failed with: dependent stages see it wrapped. */
  public static Throwable cause(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }
}
