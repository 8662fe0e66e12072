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
import io.minikafka.console.ui.Field;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Page;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import io.minikafka.console.view.TopicViews;
import io.minikafka.console.view.Urls;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The page that browses and searches a topic. It loads at once, and its rows follow as a stream.
 */
final class RecordList {
  private static final int PAGE_ROWS = 50;

  private RecordList() {}

  record Form(Url action, String text, List<Field> conditions, List<Field> scope) implements Block {
    @Override
    public String template() {
      return "record-search";
    }
  }

  record Results(Url stream, boolean live, List<Link> actions) implements Block {
    @Override
    public String template() {
      return "record-list";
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
    if (!Names.isInternal(topic)) {
      actions.add(Link.action("Produce", Urls.topic(topic, "/records/produce")));
    }
    return TopicViews.page(topic)
        .add(form(query))
        .add(new Results(query.at(""), query.isLive(), actions));
  }

  private static Form form(RecordQuery query) {
    List<Field> conditions =
        List.of(
            Field.select("in", "In")
                .option("", "Anywhere")
                .option("key", "Key")
                .option("value", "Value")
                .option("header", "Header name=value"),
            Field.select("match", "Match")
                .option("", "Contains")
                .option("exact", "Equals")
                .option("regex", "Regex")
                .option("hex", "Hex bytes"));
    List<Field> scope =
        List.of(
            Field.select("start", "Start")
                .option("", "Newest first")
                .option("oldest", "Oldest first")
                .option("offset", "From an offset")
                .option("time", "From a time"),
            Field.text("offset", "Offset").onlyIf("start", "offset"),
            Field.time("time", "Time").onlyIf("start", "time"),
            Field.time("until", "Before"),
            Field.text("partition", "Partition").suggesting("All"),
            Field.checkbox("case", "Match case"));
    Stream.concat(conditions.stream(), scope.stream())
        .forEach(field -> field.filledWith(query.url().get(field.name())));
    return new Form(Urls.topic(query.topic(), "/records"), query.url().get("q"), conditions, scope);
  }

  static Response stream(Request request) {
    RecordQuery query = RecordQuery.of(request);
    var search =
        query.request().setIncludeAborted(true).setMaxPayloadBytes(RecordRow.PAYLOAD_BYTES);
    var records = RecordServiceGrpc.newBlockingStub(request.admin());
    if (query.isLive()) {
      // It waits for the outcome of transactions, or nearly all their records would be "pending".
      return new Response.Updates(
          page -> new LiveTail(query, page).run(records.search(search.build())));
    }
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
    return new Response.Updates(
        page -> search(query, continues, records.search(search.build()), page));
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
      Iterator<RecordServiceSearchResponse> responses,
      Response.Sink page)
      throws IOException {
    List<Alert> alerts = new ArrayList<>();
    String swap = continues ? "beforeend" : "innerHTML";
    while (responses.hasNext()) {
      RecordServiceSearchResponse response = responses.next();
      ListUpdate.addAlerts(response, alerts);
      SearchProgress progress = response.getProgress();
      if (response.getEnd() != SearchEnd.SEARCH_END_UNSPECIFIED
          && progress.getUndecodedCount() > 0) {
        alerts.add(
            new Alert(
                Tone.WARNING,
                "%s could not be decoded, so the stored bytes were searched: %s."
                    .formatted(
                        Counted.grouped(progress.getUndecodedCount(), "field"),
                        progress.getDecodeError())));
      }
      List<RecordRow> rows =
          response.getRecordsList().stream().map(found -> RecordRow.of(query, found)).toList();
      page.send(new ListUpdate(swap, rows, List.of(), status(query, continues, response), alerts));
      swap = "beforeend";
    }
  }

  private static ListUpdate.Status status(
      RecordQuery query, boolean continues, RecordServiceSearchResponse response) {
    SearchProgress progress = response.getProgress();
    long matched = progress.getMatchedRecords();
    boolean searches = !query.url().get("q").isEmpty() || !query.url().get("until").isEmpty();
    String more = continues ? "more " : "";
    String totals =
        searches
            ? "%s %smatch%s in %s (%s)"
                .formatted(
                    Cell.count(matched).label(),
                    more,
                    matched == 1 ? "" : "es",
                    Counted.grouped(progress.getScannedRecords(), "record"),
                    Cell.bytes(progress.getScannedBytes()).label())
            : Counted.grouped(matched, more + "record");
    if (response.getEnd() == SearchEnd.SEARCH_END_UNSPECIFIED) {
      double left =
          (double) progress.getRemainingOffsets() / Math.max(1, progress.getTotalOffsets());
      long percent = (long) (100 * (1 - left));
      return new ListUpdate.Status(
          "Searching: " + totals, "Stopped at " + percent + "%: " + totals, percent, "", null);
    }
    String done = totals + (query.isNewestFirst() ? ", newest first" : ", oldest first");
    String remaining = RangeList.format(response.getRemainingList());
    return new ListUpdate.Status(
        done, done, -1, remaining, matched > 0 || continues ? null : nothingFound(query));
  }

  private static Block nothingFound(RecordQuery query) {
    return query.isFiltered()
        ? new EmptyState(
            "No matching records",
            "Shorten the text or widen the range. JSON is searched as it is stored, often without"
                + " spaces: \"state\":\"PAID\".")
        : new EmptyState("No records", "Produce one, or start a live tail to wait for them.");
  }
}
