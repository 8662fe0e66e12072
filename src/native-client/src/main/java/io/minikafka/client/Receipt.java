package io.minikafka.client;

import java.util.concurrent.CompletableFuture;

/**
 * The future that {@code send} returns. The same object is the record's callback, which saves an
 * allocation.
 */
final class Receipt extends CompletableFuture<Ack> implements SendCallback {
  @Override
  public void acknowledged(Ack ack) {
    complete(ack);
  }

  @Override
  public void failed(MinikafkaException failure) {
    completeExceptionally(failure);
  }
}
