package io.minikafka.partition;

import io.minikafka.record.BatchMarker;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** What a store knows about the transactions in its log. Any thread. */
public interface TransactionIndex {
  /** For a log that has never held a transaction. */
  TransactionIndex NONE = new TransactionIndex() {};

  /** Whether the log has held a transactional batch. Appending the first one may block. */
  default boolean inUse() {
    return false;
  }

  /** The start of the oldest transaction without a durable outcome, or {@code Long.MAX_VALUE}. */
  default long firstUnstableOffset() {
    return Long.MAX_VALUE;
  }

  /** Follows the durable offset. Returns whether {@link #firstUnstableOffset} rose. */
  default boolean advance() {
    return false;
  }

  /** Oldest first. */
  default List<OpenTransaction> open() {
    return List.of();
  }

  default Optional<OpenTransaction> open(long producerId) {
    return Optional.empty();
  }

  /** From this offset on there are only control batches and aborted or open records. */
  default long committedRecordsEnd() {
    return Long.MAX_VALUE;
  }

  /** Whether aborted records may lie at or after the offset. */
  default boolean hasAbortedFrom(long offset) {
    return false;
  }

  /**
   * Identifies the aborted batches in a range of stable offsets. May block if {@link
   * #hasAbortedFrom}. Valid only if the log start has not passed {@code from} when this returns.
   */
  default Predicate<BatchMarker> aborted(long from, long to) throws IOException {
    return _ -> false;
  }

  /**
   * Changes when the index drops transactions that compaction has removed. {@link #aborted} is not
   * valid for batches that were read before the change.
   */
  default long generation() {
    return 0;
  }

  /** The first range in doubt that ends after the offset. */
  default Optional<InDoubt> inDoubt(long offset) {
    return Optional.empty();
  }

  /** Whether acknowledged batches may have been lost before the log was opened. */
  default boolean mayHaveLostWrites() {
    return false;
  }

  /** Records from {@code firstOffset} on whose control batch may lie in unrepaired corruption. */
  record InDoubt(long firstOffset, long corruptFrom, long corruptTo) {}
}
