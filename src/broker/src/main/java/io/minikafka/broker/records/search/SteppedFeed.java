package io.minikafka.broker.records.search;

import io.minikafka.broker.api.Feed;
import io.minikafka.broker.schema.SchemaPendingException;
import io.minikafka.result.Result;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/** A feed whose work runs in short steps on an executor, and only while its reader waits. */
public abstract class SteppedFeed<T> implements Feed<T> {
  private final Executor executor;
  private final Runnable onClose;
  private final AtomicBoolean closed = new AtomicBoolean();

  /**
   * @param onClose runs once
   */
  protected SteppedFeed(Executor executor, Runnable onClose) {
    this.executor = executor;
    this.onClose = onClose;
  }

  /**
   * Completes the response, or arranges for {@link #resume}. It is repeated after it has thrown
   * {@link SchemaPendingException}.
   */
  protected abstract void step(CompletableFuture<Result<Optional<T>>> response);

  @Override
  public CompletableFuture<Result<Optional<T>>> next() {
    CompletableFuture<Result<Optional<T>>> response = new CompletableFuture<>();
    resume(response);
    return response;
  }

  protected final void resume(CompletableFuture<Result<Optional<T>>> response) {
    executor.execute(() -> {
      try {
        if (closed.get()) {
          response.complete(Result.done(Optional.empty()));
        } else {
          step(response);
        }
      } catch (SchemaPendingException e) {
        var _ = e.fetched().whenComplete((_, _) -> resume(response));
      } catch (RuntimeException | Error e) {
        response.completeExceptionally(e);
      }
    });
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      onClose.run();
    }
  }
}
