package io.minikafka.broker.health;

/** When a lag or a transaction is a risk. The console's tables mark the same cases. */
public final class Thresholds {
  /** The default timeout of a transaction. */
  public static final long BLOCKING_TRANSACTION_S = 60;

  /** As in the alert in deploy/k8s. */
  static final long BEHIND_MS = 300_000;

  private static final long DELETION_WARNING_MS = 3_600_000;

  private Thresholds() {}

  /** A group that keeps up is safe even with a short retention. */
  public static boolean isCloseToDeletion(long lagMs, long deletionInMs) {
    return deletionInMs < Math.min(DELETION_WARNING_MS, lagMs);
  }
}
