package io.minikafka.log;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;

/** An executor whose work runs on the test's thread: at once, or when the test says so. */
public final class HandExecutor implements Executor {
  private final Deque<Runnable> waiting = new ArrayDeque<>();
  private boolean held;

  @Override
  public void execute(Runnable work) {
    if (held) {
      waiting.add(work);
    } else {
      work.run();
    }
  }

  /** From now on work waits for {@link #runNext} or {@link #release}. */
  public void hold() {
    held = true;
  }

  public int waiting() {
    return waiting.size();
  }

  public boolean runNext() {
    Runnable next = waiting.poll();
    if (next == null) {
      return false;
    }
    next.run();
    return true;
  }

  public void release() {
    held = false;
    while (runNext()) {}
  }
}
