package io.minikafka.broker.records;

import io.minikafka.broker.match.ColumnText;
import io.minikafka.broker.match.RecordSource;
import io.minikafka.broker.match.TimeLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Collects the next response of a search. One thread at a time. */
final class SearchResults {
  /** A response is sent once it has this size, so it exceeds it by one record at most. */
  static final int PAGE_BYTES = 48 << 10;

  private static final int SKIPPED_BYTES = 300;

  private final Search.Limits limits;
  private final TimeLimit timeLimit;
  private final List<Function<RecordSource, ColumnText>> columns;
  private final List<RecordPreview> records = new ArrayList<>();
  private final List<Skipped> skipped = new ArrayList<>();
  private int bytes;
  private long matched;

  SearchResults(Search search, TimeLimit timeLimit) {
    this.limits = search.limits();
    this.timeLimit = timeLimit;
    this.columns = search.columns().stream().map(column -> column.asColumn(timeLimit)).toList();
  }

  void add(ShownRecord record) {
    add(copy(record));
  }

  RecordPreview copy(ShownRecord record) {
    timeLimit.reset();
    return RecordPreview.copy(record, columns, limits.payloadBytes());
  }

  void add(RecordPreview copy) {
    records.add(copy);
    bytes += copy.heapBytes();
    matched++;
  }

  void add(Skipped range) {
    skipped.add(range);
    bytes += SKIPPED_BYTES;
  }

  long matched() {
    return matched;
  }

  /** The results that the search may still return. */
  long wanted() {
    return limits.records() - matched;
  }

  boolean isEmpty() {
    return bytes == 0;
  }

  boolean isFull() {
    return bytes >= PAGE_BYTES || matched >= limits.records();
  }

  SearchPage take(
      SearchPage.Progress progress, Optional<SearchPage.End> end, List<Search.Range> remaining) {
    var page = new SearchPage(List.copyOf(records), List.copyOf(skipped), progress, end, remaining);
    records.clear();
    skipped.clear();
    bytes = 0;
    return page;
  }
}
