package io.minikafka.log.file;

import io.minikafka.record.Crc32c;
import java.nio.ByteBuffer;

/** The small files end with a u32 crc32c of all before it. Stateless. */
public final class TrailingCrc {
  public static final int BYTES = 4;

  private TrailingCrc() {}

  /** Appends the checksum of all that was put into {@code out}, and makes it ready to be read. */
  public static ByteBuffer seal(ByteBuffer out) {
    return out.putInt(Crc32c.of(out, 0, out.position())).flip();
  }

  /**
   * Whether the checksum is right; not if there is no room for one.
   *
   * @param file little-endian, from index 0 to its limit
   */
  public static boolean holds(ByteBuffer file) {
    int at = file.limit() - BYTES;
    return at >= 0 && Crc32c.of(file, 0, at) == file.getInt(at);
  }
}
