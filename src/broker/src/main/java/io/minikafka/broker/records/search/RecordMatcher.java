package io.minikafka.broker.records.search;

import io.minikafka.broker.match.ColumnText;
import io.minikafka.broker.match.RecordSource;
import io.minikafka.broker.match.TimeLimit;
import io.minikafka.broker.records.scan.RecordScan;
import java.util.List;
import java.util.function.Function;

/**
 * Applies the conditions, formats and columns of a search to the records of a {@link RecordScan}.
 * Use it in a {@link SteppedFeed}, which waits for the schemas that it lacks. One thread at a time.
 */
public final class RecordMatcher {
  private final ShownRecord shown;
  private final TimeLimit limit;
  private final RecordFilter filter;
  private final List<Function<RecordSource, ColumnText>> columns;
  private final int payloadBytes;

  public RecordMatcher(Search search, ShownRecord shown, TimeLimit limit) {
    this.shown = shown;
    this.limit = limit;
    this.filter = new RecordFilter(search.conditions(), search.display(), limit);
    this.columns = search.columns().stream().map(column -> column.asColumn(limit)).toList();
    this.payloadBytes = search.limits().payloadBytes();
  }

  public boolean matches(RecordScan.Current record) {
    try {
      return filter.matches(shown.moveTo(0, record.fields()), true);
    } finally {
      shown.dropDecoded();
    }
  }

  public RecordPreview preview(RecordScan.Current record) {
    limit.reset();
    try {
      return RecordPreview.copy(shown.moveTo(0, record.fields()), columns, payloadBytes);
    } finally {
      shown.dropDecoded();
    }
  }

  /** The records for which the conditions had no result so far. */
  public List<Unevaluated> unevaluated() {
    return filter.unevaluated();
  }
}
