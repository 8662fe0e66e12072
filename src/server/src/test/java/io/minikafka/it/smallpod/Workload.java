package io.minikafka.it.smallpod;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Runs each client on its own thread, and collects what they count and how they fail. */
public final class Workload {
  /** Runs until {@link #pause} returns false. */
  public interface Client {
    void run() throws Exception;
  }

  private final CountDownLatch stopped = new CountDownLatch(1);
  private final List<Thread> threads = new ArrayList<>();
  private final Map<String, Long> figures = new ConcurrentSkipListMap<>();
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

  public void start(String name, Client client) {
    Runnable task =
        () -> {
          try {
            client.run();
          } catch (Exception | AssertionError e) {
            failures.add(new AssertionError(name + " failed", e));
            stopped.countDown();
          }
        };
    threads.add(Thread.ofPlatform().name(name).daemon().start(task));
  }

  /** Returns false once the workload has been stopped or a client has failed. */
  public boolean pause(long ms) throws InterruptedException {
    return !stopped.await(ms, TimeUnit.MILLISECONDS);
  }

  public void count(String figure, long amount) {
    figures.merge(figure, amount, Long::sum);
  }

  public void max(String figure, long value) {
    figures.merge(figure, value, Math::max);
  }

  public void maxMsSince(String figure, long startNanos) {
    max(figure, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
  }

  public Map<String, Long> figures() {
    return figures;
  }

  /** Stops the clients and returns their failures, the earliest first. */
  public List<Throwable> stop() throws InterruptedException {
    stopped.countDown();
    long deadlineNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
    for (Thread thread : threads) {
      if (!thread.join(Duration.ofNanos(deadlineNanos - System.nanoTime()))) {
        failures.add(new AssertionError(thread.getName() + " did not stop"));
      }
    }
    return List.copyOf(failures);
  }
}
