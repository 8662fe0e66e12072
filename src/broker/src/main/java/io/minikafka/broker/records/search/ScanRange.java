package io.minikafka.broker.records.search;

import io.minikafka.broker.data.Locator;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.LogScanner;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/** The offsets of one partition that a search has yet to scan. One thread at a time. */
public final class ScanRange {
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

  /** The ranges of a search, or why one of its partitions does not exist. */
  public static Result<List<ScanRange>> allOf(Topic topic, Search search) {
    List<Search.Range> wanted =
        search.ranges().isEmpty()
            ? IntStream.range(0, topic.partitions().size())
                .mapToObj(n -> new Search.Range(n, OptionalLong.empty(), OptionalLong.empty()))
                .toList()
            : search.ranges();
    List<ScanRange> ranges = new ArrayList<>();
    for (Search.Range range : wanted) {
      switch (Locator.in(topic, range.partition())) {
        case Result.Done<Target>(Target target) -> ranges.add(new ScanRange(target, range, search));
        case Result.Refused<Target>(Refusal refusal) -> {
          return Result.refused(refusal);
        }
      }
    }
    return Result.done(ranges);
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
