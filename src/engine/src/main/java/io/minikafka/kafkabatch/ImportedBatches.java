package io.minikafka.kafkabatch;

import static io.minikafka.kafkabatch.BatchValidator.require;

import io.minikafka.record.CheckedBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks batches as another broker served them, and gives them their stored form. Missing offsets
 * take the forms that compaction leaves. The records keep their bytes and timestamps. The producer
 * and its transaction are removed, because their ids belong to the other broker.
 *
 * <p>Offsets between batches become a batch header with one gap.
 */
public final class ImportedBatches {
  private final List<ByteBuffer> batches = new ArrayList<>();
  private final ImportRange range;
  private int storedBytes = GapBatch.BYTES;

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
      storedBytes += GapBatch.BYTES + KafkaBatch.PREFIX_BYTES + (int) length;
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
        stored.add(GapBatch.write(out, end(stored), (int) (base - next)));
      }
      stored.add(copy(batch, out, end(stored)));
      next = base + lastDelta + 1;
    }
    if (next < range.to()) {
      stored.add(GapBatch.write(out, end(stored), (int) (range.to() - next)));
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
    return BatchValidator.store(out, markerAt, batch, -1, sparse ? GapBatch.SPARSE : 0);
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
}
