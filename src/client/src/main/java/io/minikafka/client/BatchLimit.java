package io.minikafka.client;

/**
 * What a producer has learned about a topic's {@code max.message.bytes} from responses. Sizes
 * include the batch header. Thread-safe.
 */
final class BatchLimit {
  /** The lowest value of {@code max.message.bytes}. */
  private static final int ALWAYS_ACCEPTED_BYTES = 1 << 10;

  private volatile int maxBytes = Integer.MAX_VALUE;
  private volatile int acceptedBytes = ALWAYS_ACCEPTED_BYTES;

  /** The largest batch of several records to build. */
  int maxBytes() {
    return maxBytes;
  }

  boolean isKnownToFit(int bytes) {
    return bytes <= acceptedBytes;
  }

  synchronized void accepted(int bytes) {
    acceptedBytes = Math.max(acceptedBytes, bytes);
  }

  /** Halving needs few retries and ends within a factor of two of the real limit. */
  synchronized void rejected(int bytes) {
    maxBytes = Math.min(maxBytes, bytes / 2);
    acceptedBytes = ALWAYS_ACCEPTED_BYTES;
  }

  /** Tries full batches again, in case the limit was raised. */
  synchronized void expire() {
    maxBytes = Integer.MAX_VALUE;
  }
}
