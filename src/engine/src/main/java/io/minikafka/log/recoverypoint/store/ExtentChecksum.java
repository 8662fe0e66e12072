package io.minikafka.log.recoverypoint.store;

import java.nio.ByteBuffer;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * CRC-32 in the high half and CRC-32C in the low half. It also decides whether a file has changed,
 * which CRC-32C alone cannot: that is the same for all files that end with their own.
 */
public final class ExtentChecksum {
  private final CRC32 high = new CRC32();
  private final CRC32C low = new CRC32C();

  /** Leaves the buffer's position unchanged. */
  public ExtentChecksum update(ByteBuffer bytes) {
    high.update(bytes.duplicate());
    low.update(bytes.duplicate());
    return this;
  }

  public long value() {
    return high.getValue() << Integer.SIZE | low.getValue();
  }
}
