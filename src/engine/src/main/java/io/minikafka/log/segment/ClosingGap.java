package io.minikafka.log.segment;

import io.minikafka.disk.DiskFile;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.EntriesHash;
import io.minikafka.record.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;

/**
 * What the last batch of a log lacks if compaction took its last records: a gap inside the batch
 * that leads who reads there to the end. {@code GroupCleaning} puts one where a segment ends; a log
 * that is cut may end where another batch followed until then.
 *
 * @param markerPosition of that batch
 * @param marker the batch's own, with the gap in it
 * @param gapPosition where the segment ends without it
 */
public record ClosingGap(int markerPosition, ByteBuffer marker, int gapPosition, ByteBuffer gap) {
  /**
   * @param window turned to a segment's file; shows only what is to stay of it
   * @param position of the last good batch, or of a gap behind it; −1 if there is neither
   * @return empty if the last entry reaches the end
   */
  public static Optional<ClosingGap> of(Window window, int position) throws IOException {
    int end = window.size();
    EntryCursor cursor = new EntryCursor(window, position, end);
    if (position < 0
        || !cursor.peek()
        || cursor.checkMarker() != BatchMarker.Check.GOOD
        || !cursor.isOfCompacted()) {
      return Optional.empty();
    }
    BatchMarker batch = cursor.marker();
    ByteBuffer marker = littleEndian(BatchMarker.BYTES);
    batch.write(marker, 0);
    long hash = EntriesHash.start(batch.span());
    long next = batch.baseOffset();
    while (cursor.nextVerified()) {
      hash = EntriesHash.add(hash, batch.flags(), cursor.offset() - next, cursor.lengthAndCrc());
      next = cursor.nextOffset();
    }
    int missing = (int) (batch.baseOffset() + batch.span() - next);
    if (missing == 0) {
      return Optional.empty();
    }
    ByteBuffer gap = littleEndian(GapEntry.BYTES);
    GapEntry.write(gap, 0, next, missing);
    hash = EntriesHash.add(hash, gap.getLong(Entry.LENGTH));
    marker.putInt(BatchMarker.ENTRIES_BYTES, batch.bytes() + GapEntry.BYTES);
    marker.putInt(BatchMarker.ENTRIES_HASH, EntriesHash.finish(hash));
    Entry.stampChecksum(marker, 0);
    return Optional.of(new ClosingGap(position, marker, end, gap));
  }

  private static ByteBuffer littleEndian(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  /**
   * Into a copy of the segment that has no name yet: a crash in between would leave a batch that is
   * not good.
   *
   * @return bytes of the segment now
   */
  public int write(DiskFile copy) throws IOException {
    copy.write(gap.clear(), gapPosition);
    copy.write(marker.clear(), markerPosition);
    return gapPosition + GapEntry.BYTES;
  }
}
