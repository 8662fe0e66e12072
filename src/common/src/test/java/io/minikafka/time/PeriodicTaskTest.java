package io.minikafka.time;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.minikafka.HandTimers;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PeriodicTaskTest {
  private final HandTimers timers = new HandTimers();

  @Test
  void repeatsAfterAFailureUntilStopped() {
    var worker = new ArrayDeque<Runnable>();
    var task =
        PeriodicTask.blocking(
            timers,
            10,
            worker::add,
            () -> {
              throw new IllegalStateException();
            });
    task.start();
    timers.advanceMs(10);
    assertThrows(IllegalStateException.class, worker.remove()::run);
    timers.advanceMs(10);
    task.stop();
    assertThrows(IllegalStateException.class, worker.remove()::run);
    assertEquals(0, timers.waiting());
  }

  @Test
  void aPacedRunChoosesTheNextDelay() {
    var worker = new ArrayDeque<Runnable>();
    PeriodicTask.paced(timers, worker::add, () -> Duration.ofMillis(30)).start();
    timers.advanceMs(1000);
    worker.remove().run();
    timers.advanceMs(29);
    assertEquals(0, worker.size());
    timers.advanceMs(1);
    assertEquals(1, worker.size());
  }

  @Test
  void waitsForAnAsynchronousRunToEnd() {
    var run = new CompletableFuture<Void>();
    PeriodicTask.async(timers, 10, () -> run).start();
    timers.advanceMs(100);
    assertEquals(0, timers.waiting());
    run.complete(null);
    assertEquals(1, timers.waiting());
  }
}
