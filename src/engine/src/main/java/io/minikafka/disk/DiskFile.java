package io.minikafka.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * An open file. All reads and writes are positional, so any number of readers and one writer need
 * no lock between them. Only one thread at a time may write or truncate.
 *
 * <p>Buffers may be heap or direct; direct ones save a copy. Never interrupt a thread during a
 * call: that closes the file for all threads.
 */
public interface DiskFile extends Closeable {
  /**
   * Writes all remaining bytes at {@code position}; the file grows as needed.
   *
   * @throws IOException also after a partial write; the content from {@code position} onward is
   *     then undefined
   */
  void write(ByteBuffer source, long position) throws IOException;

  /**
   * Reads until the buffer is full or the file ends.
   *
   * @return the number of bytes read; 0 at or beyond the end of the file
   */
  int read(ByteBuffer target, long position) throws IOException;

  /** Copies the bytes from {@code from} up to {@code to} into {@code out} at {@code position}. */
  default void copyTo(DiskFile out, int from, int to, long position) throws IOException {
    ByteBuffer block = ByteBuffer.allocate(Math.clamp((long) to - from, 0, 256 << 10));
    for (int at = from; at < to; at += block.limit()) {
      block.clear().limit(Math.min(block.capacity(), to - at));
      if (read(block, at) < block.limit()) {
        throw new IOException("%s ends before position %d".formatted(this, to));
      }
      out.write(block.flip(), position + at - from);
    }
  }

  /** False if reads go over the network, and so must not run on an event loop. Never blocks. */
  default boolean isLocal() {
    return true;
  }

  /** Whether the path now names another file. False if that cannot be told. May block. */
  default boolean isReplacedAt(Path path) throws IOException {
    return false;
  }

  /** A range to send. The file must stay open until {@code lease} runs. */
  default FileSlice slice(long position, int length, Runnable lease) throws IOException {
    return new FileSlice(this, position, length, lease);
  }

  long size() throws IOException;

  /** Truncates the file to {@code size} bytes, which must not exceed its current size. */
  void truncate(long size) throws IOException;

  /** Fsyncs the content and the length. Never retry a failure; see {@link Disk}. */
  void force() throws IOException;

  /** Closes the file without an fsync. Idempotent. */
  @Override
  void close() throws IOException;
}
