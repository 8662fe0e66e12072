package io.minikafka.broker.records.search;

import io.minikafka.broker.records.scan.LogScanner;
import io.minikafka.broker.records.scan.RecordFields;
import io.minikafka.broker.records.scan.Skipped;
import java.util.List;
import java.util.stream.Stream;

/**
 * Scans one partition after the other, which suits the disk's read-ahead, and copies results as it
 * finds them. While it follows, partitions take turns instead, so that a busy one hides no other.
 */
final class SequentialScan implements ScanOrder {
  private final Search search;
  private final LogScanner scanner;
  private final ShownRecord shown;
  private final RecordFilter filter;
  private final SearchResults results;
  private final List<ScanRange> ranges;
  private int current;

  /**
   * @param ranges the caller may add to it between steps
   */
  SequentialScan(
      Search search,
      List<ScanRange> ranges,
      LogScanner scanner,
      ShownRecord shown,
      RecordFilter filter,
      SearchResults results) {
    this.search = search;
    this.ranges = ranges;
    this.scanner = scanner;
    this.shown = shown;
    this.filter = filter;
    this.results = results;
  }

  @Override
  public boolean step() {
    for (int i = 0; i < ranges.size(); i++) {
      ScanRange range = ranges.get(current);
      if (search.follow()) {
        current = (current + 1) % ranges.size();
        follow(range);
      }
      if (range.size() > 0) {
        scan(range);
        return true;
      }
      if (!search.follow()) {
        current = (current + 1) % ranges.size();
      }
    }
    return false;
  }

  private void follow(ScanRange range) {
    long end = Math.min(range.limit, search.visibility().end(range.target.partition()));
    if (end < range.to && range.from <= range.to) {
      // A repair has truncated the log, and its offsets may be used again.
      range.from = Math.min(range.from, end);
    }
    range.to = end;
  }

  private void scan(ScanRange range) {
    range.seekStartTime(scanner);
    if (range.size() == 0) {
      return;
    }
    var visitor =
        new LogScanner.Visitor() {
          @Override
          public boolean visit(RecordFields fields) {
            ShownRecord record = shown.moveTo(range.target.number(), fields);
            if (!filter.matches(record, true)) {
              return true;
            }
            results.add(record);
            // A read cannot start inside a Kafka batch, so stopping there would repeat it.
            if (fields.isKafka() ? results.hasSpace() : !results.isFull()) {
              return true;
            }
            range.stoppedEarly();
            return false;
          }

          @Override
          public void skipped(Skipped skipped) {
            results.add(skipped);
          }
        };
    try {
      scanner.scan(range.target, range.from, range.to, range.nextReadBytes(), visitor);
    } finally {
      range.from = scanner.position();
    }
  }

  @Override
  public long searchedRecords() {
    return scanner.records();
  }

  @Override
  public Stream<Search.Range> remaining() {
    return ranges.stream().flatMap(range -> ScanOrder.range(range, range.from, range.to));
  }
}
