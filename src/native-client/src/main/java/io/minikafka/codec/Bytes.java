package io.minikafka.codec;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A range of an in-memory buffer.
 *
 * <p>A decoded instance is a view of the frame (the request or response) that contained it, and is
 * valid only as long as that frame. Use {@link #toArray} to keep the bytes longer.
 */
public final class Bytes implements Blob {
  public static final Bytes EMPTY = of(new byte[0]);

  private final ByteBuffer base;
  private final int index;
  private final int length;

  private Bytes(ByteBuffer base, int index, int length) {
    this.base = base;
    this.index = index;
    this.length = length;
  }

  /** Returns a view of the buffer's remaining bytes, independent of its later position. */
  public static Bytes of(ByteBuffer remaining) {
    return new Bytes(remaining.duplicate().clear(), remaining.position(), remaining.remaining());
  }

  /** Wraps the array without copying it. */
  public static Bytes of(byte[] bytes) {
    return new Bytes(ByteBuffer.wrap(bytes), 0, bytes.length);
  }

  @Override
  public int length() {
    return length;
  }

  @Override
  public void copyTo(ByteBuffer out) {
    out.put(base.slice(index, length));
  }

  /**
   * Returns a new little-endian view from 0 to {@link #length}. Writes to it change these bytes.
   */
  public ByteBuffer buffer() {
    return base.slice(index, length).order(ByteOrder.LITTLE_ENDIAN);
  }

  /**
   * Returns a new little-endian view of the whole underlying buffer. The broker uses it to write a
   * batch header in front of the records of a produce request.
   */
  public ByteBuffer base() {
    return base.duplicate().order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Returns the index of the first byte in {@link #base}. */
  public int index() {
    return index;
  }

  /** Returns a copy of the bytes. */
  public byte[] toArray() {
    byte[] copy = new byte[length];
    base.get(index, copy);
    return copy;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Bytes that && buffer().equals(that.buffer());
  }

  @Override
  public int hashCode() {
    return buffer().hashCode();
  }

  @Override
  public String toString() {
    return "Bytes[" + length + "]";
  }
}
