package io.minikafka.broker.api;

import io.minikafka.broker.api.BufferPool.Loan;
import io.minikafka.codec.Blob;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.ToIntFunction;

/** Lends the buffers into which records are copied. */
public interface BufferSource {
  /** Lends a little-endian buffer with undefined content. */
  Loan take(int bytes);

  /**
   * Copies a blob (bytes to send) into pooled memory. Releases the blob, even on failure.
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
}
