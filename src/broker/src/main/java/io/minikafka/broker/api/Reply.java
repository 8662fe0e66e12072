package io.minikafka.broker.api;

import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import java.util.function.Function;

/**
 * What comes of a request.
 *
 * @param <R> the response, if there is one
 */
public sealed interface Reply<R> {
  /** It was done. Whoever gets the response sends or releases the blobs in it. */
  record Answer<R>(R response) implements Reply<R> {}

  /** It was not done. */
  record Failure<R>(Refusal refusal) implements Reply<R> {}

  /** Nobody is there any more to hear it. */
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

  static <R> Reply<R> internalError() {
    return failure(BrokerError.INTERNAL_ERROR, "Internal error; see the broker log");
  }

  static <R> Reply<R> shuttingDown() {
    return failure(BrokerError.SHUTTING_DOWN, "The broker is shutting down");
  }

  /** The same with another response. */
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
