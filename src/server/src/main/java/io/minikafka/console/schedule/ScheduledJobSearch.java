package io.minikafka.console.schedule;

import com.google.protobuf.ByteString;
import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.Match;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.ScheduleServiceListJobsRequest;
import io.minikafka.cli.output.Formats;
import io.minikafka.console.http.Request;
import io.minikafka.console.records.DueTime;
import io.minikafka.console.records.RecordQuery;
import io.minikafka.console.records.SearchForm;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Url;
import io.minikafka.console.view.Urls;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The jobs that the parameters of a URL select: a search, a range of due times and a page. */
record ScheduledJobSearch(RecordQuery search) {
  private static final String FROM = "due-from";
  private static final String UNTIL = "due-until";
  private static final String AFTER_OFFSET = "after-offset";
  private static final String AFTER_DUE = "after-due";

  static ScheduledJobSearch of(Request request) {
    return new ScheduledJobSearch(RecordQuery.of(request));
  }

  private String get(String parameter) {
    return search.url().get(parameter);
  }

  Block form() {
    return SearchForm.of(
        search,
        Urls.topic(search.topic(), "/jobs"),
        false,
        List.of(DueTime.field(FROM, "Due from"), DueTime.field(UNTIL, "Due before")));
  }

  boolean hasConditions() {
    return !get("q").isEmpty()
        || Stream.of("filter", FROM, UNTIL).anyMatch(name -> !get(name).isBlank());
  }

  boolean isFirstPage() {
    return get(AFTER_OFFSET).isEmpty();
  }

  /** The search text, if it can be a whole key. */
  Optional<ByteString> key() {
    RecordServiceSearchRequest.Builder conditions = search.conditions();
    Match match = conditions.hasKey() ? conditions.getKey() : conditions.getAnywhere();
    return Optional.of(match.hasData() ? match.getData() : match.getTextBytes())
        .filter(key -> !key.isEmpty());
  }

  /** The same parameters at a path below the jobs, such as {@code /cancel}. */
  Url at(String view) {
    return new Url(Urls.topic(search.topic(), "/jobs" + view).path(), search.url().query());
  }

  Url firstPage(String view) {
    return at(view).with(AFTER_OFFSET, "").with(AFTER_DUE, "");
  }

  Url pageAfter(FoundRecord job) {
    return at("").with(AFTER_OFFSET, job.getOffset()).with(AFTER_DUE, job.getTimestampMs());
  }

  /** A time such as +1h becomes an instant here, so a repeated request selects no further jobs. */
  ScheduleServiceListJobsRequest.Builder request(int maxJobs, int payloadBytes) {
    var conditions = search.conditions().setMaxRecords(maxJobs).setMaxPayloadBytes(payloadBytes);
    DueTime.parse(get(FROM)).map(Formats::toProto).ifPresent(conditions::setFromTime);
    DueTime.parse(get(UNTIL)).map(Formats::toProto).ifPresent(conditions::setToTime);
    var request =
        ScheduleServiceListJobsRequest.newBuilder().setTopic(search.topic()).setSearch(conditions);
    if (!isFirstPage()) {
      request
          .getAfterBuilder()
          .setOffset(Request.number("The offset", get(AFTER_OFFSET)))
          .setDueTimeMs(Request.number("The due time", get(AFTER_DUE)));
    }
    return request;
  }
}
