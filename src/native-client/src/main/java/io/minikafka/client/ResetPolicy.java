package io.minikafka.client;

/**
 * Where a consumer starts if it has no position, or if deletion or truncation has left its position
 * outside the log. It corresponds to Kafka's {@code auto.offset.reset}. Records that were deleted
 * unread are reported to the {@link LossListener}.
 */
public enum ResetPolicy {
  /** Starts at the oldest available record. */
  EARLIEST,
  /**
   * Starts at the end, skipping existing records. As an exception, a group does not skip the
   * records of partitions that were added after the group began. The same applies to new topics
   * that match its subscription.
   */
  LATEST,
  /**
   * Throws {@link OffsetOutOfRangeException} for a position outside the log, and {@link
   * IllegalStateException} for a partition without a position.
   */
  FAIL
}
