package io.minikafka.kafkabatch;

import io.minikafka.record.BatchMarker;
import io.minikafka.record.Crc32c;
import io.minikafka.record.EntriesHash;
import io.minikafka.record.Entry;
import io.minikafka.record.RecordCursor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Predicate;

/**
 * Replaces the Kafka batches among log entries with native records, for native readers.
 *
 * <p>A read can start or end inside a Kafka batch. The part that is returned gets a batch header of
 * its own, so the reader always sees complete batches. Corrupt bytes never get new checksums: they
 * are passed on, and the reader reports them as it does in a native log.
 */
public final class BatchExpansion {
  /** The key length and headers length of an attributed record. */
  private static final int ATTRIBUTES_BYTES = 2 * Integer.BYTES;

  private static final int GAP_BYTES = Entry.BODY + Integer.BYTES;

  /** Covers the entry header and the rearranging of ordinary record headers. */
  private static final int SPARE_BYTES = 4 << 10;

  private final Crc32c checksum = new Crc32c();
  private final OutputBuffer out;
  private final int maxBytes;
  private final boolean atLeastOne;

  // The end of the last accepted record or gap. A batch header is accepted with its first entry.
  private int acceptedBytes;
  private long nextOffset;

  private BatchExpansion(OutputBuffer out, long fromOffset, int maxBytes, boolean atLeastOne) {
    this.out = out;
    this.nextOffset = fromOffset;
    this.maxBytes = maxBytes;
    this.atLeastOne = atLeastOne;
  }

  /**
   * Converts the result of a log read into {@code out}, which must be empty.
   *
   * @param in whole entries from index 0 to the limit
   * @param atLeastOne whether the first record may exceed {@code maxBytes}
   * @param aborted these batches become gaps, as control batches do
   * @return the offset after the output
   */
  public static long expand(
      ByteBuffer in,
      long fromOffset,
      int maxBytes,
      boolean atLeastOne,
      Predicate<BatchMarker> aborted,
      OutputBuffer out)
      throws IOException {
    BatchExpansion expansion = new BatchExpansion(out, fromOffset, maxBytes, atLeastOne);
    boolean intact = expansion.convert(in, aborted);
    out.truncate(expansion.acceptedBytes);
    if (!intact && out.size() == 0) {
      out.write(in, 0, in.limit());
    }
    return expansion.nextOffset;
  }

  /** Returns false if it stopped at corruption. */
  private boolean convert(ByteBuffer in, Predicate<BatchMarker> aborted) throws IOException {
    RecordCursor cursor = new RecordCursor(in, 0, in.limit());
    while (cursor.next()) {
      int at = cursor.position();
      if (KafkaBatch.isEntry(in, at)) {
        if (!isIntact(in, at)) {
          return false;
        }
        BatchMarker header = BatchMarker.read(in, at - BatchMarker.BYTES);
        if (TransactionFlags.isControl(header.flags()) || aborted.test(header)) {
          out.truncate(acceptedBytes);
          writeGap(Math.max(nextOffset, cursor.offset()), cursor.nextOffset());
          accept(cursor.nextOffset());
        } else {
          expandBatch(in, at, cursor.nextOffset());
        }
        if (nextOffset < cursor.nextOffset()) {
          return true;
        }
      } else {
        out.write(in, at, cursor.end() - at);
        if (!BatchMarker.isMarker(in, at) && !accept(cursor.nextOffset())) {
          return true;
        }
      }
    }
    return cursor.problem() == Entry.Problem.NONE;
  }

  private boolean isIntact(ByteBuffer in, int at) {
    int markerAt = at - BatchMarker.BYTES;
    return out.size() == acceptedBytes + BatchMarker.BYTES
        && BatchMarker.check(in, markerAt, at) == BatchMarker.Check.GOOD
        && in.getLong(markerAt + BatchMarker.BASE_OFFSET) == Entry.offset(in, at)
        && in.getInt(markerAt + BatchMarker.ENTRIES_HASH)
            == EntriesHash.of(in, markerAt, at + Entry.bytes(in, at))
        && Entry.checksumHolds(in, at, checksum);
  }

  /** Accepts what was written since the last call, if it fits. */
  private boolean accept(long endOffset) {
    if (!fits(0)) {
      return false;
    }
    acceptedBytes = out.size();
    nextOffset = endOffset;
    return true;
  }

  private boolean fits(long moreBytes) {
    return out.size() + moreBytes <= maxBytes || (atLeastOne && acceptedBytes == 0);
  }

  /** The stored batch header has already been copied to the output. */
  private void expandBatch(ByteBuffer in, int at, long endOffset) throws IOException {
    int markerAt = acceptedBytes;
    long baseOffset = Math.max(nextOffset, Entry.offset(in, at));
    long maxTimestamp = Long.MIN_VALUE;
    boolean fits = true;
    try (KafkaRecords records = KafkaRecords.ofEntry(in, at)) {
      while (fits && records.next()) {
        if (records.offset() >= baseOffset) {
          // Checked first too, so that a large record is not converted only to be dropped.
          fits = fits(records.remaining());
          if (fits) {
            writeRecord(records);
            fits = accept(records.offset() + 1);
          }
          maxTimestamp = fits ? Math.max(maxTimestamp, records.timestamp()) : maxTimestamp;
        }
      }
    }
    if (fits && nextOffset < endOffset) {
      // Compaction removed the last records. Without a gap the reader would not get past them.
      writeGap(Math.max(baseOffset, nextOffset), endOffset);
      accept(endOffset);
    }
    if (acceptedBytes > markerAt) {
      fitMarker(markerAt, baseOffset, maxTimestamp);
    }
  }

  private void fitMarker(int at, long baseOffset, long maxTimestamp) {
    ByteBuffer buffer = out.buffer();
    int sequence = buffer.getInt(at + BatchMarker.BASE_SEQUENCE);
    if (sequence >= 0) {
      long skipped = baseOffset - buffer.getLong(at + BatchMarker.BASE_OFFSET);
      buffer.putInt(at + BatchMarker.BASE_SEQUENCE, (int) (sequence + skipped) & Integer.MAX_VALUE);
    }
    buffer.putLong(at + Entry.OFFSET, baseOffset);
    buffer.putInt(at + Entry.KWORD, Entry.kword(buffer, at) & ~TransactionFlags.ALL);
    buffer.putLong(at + BatchMarker.BASE_OFFSET, baseOffset);
    buffer.putLong(at + BatchMarker.MAX_TIMESTAMP, maxTimestamp);
    buffer.putInt(at + BatchMarker.SPAN, (int) (nextOffset - baseOffset));
    buffer.putInt(at + BatchMarker.ENTRIES_BYTES, acceptedBytes - at - BatchMarker.BYTES);
    buffer.putInt(at + BatchMarker.ENTRIES_HASH, EntriesHash.of(buffer, at, acceptedBytes));
    Entry.stampChecksum(buffer, at, checksum);
  }

  private void writeGap(long from, long to) {
    int at = out.reserve(GAP_BYTES);
    out.buffer().putInt(at + Entry.BODY, (int) (to - from));
    finishEntry(at, from, 0, Entry.kwordOf(Entry.KIND_GAP, 0));
  }

  private void writeRecord(KafkaRecords records) throws IOException {
    out.ensureFree(records.remaining() + SPARE_BYTES);
    int at = out.reserve(Entry.BODY);
    int keyBytes = records.readField(out);
    int valueAt = out.size();
    boolean tombstone = records.readField(out) < 0;
    int headersBytes = writeHeaders(records);
    int flags =
        (tombstone ? Entry.FLAG_NULL_VALUE : 0) | (headersBytes > 0 ? Entry.FLAG_HEADERS : 0);
    if (flags != 0) {
      // Rearranges key, value, headers into lengths, key, headers, value.
      int end = out.reserve(ATTRIBUTES_BYTES + headersBytes);
      int body = at + Entry.BODY;
      ByteBuffer buffer = out.buffer();
      buffer.put(valueAt + ATTRIBUTES_BYTES + headersBytes, buffer, valueAt, end - valueAt);
      buffer.put(valueAt + ATTRIBUTES_BYTES, buffer, end + ATTRIBUTES_BYTES, headersBytes);
      buffer.put(body + ATTRIBUTES_BYTES, buffer, body, valueAt - body);
      buffer.putInt(body, keyBytes).putInt(body + Integer.BYTES, headersBytes);
      out.truncate(end + ATTRIBUTES_BYTES);
    }
    finishEntry(
        at,
        records.offset(),
        records.timestamp(),
        flags == 0 ? keyBytes : Entry.kwordOf(Entry.KIND_ATTRIBUTED, flags));
  }

  /** Returns the number of bytes written. */
  private int writeHeaders(KafkaRecords records) throws IOException {
    int count = records.headerCount();
    if (count == 0) {
      return 0;
    }
    int at = out.reserve(Integer.BYTES);
    out.buffer().putInt(at, count);
    for (int field = 0; field < 2 * count; field++) {
      int lengthAt = out.reserve(Integer.BYTES);
      int length = records.readField(out);
      out.buffer().putInt(lengthAt, length);
    }
    return out.size() - at;
  }

  private void finishEntry(int at, long offset, long timestamp, int kword) {
    ByteBuffer buffer = out.buffer();
    buffer.putLong(at + Entry.OFFSET, offset);
    buffer.putInt(at + Entry.LENGTH, out.size() - at - Entry.HEADER_BYTES);
    buffer.putLong(at + Entry.TIMESTAMP, timestamp);
    buffer.putInt(at + Entry.KWORD, kword);
    Entry.stampChecksum(buffer, at, checksum);
  }
}
