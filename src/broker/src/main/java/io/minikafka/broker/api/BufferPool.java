package io.minikafka.broker.api;

import io.minikafka.codec.Blob;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Lends memory for responses that are not sent directly from a file. Thread-safe.
 *
 * <p>A loan counts as used until it is released, which happens once the response is sent. A fetch
 * sizes its response by {@link #room}, so that slow readers cannot exhaust the pool. A response
 * always includes its first record or Kafka batch whole, even if the response then exceeds {@code
 * room()}.
 */
public interface BufferPool extends BufferSource {
  /** Returns how many bytes one response may take now. An ordinary record always fits. */
  int room();

  /** Whether this many bytes of records may stay in memory until the client reads them. */
  boolean hasSpaceFor(int bytes);

  /** Copies records to a temporary file to save memory, or returns empty on failure. May block. */
  Optional<Blob> spill(ByteBuffer records);

  /**
   * Whether unsent responses have used up the memory. If so, records that {@link #spill} cannot
   * move to a file must wait for a later read.
   */
  boolean isExhausted();

  /**
   * Reserves memory for records that no client has requested yet, or returns empty unless most
   * memory is free. Spare memory reduces none of the limits for requests and responses.
   *
   * @param onNeeded must release the loans and close the reservation, because others need the
   *     memory. It runs on any thread, possibly several times, and must not block.
   */
  Optional<Spare> reserveSpare(int bytes, Runnable onNeeded);

  /** A reservation of spare memory, which ends with {@link #commit} or {@link #close}. */
  interface Spare extends BufferSource {
    /** Counts the loans that are not yet released as those of a response. */
    void commit();

    /** Call it after releasing the loans. */
    void close();
  }

  /** Borrowed memory, which can be sent as a blob. Release it exactly once. */
  interface Loan extends Blob {
    /** Returns a new little-endian view of the whole buffer. */
    ByteBuffer buffer();

    /** Truncates the blob to its first {@code length} bytes. */
    void cutTo(int length);
  }
}
