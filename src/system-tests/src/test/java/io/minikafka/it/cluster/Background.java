package io.minikafka.it.cluster;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.function.Executable;

/** A thread of a test, whose first failure the test's own thread can throw. */
public final class Background implements AutoCloseable {
  private final AtomicReference<Throwable> failure = new AtomicReference<>();
  private final Thread thread;

  public Background(String name, Executable work) {
    thread = Thread.ofPlatform().daemon().name(name).start(() -> run(work));
  }

  private void run(Executable work) {
    try {
      work.execute();
    } catch (Throwable e) {
      fail(e);
    }
  }

  void fail(Throwable e) {
    failure.compareAndSet(null, e);
  }

  public void check() {
    if (failure.get() != null) {
      throw new AssertionError(thread.getName() + " failed: " + failure.get(), failure.get());
    }
  }

  boolean isDone() {
    return !thread.isAlive();
  }

  @Override
  public void close() {
    thread.interrupt();
    Uninterruptibles.joinUninterruptibly(thread, Duration.ofSeconds(Node.LIMIT_S));
  }
}
