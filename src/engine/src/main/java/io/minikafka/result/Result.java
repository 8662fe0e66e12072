package io.minikafka.result;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The value of an operation, or why it was refused. */
public sealed interface Result<T> {
  record Done<T>(T value) implements Result<T> {}

  record Refused<T>(Refusal refusal) implements Result<T> {}

  static <T> Result<T> done(T value) {
    return new Done<>(value);
  }

  static <T> Result<T> refused(Refusal refusal) {
    return new Refused<>(refusal);
  }

  static <T> Result<T> refused(BrokerError code, String message) {
    return refused(Refusal.of(code, message));
  }

  /** For an asynchronous operation that is refused before it starts. */
  static <T> CompletableFuture<Result<T>> refusedFuture(Refusal refusal) {
    return CompletableFuture.completedFuture(refused(refusal));
  }

  static <T> CompletableFuture<Result<T>> refusedFuture(BrokerError code, String message) {
    return refusedFuture(Refusal.of(code, message));
  }

  default <U> Result<U> map(Function<T, U> next) {
    return flatMap(value -> done(next.apply(value)));
  }

  default <U> Result<U> flatMap(Function<T, Result<U>> next) {
    return switch (this) {
      case Done<T>(T value) -> next.apply(value);
      case Refused<T>(Refusal refusal) -> refused(refusal);
    };
  }

  /** Continues with an asynchronous step, whose future is returned as is so it can be cancelled. */
  default <U> CompletableFuture<Result<U>> compose(Function<T, CompletableFuture<Result<U>>> next) {
    return switch (this) {
      case Done<T>(T value) -> next.apply(value);
      case Refused<T>(Refusal refusal) -> refusedFuture(refusal);
    };
  }
}
