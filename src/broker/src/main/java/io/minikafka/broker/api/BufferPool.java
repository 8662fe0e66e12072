package io.minikafka.broker.api;

import io.minikafka.codec.Blob;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.ToIntFunction;

/**
 * Lends memory for answers that do not go straight from a file to the socket. Any thread.
 *
 * <p>What is lent is counted until it is released, which for an answer is when the client has taken
 * it. So that slow readers never take all there is, one answer asks {@link #room} first and takes
 * no more, except that one entry always comes whole.
 */
public interface BufferPool {
  /** Bytes one answer may take now; never so little that an ordinary record does not fit. */
  int room();

  /** Whether a copy of this size may stay in memory until the client reads it. */
  boolean hasSpaceFor(int bytes);

  /** Copies records to a temporary file, in place of memory. May block. Empty if that fails. */
  Optional<Blob> spill(ByteBuffer records);

  /** Whether unsent responses hold so much that what cannot be spilled has to wait. */
  boolean isExhausted();

  /** Little-endian memory of that size, with undefined content. */
  Loan take(int bytes);

  /**
   * Copies a blob into pooled memory and releases it, also on failure.
   *
   * @param rewrite may edit the copy in place; returns its new length
   */
  default Loan copy(Blob blob, ToIntFunction<ByteBuffer> rewrite) throws IOException {
    Loan loan = null;
    try {
      loan = take(blob.length());
      blob.copyTo(loan.buffer());
      loan.cutTo(rewrite.applyAsInt(loan.buffer()));
      return loan;
    } catch (IOException | RuntimeException | Error e) {
      if (loan != null) {
        loan.release();
      }
      throw e;
    } finally {
      blob.release();
    }
  }

  /** Memory that was lent, and the blob it becomes. Released once, like any blob. */
  interface Loan extends Blob {
    /** A fresh little-endian view of all of it. */
    ByteBuffer buffer();

    /** From now on the blob is the first {@code length} bytes. */
    void cutTo(int length);
  }
}
