package io.minikafka.bench.model;

/**
 * Ends a repetition after a time or a number of bytes, whichever comes first. The byte limit keeps
 * fast points from filling the disk and the page cache. At least one frame is always sent.
 *
 * @param nanos the time limit
 * @param wireBytes the byte limit
 */
public record Limit(long nanos, long wireBytes) {
  public boolean isReached(long startNanos, long nowNanos, long sentBytes) {
    return nowNanos - startNanos >= nanos || sentBytes >= wireBytes;
  }

  /** Returns the limit for each of several concurrent loads, which divide the bytes equally. */
  public Limit shared(int among) {
    return new Limit(nanos, Math.max(1, wireBytes / among));
  }
}
