package io.minikafka.log.segment;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Where the batches that were appended last begin. Who reads at the end of a log begins at one of
 * them and ends at another, and then needs no search.
 *
 * <p>One thread adds, in log order; any thread looks up meanwhile and finds what was added before
 * it looked, unless {@link #COUNT} others came since. What it finds never changes.
 */
final class NewestBatches {
  /** A power of two. */
  static final int COUNT = 32;

  private final long baseOffset;

  /**
   * Offset, less the base, in the upper half, position in the lower. One that was never written
   * says that the base offset is at position 0, which is so.
   */
  private final AtomicLongArray begins = new AtomicLongArray(COUNT);

  /** Touched only by the one who adds. */
  private int added;

  NewestBatches(long baseOffset) {
    this.baseOffset = baseOffset;
  }

  /**
   * A batch begins at {@code position}.
   *
   * @param offset less than 2³¹ behind the base offset
   */
  void add(long offset, int position) {
    begins.setOpaque(added++ & COUNT - 1, offset - baseOffset << 32 | position);
  }

  /**
   * @return −1 if no batch that is remembered begins at {@code offset}
   */
  int position(long offset) {
    long relative = offset - baseOffset;
    for (int i = 0; i < COUNT; i++) {
      long begin = begins.getOpaque(i);
      if (begin >>> 32 == relative) {
        return (int) begin;
      }
    }
    return -1;
  }
}
