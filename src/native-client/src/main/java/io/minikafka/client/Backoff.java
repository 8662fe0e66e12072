package io.minikafka.client;

import java.util.concurrent.ThreadLocalRandom;

/** Exponential backoff with a maximum delay. Not thread-safe. */
final class Backoff {
  private final int firstMs;
  private final int longestMs;
  private int nextMs;

  Backoff(int firstMs, int longestMs) {
    this.firstMs = firstMs;
    this.longestMs = longestMs;
    reset();
  }

  void reset() {
    nextMs = firstMs;
  }

  /**
   * Returns the next delay. Jitter shortens it by up to a quarter, so that clients do not all retry
   * at once.
   */
  int afterFailureMs() {
    int pauseMs = nextMs;
    nextMs = (int) Math.min(longestMs, 2L * nextMs);
    return pauseMs - ThreadLocalRandom.current().nextInt(pauseMs / 4 + 1);
  }
}
