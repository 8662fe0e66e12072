package io.minikafka.partition;

import io.minikafka.kafkabatch.TransactionFlags;
import io.minikafka.record.BatchMarker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The result of a {@code read_committed} read, which stays below the last stable offset.
 *
 * <p>A native fetch returns aborted batches as gaps. A Kafka fetch omits them; if nothing remains,
 * an abort marker at the last omitted offset moves the client on.
 *
 * @param aborted identifies the batches in the result that the caller must leave out
 */
public record CommittedRead(ReadResult result, Predicate<BatchMarker> aborted) {
  /** A result with nothing to leave out. */
  public CommittedRead(ReadResult result) {
    this(result, _ -> false);
  }

  static Optional<CommittedRead> from(
      PartitionStore store,
      long offset,
      int maxBytes,
      boolean atLeastOne,
      long stable,
      boolean mayBlock)
      throws IOException {
    TransactionIndex index = store.transactions();
    boolean indexed = index.inUse();
    if (!index.hasAbortedFrom(offset)) {
      Optional<ReadResult> read =
          mayBlock
              ? Optional.of(store.read(offset, maxBytes, atLeastOne, stable))
              : store.readHere(offset, maxBytes, atLeastOne, stable);
      return read.map(result -> indexed ? new CommittedRead(result) : withoutIndex(result, index));
    }
    if (!mayBlock) {
      return Optional.empty();
    }
    TransactionIndex.InDoubt doubt = index.inDoubt(offset).orElse(null);
    if (doubt != null && doubt.firstOffset() <= offset) {
      return Optional.of(
          new CommittedRead(new ReadResult.Damaged(doubt.corruptFrom(), doubt.corruptTo())));
    }
    long limit = doubt == null ? stable : Math.min(stable, doubt.firstOffset());
    while (true) {
      long generation = index.generation();
      ReadResult read = store.read(offset, maxBytes, atLeastOne, limit);
      if (!(read instanceof ReadResult.Entries entries) || entries.nextOffset() <= offset) {
        return Optional.of(new CommittedRead(read));
      }
      CommittedRead result = withAborted(store, offset, entries, stable);
      if (index.generation() == generation || result.result instanceof ReadResult.OutOfRange) {
        return Optional.of(result);
      }
      // Read again, because compaction may have replaced the segment since these entries were read.
      entries.blob().release();
    }
  }

  /**
   * Wraps a read of a log that has no transaction index. A transactional batch there means that the
   * index has lost all of its files. The transaction's outcome is then unknown, so the {@code
   * aborted} filter starts a rebuild of the index and throws.
   */
  private static CommittedRead withoutIndex(ReadResult result, TransactionIndex index) {
    return new CommittedRead(
        result,
        header -> {
          if (TransactionFlags.of(header) != 0) {
            index.onMissing();
            throw new UncheckedIOException(
                new IOException("the transaction index is being rebuilt"));
          }
          return false;
        });
  }

  private static CommittedRead withAborted(
      PartitionStore store, long offset, ReadResult.Entries entries, long stable)
      throws IOException {
    boolean valid = false;
    try {
      Predicate<BatchMarker> aborted = store.transactions().aborted(offset, entries.nextOffset());
      // Retention may have pruned the index since the read.
      long start = store.snapshot().start();
      valid = offset >= start;
      return valid
          ? new CommittedRead(entries, aborted)
          : new CommittedRead(new ReadResult.OutOfRange(start, Math.max(start, stable)));
    } finally {
      if (!valid) {
        entries.blob().release();
      }
    }
  }
}
