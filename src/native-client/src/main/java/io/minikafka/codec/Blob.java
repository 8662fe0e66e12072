package io.minikafka.codec;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A sequence of bytes to send. A blob is in memory ({@link Bytes}), in several parts ({@link
 * Chain}), or in a file. The network layer can send a file range without copying its records
 * through the heap.
 */
public interface Blob {
  /** Returns the number of bytes. */
  int length();

  /**
   * Copies all bytes to {@code out} and advances its position, for callers that must inspect them.
   * Does not release the blob. May block if the bytes are in a file.
   *
   * @param out a buffer with at least {@link #length} bytes remaining
   * @throws IOException if the bytes cannot be read
   */
  void copyTo(ByteBuffer out) throws IOException;

  /**
   * Releases any pooled buffer or open file that the blob holds. The code that sends or discards
   * the blob must call this exactly once, on any thread. The bytes must not be used afterwards.
   */
  default void release() {}
}
