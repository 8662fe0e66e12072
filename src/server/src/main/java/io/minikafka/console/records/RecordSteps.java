package io.minikafka.console.records;

import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.RecordServiceSearchResponse;
import io.minikafka.admin.v1.SearchOrder;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import io.minikafka.console.view.Urls;

/**
 * Leads to the neighbor of a record in its partition. Offsets have gaps after compaction and at
 * transaction markers, so it searches.
 */
final class RecordSteps {
  private RecordSteps() {}

  /** From the record at {@code offset}, or to the first record from the offset {@code from} on. */
  static Response next(Request request) {
    if (!request.query("from").isEmpty()) {
      return first(request, Request.number("The offset", request.query("from")));
    }
    RecordAddress origin = RecordAddress.of(request);
    var search = origin.search();
    search.getRangesBuilder(0).setFromOffset(origin.offset() + 1).clearToOffset();
    return step(request, origin, search, origin.url("/detail", request), "This is the last record");
  }

  private static Response first(Request request, long from) {
    RecordAddress origin = RecordAddress.of(request, from);
    var search = origin.search();
    search.getRangesBuilder(0).clearToOffset();
    Url list = Urls.topic(origin.topic(), "/records").with("partition", origin.partition());
    return step(request, origin, search, list, "There is no record at or after offset " + from);
  }

  static Response previous(Request request) {
    RecordAddress origin = RecordAddress.of(request);
    var search = origin.search().setOrder(SearchOrder.SEARCH_ORDER_NEWEST_FIRST);
    search.getRangesBuilder(0).clearFromOffset().setToOffset(origin.offset());
    return step(
        request, origin, search, origin.url("/detail", request), "This is the first record");
  }

  /** The notice names offsets that were passed over because they are corrupt or deleted. */
  private static Response step(
      Request request,
      RecordAddress origin,
      RecordServiceSearchRequest.Builder search,
      Url fallback,
      String noneFound) {
    RecordServiceSearchResponse found =
        RecordAddress.find(request, search.setMaxRecords(1).setSkipDecoding(true));
    String skipped = found.getSkippedCount() == 0 ? "" : found.getSkipped(0).getMessage();
    if (found.getRecordsCount() == 0) {
      String none = "%s in partition %d.".formatted(noneFound, origin.partition());
      return new Response.Redirect(fallback, skipped.isEmpty() ? none : "", Tone.NEUTRAL)
          .warning(skipped);
    }
    var target = RecordAddress.of(request, found.getRecords(0).getOffset());
    return new Response.Redirect(target.url("/detail", request), "").warning(skipped);
  }
}
