package io.minikafka.result;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.function.Function;

/** Helps with the failure and cancellation of futures. */
public final class Futures {
  private Futures() {}

  /** What a stage really failed with: dependent stages see it wrapped. */
  public static Throwable cause(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }

  /**
   * Cancels the source when its dependent is cancelled, which {@link CompletableFuture} does not
   * do.
   */
  public static void propagateCancellation(CompletableFuture<?> dependent, Future<?> source) {
    var _ =
        dependent.whenComplete((_, _) -> {
          if (dependent.isCancelled()) {
            source.cancel(false);
          }
        });
  }

  /** Converts an operation's value. Cancelling the returned future cancels the operation. */
  public static <T, U> CompletableFuture<Result<U>> map(
      CompletableFuture<Result<T>> operation, Function<T, U> convert) {
    CompletableFuture<Result<U>> converted = operation.thenApply(result -> result.map(convert));
    propagateCancellation(converted, operation);
    return converted;
  }

  /** Continues with {@code next}, unless the first result is a refusal. */
  public static <T, R> CompletableFuture<Result<R>> then(
      CompletableFuture<Result<T>> first, Function<T, CompletableFuture<Result<R>>> next) {
    return first.thenCompose(result -> result.compose(next));
  }
}
