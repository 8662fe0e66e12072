package io.minikafka.log.compact;

import io.minikafka.kafkabatch.KafkaRecords;
import io.minikafka.log.file.CompactionHistory;
import io.minikafka.partition.admin.ObsoleteRecords;
import io.minikafka.record.RecordView;
import java.io.IOException;

/**
 * Decides which records compaction keeps. It keeps the newest record of each key, unless that is an
 * expired tombstone or one of the {@link ObsoleteRecords}. It also keeps records without a key, and
 * records from {@code mappedTo} on. That is the offset at which this compaction pass stopped
 * reading keys.
 *
 * <p>Each pass uses its own instance. Not thread-safe.
 */
final class CompactionFilter {
  private final OffsetMap newest;
  private final KeyDigest digest = new KeyDigest();
  private final CompactionHistory history;
  private final ObsoleteRecords obsolete;
  private final long start;
  private final long end;
  private final long mappedTo;
  private long intactTo;
  private final long nowMs;
  private final long deleteRetentionMs;

  /**
   * The number of tombstones kept until they expire, for each offset range of the {@link
   * CompactionHistory}.
   */
  private final long[] tombstones;

  /**
   * @param newest each key's newest offset between the first uncompacted offset and {@code
   *     mappedTo}
   * @param start the log start offset, below which all records are removed
   * @param intactTo the base offset of the first skipped segment; later tombstones stay, because
   *     that segment may hold older records of their keys
   */
  CompactionFilter(
      OffsetMap newest,
      CompactionHistory history,
      ObsoleteRecords obsolete,
      long start,
      long end,
      long mappedTo,
      long intactTo,
      long nowMs,
      long deleteRetentionMs) {
    this.newest = newest;
    this.history = history;
    this.obsolete = obsolete;
    this.start = start;
    this.end = end;
    this.mappedTo = mappedTo;
    this.intactTo = intactTo;
    this.nowMs = nowMs;
    this.deleteRetentionMs = deleteRetentionMs;
    this.tombstones = new long[history.runs().size() + 1];
  }

  /** Keeps every record from the log start on, and all control batches. */
  static CompactionFilter allFrom(long start) {
    return new CompactionFilter(
        new OffsetMap(0), CompactionHistory.NONE, ObsoleteRecords.NONE, start, 0, 0, 0, 0, 0);
  }

  /** Records that the pass has skipped the segment at this offset. */
  void leftFrom(long baseOffset) {
    intactTo = Math.min(intactTo, baseOffset);
  }

  /**
   * Whether a tombstone or control batch at this offset may be removed. Every segment below it must
   * have been cleaned. The log's last offset stays, because consumers that read to the end wait for
   * it.
   */
  boolean isRemovable(long offset) {
    return offset < intactTo && offset < end - 1;
  }

  /** Whether a record stays. */
  boolean keeps(RecordView view) {
    return keeps(view.offset(), view.timestamp(), digest.take(view), view.isTombstone());
  }

  /** Whether the current record of a Kafka batch stays. Consumes its key and value. */
  boolean keeps(KafkaRecords records) throws IOException {
    return keeps(
        records.offset(), records.timestamp(), digest.take(records), records.skipField() < 0);
  }

  private boolean keeps(long offset, long timestamp, boolean keyed, boolean tombstone) {
    if (offset < start) {
      return false;
    }
    if (offset >= mappedTo || !keyed) {
      return true;
    }
    if (newest.newest(digest) > offset) {
      return false;
    }
    // Like a tombstone, an obsolete record hides the older ones of its key until they are gone.
    if (obsolete.contains(offset, timestamp) && isRemovable(offset)) {
      return false;
    }
    if (!tombstone) {
      return true;
    }
    if (!isRemovable(offset)) {
      return true;
    }
    if (history.isTombstoneExpired(offset, nowMs, deleteRetentionMs)) {
      return false;
    }
    tombstones[history.ordinalOf(offset)]++;
    return true;
  }

  /** See {@link CompactionHistory#after}. */
  long[] tombstones() {
    return tombstones;
  }
}
