package io.minikafka.broker.records.search;

import io.minikafka.broker.match.ColumnText;
import io.minikafka.broker.match.RecordSource;
import io.minikafka.broker.match.TimeLimit;
import io.minikafka.broker.records.scan.Skipped;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Collects the next responses of a search. With spare memory it holds several, so that one read of
 * a large batch serves them all. One thread at a time.
 */
final class SearchResults {
  /** A response is sent once it has this size, so it exceeds it by one record at most. */
  static final int PAGE_BYTES = 48 << 10;

  private static final int SKIPPED_BYTES = 300;

  private final Search.Limits limits;
  private final TimeLimit timeLimit;
  private final List<Function<RecordSource, ColumnText>> columns;
  private final long maxHeldBytes;

  /** Never empty. All but the last are full. */
  private final Deque<Page> pages = new ArrayDeque<>(List.of(new Page()));

  /** The heap of the pages after the first. */
  private long heldBytes;

  private long matched;
  private long returned;

  private static final class Page {
    final List<RecordPreview> records = new ArrayList<>();
    final List<Skipped> skipped = new ArrayList<>();
    int bytes;
    int heldBytes;
  }

  SearchResults(Search search, TimeLimit timeLimit, long spareBytes) {
    this.limits = search.limits();
    this.timeLimit = timeLimit;
    this.columns = search.columns().stream().map(column -> column.asColumn(timeLimit)).toList();
    this.maxHeldBytes =
        spareBytes - RecordPreview.maxHeapBytes(limits.payloadBytes(), columns.size());
  }

  void add(ShownRecord record) {
    add(copy(record));
  }

  RecordPreview copy(ShownRecord record) {
    timeLimit.reset();
    return RecordPreview.copy(record, columns, limits.payloadBytes());
  }

  void add(RecordPreview copy) {
    pageFor(copy.heapBytes()).records.add(copy);
    matched++;
  }

  void add(Skipped range) {
    pageFor(SKIPPED_BYTES).skipped.add(range);
  }

  /** Counts the bytes of a new item, and returns its page. */
  private Page pageFor(int bytes) {
    if (pages.getLast().bytes >= PAGE_BYTES) {
      pages.add(new Page());
    }
    Page page = pages.getLast();
    page.bytes += bytes;
    if (hasLaterPage()) {
      page.heldBytes += bytes + RecordPreview.HELD_BYTES;
      heldBytes += bytes + RecordPreview.HELD_BYTES;
    }
    return page;
  }

  /** The results up to the end of the next response. */
  long matchedWithNextPage() {
    return returned + pages.getFirst().records.size();
  }

  /** The results that the search may still find. */
  long wanted() {
    return limits.records() - matched;
  }

  boolean isEmpty() {
    return pages.getFirst().bytes == 0;
  }

  /** Whether the next response is complete. */
  boolean isFull() {
    return pages.getFirst().bytes >= PAGE_BYTES || wanted() <= 0;
  }

  /** Whether the read in progress may add another result. */
  boolean hasSpace() {
    return !isFull() || (wanted() > 0 && heldBytes < maxHeldBytes);
  }

  boolean hasLaterPage() {
    return pages.size() > 1;
  }

  SearchPage take(
      SearchPage.Progress progress, Optional<SearchPage.End> end, List<Search.Range> remaining) {
    Page page = pages.removeFirst();
    if (pages.isEmpty()) {
      pages.add(new Page());
    }
    heldBytes -= pages.getFirst().heldBytes;
    returned += page.records.size();
    return new SearchPage(
        List.copyOf(page.records), List.copyOf(page.skipped), progress, end, remaining);
  }
}
