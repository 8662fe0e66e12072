package io.minikafka.broker.api;

import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.util.function.Function;

/**
 * The outcome of a request.
 *
 * @param <R> the response type
 */
public sealed interface Reply<R> {
  /**
   * The request succeeded. The receiver must send or release the response's blobs (its record
   * data).
   */
  record Answer<R>(R response) implements Reply<R> {}

  /** The request failed. */
  record Failure<R>(Refusal refusal) implements Reply<R> {}

  /** The client has disconnected, so no response is needed. */
  record Abandoned<R>() implements Reply<R> {}

  static <R> Reply<R> answer(R response) {
    return new Answer<>(response);
  }

  static <R> Reply<R> failure(BrokerError error, String message) {
    return failure(Refusal.of(error, message));
  }

  static <R> Reply<R> failure(Refusal refusal) {
    return new Failure<>(refusal);
  }

  static <R> Reply<R> of(Result<R> result) {
    return switch (result) {
      case Result.Done<R>(R response) -> answer(response);
      case Result.Refused<R>(Refusal why) -> failure(why);
    };
  }

  static <R> Reply<R> internalError() {
    return failure(BrokerError.INTERNAL_ERROR, "Internal error; see the broker log");
  }

  static <R> Reply<R> shuttingDown() {
    return failure(BrokerError.SHUTTING_DOWN, "The broker is shutting down");
  }

  /** Converts the response, if there is one. */
  default <S> Reply<S> map(Function<? super R, ? extends S> change) {
    return switch (this) {
      case Answer<R>(R response) -> new Answer<>(change.apply(response));
      case Failure<R>(Refusal why) -> new Failure<>(why);
      case Abandoned<R>() -> new Abandoned<>();
    };
  }

  /** The error of a failure, and otherwise NONE. */
  default BrokerError error() {
    return this instanceof Failure<R>(Refusal why) ? why.error() : BrokerError.NONE;
  }
}
