package io.minikafka.storagenode;

import io.minikafka.membership.node.RoleWatch;
import java.lang.System.Logger.Level;
import java.time.Duration;

/**
 * Exercises one role of the bookie at intervals, so that an idle node notices a fault too. Each
 * probe has its own thread, because an attempt can block forever.
 */
final class RoleProbe {
  private static final System.Logger LOG = System.getLogger(RoleProbe.class.getName());
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /** Returns normally if the role was performed. */
  interface Attempt {
    void run() throws Exception;
  }

  private final String name;
  private final RoleWatch role;
  private final Attempt attempt;

  // Guarded by this.
  private boolean stopped;
  private boolean failing;

  RoleProbe(String name, RoleWatch role, Attempt attempt) {
    this.name = name;
    this.role = role;
    this.attempt = attempt;
  }

  void start() {
    Thread.ofPlatform().daemon().name("minikafka-" + name + "-probe").start(this::run);
  }

  private void run() {
    try {
      while (probe()) {
        Thread.sleep(INTERVAL);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized boolean probe() {
    if (stopped) {
      return false;
    }
    try {
      attempt.run();
      role.performed();
      failing = false;
    } catch (Exception e) {
      if (!failing) {
        LOG.log(Level.WARNING, "A test %s failed: %s".formatted(name, NodeLog.rootCause(e)));
      }
      failing = true;
    }
    return true;
  }

  /** Waits for an attempt in flight: reading a closed RocksDB crashes the process. */
  synchronized void stop() {
    stopped = true;
  }
}
