package io.minikafka.membership.node;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Tells whether a node has recently performed one of its roles. One thread calls {@link #check} at
 * intervals; the other methods are for any thread.
 *
 * <p>The wait is counted in checks and not in time, so a process that was paused or had no CPU has
 * not stalled. A stall ends with the second success within the limit, so a role that always takes
 * too long does not flap.
 */
public final class RoleWatch {
  private final int stallChecks;
  private final AtomicBoolean performed = new AtomicBoolean();
  private volatile boolean started;
  private volatile boolean stalled;
  private long idleChecks;

  /**
   * @param stallChecks the number of checks without a success that make a stall
   */
  public RoleWatch(int stallChecks) {
    this.stallChecks = stallChecks;
  }

  /** Call after each success. Never blocks. */
  public void performed() {
    performed.set(true);
  }

  public void check() {
    if (performed.getAndSet(false)) {
      stalled = idleChecks >= stallChecks;
      started = true;
      idleChecks = 0;
    } else if (++idleChecks >= stallChecks) {
      stalled = true;
    }
  }

  /** Whether any check has seen a success. */
  public boolean hasStarted() {
    return started;
  }

  public boolean isStalled() {
    return stalled;
  }
}
