package io.minikafka.broker.fetch;

import io.minikafka.partition.Partition;

/** What a reader sees of transactions. */
public enum Isolation {
  READ_UNCOMMITTED,
  READ_COMMITTED,
  /**
   * Committed reads for clients without transaction support: the log appears to end at the last
   * stable offset.
   */
  NATIVE,
  /**
   * Like {@code NATIVE}, but the log appears to end after the last committed record. Version 0 of
   * the native protocol cannot tell a client to skip offsets without records.
   */
  NATIVE_V0;

  public static Isolation ofKafka(byte level) {
    return level == 1 ? READ_COMMITTED : READ_UNCOMMITTED;
  }

  /** The offset at which reads stop. */
  long end(Partition partition) {
    return this == READ_UNCOMMITTED ? partition.highWatermark() : partition.lastStableOffset();
  }

  /** The high watermark to report. */
  long highWatermark(Partition partition) {
    return switch (this) {
      case READ_UNCOMMITTED, READ_COMMITTED -> partition.highWatermark();
      case NATIVE -> partition.lastStableOffset();
      case NATIVE_V0 ->
          Math.min(
              partition.lastStableOffset(),
              Math.max(
                  partition.snapshot().start(),
                  partition.transactionIndex().committedRecordsEnd()));
    };
  }
}
