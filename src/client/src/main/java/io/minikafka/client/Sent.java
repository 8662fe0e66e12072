package io.minikafka.client;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * A question under way.
 *
 * @param begun tells whether it left
 * @param answer in words both versions share
 */
record Sent<R>(BooleanSupplier begun, CompletableFuture<R> answer) {
  boolean mayHaveBeenSent() {
    return begun.getAsBoolean();
  }

  static <A, R> Sent<R> of(Exchange<A> exchange, Function<A, R> meaning) {
    return new Sent<>(exchange::mayHaveBeenSent, exchange.answer().thenApply(meaning));
  }
}
