package io.minikafka.log.segment;

import java.io.IOException;

/** A stretch of a log in one file. */
public abstract sealed class LogSegment permits ActiveSegment, SealedSegment {
  final long baseOffset;
  final SegmentFile file;
  final HotBlocks hotBlocks;

  LogSegment(long baseOffset, SegmentFile file, HotBlocks hotBlocks) {
    this.baseOffset = baseOffset;
    this.file = file;
    this.hotBlocks = hotBlocks;
  }

  public long baseOffset() {
    return baseOffset;
  }

  public SegmentFile file() {
    return file;
  }

  /** Says which parts were touched lately. */
  public HotBlocks hotBlocks() {
    return hotBlocks;
  }

  /**
   * @return position of the batch that begins at an offset if it was appended lately, else −1
   */
  public int positionOfNewest(long offset) {
    return -1;
  }

  /** Both indexes; may have to load or rebuild them, and then blocks. */
  public abstract SegmentIndexes indexes() throws IOException;
}
