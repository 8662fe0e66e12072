package io.minikafka.record;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Computes the CRC-32C (Castagnoli) of a buffer range. Reuse an instance to avoid an allocation per
 * entry. Not thread-safe.
 */
public final class Crc32c {
  private final CRC32C crc = new CRC32C();

  /** Like {@link #over}, with a temporary instance. */
  public static int of(ByteBuffer in, int index, int length) {
    return new Crc32c().over(in, index, length);
  }

  /**
   * Returns the checksum of {@code length} bytes from {@code index}. Moves the buffer's position
   * and limit, and then restores them.
   */
  public int over(ByteBuffer in, int index, int length) {
    int position = in.position();
    int limit = in.limit();
    in.limit(index + length).position(index);
    crc.reset();
    crc.update(in);
    in.limit(limit).position(position);
    return (int) crc.getValue();
  }
}
