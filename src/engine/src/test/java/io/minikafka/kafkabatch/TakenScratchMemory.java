package io.minikafka.kafkabatch;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/** Holds all permits of {@link ScratchMemory}, as producers of large batches would. */
public final class TakenScratchMemory implements AutoCloseable {
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  public TakenScratchMemory() throws InterruptedException {
    var taken = new CountDownLatch(ScratchMemory.PERMITS);
    for (int i = 0; i < ScratchMemory.PERMITS; i++) {
      Thread.startVirtualThread(() -> {
        try (ScratchMemory scope = ScratchMemory.open()) {
          scope.acquire();
          taken.countDown();
          closed.join();
        }
      });
    }
    taken.await();
  }

  @Override
  public void close() {
    closed.complete(null);
  }
}
