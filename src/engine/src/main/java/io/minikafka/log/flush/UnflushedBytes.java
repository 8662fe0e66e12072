package io.minikafka.log.flush;

import io.minikafka.Pressure;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Counts and limits the bytes of a data directory that are not fsynced yet. Any thread. */
public final class UnflushedBytes implements Pressure {
  private final long limitBytes;
  private final AtomicLong bytes = new AtomicLong();

  // Guarded by itself.
  private final List<Runnable> waiting = new ArrayList<>();

  public UnflushedBytes(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  void add(long more) {
    bytes.addAndGet(more);
  }

  void remove(long fsynced) {
    if (bytes.addAndGet(-fsynced) <= limitBytes) {
      relieve();
    }
  }

  public long bytes() {
    return bytes.get();
  }

  @Override
  public boolean exceeded() {
    return bytes.get() > limitBytes;
  }

  @Override
  public void whenRelieved(Runnable work) {
    synchronized (waiting) {
      waiting.add(work);
    }
    // The count may have dropped since the caller checked it.
    if (!exceeded()) {
      relieve();
    }
  }

  private void relieve() {
    List<Runnable> work;
    synchronized (waiting) {
      if (waiting.isEmpty()) {
        return;
      }
      work = List.copyOf(waiting);
      waiting.clear();
    }
    work.forEach(Runnable::run);
  }
}
