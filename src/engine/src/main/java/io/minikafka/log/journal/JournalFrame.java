package io.minikafka.log.journal;

import io.minikafka.disk.DiskFile;
import io.minikafka.record.Crc32c;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Builds the entries of one commit round in a reused buffer. One thread at a time.
 *
 * <pre>
 * frame: u64 salt, u32 crc32c of the rest, u32 frame length, u64 sequence, entries
 * entry: u64 topicIdHigh, u64 topicIdLow, u32 partition, u64 segmentBase, u32 position, u32 length,
 *        u64 endOffset, bytes
 * </pre>
 *
 * <p>A frame has at most {@link #MAX_BYTES}, and starts at a multiple of {@link #ALIGNMENT}.
 */
public final class JournalFrame {
  static final int CRC = 8;
  static final int LENGTH = 12;
  static final int SEQUENCE = 16;
  static final int HEADER_BYTES = 24;
  static final int ALIGNMENT = 8;
  static final int MAX_BYTES = 1 << 20;
  static final int PAGE_BYTES = 4096;
  private static final byte[] PADDING = new byte[PAGE_BYTES];

  private final ByteBuffer buffer;
  private final int maxBytes;

  JournalFrame(int maxBytes) {
    this.maxBytes = maxBytes;
    this.buffer = ByteBuffer.allocateDirect(maxBytes + PAGE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    clear();
  }

  public void clear() {
    buffer.clear().position(HEADER_BYTES);
  }

  public boolean isEmpty() {
    return bytes() == HEADER_BYTES;
  }

  public boolean hasSpaceFor(int entryBytes) {
    return bytes() + JournalEntry.HEADER_BYTES + entryBytes <= maxBytes;
  }

  /** Copies an entry's bytes from its segment. A failure leaves the frame unchanged. */
  public void add(JournalEntry entry, DiskFile segment) throws IOException {
    int end = bytes();
    try {
      entry.write(buffer);
      if (segment.read(buffer.limit(buffer.position() + entry.bytes()), entry.position())
          < entry.bytes()) {
        throw new IOException(segment + " is shorter than the log");
      }
      end = bytes();
    } finally {
      buffer.clear().position(end);
    }
  }

  int bytes() {
    return buffer.position();
  }

  ByteBuffer finish(long salt, long sequence, int paddedBytes) {
    int length = bytes();
    buffer.putLong(0, salt).putInt(LENGTH, length).putLong(SEQUENCE, sequence);
    buffer.putInt(CRC, Crc32c.of(buffer, LENGTH, length - LENGTH));
    return buffer.put(PADDING, 0, paddedBytes - length).flip();
  }

  static long roundUp(long value, int unit) {
    return Math.ceilDiv(value, unit) * unit;
  }
}
