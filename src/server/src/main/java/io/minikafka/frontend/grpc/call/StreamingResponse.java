package io.minikafka.frontend.grpc.call;

import io.minikafka.broker.api.Feed;
import io.minikafka.result.Futures;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.smallrye.mutiny.subscription.MultiEmitter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A server-streaming call. It requests the next message only after the client has read the previous
 * one, so at most one message is buffered per call. Any thread.
 *
 * <p>Call {@link #begin} once. The stream ends when the feed ends, when the call is cancelled,
 * disconnected or past its deadline, or when the broker stops. It then closes the feed and releases
 * all its resources.
 */
final class StreamingResponse<T, A> {
  private final Feed<T> feed;
  private final Function<T, A> answer;
  private final Function<Refusal, Throwable> refused;
  private final Function<Throwable, Throwable> failed;
  private final FlowControl outlet;
  private final MultiEmitter<? super A> out;

  // Guarded by this.
  private final List<Runnable> lettingGo = new ArrayList<>();
  private boolean ended;

  /**
   * @param refused converts a refusal to the status for the client
   * @param failed converts an unexpected failure to the status for the client
   */
  StreamingResponse(
      Feed<T> feed,
      Function<T, A> answer,
      Function<Refusal, Throwable> refused,
      Function<Throwable, Throwable> failed,
      FlowControl outlet,
      MultiEmitter<? super A> out) {
    this.feed = feed;
    this.answer = answer;
    this.refused = refused;
    this.failed = failed;
    this.outlet = outlet;
    this.out = out;
  }

  void begin() {
    out.onTermination(this::end);
    outlet.whenReady(this::ask);
  }

  /**
   * @param registration runs when the stream ends, or immediately if it has already ended
   */
  void lettingGoOf(Runnable registration) {
    synchronized (this) {
      if (!ended) {
        lettingGo.add(registration);
        return;
      }
    }
    registration.run();
  }

  private void ask() {
    if (hasEnded()) {
      return;
    }
    feed.next()
        .thenAccept(this::take)
        .exceptionally(failure -> {
          fail(failed.apply(Futures.cause(failure)));
          return null;
        });
  }

  private void take(Result<Optional<T>> part) {
    switch (part) {
      case Result.Done<Optional<T>>(Optional<T> there) -> {
        if (there.isPresent()) {
          give(there.get());
        } else if (end()) {
          out.complete();
        }
      }
      case Result.Refused<Optional<T>>(Refusal refusal) -> fail(refused.apply(refusal));
    }
  }

  private void give(T part) {
    if (!hasEnded()) {
      out.emit(answer.apply(part));
      outlet.whenReady(this::ask);
    }
  }

  /** Ends the call with a status, unless it has ended. */
  void fail(Throwable status) {
    if (end()) {
      out.fail(status);
    }
  }

  /**
   * @return false if the stream had already ended
   */
  private boolean end() {
    List<Runnable> registrations;
    synchronized (this) {
      if (ended) {
        return false;
      }
      ended = true;
      registrations = List.copyOf(lettingGo);
      lettingGo.clear();
    }
    registrations.forEach(Runnable::run);
    feed.close();
    return true;
  }

  private synchronized boolean hasEnded() {
    return ended;
  }
}
