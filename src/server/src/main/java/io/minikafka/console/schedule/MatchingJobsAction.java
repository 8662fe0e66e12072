package io.minikafka.console.schedule;

import io.grpc.StatusRuntimeException;
import io.minikafka.Counted;
import io.minikafka.admin.v1.ScheduleServiceGrpc;
import io.minikafka.admin.v1.ScheduleServiceListJobsRequest;
import io.minikafka.admin.v1.ScheduleServiceListJobsResponse;
import io.minikafka.cli.schedule.JobVersions;
import io.minikafka.console.http.Problem;
import io.minikafka.console.http.Request;
import io.minikafka.console.records.RecordCells;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Dialog;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import io.minikafka.console.view.ScheduleViews;
import io.minikafka.console.view.TopicViews;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Changes all jobs that match a search. The confirmation carries the times of its preview, and the
 * offset at which that ended. So it leaves alone the jobs that were added or replaced since.
 */
record MatchingJobsAction(ScheduledJobAction change) {
  private static final int SHOWN_JOBS = 5;
  private static final int COUNTED_JOBS = 1_000;
  private static final int CALL_MINUTES = 2;

  private static final String COUNT = "count";
  private static final Progress PROGRESS = Progress.initial("job-progress", "Starting…");

  String path() {
    return "/%s-matches".formatted(change.verb());
  }

  Link link(ScheduledJobSearch query) {
    Url url = query.firstPage(path());
    return change == ScheduledJobAction.RUN
        ? Link.action("Run matches", url)
        : Link.action("Cancel matches", url).dangerous();
  }

  Dialog ask(Request request) {
    ScheduledJobSearch query = ScheduledJobSearch.of(request);
    var list = query.request(COUNTED_JOBS, RecordCells.PAYLOAD_BYTES);
    list.setExpectedTopicId(TopicViews.id(request, request.name()));
    list.getSearchBuilder().addAllColumns(query.search().columns());
    var found = new FoundJobs();
    ScheduleServiceGrpc.newBlockingStub(request.admin())
        .withDeadline(Request.pageDeadline())
        .listJobs(list.build())
        .forEachRemaining(found::add);
    int count = found.jobs().size();
    if (count == 0) {
      return new Dialog("No waiting job matches", query.at(""));
    }
    list.setBeforeOffset(found.endOffset())
        .getSearchBuilder()
        .clearColumns()
        .clearMaxRecords()
        .setMaxPayloadBytes(1);
    String jobs = (found.hasMore() ? "at least " : "") + Counted.grouped(count, "job");
    Dialog dialog =
        change
            .confirmation(jobs + " of " + request.name(), query.at(""), count > 1)
            .add(found.table("selected jobs", query.search()).first(SHOWN_JOBS))
            .text("Jobs that are added or replaced after this preview are left alone.")
            .previewed(list.build())
            .carry(COUNT, Integer.toString(count));

    found.notes().forEach(dialog::add);
    return change.warn(dialog, ScheduleViews.require(request));
  }

  Response start(Request request) {
    ScheduledJobSearch query = ScheduledJobSearch.of(request);
    return new Dialog("Jobs of " + request.name(), query.at(""))
        .add(PROGRESS)
        .previewed(selection(request))
        .carry(COUNT, request.field(COUNT))
        .running(query.at(path() + "/run"));
  }

  private static ScheduleServiceListJobsRequest selection(Request request) {
    return request.previewed(ScheduleServiceListJobsRequest.parser());
  }

  Response run(Request request) {
    ScheduleServiceListJobsRequest list = selection(request);
    long previewed = Request.number("The count", request.field(COUNT));
    return new Response.Updates(page -> run(request, list, previewed, page));
  }

  private void run(
      Request request, ScheduleServiceListJobsRequest list, long previewed, Response.Sink page)
      throws IOException {
    var schedules = ScheduleServiceGrpc.newBlockingStub(request.admin());
    var last = ScheduleServiceListJobsResponse.getDefaultInstance();
    long changed = 0;
    String warning = "";
    List<Alert> results = new ArrayList<>();
    try {
      page.send(PROGRESS.running(PROGRESS.status()));
      for (var responses = schedules.listJobs(list); responses.hasNext(); ) {
        last = responses.next();
        if (last.getJobsCount() > 0) {
          var stub = schedules.withDeadlineAfter(CALL_MINUTES, TimeUnit.MINUTES);
          ScheduledJobAction.Outcome outcome =
              change.apply(
                  stub, request.name(), list.getExpectedTopicId(), JobVersions.of(last), false);
          changed += outcome.changed();
          warning = outcome.warning();
        }
        page.send(PROGRESS.running(summary(changed) + " Closing this stops it."));
      }
      results.add(outcome(changed, previewed));
    } catch (StatusRuntimeException e) {
      String stopped = " Then it stopped; search again to see which jobs are left. ";
      results.add(new Alert(Tone.BAD, summary(changed) + stopped + Problem.of(e).message()));
    }
    results.addAll(FoundJobs.notes(last));
    if (!warning.isEmpty()) {
      results.add(Alert.warning(warning));
    }
    page.send(PROGRESS.done(results));
  }

  private Alert outcome(long changed, long previewed) {
    return changed >= previewed
        ? new Alert(Tone.GOOD, summary(changed))
        : new Alert(
            Tone.WARNING,
            "%s %d of the %d in the preview had been delivered, cancelled or replaced since."
                .formatted(summary(changed), previewed - changed, previewed));
  }

  private String summary(long changed) {
    return change.result(Counted.grouped(changed, "job"));
  }
}
