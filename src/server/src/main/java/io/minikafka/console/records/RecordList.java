package io.minikafka.console.records;

import io.minikafka.Counted;
import io.minikafka.Names;
import io.minikafka.admin.v1.RecordServiceGrpc;
import io.minikafka.admin.v1.RecordServiceSearchResponse;
import io.minikafka.admin.v1.SearchEnd;
import io.minikafka.admin.v1.SearchOrder;
import io.minikafka.admin.v1.SearchProgress;
import io.minikafka.admin.v1.SearchRange;
import io.minikafka.cli.recordjson.RangeList;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.EmptyState;
import io.minikafka.console.ui.Hidden;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Page;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import io.minikafka.console.view.ScheduleViews;
import io.minikafka.console.view.TopicViews;
import io.minikafka.console.view.Urls;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The page that browses and searches a topic. It loads at once, and its rows follow as a stream.
 */
final class RecordList {
  private static final int PAGE_ROWS = 50;

  private RecordList() {}

  record Results(
      Url stream, boolean live, int maxLiveRows, List<String> columns, List<Link> actions)
      implements Block {
    @Override
    public String template() {
      return "record-list";
    }
  }

  /**
   * @param ranges what the next page searches
   */
  record More(String ranges, List<Hidden> totals) implements Block {
    @Override
    public String template() {
      return "record-more";
    }
  }

  static Page show(Request request) {
    RecordQuery query = RecordQuery.of(request);
    String topic = TopicViews.describe(request, request.name()).getTopic().getName();
    List<Link> actions = new ArrayList<>();
    if (!query.isLive()) {
      actions.add(
          Link.button(
              query.isFiltered() ? "Download matches" : "Download all", query.at("/download")));
    }
    if (!query.isLive() && RecordDetail.mayResend(request)) {
      actions.add(
          Link.action(
              query.isFiltered() ? "Resend matches" : "Resend all", query.at("/resend-matches")));
    }
    if (!Names.isInternal(topic)) {
      actions.add(Link.action("Produce", Urls.topic(topic, "/records/produce")));
    }
    Page page = TopicViews.page(request);
    if (ScheduleViews.find(request, topic).isPresent()) {
      page.add(
          new Alert(
              Tone.NEUTRAL,
              "These records include replaced, cancelled and delivered jobs.",
              Link.to("Waiting jobs", Urls.topic(topic, "/jobs"))));
    }
    return page.add(SearchForm.of(query))
        .add(
            new Results(query.at(""), query.isLive(), LiveTail.MAX_ROWS, query.columns(), actions));
  }

  static Response stream(Request request) {
    RecordQuery query = RecordQuery.of(request);
    var search =
        query
            .request()
            .addAllColumns(query.columns())
            .setIncludeAborted(true)
            .setMaxPayloadBytes(RecordRow.PAYLOAD_BYTES);
    if (query.isLive()) {
      // It waits for the outcome of transactions, or nearly all their records would be "pending".
      return LiveTail.poll(request, query, search);
    }
    var records = RecordServiceGrpc.newBlockingStub(request.admin());
    search
        .setIncludePending(true)
        .setMaxRecords(PAGE_ROWS)
        .setOrder(
            query.isNewestFirst()
                ? SearchOrder.SEARCH_ORDER_NEWEST_FIRST
                : SearchOrder.SEARCH_ORDER_OLDEST_FIRST);
    boolean continues = !request.field("ranges").isEmpty();
    if (continues) {
      search.clearRanges().addAllRanges(ranges(request.field("ranges")));
    }
    SearchTotals earlier = continues ? SearchTotals.posted(request) : SearchTotals.NONE;
    return new Response.Updates(
        page -> search(query, continues, earlier, records.search(search.build()), page));
  }

  private static List<SearchRange> ranges(String text) {
    try {
      return RangeList.parse(text);
    } catch (IllegalArgumentException e) {
      throw Request.invalid(String.valueOf(e.getMessage()));
    }
  }

  private static void search(
      RecordQuery query,
      boolean continues,
      SearchTotals earlier,
      Iterator<RecordServiceSearchResponse> responses,
      Response.Sink page)
      throws IOException {
    var alerts = new ListAlerts();
    String swap = continues ? "beforeend" : "innerHTML";
    while (responses.hasNext()) {
      RecordServiceSearchResponse response = responses.next();
      alerts.add(response);
      SearchTotals totals = earlier.plus(response.getProgress());
      page.send(
          new ListUpdate(
              swap,
              RecordRow.all(query, response.getRecordsList()),
              status(query, totals, response),
              alerts.takeSkipped(),
              alerts.notes(),
              end(query, totals, response)));
      swap = "beforeend";
    }
  }

  private static ListUpdate.Status status(
      RecordQuery query, SearchTotals found, RecordServiceSearchResponse response) {
    SearchProgress progress = response.getProgress();
    long matched = found.matched();
    String totals =
        query.hasConditions()
            ? "%s match%s in %s"
                .formatted(
                    Cell.count(matched).label(),
                    matched == 1 ? "" : "es",
                    Counted.grouped(found.scanned(), "record"))
            : Counted.grouped(matched, "record");
    if (response.getEnd() == SearchEnd.SEARCH_END_UNSPECIFIED) {
      double left =
          (double) progress.getRemainingOffsets() / Math.max(1, progress.getTotalOffsets());
      long percent = (long) (100 * (1 - left));
      return new ListUpdate.Status(
          "Searching: " + totals, "Stopped at " + percent + "%: " + totals, percent);
    }
    String done = totals + (query.isNewestFirst() ? ", newest first" : ", oldest first");
    return new ListUpdate.Status(done, done, -1);
  }

  private static @Nullable Block end(
      RecordQuery query, SearchTotals totals, RecordServiceSearchResponse response) {
    if (response.getRemainingCount() > 0) {
      return new More(RangeList.format(response.getRemainingList()), totals.fields());
    }
    if (response.getEnd() == SearchEnd.SEARCH_END_UNSPECIFIED || totals.matched() > 0) {
      return null;
    }
    return query.isFiltered()
        ? new EmptyState(
            "No matching records",
            "Shorten the text or widen the range. To find a field of JSON whatever its spacing, use"
                + " the field filter: value.state == \"PAID\".")
        : new EmptyState("No records", "Produce one, or start a live tail to wait for them.");
  }
}
