package io.minikafka.net;

/**
 * How far a client has fallen behind a required rate, as the time that the missing bytes would
 * take. For example, 8 KiB missing at 16 KiB/s is a deficit of 500 ms.
 *
 * <p>One interval says little about a slow link: TCP delivers nothing while it repairs a loss, and
 * a receiver opens its window in large steps. Bytes above the rate therefore earn a limited credit,
 * which bridges such gaps.
 */
final class RateDeficit {
  /** Negative while the client has credit. */
  private long deficitMs;

  private boolean growing;

  /**
   * @param earnedMs how long the interval's bytes would have taken at the required rate
   */
  void add(long intervalMs, long earnedMs, long maxCreditMs) {
    growing = earnedMs < intervalMs;
    deficitMs = Math.max(-maxCreditMs, deficitMs + intervalMs - earnedMs);
  }

  /** Forgets the deficit, and keeps any credit. */
  void forgive() {
    deficitMs = Math.min(0, deficitMs);
  }

  /** Whether the deficit has reached the limit and is still growing. */
  boolean reaches(long limitMs) {
    return growing && deficitMs >= limitMs;
  }
}
