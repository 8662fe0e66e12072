package io.minikafka.client;

/**
 * What a producer has learned about a topic's {@code max.message.bytes} from responses. Sizes
 * include the batch header. Thread-safe.
 */
final class BatchLimit {
  private volatile int maxBytes = Integer.MAX_VALUE;

  /** Returns the size limit for new batches. A batch with a single record may exceed it. */
  int maxBytes() {
    return maxBytes;
  }

  /**
   * Lowers the limit to at most half the size of a rejected batch. Halving needs few retries, and
   * ends within a factor of two of the topic's limit.
   */
  synchronized void rejected(int bytes) {
    maxBytes = Math.min(maxBytes, bytes / 2);
  }

  /** Forgets the lowered limit, in case the topic's limit was raised. */
  synchronized void expire() {
    maxBytes = Integer.MAX_VALUE;
  }
}
