package io.minikafka.client;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * A request in flight.
 *
 * @param begun whether any byte of the request may have been written to the socket
 */
record Sent<R>(BooleanSupplier begun, CompletableFuture<R> answer) {
  boolean mayHaveBeenSent() {
    return begun.getAsBoolean();
  }
}
