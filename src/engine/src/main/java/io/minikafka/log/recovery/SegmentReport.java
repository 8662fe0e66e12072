package io.minikafka.log.recovery;

import io.minikafka.log.file.DamageRange;
import io.minikafka.log.segment.OffsetIndex;
import io.minikafka.log.segment.SegmentIndexes;
import io.minikafka.log.segment.TailCheck;
import java.util.List;
import java.util.Optional;

/**
 * Recovery's findings about one segment. A gap is an entry that stands for removed offsets.
 *
 * @param bytes the file's size
 * @param bad the invalid ranges in position order. A range with an unknown end extends to the next
 *     segment. In the last segment, such a range covers no offset.
 * @param endOffset the offset after the last batch or gap whose end is known
 * @param endUnknown whether the file ends inside an invalid range, so that its true end offset is
 *     unknown
 * @param lastGoodPosition the position of the last valid batch or gap; −1 if there is none or the
 *     segment was not scanned
 * @param lastMarkerCrc the last valid batch's header checksum; 0 if there is none
 * @param lastAppendTime that batch's append time in ms; {@code Long.MIN_VALUE} if unknown
 * @param scanned whether every byte was read and checked
 * @param fingerprint a hash of the positions and header checksums of the valid batches scanned
 * @param indexes the indexes of the valid batches, if built and kept
 */
record SegmentReport(
    long baseOffset,
    int bytes,
    List<DamageRange> bad,
    long endOffset,
    boolean endUnknown,
    int lastGoodPosition,
    int lastMarkerCrc,
    long lastAppendTime,
    boolean scanned,
    long fingerprint,
    Optional<SegmentIndexes> indexes) {

  /** Returns a position up to which the file was fsynced, given the log's durable offset. */
  int durableBytes(long durable) {
    if (!endUnknown && endOffset <= durable) {
      return bytes;
    }
    if (durable <= baseOffset || indexes.isEmpty()) {
      return 0;
    }
    OffsetIndex offsets = indexes.get().offsets();
    return Math.min(bytes, offsets.positionOrZero(offsets.floorByOffset(durable)));
  }

  /**
   * Returns the segment's size without any trailing invalid bytes that belong to no offset.
   *
   * @param damage this segment's corrupt ranges
   */
  int readableBytes(List<DamageRange> damage) {
    if (bad.isEmpty() || bad.getLast().to() > bad.getLast().from()) {
      return bytes;
    }
    int from = bad.getLast().fromPosition();
    boolean isDamage = damage.stream().anyMatch(range -> range.fromPosition() == from);
    return isDamage ? bytes : from;
  }

  /** Describes a segment of which only the tail was checked. */
  static SegmentReport unread(long baseOffset, int bytes, TailCheck.Tail tail) {
    return new SegmentReport(
        baseOffset,
        bytes,
        List.of(),
        tail.endOffset(),
        false,
        -1,
        tail.lastMarkerCrc(),
        tail.lastAppendTime(),
        false,
        0,
        Optional.empty());
  }

  /** Describes a sealed segment that is assumed to be intact. */
  static SegmentReport assumedIntact(long baseOffset, int bytes, long nextOffset) {
    return unread(baseOffset, bytes, new TailCheck.Tail(nextOffset, 0, Long.MIN_VALUE, -1));
  }

  static SegmentReport empty(long baseOffset, int indexIntervalBytes) {
    return assumedIntact(baseOffset, 0, baseOffset)
        .withIndexes(new SegmentIndexes(baseOffset, indexIntervalBytes));
  }

  SegmentReport withIndexes(SegmentIndexes built) {
    return with(Optional.of(built));
  }

  SegmentReport withoutIndexes() {
    return with(Optional.empty());
  }

  /** Describes the segment as truncated after its last valid batch. */
  SegmentReport cutAt(int position, long end) {
    return new SegmentReport(
        baseOffset,
        position,
        List.of(),
        end,
        false,
        lastGoodPosition,
        lastMarkerCrc,
        lastAppendTime,
        scanned,
        fingerprint,
        indexes);
  }

  private SegmentReport with(Optional<SegmentIndexes> changed) {
    return new SegmentReport(
        baseOffset,
        bytes,
        bad,
        endOffset,
        endUnknown,
        lastGoodPosition,
        lastMarkerCrc,
        lastAppendTime,
        scanned,
        fingerprint,
        changed);
  }
}
