package io.minikafka.client;

import io.minikafka.TopicPartition;

/**
 * A listener for offsets that the consumer skips because their records were lost. Either a repair
 * discarded corrupt records, or records were deleted unread and the {@link ResetPolicy} lets the
 * consumer continue. Compaction is not reported.
 *
 * <p>{@link Consumer#poll} calls the listener before it returns any later records. If the listener
 * throws, {@code poll} propagates the exception. The next {@code poll} fetches the records that the
 * failed call would have returned. If a repair left gaps between those records, the listener is
 * called for the gaps again.
 */
public interface LossListener {
  /** A listener that does nothing. */
  LossListener NONE = (partition, from, to) -> {};

  /** Reports the lost offsets from {@code from} (inclusive) to {@code to} (exclusive). */
  void onRecordsLost(TopicPartition partition, long from, long to);
}
