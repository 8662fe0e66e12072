package io.minikafka.cluster.ledger;

import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** The only writer of a ledger. The caller makes one call at a time, from any thread. */
public interface LedgerWriter extends Closeable {
  long id();

  /**
   * Appends the next entry. Never blocks and never throws: event loops call it, and the caller
   * limits the bytes in flight.
   *
   * <p>The future succeeds once this entry <b>and all earlier ones</b> are fsynced on every copy.
   * It fails if the ledger was fenced or too few nodes respond; on a bucket it outwaits an outage.
   * All later appends then fail too, and a failed entry may still be part of the ledger. The future
   * may complete on any thread, and its callbacks, which do not block, may call this method.
   *
   * @param entry 1 to {@link Ledgers#MAX_ENTRY_BYTES} bytes, which the caller does not change again
   */
  CompletableFuture<Void> append(byte[] entry);

  /**
   * Sends the entries that {@linkplain StorageProfile#isBatched batched} storage has collected.
   * Call it before waiting for the last of them. Never blocks, and may be called during another
   * call.
   */
  default void flush() {}

  /**
   * Whether one of this ledger's nodes has no space for {@code bytes} more, and a new ledger would
   * be placed on nodes with more. Uses the last result of {@link Ledgers#space}. Never blocks, and
   * may be called during another call.
   */
  default boolean shouldRoll(long bytes) {
    return false;
  }

  /**
   * Closes the ledger after its last confirmed entry. The caller first waits for its appends,
   * unless it abandons the ledger. If the ledger was fenced, this may succeed or fail.
   */
  @Override
  void close() throws IOException;
}
