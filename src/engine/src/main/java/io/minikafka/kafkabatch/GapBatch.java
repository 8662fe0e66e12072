package io.minikafka.kafkabatch;

import io.minikafka.record.BatchMarker;
import io.minikafka.record.CheckedBatch;
import io.minikafka.record.EntriesHash;
import io.minikafka.record.Entry;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A batch that takes offsets and has no records. The gap gets a batch header, because recovery
 * takes a bare gap as proof of an fsync.
 */
public final class GapBatch {
  /** The header flags of a batch that is appended with missing offsets. */
  static final int SPARSE =
      BatchMarker.FLAG_COMPACTED | BatchMarker.FLAG_HOLES_BOUND | BatchMarker.FLAG_IMPORTED;

  private static final int ENTRY_BYTES = Entry.BODY + Integer.BYTES;
  static final int BYTES = BatchMarker.BYTES + ENTRY_BYTES;

  private GapBatch() {}

  public static CheckedBatch of(int span) {
    return write(ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN), 0, span);
  }

  public static boolean isGap(BatchMarker header) {
    return header.flags() == SPARSE && header.bytes() == ENTRY_BYTES;
  }

  static CheckedBatch write(ByteBuffer out, int markerAt, int span) {
    int at = markerAt + BatchMarker.BYTES;
    out.putInt(at + Entry.LENGTH, ENTRY_BYTES - Entry.HEADER_BYTES)
        .putLong(at + Entry.TIMESTAMP, 0)
        .putInt(at + Entry.KWORD, Entry.kwordOf(Entry.KIND_GAP, 0))
        .putInt(at + Entry.BODY, span);
    Entry.stampChecksum(out, at);
    int hash =
        EntriesHash.finish(
            EntriesHash.add(EntriesHash.start(span), out.getLong(at + Entry.LENGTH)));
    short noEpoch = -1;
    new BatchMarker(
            0, Long.MIN_VALUE, SPARSE, noEpoch, -1, -1, ENTRY_BYTES, span, hash, 0, 0, 0, 0, 0)
        .write(out, markerAt);
    return new CheckedBatch(out, markerAt, BYTES, span, Long.MIN_VALUE, -1, -1, noEpoch, -1);
  }
}
