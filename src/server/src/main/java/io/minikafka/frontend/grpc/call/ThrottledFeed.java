package io.minikafka.frontend.grpc.call;

import com.google.protobuf.Message;
import io.minikafka.broker.api.Feed;
import io.minikafka.result.Result;
import io.minikafka.security.quota.Throttle;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A stream that counts against its caller's quota. */
public record ThrottledFeed<T, M extends Message>(
    Feed<T> source, Function<T, M> encode, Throttle throttle, String principal) implements Feed<M> {
  @Override
  public CompletableFuture<Result<Optional<M>>> next() {
    return throttle
        .afterDelay(principal)
        .thenCompose(_ -> source.next())
        .thenApply(result -> result.map(item -> item.map(this::charged)));
  }

  private M charged(T item) {
    M message = encode.apply(item);
    throttle.charge(principal, message.getSerializedSize());
    return message;
  }

  @Override
  public void close() {
    source.close();
  }
}
