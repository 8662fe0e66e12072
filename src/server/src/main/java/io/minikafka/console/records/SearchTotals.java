package io.minikafka.console.records;

import io.minikafka.admin.v1.SearchProgress;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Hidden;
import java.util.List;

/** What all pages of a search have found so far. Load more posts the totals back. */
record SearchTotals(long matched, long scanned) {
  static final SearchTotals NONE = new SearchTotals(0, 0);

  static SearchTotals posted(Request request) {
    return new SearchTotals(count(request, "matched"), count(request, "scanned"));
  }

  private static long count(Request request, String field) {
    return Request.number("The total", request.form().getOrDefault(field, "0"));
  }

  List<Hidden> fields() {
    return List.of(
        new Hidden("matched", Long.toString(matched)),
        new Hidden("scanned", Long.toString(scanned)));
  }

  SearchTotals plus(SearchProgress page) {
    return new SearchTotals(matched + page.getMatchedRecords(), scanned + page.getScannedRecords());
  }
}
