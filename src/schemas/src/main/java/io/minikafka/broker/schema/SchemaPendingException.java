package io.minikafka.broker.schema;

import java.util.concurrent.CompletableFuture;

/** A schema is being fetched. The caller releases what it holds and repeats its step later. */
public final class SchemaPendingException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient CompletableFuture<?> fetched;

  SchemaPendingException(CompletableFuture<?> fetched) {
    super(null, null, false, false);
    this.fetched = fetched;
  }

  /** Completes when the fetch has succeeded or failed. */
  public CompletableFuture<?> fetched() {
    return fetched;
  }
}
