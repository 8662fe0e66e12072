package io.minikafka.bucket;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Runs numbered tasks that wait for the bucket, on the calling thread and on some others. The
 * caller waits only for tasks that have begun, so a busy executor delays nothing.
 */
public final class ParallelRequests {

  /** Any thread. */
  public interface Task {
    void run(int number) throws IOException;
  }

  private final int count;
  private final Task task;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  // Guarded by this.
  private int next;
  private int running;
  private @Nullable Throwable failure;

  private ParallelRequests(int count, Task task) {
    this.count = count;
    this.task = task;
  }

  /** Returns or throws only when no task is running. None begins after a failure. */
  public static void run(Executor executor, int parallelism, int count, Task task)
      throws IOException {
    if (count == 0) {
      return;
    }
    ParallelRequests requests = new ParallelRequests(count, task);
    try {
      for (int i = 0; i < Math.min(parallelism, count) - 1; i++) {
        executor.execute(requests::work);
      }
    } catch (RejectedExecutionException e) {
      // The broker is stopping; the caller does the work alone.
    }
    requests.work();
    requests.ended.join();
    switch (requests.failure()) {
      case null -> {}
      case IOException e -> throw e;
      case Error e -> throw e;
      case Throwable e -> throw (RuntimeException) e;
    }
  }

  private void work() {
    for (int number = begin(); number >= 0; number = begin()) {
      try {
        task.run(number);
        end(null);
      } catch (IOException | RuntimeException | Error e) {
        end(e);
      }
    }
  }

  private synchronized int begin() {
    if (next == count || failure != null) {
      return -1;
    }
    running++;
    return next++;
  }

  private synchronized void end(@Nullable Throwable thrown) {
    running--;
    failure = failure == null ? thrown : failure;
    if (running == 0 && (next == count || failure != null)) {
      ended.complete(null);
    }
  }

  private synchronized @Nullable Throwable failure() {
    return failure;
  }
}
