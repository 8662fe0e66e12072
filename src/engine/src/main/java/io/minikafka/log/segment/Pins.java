package io.minikafka.log.segment;

import java.util.concurrent.atomic.AtomicLong;

/** Slices that readers hold, over one data directory. Any thread. */
public final class Pins {
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong slices = new AtomicLong();

  void add(int sliceBytes) {
    bytes.addAndGet(sliceBytes);
    slices.incrementAndGet();
  }

  void remove(int sliceBytes) {
    bytes.addAndGet(-sliceBytes);
    slices.decrementAndGet();
  }

  public long bytes() {
    return bytes.get();
  }

  public long slices() {
    return slices.get();
  }
}
