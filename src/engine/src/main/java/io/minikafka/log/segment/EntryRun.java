package io.minikafka.log.segment;

import io.minikafka.record.BatchMarker;
import java.io.IOException;
import java.util.Optional;

/**
 * Whole entries behind a damaged marker: as long as they are there and continue the offsets it is
 * known how far the batch goes, although its marker says nothing any more.
 *
 * @param endPosition behind the last of them
 * @param nextOffset likewise
 */
record EntryRun(int endPosition, long nextOffset) {
  /**
   * @param markerPosition where the damaged marker stands
   * @param expected the offset of the first entry behind it, or less in a compacted batch
   * @param limitOffset no entry reaches beyond it
   * @return empty if not even one whole entry is there
   */
  static Optional<EntryRun> behind(
      Window window, int markerPosition, long expected, long limitOffset) throws IOException {
    int room = window.size() - markerPosition;
    if (room <= BatchMarker.BYTES) {
      return Optional.empty();
    }
    int begin = markerPosition + BatchMarker.BYTES;
    long next = expected;
    EntryCursor cursor = new EntryCursor(window, begin, window.size());
    // A batch holds neither a header nor the gap that a repair left in place of one.
    while (cursor.next()
        && !cursor.isMarker()
        && !cursor.isLostGap()
        && cursor.offset() >= next
        && cursor.offset() <= limitOffset - cursor.span()
        && cursor.checksumHolds()) {
      next = cursor.nextOffset();
    }
    int at = cursor.position();
    return at == begin ? Optional.empty() : Optional.of(new EntryRun(at, next));
  }
}
