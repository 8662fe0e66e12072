package io.minikafka.broker.records;

import io.minikafka.broker.data.Locator.Target;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.stream.Stream;

/**
 * Merges the matches of all partitions by timestamp. It queues only their positions and reads each
 * again when its turn comes, so its memory does not depend on the size of records.
 */
final class MergingScan implements ScanOrder {
  /** Queued matches of all partitions together, and of one. Each partition gets at least one. */
  private static final int MAX_HITS = 512;

  private static final int MAX_PARTITION_HITS = 64;

  private final Queue<MatchQueue> partitions =
      new PriorityQueue<>(
          Comparator.comparingLong(MatchQueue::rank)
              .thenComparingInt(partition -> partition.range.target.number()));
  private final LogScanner loader = new LogScanner(Search.Visibility.ALL);
  private final ShownRecord shown;
  private final SearchResults results;

  MergingScan(
      Search search,
      List<ScanRange> ranges,
      LogScanner scanner,
      ShownRecord shown,
      RecordFilter filter,
      SearchResults results) {
    this.shown = shown;
    this.results = results;
    boolean backward = search.order() == Search.Order.NEWEST_FIRST;
    int capacity = Math.clamp(MAX_HITS / ranges.size(), 1, MAX_PARTITION_HITS);
    ranges.stream()
        .filter(range -> range.size() > 0)
        .forEach(
            range ->
                partitions.add(new MatchQueue(range, backward, capacity, scanner, shown, filter)));
  }

  @Override
  public boolean step() {
    MatchQueue partition = partitions.poll();
    if (partition == null) {
      return false;
    }
    try {
      MatchQueue.Hit hit = partition.peek();
      if (hit == null) {
        partition.scan();
      } else {
        load(partition.range.target, hit);
        partition.remove();
      }
    } finally {
      if (!partition.isDone()) {
        partitions.add(partition);
      }
    }
    return true;
  }

  private void load(Target target, MatchQueue.Hit hit) {
    if (hit.skipped() != null) {
      results.add(hit.skipped());
      return;
    }
    var visitor =
        new LogScanner.Visitor() {
          @Override
          public boolean visit(RecordFields record) {
            results.add(shown.moveTo(target.number(), record));
            return false;
          }

          @Override
          public void skipped(Skipped range) {
            results.add(range);
          }
        };
    loader.scan(target, hit.from(), hit.to(), LogScanner.ONE_ENTRY_BYTES, visitor);
  }

  @Override
  public Stream<Search.Range> remaining() {
    return partitions.stream().flatMap(MatchQueue::remaining);
  }
}
