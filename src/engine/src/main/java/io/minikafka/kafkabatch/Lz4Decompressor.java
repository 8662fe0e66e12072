package io.minikafka.kafkabatch;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4SafeDecompressor;
import net.jpountz.xxhash.XXHashFactory;
import org.jspecify.annotations.Nullable;

/**
 * Reads one LZ4 frame of independent blocks. The library's stream class would allocate twice the
 * declared block size, up to 8 MiB of heap, however small the batch is.
 */
final class Lz4Decompressor extends Decompressor {
  private static final int MAGIC = 0x184d2204;
  private static final int VERSION_1_INDEPENDENT_BLOCKS = 0x60;
  private static final int BLOCK_CHECKSUM = 0x10;
  private static final int CONTENT_SIZE = 0x08;
  private static final int CONTENT_CHECKSUM = 0x04;
  private static final long MAX_RATIO = 255;
  private static final LZ4SafeDecompressor BLOCKS = factory().safeDecompressor();

  private int flags;
  private int maxBlockBytes;
  private boolean ended;

  Lz4Decompressor(ByteBuffer records) {
    super(Compression.LZ4, records);
    in.order(ByteOrder.LITTLE_ENDIAN);
  }

  @Override
  @Nullable ByteBuffer read() throws IOException {
    if (ended) {
      return null;
    }
    if (in.position() == 0) {
      readHeader();
    }
    int word = in.getInt();
    int bytes = word & Integer.MAX_VALUE;
    if (bytes == 0) {
      // As in Kafka, the content checksum is not verified: the batch has its own.
      require(in.remaining() == ((flags & CONTENT_CHECKSUM) == 0 ? 0 : 4), "frame end");
      ended = true;
      return null;
    }
    require(bytes <= maxBlockBytes, "block size");
    ByteBuffer block = take(bytes);
    require((flags & BLOCK_CHECKSUM) == 0 || in.getInt() == hash(block), "block checksum");
    if (word < 0) {
      return block; // Stored without compression.
    }
    ByteBuffer out = output(Math.min(maxBlockBytes, MAX_RATIO * bytes));
    return out.limit(BLOCKS.decompress(block, 0, bytes, out, 0, out.limit()));
  }

  private void readHeader() throws IOException {
    require(in.getInt() == MAGIC, "magic number");
    flags = in.get();
    require(
        (flags & ~(BLOCK_CHECKSUM | CONTENT_SIZE | CONTENT_CHECKSUM))
            == VERSION_1_INDEPENDENT_BLOCKS,
        "flags (blocks must be independent)");
    int descriptor = in.get();
    require((descriptor & ~0x30) == 0x40, "maximum block size");
    maxBlockBytes = 1 << (8 + 2 * (descriptor >> 4));
    take((flags & CONTENT_SIZE) == 0 ? 0 : Long.BYTES);
    int checksum = hash(in.slice(Integer.BYTES, in.position() - Integer.BYTES));
    require(in.get() == (byte) (checksum >> 8), "header checksum");
  }

  /** LZ4Factory.fastestInstance never tries native code under the Quarkus class loader. */
  private static LZ4Factory factory() {
    try {
      return LZ4Factory.nativeInstance();
    } catch (LinkageError | AssertionError unavailable) {
      warnOnce(Compression.LZ4, "slower Java code is used", unavailable);
      return LZ4Factory.safeInstance();
    }
  }

  private static int hash(ByteBuffer bytes) {
    return XXHashFactory.safeInstance().hash32().hash(bytes, 0, bytes.limit(), 0);
  }

  private static void require(boolean valid, String what) throws IOException {
    if (!valid) {
      throw new IOException("invalid LZ4 " + what);
    }
  }
}
