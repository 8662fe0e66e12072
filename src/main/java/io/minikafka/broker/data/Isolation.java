package io.minikafka.broker.data;

import io.minikafka.partition.Partition;

/** What a reader sees of transactions. */
public enum Isolation {
  READ_UNCOMMITTED,
  READ_COMMITTED,
  /**
   * Committed reads for clients that know no transactions: the log ends at the last stable offset.
   */
  NATIVE;

  public static Isolation ofKafka(byte level) {
    return level == 1 ? READ_COMMITTED : READ_UNCOMMITTED;
  }

  /** The offset at which reads stop. */
  long end(Partition partition) {
    return this == READ_UNCOMMITTED ? partition.highWatermark() : partition.lastStableOffset();
  }

  /** The high watermark to report. */
  long highWatermark(Partition partition) {
    return this == NATIVE ? partition.lastStableOffset() : partition.highWatermark();
  }
}
