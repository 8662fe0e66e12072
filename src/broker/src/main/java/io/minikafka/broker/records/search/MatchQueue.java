package io.minikafka.broker.records.search;

import io.minikafka.broker.records.scan.LogScanner;
import io.minikafka.broker.records.scan.RecordFields;
import io.minikafka.broker.records.scan.Skipped;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the positions of the next few matches in one partition, forward or backward. Logs can be
 * read only forward, so a backward search scans a window before its position and keeps the last
 * matches in it. One thread at a time.
 */
final class MatchQueue implements LogScanner.Visitor {
  /** Windows grow to about this size, so that the disk reads ahead. */
  private static final int WINDOW_BYTES = 8 << 20;

  private static final int FIRST_WINDOW_OFFSETS = 64;

  final ScanRange range;
  final boolean backward;
  private final int capacity;
  private final LogScanner scanner;
  private final ShownRecord shown;
  private final RecordFilter filter;

  /** In offset order. */
  private final Deque<Hit> hits;

  /** The rank of the record nearest to the unscanned offsets. */
  private long unscannedRank = Long.MIN_VALUE;

  /** A backward search has tested the offsets from here on, and may have to test some again. */
  private long testedFrom = Long.MAX_VALUE;

  private long windowOffsets = FIRST_WINDOW_OFFSETS;
  private @Nullable Window window;

  /** The records that have left the range. */
  private long passedRecords;

  /** The index of the last window's first record that has left the range. */
  private long passedFromIndex;

  /** The records that the last window has visited; in a forward search, all so far. */
  private long visited;

  /**
   * A match at {@code from}, or skipped offsets. Lower ranks are returned first.
   *
   * @param index the number of records that were visited before it
   */
  record Hit(long from, long to, long rank, long index, @Nullable Skipped skipped) {}

  /** The offsets from {@code from} to the range's end, scanned up to {@code next}. */
  private static final class Window {
    long from;
    long next;
    long bytes;

    /** The start of the Kafka batch that the window begins in, or else of the window. */
    long entryFrom;

    long firstRank = Long.MIN_VALUE;
    boolean overflowed;

    Window(long from) {
      this.from = from;
      this.next = from;
      this.entryFrom = from;
    }
  }

  MatchQueue(
      ScanRange range,
      boolean backward,
      int capacity,
      LogScanner scanner,
      ShownRecord shown,
      RecordFilter filter) {
    this.range = range;
    this.backward = backward;
    this.capacity = capacity;
    this.scanner = scanner;
    this.shown = shown;
    this.filter = filter;
    this.hits = new ArrayDeque<>(1);
  }

  /** Null if {@link #scan} must come first. */
  @Nullable Hit peek() {
    return window != null ? null : backward ? hits.peekLast() : hits.peekFirst();
  }

  /** The offsets of the next matches, ascending. They end before the first that is not wanted. */
  List<Long> nextOffsets(long maxCount, LongPredicate wanted) {
    List<Long> offsets = new ArrayList<>();
    for (Hit hit : backward ? hits.reversed() : hits) {
      if (offsets.size() >= maxCount || hit.skipped != null || !wanted.test(hit.from)) {
        break;
      }
      offsets.add(hit.from);
    }
    return backward ? offsets.reversed() : offsets;
  }

  void remove() {
    var _ = backward ? hits.removeLast() : hits.removeFirst();
  }

  /** The rank of the next match, or an estimate of its lower bound. */
  long rank() {
    Hit next = peek();
    return next == null ? unscannedRank : next.rank;
  }

  boolean isDone() {
    return hits.isEmpty() && range.size() == 0;
  }

  Stream<Search.Range> remaining() {
    Hit next = peek();
    return ScanOrder.range(
        range,
        next == null || backward ? range.from : next.from,
        next == null || !backward ? range.to : next.to);
  }

  /** The records outside {@link #remaining}. */
  long searchedRecords() {
    Hit next = peek();
    if (!backward) {
      return next == null ? visited : next.index;
    }
    return next == null
        ? passedRecords
        : passedRecords - (next.index - passedFromIndex) - (next.skipped == null ? 1 : 0);
  }

  void scan() {
    range.seekStartTime(scanner);
    if (range.size() == 0) {
      return;
    }
    if (backward) {
      scanWindow(window == null ? openWindow() : window);
      return;
    }
    try {
      scanner.scan(range.target, range.from, range.to, range.nextReadBytes(), this);
    } finally {
      range.from = scanner.position();
    }
    if (hits.size() >= capacity) {
      range.stoppedEarly();
    }
  }

  private Window openWindow() {
    // Deleted offsets get one window of their own, so that they are reported once.
    long logStart = range.target.partition().snapshot().start();
    long from = range.to <= logStart ? 0 : Math.max(logStart, range.to - windowOffsets);
    visited = 0;
    window = new Window(Math.max(range.from, from));
    return window;
  }

  private void scanWindow(Window open) {
    long bytesBefore = scanner.bytes();
    try {
      scanner.scan(range.target, open.next, range.to, range.nextReadBytes(), this);
    } finally {
      open.next = scanner.position();
    }
    open.entryFrom = Math.min(open.entryFrom, scanner.firstEntryOffset());
    open.bytes += scanner.bytes() - bytesBefore;
    if (open.next < range.to) {
      return;
    }
    window = null;
    passedFromIndex = open.overflowed ? hits.getFirst().index : 0;
    passedRecords += visited - passedFromIndex;
    testedFrom = Math.min(testedFrom, open.from);
    range.to = open.overflowed ? hits.getFirst().from : open.from;
    unscannedRank = open.overflowed ? hits.getFirst().rank : open.firstRank;
    if (open.overflowed || open.bytes > 2 * WINDOW_BYTES) {
      windowOffsets = Math.max(1, windowOffsets / 2);
      range.stoppedEarly();
    } else if (open.bytes < WINDOW_BYTES / 2 && hits.size() <= capacity / 2) {
      // The rest of a batch is read anyway.
      long grown = Math.max(2 * windowOffsets, Math.min(open.from - open.entryFrom, capacity));
      windowOffsets = Math.min(Integer.MAX_VALUE, grown);
    }
  }

  @Override
  public boolean visit(RecordFields record) {
    long rank = backward ? ~record.timestamp : record.timestamp;
    boolean matches =
        filter.matches(shown.moveTo(range.target.number(), record), record.offset < testedFrom);
    if (window == null) {
      unscannedRank = rank;
    } else if (window.firstRank == Long.MIN_VALUE) {
      window.firstRank = rank;
    }
    if (matches) {
      add(new Hit(record.offset, record.offset + 1, rank, visited, null));
    }
    visited++;
    return backward || hits.size() < capacity;
  }

  @Override
  public void skipped(Skipped skipped) {
    add(new Hit(skipped.from(), skipped.to(), Long.MIN_VALUE, visited, skipped));
  }

  /** Windows that kept doubling inside a long gap would then scan as many records before it. */
  @Override
  public void gap(long from, long to, boolean unused) {
    if (window != null) {
      window.from = Math.clamp(from, range.from, window.from);
    }
  }

  private void add(Hit hit) {
    hits.add(hit);
    if (window != null && hits.size() > capacity) {
      hits.removeFirst();
      window.overflowed = true;
    }
  }
}
