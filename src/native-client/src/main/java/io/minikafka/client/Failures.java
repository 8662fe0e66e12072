package io.minikafka.client;

import io.minikafka.protocol.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Unwraps the exceptions of futures. */
final class Failures {
  private Failures() {}

  static MinikafkaException of(Throwable thrown) {
    Throwable cause = unwrap(thrown);
    return cause instanceof MinikafkaException known
        ? known
        : new ConnectionException("internal client error: " + cause, cause);
  }

  /**
   * Waits for a result. No timeout is needed, because every request has its own.
   *
   * @throws MinikafkaException if the future failed; the caller's stack trace is attached as a
   *     suppressed exception
   */
  static <T> T await(CompletableFuture<T> future) {
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return future.get();
        } catch (InterruptedException e) {
          interrupted = true;
          if (!future.isDone()) {
            throw new ConnectionException("interrupted while waiting for a response", e);
          }
        } catch (ExecutionException e) {
          MinikafkaException failure = of(e);
          failure.addSuppressed(new CallerTrace());
          throw failure;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  static boolean isUnknownTopic(Throwable thrown) {
    return of(thrown) instanceof ServerException refusal
        && refusal.error() == ErrorCode.UNKNOWN_TOPIC;
  }

  private static Throwable unwrap(Throwable thrown) {
    Throwable cause = thrown;
    while (cause instanceof CompletionException || cause instanceof ExecutionException) {
      @Nullable Throwable inner = cause.getCause();
      if (inner == null) {
        return cause;
      }
      cause = inner;
    }
    return cause;
  }

  /** The waiting caller's stack trace. The failure itself was created on a client thread. */
  static final class CallerTrace extends Exception {
    private static final long serialVersionUID = 1;

    CallerTrace() {
      super("caller's stack trace");
    }
  }
}
