package io.minikafka.client;

import io.minikafka.record.BatchMarker;
import io.minikafka.record.RecordCursor;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A summary of one partition's fetched entries, such as records and batch headers. It comes from a
 * quick scan, so that the consumer can send the next fetch before it decodes the records.
 *
 * @param endOffset the offset after the last entry, where the next fetch begins
 * @param lastEpoch the last batch's log epoch, a counter that rises at each broker startup and
 *     truncation
 * @param batchEnd the offset after the last batch. If only part of that batch has arrived, the
 *     broker may compact the rest before the next fetch. That fetch must therefore accept missing
 *     offsets below {@code batchEnd}
 * @param problem why the first entry does not match the requested offset; empty if it matches
 */
record ResponseOutline(long endOffset, int lastEpoch, long batchEnd, Optional<String> problem) {

  /**
   * @param offset the requested offset
   * @param lastEpoch the previous batch's log epoch
   * @param batchEnd the previous batch's end; {@code Long.MAX_VALUE} if unknown
   */
  static ResponseOutline of(ByteBuffer entries, long offset, int lastEpoch, long batchEnd) {
    RecordCursor cursor = new RecordCursor(entries, entries.position(), entries.limit());
    int epoch = lastEpoch;
    boolean maySkip = offset < batchEnd;
    long end = batchEnd;
    long endOffset = -1;
    Optional<String> problem = Optional.empty();
    while (cursor.next()) {
      int at = cursor.position();
      if (BatchMarker.isMarker(entries, at)) {
        maySkip |= BatchMarker.isCompacted(entries, at);
        epoch = entries.getInt(at + BatchMarker.LOG_EPOCH);
        end = entries.getLong(at + BatchMarker.BASE_OFFSET) + entries.getInt(at + BatchMarker.SPAN);
      } else {
        if (endOffset < 0) {
          problem = startProblem(offset, cursor.offset(), cursor.nextOffset(), maySkip);
        }
        endOffset = cursor.nextOffset();
      }
    }
    if (endOffset < 0) {
      problem = Optional.of("%d bytes without a complete record".formatted(entries.remaining()));
    }
    return new ResponseOutline(Math.max(endOffset, offset), epoch, end, problem);
  }

  private static Optional<String> startProblem(long offset, long from, long to, boolean maySkip) {
    if (to <= offset) {
      return Optional.of(
          "overlap: offset %d was requested, the response starts at %d".formatted(offset, from));
    }
    if (from > offset && !maySkip) {
      return Optional.of(
          "missing records: offset %d was requested, the response starts at %d"
              .formatted(offset, from));
    }
    return Optional.empty();
  }
}
