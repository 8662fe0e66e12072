package io.minikafka.cli.produce;

/**
 * The size and linger time of the batches for an input.
 *
 * <p>Large, full batches halve the broker's CPU time. But records without a key change their
 * partition only between batches, and a share group's worker takes a whole batch by default. So
 * only a file that fills many batches gets them.
 */
record Batching(int bytes, int lingerMs) {
  private static final int USUAL_BYTES = 128 << 10;
  private static final int MIN_BATCHES_OF_FILE = 1_024;

  /** The producer keeps 32 buffers of the batch size for reuse. */
  private static final int MIN_BUFFERED_BATCHES = 64;

  /**
   * @param fileBytes 0 for a pipe or terminal, whose records must leave at once
   */
  static Batching of(long fileBytes, int bufferedBytes) {
    long bytes = fileBytes / MIN_BATCHES_OF_FILE;
    if (bytes <= USUAL_BYTES) {
      return new Batching(USUAL_BYTES, 0);
    }
    int maxBytes = Math.max(USUAL_BYTES, bufferedBytes / MIN_BUFFERED_BATCHES);
    // Without a linger time, a broker that keeps up would get many small batches.
    return new Batching((int) Math.min(bytes, maxBytes), 1_000);
  }
}
