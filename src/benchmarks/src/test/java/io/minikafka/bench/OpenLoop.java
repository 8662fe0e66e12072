package io.minikafka.bench;

import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;

/**
 * Starts operations at fixed times, whether or not the earlier ones have finished. Latency counts
 * from the due time, so a stall counts against every operation that it delays.
 */
final class OpenLoop {
  /** Operations finish in the order of their start. One thread starts them, and another waits. */
  interface Operations {
    void start() throws IOException;

    void awaitOldest() throws IOException, InterruptedException;
  }

  private OpenLoop() {}

  /** Returns each operation's latency in microseconds. */
  static int[] run(Operations operations, int perSecond, int seconds)
      throws IOException, InterruptedException, ExecutionException {
    int[] micros = new int[perSecond * seconds];
    long intervalNanos = 1_000_000_000L / perSecond;
    // Leaves time for the second thread to start.
    long firstNanos = System.nanoTime() + 20_000_000;
    var completions =
        new FutureTask<int[]>(() -> {
          for (int i = 0; i < micros.length; i++) {
            operations.awaitOldest();
            micros[i] = (int) ((System.nanoTime() - firstNanos - i * intervalNanos) / 1000);
          }
          return micros;
        });
    Thread.ofPlatform().daemon().start(completions);
    for (int i = 0; i < micros.length && !completions.isDone(); i++) {
      long dueNanos = firstNanos + i * intervalNanos;
      while (dueNanos - System.nanoTime() > 0) {
        LockSupport.parkNanos(dueNanos - System.nanoTime());
      }
      operations.start();
    }
    return completions.get();
  }
}
