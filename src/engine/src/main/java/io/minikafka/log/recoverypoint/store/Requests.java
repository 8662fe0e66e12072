package io.minikafka.log.recoverypoint.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/** Runs a limited number of requests at a time, and handles their results in order. */
public final class Requests implements AutoCloseable {
  private final Executor executor;
  private final int limit;
  private final Queue<InFlight> inFlight = new ArrayDeque<>();

  public interface Task {
    void run() throws IOException;
  }

  private record InFlight(CompletableFuture<Void> request, Task then) {}

  public Requests(Executor executor, int limit) {
    this.executor = executor;
    this.limit = limit;
  }

  /**
   * First waits for the oldest request if too many are in flight.
   *
   * @param then runs on the calling thread, once this request and all earlier ones have succeeded
   */
  public void submit(Task request, Task then) throws IOException {
    if (inFlight.size() == limit) {
      awaitOldest();
    }
    inFlight.add(
        new InFlight(CompletableFuture.runAsync(() -> unchecked(request), executor), then));
  }

  public void awaitAll() throws IOException {
    while (!inFlight.isEmpty()) {
      awaitOldest();
    }
  }

  private void awaitOldest() throws IOException {
    InFlight oldest = inFlight.remove();
    join(oldest.request);
    oldest.then.run();
  }

  private static void unchecked(Task task) {
    try {
      task.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void join(CompletableFuture<Void> request) throws IOException {
    try {
      request.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof UncheckedIOException failure) {
        throw failure.getCause();
      }
      throw e;
    }
  }

  /** After a failure, waits for the remaining requests, which still use the caller's files. */
  @Override
  public void close() {
    inFlight.forEach(one -> one.request.exceptionally(_ -> null).join());
    inFlight.clear();
  }
}
