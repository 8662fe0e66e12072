package io.minikafka.broker.records.search;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.LogScanner;
import io.minikafka.broker.records.scan.RecordFields;
import io.minikafka.broker.records.scan.Skipped;
import io.minikafka.broker.records.scan.StepTimer;
import io.minikafka.broker.records.scan.Visibility;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Merges the matches of all partitions by timestamp. It queues their positions and reads them again
 * when their turn comes, so its memory does not depend on the size of records. Spare memory lets
 * each partition queue more positions and {@link ReadAhead read ahead}.
 */
final class MergingScan implements ScanOrder {
  /** Queued matches of all partitions together, and of one. Each partition gets at least one. */
  private static final int MAX_HITS = 512;

  private static final int MAX_PARTITION_HITS = 64;

  /** A queued position, and its offset during a read. */
  private static final int HIT_BYTES = 80;

  /** Empty if the partitions have too little memory to read ahead. */
  private final Map<MatchQueue, ReadAhead> readAheads = new HashMap<>();

  private final Queue<MatchQueue> partitions =
      new PriorityQueue<>(
          Comparator.comparingLong(MatchQueue::rank)
              .thenComparingInt(partition -> partition.range.target.number()));
  private final LogScanner loader = new LogScanner(Visibility.ALL);
  private final ShownRecord shown;
  private final SearchResults results;

  /** The records of the partitions that are done. */
  private long finishedRecords;

  MergingScan(
      Search search,
      List<ScanRange> ranges,
      LogScanner scanner,
      ShownRecord shown,
      RecordFilter filter,
      SearchResults results,
      long spareBytes,
      LongSupplier nanoTime) {
    this.shown = shown;
    this.results = results;
    boolean backward = search.order() == Search.Order.NEWEST_FIRST;
    List<ScanRange> filled = ranges.stream().filter(range -> range.size() > 0).toList();
    long share = spareBytes / Math.max(1, filled.size());
    int spareHits = (int) (share / 8 / HIT_BYTES);
    int capacity = Math.clamp(MAX_HITS / ranges.size(), 1, MAX_PARTITION_HITS) + spareHits;
    long copyBytes = share - (long) spareHits * HIT_BYTES;
    var timer = new StepTimer(nanoTime, true);
    for (ScanRange range : filled) {
      var matches = new MatchQueue(range, backward, capacity, scanner, shown, filter);
      partitions.add(matches);
      if (copyBytes >= 2 * RecordPreview.TYPICAL_BYTES) {
        int number = range.target.number();
        readAheads.put(
            matches,
            new ReadAhead(
                matches, copyBytes, timer, record -> results.copy(shown.moveTo(number, record))));
      }
    }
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
        load(partition, hit);
        partition.remove();
      }
    } finally {
      if (partition.isDone()) {
        finishedRecords += partition.searchedRecords();
      } else {
        partitions.add(partition);
      }
    }
    return true;
  }

  private void load(MatchQueue partition, MatchQueue.Hit hit) {
    if (hit.skipped() != null) {
      results.add(hit.skipped());
      return;
    }
    ReadAhead readAhead = readAheads.get(partition);
    RecordPreview copy =
        readAhead == null
            ? null
            : readAhead.take(hit.from(), results.wanted(), partitions.size() + 1);
    if (copy == null) {
      loadAlone(partition.range.target, hit);
    } else {
      results.add(copy);
    }
  }

  /** Also reports a match that has been deleted or cannot be read any more. */
  private void loadAlone(Target target, MatchQueue.Hit hit) {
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
  public long searchedRecords() {
    return finishedRecords + partitions.stream().mapToLong(MatchQueue::searchedRecords).sum();
  }

  @Override
  public Stream<Search.Range> remaining() {
    return partitions.stream().flatMap(MatchQueue::remaining);
  }
}
