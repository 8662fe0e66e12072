package io.minikafka.kafkabatch;

import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import io.minikafka.record.Entry;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.zip.GZIPOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import org.xerial.snappy.SnappyOutputStream;

/**
 * Rewrites a stored Kafka batch without some of its records. The codec, offsets, timestamps, span
 * and producer fields stay the same.
 */
public final class BatchFilter implements KafkaRecords.ByteSink {
  /** Four varints. */
  private static final int MAX_RECORD_HEAD_BYTES = 40;

  private final ByteBuffer pending = ByteBuffer.allocate(8 << 10);
  private final OutputStream compressor;

  private BatchFilter(OutputStream compressor) {
    this.compressor = compressor;
  }

  /**
   * Writes the new log entry to {@code out}, which must be empty.
   *
   * @param kept the indexes of the records to keep; at least one
   */
  public static void retain(ByteBuffer in, int entryAt, BitSet kept, OutputBuffer out)
      throws IOException {
    long baseOffset = Entry.offset(in, entryAt);
    long maxTimestamp = Long.MIN_VALUE;
    out.write(in, entryAt, KafkaBatch.ENTRY_HEADER_BYTES + KafkaBatch.RECORDS);
    try (KafkaRecords records = KafkaRecords.ofEntry(in, entryAt);
        OutputStream compressor = compressor(records.compression(), out.stream())) {
      BatchFilter filter = new BatchFilter(compressor);
      for (int index = 0; index < kept.length() && records.next(); index++) {
        if (kept.get(index)) {
          maxTimestamp = Math.max(maxTimestamp, records.timestamp());
          filter.copy(records, records.offset() - baseOffset);
          checkSize(out, baseOffset);
        }
      }
      filter.flush();
    }
    checkSize(out, baseOffset);
    ByteBuffer batch =
        out.buffer()
            .slice(KafkaBatch.ENTRY_HEADER_BYTES, out.size() - KafkaBatch.ENTRY_HEADER_BYTES);
    batch.putInt(KafkaBatch.LENGTH, batch.limit() - KafkaBatch.LEADER_EPOCH);
    batch.putLong(KafkaBatch.MAX_TIMESTAMP, maxTimestamp);
    batch.putInt(KafkaBatch.COUNT, kept.cardinality());
    batch.putInt(KafkaBatch.CRC, KafkaBatch.checksum(batch));
    KafkaBatch.wrap(out.buffer(), 0, baseOffset, batch);
  }

  /** The producer may have used a higher compression level than the default used here. */
  private static void checkSize(OutputBuffer out, long baseOffset) throws IOException {
    if (out.size() - KafkaBatch.ENTRY_HEADER_BYTES > KafkaBatch.MAX_BYTES) {
      throw new IOException(
          "the batch at offset %d exceeds 16 MiB after recompression".formatted(baseOffset));
    }
  }

  private static OutputStream compressor(Compression compression, OutputStream out)
      throws IOException {
    return switch (compression) {
      case NONE -> out;
      case GZIP -> new GZIPOutputStream(out);
      case SNAPPY -> new SnappyOutputStream(out);
      case LZ4 -> new LZ4FrameOutputStream(out, LZ4FrameOutputStream.BLOCKSIZE.SIZE_64KB);
      case ZSTD -> new ZstdOutputStreamNoFinalizer(out);
    };
  }

  private void copy(KafkaRecords records, long offsetDelta) throws IOException {
    if (pending.remaining() < MAX_RECORD_HEAD_BYTES) {
      flush();
    }
    putVarint(
        1L
            + varintBytes(records.timestampDelta())
            + varintBytes(offsetDelta)
            + records.remaining());
    pending.put((byte) 0); // Attributes.
    putVarint(records.timestampDelta());
    putVarint(offsetDelta);
    records.copy(records.remaining(), this);
  }

  @Override
  public void write(ByteBuffer from, int at, int length) throws IOException {
    for (int done = 0; done < length; ) {
      if (!pending.hasRemaining()) {
        flush();
      }
      int part = Math.min(length - done, pending.remaining());
      pending.put(pending.position(), from, at + done, part).position(pending.position() + part);
      done += part;
    }
  }

  private void flush() throws IOException {
    compressor.write(pending.array(), 0, pending.position());
    pending.clear();
  }

  private void putVarint(long value) {
    long rest = zigzag(value);
    for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
      pending.put((byte) (rest | 0x80));
    }
    pending.put((byte) rest);
  }

  private static int varintBytes(long value) {
    return Math.ceilDiv(Long.SIZE - Long.numberOfLeadingZeros(zigzag(value) | 1), 7);
  }

  private static long zigzag(long value) {
    return (value << 1) ^ (value >> 63);
  }
}
