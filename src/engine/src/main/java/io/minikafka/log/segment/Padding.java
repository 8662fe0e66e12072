package io.minikafka.log.segment;

import io.minikafka.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The zeros that may follow the last batch of an active segment, up to the end of a block. */
public final class Padding {
  public static final int BLOCK_BYTES = 32 << 10;

  private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(BLOCK_BYTES);

  private Padding() {}

  /** Writes at most {@link #BLOCK_BYTES} zeros. */
  public static void write(DiskFile file, long position, int bytes) throws IOException {
    file.write(ZEROS.slice(0, bytes), position);
  }

  /** Whether the rest of a file of {@code size} bytes is padding. */
  public static boolean startsAt(DiskFile file, int position, int size) throws IOException {
    int bytes = size - position;
    if (size % BLOCK_BYTES != 0 || bytes <= 0 || bytes >= BLOCK_BYTES) {
      return false;
    }
    ByteBuffer rest = ByteBuffer.allocate(bytes);
    file.read(rest, position);
    return rest.flip().equals(ZEROS.slice(0, bytes));
  }
}
