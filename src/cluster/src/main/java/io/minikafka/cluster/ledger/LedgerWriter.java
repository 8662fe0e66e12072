package io.minikafka.cluster.ledger;

import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** The only writer of a ledger. The caller makes one call at a time, from any thread. */
public interface LedgerWriter extends Closeable {
  long id();

  /**
   * Appends the next entry. This never blocks and never throws, because event loops call it. The
   * caller limits the bytes in flight.
   *
   * <p>The future succeeds once this entry <b>and all earlier ones</b> are fsynced on every copy.
   * It fails if the ledger was fenced or too few nodes respond, and all later appends then fail
   * too. An entry whose append failed may still be part of the ledger. On a bucket, an outage
   * delays the future instead of failing it.
   *
   * <p>The future may complete on any thread. Its callbacks must not block, but may call this
   * method.
   *
   * @param entry 1 to {@link Ledgers#MAX_ENTRY_BYTES} bytes, which the caller must not change
   *     afterwards
   */
  CompletableFuture<Void> append(byte[] entry);

  /**
   * Sends the entries that {@linkplain StorageProfile#isBatched batched} storage has collected.
   * Call this before waiting for the last of them to be confirmed. Never blocks, and may be called
   * during another call.
   */
  default void flush() {}

  /**
   * Whether one of this ledger's nodes lacks the space for {@code bytes} more, and a new ledger
   * would be placed on nodes with more free space. Uses the last result of {@link Ledgers#space}.
   * Never blocks, and may be called during another call.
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
