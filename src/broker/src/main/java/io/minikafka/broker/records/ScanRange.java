package io.minikafka.broker.records;

import io.minikafka.broker.data.Locator.Target;
import java.io.IOException;
import java.util.OptionalLong;

/** The offsets of one partition that a search has yet to scan. One thread at a time. */
final class ScanRange {
  /** Below the size at which a read needs the permit that producers of large batches need too. */
  private static final int MAX_READ_BYTES = 512 << 10;

  private static final int MIN_READ_BYTES = 64 << 10;

  final Target target;
  long from;
  long to;

  /** The requested end, up to which {@code to} rises while the search follows. */
  final long limit;

  private OptionalLong startTime;
  private int readBytes = MIN_READ_BYTES;

  ScanRange(Target target, Search.Range range, Search search) {
    this.target = target;
    this.limit = range.to().orElse(Long.MAX_VALUE);
    this.to = Math.min(limit, search.visibility().end(target.partition()));
    long logStart = target.partition().snapshot().start();
    this.from = range.from().orElse(search.fromOffset().orElse(logStart));
    if (search.lastOffsets().isPresent()) {
      from = Math.max(from, to - search.lastOffsets().getAsLong());
    }
    this.startTime = search.conditions().fromMs();
  }

  long size() {
    return Math.max(0, to - from);
  }

  /** Skips what is older than the search's start time. Call it before the first scan. Blocks. */
  void seekStartTime(LogScanner scanner) {
    if (startTime.isPresent()) {
      try {
        long found = scanner.offsetForTime(target, startTime.getAsLong());
        from = Math.max(from, found < 0 ? to : found);
      } catch (IOException _) {
        // The scan filters by time anyway, and it reports what cannot be read.
      }
      startTime = OptionalLong.empty();
    }
  }

  /** Reads grow while they are used up, and shrink when most of one may have been wasted. */
  int nextReadBytes() {
    int bytes = readBytes;
    readBytes = Math.min(MAX_READ_BYTES, 2 * bytes);
    return bytes;
  }

  void stoppedEarly() {
    readBytes = MIN_READ_BYTES;
  }
}
