package io.minikafka.cluster.ledger;

import java.io.IOException;
import java.util.List;
import java.util.function.LongSupplier;

/** Reads a ledger. Thread-safe: calls may be concurrent. */
public interface LedgerReader extends AutoCloseable {
  /**
   * How far a ledger can be read.
   *
   * @param entries the entries below this number are confirmed, so fencing keeps them
   * @param closed whether {@code entries} is final
   */
  record End(long entries, boolean closed) {}

  /**
   * The current end. It is exact and closed if the ledger was closed before this reader was opened.
   *
   * <p>Otherwise it may lag. If the writer appends entry B after entry A was confirmed, A becomes
   * visible at the latest when B is confirmed. A close becomes visible eventually.
   */
  End end() throws IOException;

  /**
   * Reads exactly {@code count} entries, with verified checksums. They must lie below an end that
   * this reader has returned.
   *
   * @throws CorruptEntryException if no node that responded has an intact copy of one of them
   */
  List<byte[]> read(long first, int count) throws IOException;

  /**
   * Announces the next {@link #read}, so that the reader can start it at once. A read of any other
   * range discards the result. Never blocks.
   */
  default void readAhead(long first, int count) {}

  /**
   * Announces that the rest of the ledger will be read in order. Only one reader at a time may
   * replay.
   *
   * @param maxBytes supplies the current limit on the heap that this reader may fill by reading
   *     ahead
   */
  default void beginReplay(LongSupplier maxBytes) {}

  /**
   * Reads every copy of {@code count} confirmed entries. A bad copy or a node that is down is
   * reported in the result, not as an exception. The default implementation is for storage with a
   * single copy.
   */
  default List<EntryCopies> inspect(long first, int count) throws IOException {
    end();
    return read(first, count).stream()
        .map(bytes -> new EntryCopies(bytes, 1, List.of(), List.of()))
        .toList();
  }

  /** Releases the reader without changing the ledger. Never blocks. */
  @Override
  void close();
}
