package io.minikafka.broker.fetch;

import java.util.HashMap;
import java.util.Map;

/**
 * Limits the heap of all fetch sessions and share sessions. A consumer can fetch without a session,
 * but a member of a share group cannot. Consumers therefore leave a quarter to share groups, and a
 * large share group leaves an eighth to the small ones. Thread-safe.
 */
public final class SessionMemory {
  private final long eighthBytes;
  private final Map<String, Long> byShareGroup = new HashMap<>();
  private long usedBytes;

  public SessionMemory(long limitBytes) {
    this.eighthBytes = limitBytes / 8;
  }

  /** Grows or shrinks a consumer's session. Only growth can be refused. */
  boolean tryResize(long deltaBytes) {
    return deltaBytes == 0 || tryAdd(deltaBytes, 6);
  }

  /** Grows or shrinks a session of a share group. Only growth can be refused. */
  public boolean tryResize(String group, long deltaBytes) {
    if (deltaBytes == 0) {
      return true;
    }
    synchronized (this) {
      long held = byShareGroup.getOrDefault(group, 0L);
      if (!tryAdd(deltaBytes, held < eighthBytes ? 8 : 7)) {
        return false;
      }
      byShareGroup.compute(group, (_, _) -> held + deltaBytes == 0 ? null : held + deltaBytes);
      return true;
    }
  }

  private synchronized boolean tryAdd(long bytes, int eighths) {
    if (bytes > 0 && usedBytes + bytes > eighths * eighthBytes) {
      return false;
    }
    usedBytes += bytes;
    return true;
  }
}
