package io.minikafka;

import java.util.UUID;

/**
 * Receives the engine's events, for metrics and logging. Any thread may call these methods on a hot
 * path, so they must return quickly and never block or throw. They do nothing by default.
 */
public interface EngineObserver {
  EngineObserver NONE = new EngineObserver() {};

  /** One positional write appended {@code batches} batches. */
  default void onWrite(PartitionId partition, int batches, long records, long bytes, long nanos) {}

  /** A slow write delayed a thread that must not block. {@link #onWrite} is also called. */
  default void onWriteStalled(PartitionId partition, long nanos) {}

  /** A write failed; {@code full} means for lack of space. */
  default void onWriteFailed(PartitionId partition, boolean full, String reason) {}

  /** One round of fsyncs made {@code logs} logs durable. */
  default void onForce(int logs, long nanos) {}

  /** A frame of this size was written to the journal and fsynced. */
  default void onJournalCommit(long bytes) {}

  /**
   * The shared journal was full, so the logs that were waiting for it fsync their own segments
   * instead.
   */
  default void onJournalFull() {}

  /** A batch was acknowledged {@code nanos} after it was submitted. */
  default void onAcknowledged(PartitionId partition, boolean durable, long nanos) {}

  /** A fetch returned entries that cover {@code records} offsets. */
  default void onFetched(long records, long bytes) {}

  /** One partition's share of {@link #onFetched}. */
  default void onPartitionFetched(PartitionId partition, long records, long bytes) {}

  /**
   * A Kafka fetch skipped offsets that a repair removed. Kafka's protocol cannot report that loss
   * to the consumer.
   */
  default void onLostOffsetsSkipped(long offsets) {}

  /** A partition started a new segment. */
  default void onRoll(PartitionId partition, long newBaseOffset) {}

  /** Retention or DeleteRecords advanced the log start and deleted {@code bytes} bytes. */
  default void onTrim(PartitionId partition, long newStart, long bytes) {}

  /** A compaction finished. The sizes cover only the segments that it examined. */
  default void onCompacted(
      PartitionId partition, long bytesBefore, long bytesAfter, long removedRecords, long nanos) {}

  /** A compaction was aborted; {@code full} means for lack of space or file descriptors. */
  default void onCompactionFailed(PartitionId partition, boolean full, String reason) {}

  /** A log's maintenance task failed, but may succeed later. {@code what} names the task. */
  default void onUpkeepFailed(PartitionId partition, String what, String reason) {}

  /** A partition was recovered and is open. {@code scannedBytes} is 0 after a clean shutdown. */
  default void onRecovered(
      PartitionId partition, long end, long scannedBytes, long cutBytes, int damagedRanges) {}

  /** Offsets {@code from} to {@code to - 1} are corrupt. The log keeps their bytes. */
  default void onDamage(PartitionId partition, long from, long to, String what) {}

  /**
   * An operator's repair discarded corrupt records.
   *
   * @param from the first lost offset
   * @param to the offset after the last lost one
   * @param cut true if the log was truncated, false if it continues after the lost offsets
   */
  default void onRepaired(PartitionId partition, long from, long to, boolean cut) {}

  default void onOffline(PartitionId partition, String reason) {}

  /**
   * Reports a problem with a file. An unrecognized file is reported once, and is set aside or
   * ignored.
   */
  default void onStranger(String path, String what) {}

  /** A native request completed. {@code error} is the protocol's code, or 0 for success. */
  default void onRequest(String api, int version, int error, long nanos) {}

  /** A Kafka request completed. The names are Kafka's; {@code error} is empty for none. */
  default void onKafkaRequest(String api, int version, String error, long nanos) {}

  /** A client had invalid or no credentials. {@code protocol} is kafka, native or grpc. */
  default void onAuthenticationFailed(String protocol) {}

  /** An operation ran out of memory and left an unknown state, so the process should exit. */
  default void onOutOfMemory(String reason) {}

  default void onConnection(boolean opened) {}

  /** The broker closed a connection. {@code reason} comes from a small fixed set. */
  default void onConnectionRefused(String reason) {}

  default void onHttpConnection(boolean opened) {}

  /**
   * The broker closed a connection on the HTTP port.
   *
   * @param reason a label from a small fixed set
   * @param full whether the connection limit was the cause
   */
  default void onHttpConnectionRefused(String reason, boolean full) {}

  /** Offsets were committed for this number of partitions. */
  default void onCommits(int partitions) {}

  /** A committed offset was beyond the recovered log's end, and was lowered. */
  default void onCommitClamped() {}

  /** A committed offset of an empty group expired. */
  default void onCommitExpired() {}

  /** Records of a share group reached its delivery count limit. */
  default void onOutOfAttempts(long records) {}

  /** A group's offsets were past their retention and were deleted to make space. */
  default void onGroupEvicted() {}

  /** A transactional id without an open transaction was deleted to make space. */
  default void onTransactionalIdEvicted() {}

  /**
   * Producer state is at its limit of producer-partition pairs, and recently active producers were
   * forgotten. This topic has the most of those pairs.
   */
  default void onProducersEvicted(int limit, UUID topicId, long pairs) {}

  /**
   * A group's rebalance ended.
   *
   * @param durationMs the time until every partition reached its owner; -1 if another rebalance
   *     began first
   */
  default void onRebalanced(int partitionsMoved, long durationMs) {}

  /** The coordinator loaded the offsets log and now serves groups. */
  default void onGroupsLoaded(long records, long bytes, long nanos) {}

  /** An append to the offsets log failed, so the coordinator reloads the groups. */
  default void onGroupsFailed() {}

  /** The broker stalled for {@code ms}. Members' sessions are extended by that time. */
  default void onGroupsStalled(long ms) {}
}
