package io.minikafka.kafkabatch;

import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** A growing little-endian buffer of {@link ScratchMemory}, freed by {@link #close}. One thread. */
@SuppressWarnings("MustBeClosedChecker") // The arena is closed by close().
public final class OutputBuffer implements AutoCloseable, KafkaRecords.ByteSink {
  private final ScratchMemory scratch = ScratchMemory.open();
  private Arena arena = Arena.ofConfined();
  private ByteBuffer buffer;
  private int size;

  public OutputBuffer(int initialBytes) {
    scratch.require(initialBytes);
    buffer = arena.allocate(initialBytes).asByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Holds the content from index 0. Valid until this grows or is closed. */
  public ByteBuffer buffer() {
    return buffer;
  }

  public int size() {
    return size;
  }

  @Override
  public void write(ByteBuffer from, int at, int length) {
    int to = reserve(length);
    buffer.put(to, from, at, length);
  }

  /** Adds bytes of undefined content and returns their index. */
  int reserve(int bytes) {
    ensureFree(bytes);
    size += bytes;
    return size - bytes;
  }

  /** Grows at most once, so that this many bytes can follow in pieces without further copies. */
  void ensureFree(int bytes) {
    if (bytes > buffer.capacity() - size) {
      long capacity = (long) size + bytes + size / 2;
      scratch.require(capacity);
      try (Arena _ = arena) {
        arena = Arena.ofConfined();
        buffer =
            arena
                .allocate(capacity)
                .asByteBuffer()
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(0, buffer, 0, size);
      }
    }
  }

  public void truncate(int newSize) {
    size = newSize;
  }

  /** A stream that appends here. Closing it has no effect. */
  OutputStream stream() {
    return new OutputStream() {
      @Override
      public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
      }

      @Override
      public void write(byte[] from, int at, int length) {
        int to = reserve(length);
        buffer.put(to, from, at, length);
      }
    };
  }

  @Override
  public void close() {
    arena.close();
    scratch.close();
  }
}
