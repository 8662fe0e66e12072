package io.minikafka.log;

import java.io.IOException;

/** A stretch of a log in one file. */
abstract sealed class Segment permits ActiveSegment, SealedSegment {
  final long baseOffset;
  final SegmentFile file;
  final HotBlocks hotBlocks;

  Segment(long baseOffset, SegmentFile file, HotBlocks hotBlocks) {
    this.baseOffset = baseOffset;
    this.file = file;
    this.hotBlocks = hotBlocks;
  }

  long baseOffset() {
    return baseOffset;
  }

  SegmentFile file() {
    return file;
  }

  /** Says which parts were touched lately. */
  HotBlocks hotBlocks() {
    return hotBlocks;
  }

  /**
   * @return position of the batch that begins at an offset if it was appended lately, else −1
   */
  int positionOfNewest(long offset) {
    return -1;
  }

  /** Both indexes; may have to load or rebuild them, and then blocks. */
  abstract SegmentIndexes indexes() throws IOException;
}
