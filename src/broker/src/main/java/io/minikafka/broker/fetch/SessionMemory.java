package io.minikafka.broker.fetch;

import java.util.concurrent.atomic.AtomicLong;

/** Limits the heap of all fetch sessions and share sessions. Thread-safe. */
public final class SessionMemory {
  private final long limitBytes;
  private final AtomicLong usedBytes = new AtomicLong();

  public SessionMemory(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  public boolean tryReserve(long bytes) {
    long most = limitBytes - bytes;
    return usedBytes.getAndUpdate(used -> used <= most ? used + bytes : used) <= most;
  }

  public void release(long bytes) {
    usedBytes.addAndGet(-bytes);
  }
}
