package io.minikafka.codec;

import java.nio.ByteBuffer;

/**
 * The little-endian binary encoding of a type. Immutable and thread-safe.
 *
 * @param <T> the encoded type
 */
public interface Codec<T> {
  /** Appends {@code value} to {@code out}. */
  void write(T value, Sink out);

  /**
   * Reads one value and advances the position past it. The buffer must be little-endian.
   *
   * @throws MalformedException if the encoding is invalid; the position is then undefined
   */
  T read(ByteBuffer in);

  /**
   * The layout in the notation of docs/internals/native-protocol.md, for example {@code str topic,
   * u32 partition}.
   */
  String layout();

  /** Returns the minimum encoded size, which is 0 only if every value takes no bytes. */
  int leastBytes();

  /**
   * Reads a value that must fill the buffer.
   *
   * @throws MalformedException if the encoding is invalid or bytes are left over
   */
  default T readAll(ByteBuffer in) {
    T value = read(in);
    if (in.hasRemaining()) {
      throw new MalformedException(in.remaining() + " unexpected trailing bytes");
    }
    return value;
  }
}
