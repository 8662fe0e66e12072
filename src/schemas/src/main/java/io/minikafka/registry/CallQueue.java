package io.minikafka.registry;

import io.minikafka.Timers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Limits the memory and the waiting time of the calls for one executor. Any thread. */
final class CallQueue {
  /** With the time limit of a call, this stays below the HTTP port's default request timeout. */
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(4);

  private static final int CALL_BYTES = 1024;

  private final Executor executor;
  private final Timers timers;
  private final long limitBytes;
  private final AtomicLong usedBytes = new AtomicLong();

  CallQueue(Executor executor, Timers timers, long limitBytes) {
    this.executor = executor;
    this.timers = timers;
    this.limitBytes = limitBytes;
  }

  /** An empty queue takes a call of any size. Cancelling withdraws a call that has not begun. */
  <T> CompletableFuture<T> submit(long requestBytes, Supplier<T> call) {
    long bytes = CALL_BYTES + requestBytes;
    if (usedBytes.addAndGet(bytes) > Math.max(bytes, limitBytes)) {
      usedBytes.addAndGet(-bytes);
      return CompletableFuture.failedFuture(busy());
    }
    var result = new CompletableFuture<T>();
    long queuedNanos = timers.nanoTime();
    try {
      executor.execute(() -> {
        usedBytes.addAndGet(-bytes);
        if (timers.nanoTime() - queuedNanos > MAX_WAIT_NANOS) {
          result.completeExceptionally(busy());
        } else if (!result.isDone()) {
          run(call, result);
        }
      });
    } catch (RejectedExecutionException e) {
      usedBytes.addAndGet(-bytes);
      result.completeExceptionally(RegistryLog.stopping());
    }
    return result;
  }

  private static <T> void run(Supplier<T> call, CompletableFuture<T> result) {
    try {
      result.complete(call.get());
    } catch (RuntimeException e) {
      result.completeExceptionally(e);
    } catch (Error e) {
      result.completeExceptionally(e);
      throw e;
    }
  }

  private static RegistryException busy() {
    return RegistryError.BUSY.exception("The schema registry is busy; retry");
  }
}
