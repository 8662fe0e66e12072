package io.minikafka.codec;

import java.nio.ByteBuffer;

/** Tells how long something would be, without making it. One thread. */
public final class LengthSink implements Sink {
  private long bytes;

  private LengthSink() {}

  /** Bytes that the codec would write for a value, blobs included; these stay whose they are. */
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
