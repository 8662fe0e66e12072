package io.minikafka.console.http;

import io.grpc.Status;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Limits how many requests do something at once. The others wait in order, then get an error. */
final class Limit {
  private final Semaphore permits;
  private final long waitMs;
  private final String error;

  /** Closing it admits the next request. */
  interface Permit extends AutoCloseable {
    @Override
    void close();
  }

  Limit(int count, long waitMs, String error) {
    this.permits = new Semaphore(count, true);
    this.waitMs = waitMs;
    this.error = error;
  }

  Permit acquire() {
    try {
      if (permits.tryAcquire(waitMs, TimeUnit.MILLISECONDS)) {
        return permits::release;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    throw Status.RESOURCE_EXHAUSTED.withDescription(error).asRuntimeException();
  }
}
