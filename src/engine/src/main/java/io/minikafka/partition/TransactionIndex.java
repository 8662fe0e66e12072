package io.minikafka.partition;

import io.minikafka.record.BatchMarker;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** What a store knows about the transactions in its log. Any thread. */
public interface TransactionIndex {

  /** Whether the log has held a transactional batch. Appending the first one may block. */
  boolean inUse();

  /** Starts a rebuild: a reader has met a transactional batch, although {@link #inUse} is false. */
  void onMissing();

  /** The start of the oldest transaction without a durable outcome, or {@code Long.MAX_VALUE}. */
  long firstUnstableOffset();

  /** Follows the durable offset. Returns whether {@link #firstUnstableOffset} rose. */
  boolean advance();

  /** Oldest first. */
  List<OpenTransaction> open();

  Optional<OpenTransaction> open(long producerId);

  /** From this offset on there are only gaps, control batches and aborted or open records. */
  long committedRecordsEnd();

  /** No committed record lay between this offset and the log start, which it does not exceed. */
  default long deletedRecordsEnd(long logStart) {
    return logStart;
  }

  /** Whether aborted records may lie at or after the offset. */
  boolean hasAbortedFrom(long offset);

  /**
   * Identifies the aborted batches in a range of stable offsets. May block if {@link
   * #hasAbortedFrom}. Valid only if the log start has not passed {@code from} when this returns.
   */
  Predicate<BatchMarker> aborted(long from, long to) throws IOException;

  /**
   * Changes when the index drops transactions that compaction has removed. {@link #aborted} is not
   * valid for batches that were read before the change.
   */
  long generation();

  /** The first range in doubt that ends after the offset. */
  Optional<InDoubt> inDoubt(long offset);

  /** Whether acknowledged batches may have been lost before the log was opened. */
  boolean mayHaveLostWrites();

  /** Records from {@code firstOffset} on whose control batch may lie in unrepaired corruption. */
  record InDoubt(long firstOffset, long corruptFrom, long corruptTo) {}
}
