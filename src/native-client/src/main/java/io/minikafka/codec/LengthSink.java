package io.minikafka.codec;

import java.nio.ByteBuffer;

/** Measures an encoding without storing its bytes. Not thread-safe. */
public final class LengthSink implements Sink {
  private long bytes;

  private LengthSink() {}

  /** Returns the encoded size of a value, including its blobs. The caller still owns the blobs. */
  public static <T> long of(Codec<T> codec, T value) {
    LengthSink sink = new LengthSink();
    codec.write(value, sink);
    return sink.bytes;
  }

  @Override
  public void u8(int value) {
    bytes++;
  }

  @Override
  public void u16(int value) {
    bytes += 2;
  }

  @Override
  public void u32(int value) {
    bytes += 4;
  }

  @Override
  public void u64(long value) {
    bytes += 8;
  }

  @Override
  public void raw(ByteBuffer source) {
    bytes += source.remaining();
  }

  @Override
  public void blob(Blob blob) {
    bytes += blob.length();
  }
}
