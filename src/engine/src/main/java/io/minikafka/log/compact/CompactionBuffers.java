package io.minikafka.log.compact;

import io.minikafka.log.segment.Window;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * What compactions read and write through, one after the other. What they write through is made by
 * the first of them and kept, for the reason told at {@link Window}. One thread at a time.
 */
final class CompactionBuffers {
  private static final int OUT_BYTES = 1 << 20;

  private @Nullable Window in;
  private @Nullable ByteBuffer out;

  Window in() {
    Window present = in;
    if (present == null) {
      present = new Window();
      in = present;
    }
    return present;
  }

  /** Of 1 MiB, little-endian, empty. */
  ByteBuffer out() {
    ByteBuffer present = out;
    if (present == null) {
      present = ByteBuffer.allocateDirect(OUT_BYTES).order(ByteOrder.LITTLE_ENDIAN);
      out = present;
    }
    return present.clear();
  }

  /** No compaction follows for now; others may read with what it had. */
  void rest() {
    Window present = in;
    if (present != null) {
      present.close();
      in = null;
    }
  }
}
