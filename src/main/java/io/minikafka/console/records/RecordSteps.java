package io.minikafka.console.records;

import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.RecordServiceSearchResponse;
import io.minikafka.admin.v1.SearchOrder;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Response;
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
    boolean fromRecord = request.query("from").isEmpty();
    RecordAddress origin =
        fromRecord
            ? RecordAddress.of(request)
            : RecordAddress.of(request, Request.number("The offset", request.query("from")));
    var search = origin.search();
    search
        .getRangesBuilder(0)
        .setFromOffset(origin.offset() + (fromRecord ? 1 : 0))
        .clearToOffset();
    return fromRecord
        ? step(request, origin, search, detail(request, origin), "This is the last record")
        : step(
            request,
            origin,
            search,
            Urls.topic(origin.topic(), "/records").with("partition", origin.partition()),
            "There is no record from offset %d on".formatted(origin.offset()));
  }

  static Response previous(Request request) {
    RecordAddress origin = RecordAddress.of(request);
    var search = origin.search().setOrder(SearchOrder.SEARCH_ORDER_NEWEST_FIRST);
    search.getRangesBuilder(0).clearFromOffset().setToOffset(origin.offset());
    return step(request, origin, search, detail(request, origin), "This is the first record");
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
    String skipped =
        found.getSkippedCount() == 0 ? "" : ListAlerts.sentence(found.getSkipped(0).getMessage());
    if (found.getRecordsCount() == 0) {
      String none = "%s in partition %d.".formatted(noneFound, origin.partition());
      return new Response.Redirect(fallback, skipped.isEmpty() ? none : skipped);
    }
    var target = RecordAddress.of(request, found.getRecords(0).getOffset());
    return new Response.Redirect(detail(request, target), skipped);
  }

  private static Url detail(Request request, RecordAddress address) {
    return address.url("/detail", request);
  }
}
