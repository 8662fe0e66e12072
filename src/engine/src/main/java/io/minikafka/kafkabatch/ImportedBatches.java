package io.minikafka.kafkabatch;

import static io.minikafka.kafkabatch.BatchValidator.require;

import io.minikafka.record.BatchMarker;
import io.minikafka.record.CheckedBatch;
import io.minikafka.record.EntriesHash;
import io.minikafka.record.Entry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks batches as another broker served them, and gives them their stored form. Missing offsets
 * take the forms that compaction leaves. The records keep their bytes and timestamps. The producer
 * and its transaction are removed, because their ids belong to the other broker.
 */
public final class ImportedBatches {
  /** The header flags of a batch in which offsets are missing. */
  private static final int SPARSE =
      BatchMarker.FLAG_COMPACTED | BatchMarker.FLAG_HOLES_BOUND | BatchMarker.FLAG_IMPORTED;

  private static final int GAP_ENTRY_BYTES = Entry.BODY + Integer.BYTES;
  private static final int GAP_BYTES = BatchMarker.BYTES + GAP_ENTRY_BYTES;

  private final List<ByteBuffer> batches = new ArrayList<>();
  private final ImportRange range;
  private int storedBytes = GAP_BYTES;

  /**
   * @param records whole batches in offset order, between position and limit; they are not changed
   */
  public ImportedBatches(ByteBuffer records, ImportRange range) throws InvalidBatchException {
    this.range = range;
    for (ByteBuffer rest = records.slice(); rest.hasRemaining(); ) {
      long length = KafkaBatch.declaredBytes(rest);
      require(length >= KafkaBatch.RECORDS && length <= rest.remaining(), "A batch is incomplete");
      require(batches.size() < ImportRange.MAX_BATCHES, "An import append has too many batches");
      batches.add(rest.slice(rest.position(), (int) length));
      rest.position(rest.position() + (int) length);
      storedBytes += GAP_BYTES + KafkaBatch.PREFIX_BYTES + (int) length;
    }
  }

  /** The space that {@link #store} needs. */
  public int storedBytes() {
    return storedBytes;
  }

  /**
   * Returns batches and gaps that cover the range exactly.
   *
   * @param out little-endian
   */
  public List<CheckedBatch> store(ByteBuffer out) throws InvalidBatchException {
    List<CheckedBatch> stored = new ArrayList<>();
    long next = range.from();
    for (ByteBuffer batch : batches) {
      BatchValidator.checkFraming(batch);
      long base = batch.getLong(KafkaBatch.BASE_OFFSET);
      int lastDelta = batch.getInt(KafkaBatch.LAST_OFFSET_DELTA);
      require(
          base >= next && lastDelta >= 0 && lastDelta < range.to() - base,
          "A batch overlaps another or is outside the imported range");
      if (base > next) {
        stored.add(gap(out, end(stored), (int) (base - next)));
      }
      stored.add(copy(batch, out, end(stored)));
      next = base + lastDelta + 1;
    }
    if (next < range.to()) {
      stored.add(gap(out, end(stored), (int) (range.to() - next)));
    }
    return stored;
  }

  private static int end(List<CheckedBatch> stored) {
    return stored.isEmpty() ? 0 : stored.getLast().limit();
  }

  private CheckedBatch copy(ByteBuffer source, ByteBuffer out, int markerAt)
      throws InvalidBatchException {
    int attributes = source.getShort(KafkaBatch.ATTRIBUTES);
    require((attributes & KafkaBatch.CONTROL) == 0, "Control batches cannot be imported");
    long maxTimestamp = checkRecords(source);
    ByteBuffer batch =
        out.slice(markerAt + KafkaBatch.PREFIX_BYTES, source.limit())
            .put(0, source, 0, source.limit())
            .putLong(KafkaBatch.BASE_OFFSET, 0)
            .putInt(KafkaBatch.LEADER_EPOCH, -1)
            .putShort(KafkaBatch.ATTRIBUTES, (short) (attributes & ~KafkaBatch.TRANSACTIONAL))
            .putLong(KafkaBatch.MAX_TIMESTAMP, maxTimestamp)
            .putLong(KafkaBatch.PRODUCER_ID, -1)
            .putShort(KafkaBatch.PRODUCER_EPOCH, (short) -1)
            .putInt(KafkaBatch.BASE_SEQUENCE, range.origin());
    batch.putInt(KafkaBatch.CRC, KafkaBatch.checksum(batch));
    boolean sparse = batch.getInt(KafkaBatch.COUNT) <= batch.getInt(KafkaBatch.LAST_OFFSET_DELTA);
    return BatchValidator.store(out, markerAt, batch, -1, sparse ? SPARSE : 0);
  }

  /** Returns the largest timestamp. */
  private static long checkRecords(ByteBuffer batch) throws InvalidBatchException {
    require(batch.getInt(KafkaBatch.COUNT) > 0, "The batch has no records");
    int lastDelta = batch.getInt(KafkaBatch.LAST_OFFSET_DELTA);
    long maxTimestamp = Long.MIN_VALUE;
    long previous = -1;
    try (KafkaRecords records = new KafkaRecords(batch, 0)) {
      for (int index = 0; records.next(); index++) {
        require(
            records.offset() > previous && records.offset() <= lastDelta,
            "The offsets of a batch do not increase, or exceed its last offset");
        previous = records.offset();
        maxTimestamp = Math.max(maxTimestamp, records.timestamp());
        BatchValidator.checkBody(records, index, null);
      }
    }
    return maxTimestamp;
  }

  /** The gap gets a batch header, because recovery takes a bare gap as proof of an fsync. */
  private static CheckedBatch gap(ByteBuffer out, int markerAt, int span) {
    int at = markerAt + BatchMarker.BYTES;
    out.putInt(at + Entry.LENGTH, GAP_ENTRY_BYTES - Entry.HEADER_BYTES)
        .putLong(at + Entry.TIMESTAMP, 0)
        .putInt(at + Entry.KWORD, Entry.kwordOf(Entry.KIND_GAP, 0))
        .putInt(at + Entry.BODY, span);
    Entry.stampChecksum(out, at);
    int hash =
        EntriesHash.finish(
            EntriesHash.add(EntriesHash.start(span), out.getLong(at + Entry.LENGTH)));
    short noEpoch = -1;
    new BatchMarker(
            0, Long.MIN_VALUE, SPARSE, noEpoch, -1, -1, GAP_ENTRY_BYTES, span, hash, 0, 0, 0, 0, 0)
        .write(out, markerAt);
    return new CheckedBatch(out, markerAt, GAP_BYTES, span, Long.MIN_VALUE, -1, -1, noEpoch, -1);
  }
}
