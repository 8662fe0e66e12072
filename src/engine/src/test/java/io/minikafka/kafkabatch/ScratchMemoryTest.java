package io.minikafka.kafkabatch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ScratchMemoryTest {
  @Test
  @Timeout(60)
  void largeBuffersTakeTurnsAndSmallOnesNeverWait() throws InterruptedException {
    var finish = new CompletableFuture<Void>();
    var admitted = new AtomicInteger();
    Runnable convert =
        () -> {
          try (ScratchMemory _ = ScratchMemory.open()) {
            // The permit outlasts the buffer: its content is still to be copied or spilled.
            new OutputBuffer(2 << 20).close();
            admitted.incrementAndGet();
            finish.join();
          }
        };
    List<Thread> threads = new ArrayList<>();
    try {
      for (int i = 0; i <= ScratchMemory.PERMITS; i++) {
        threads.add(Thread.ofPlatform().start(convert));
      }
      while (admitted.get() < ScratchMemory.PERMITS
          || !threads.stream().allMatch(thread -> thread.getState() == Thread.State.WAITING)) {
        Thread.sleep(1);
      }
      new OutputBuffer(1 << 20).close();
      assertEquals(ScratchMemory.PERMITS, admitted.get());
    } finally {
      finish.complete(null);
    }
    for (Thread thread : threads) {
      thread.join();
    }
    assertEquals(threads.size(), admitted.get());
  }
}
