package io.minikafka.kafkabatch;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.xerial.snappy.Snappy;

/** Reads snappy in the xerial framing of Java clients, or as the one raw block of librdkafka. */
final class SnappyDecompressor extends Decompressor {
  /** 0x82, "SNAPPY", 0. Two version numbers follow. */
  private static final long XERIAL_MAGIC = 0x82534e4150505900L;

  private static final int XERIAL_HEADER_BYTES = 16;

  /** The densest element copies 64 bytes and takes 3. */
  private static final long MAX_RATIO = 22;

  private final boolean framed;

  SnappyDecompressor(ByteBuffer records) {
    super(Compression.SNAPPY, records);
    framed = atHeader();
  }

  private boolean atHeader() {
    return in.remaining() >= XERIAL_HEADER_BYTES && in.getLong(in.position()) == XERIAL_MAGIC;
  }

  @Override
  @Nullable ByteBuffer read() throws IOException {
    while (atHeader()) {
      if (take(XERIAL_HEADER_BYTES).getInt(Long.BYTES) < 1) {
        throw new IOException("invalid snappy stream version");
      }
    }
    if (!in.hasRemaining()) {
      return null;
    }
    ByteBuffer block = take(framed ? in.getInt() : in.remaining());
    long bytes = Integer.toUnsignedLong(Snappy.uncompressedLength(block));
    if (bytes > MAX_RATIO * block.limit()) {
      throw new IOException("invalid snappy block length");
    }
    ByteBuffer out = output(bytes);
    return out.limit(Snappy.uncompress(block, out));
  }
}
