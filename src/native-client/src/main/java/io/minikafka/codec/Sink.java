package io.minikafka.codec;

import java.nio.ByteBuffer;

/**
 * Receives the bytes of a message in order. The client's sink is one buffer; the server's is a
 * chain of buffers and file regions. Not thread-safe.
 */
public interface Sink {
  void u8(int value);

  void u16(int value);

  void u32(int value);

  void u64(long value);

  /** Copies the buffer's remaining bytes; its position does not change. */
  void raw(ByteBuffer bytes);

  /** Appends {@code blob} without a length prefix. A sink that sends the blob also releases it. */
  void blob(Blob blob);
}
