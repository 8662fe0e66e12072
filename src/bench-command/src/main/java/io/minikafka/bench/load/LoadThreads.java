package io.minikafka.bench.load;

import io.minikafka.bench.model.Limit;
import io.minikafka.bench.model.Work;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Starts several loads at the same moment, each on its own thread. If a load does not finish in
 * time, the repetition fails, and {@link #close} stops the load. Not thread-safe.
 */
public final class LoadThreads implements AutoCloseable {
  private final List<Load> loads;
  private final long timeoutNanos;
  private final ExecutorService threads;

  public LoadThreads(List<? extends Load> loads) {
    this(loads, TimeUnit.MINUTES.toNanos(1));
  }

  /**
   * @param timeoutNanos how long after the time limit the last responses may arrive
   */
  public LoadThreads(List<? extends Load> loads, long timeoutNanos) {
    this.loads = List.copyOf(loads);
    this.timeoutNanos = timeoutNanos;
    this.threads =
        Executors.newFixedThreadPool(
            loads.size(), Thread.ofPlatform().daemon().name("bench-load-", 0).factory());
  }

  /**
   * Runs each load as briefly as possible, so that the setup caused by a topic's first request is
   * not measured.
   */
  public void begin() throws IOException, InterruptedException {
    run(new Limit(0, 1));
  }

  public void warmUp(Limit limit) throws IOException, InterruptedException {
    if (limit.nanos() > 0) {
      run(limit);
    }
  }

  /** Runs one repetition, timed from the common start to the slowest load's last response. */
  public Work run(Limit limit) throws IOException, InterruptedException {
    Limit each = limit.shared(loads.size());
    CountDownLatch ready = new CountDownLatch(loads.size());
    CountDownLatch go = new CountDownLatch(1);
    List<Future<Work>> parts = new ArrayList<>();
    for (Load load : loads) {
      Callable<Work> part =
          () -> {
            try {
              load.prepare();
            } finally {
              ready.countDown();
            }
            go.await();
            return load.run(each);
          };
      parts.add(threads.submit(part));
    }
    ready.await();
    long began = System.nanoTime();
    go.countDown();
    List<Work> done = new ArrayList<>();
    for (Future<Work> part : parts) {
      done.add(await(part, began + limit.nanos() + timeoutNanos));
    }
    return Work.together(done, System.nanoTime() - began);
  }

  public String durability() {
    return loads.getFirst().durability();
  }

  private Work await(Future<Work> part, long deadlineNanos)
      throws IOException, InterruptedException {
    try {
      return part.get(Math.max(1, deadlineNanos - System.nanoTime()), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException failure) {
        throw failure;
      }
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      throw new IOException("a load failed: " + e.getCause(), e);
    } catch (TimeoutException e) {
      throw new IOException(
          "no response within %d s".formatted(TimeUnit.NANOSECONDS.toSeconds(timeoutNanos)), e);
    }
  }

  /** Closes the loads and stops their threads. */
  @Override
  public void close() throws IOException {
    IOException failure = null;
    for (Load load : loads) {
      try {
        load.close();
      } catch (IOException e) {
        failure = e;
      }
    }
    threads.shutdownNow();
    if (failure != null) {
      throw failure;
    }
  }
}
