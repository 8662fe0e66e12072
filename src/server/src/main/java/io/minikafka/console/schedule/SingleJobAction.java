package io.minikafka.console.schedule;

import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.JobSelection;
import io.minikafka.admin.v1.JobStatus;
import io.minikafka.admin.v1.JobVersion;
import io.minikafka.admin.v1.ScheduleServiceGrpc;
import io.minikafka.cli.schedule.JobOutput;
import io.minikafka.console.http.Request;
import io.minikafka.console.records.RecordCells;
import io.minikafka.console.records.RecordQuery;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Dialog;
import io.minikafka.console.ui.Facts;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Url;
import io.minikafka.console.view.ScheduleViews;
import io.minikafka.console.view.TopicViews;

/** Changes the version of a job that the visitor has seen, and never one that has replaced it. */
record SingleJobAction(ScheduledJobAction change) {
  private static final String OFFSET = "job-offset";
  private static final String DUE = "job-due";
  private static final String SETTLED = "settled";

  String path() {
    return "/" + change.verb();
  }

  static Cell links(ScheduledJobSearch query, JobVersion job, long settledOffset) {
    return ScheduledJobAction.links(
        change -> new SingleJobAction(change).link(query, job, settledOffset));
  }

  private Link link(ScheduledJobSearch query, JobVersion job, long settledOffset) {
    return Link.action(
        change == ScheduledJobAction.RUN ? "Run now" : "Cancel job",
        query
            .at(path())
            .with(OFFSET, job.getOffset())
            .with(DUE, job.getDueTimeMs())
            .with(SETTLED, settledOffset));
  }

  Dialog ask(Request request) {
    String topicId = TopicViews.id(request, request.name());
    ScheduledJobAction.Outcome preview = call(request, topicId, true);
    if (preview.changed() == 0) {
      return new Dialog("This job cannot be changed", list(request))
          .text("The job %s.".formatted(JobOutput.describe(preview.before().getFirst())));
    }
    var cells = new RecordCells(RecordQuery.of(request));
    FoundRecord job = cells.load(request, version(request).getOffset());
    Dialog dialog =
        change
            .confirmation("this job", list(request), false)
            .carry(Dialog.TOPIC_ID, topicId)
            .add(
                Facts.list("")
                    .add("Key", cells.key(job))
                    .add("Due", Cell.time(job.getTimestamp()))
                    .add("Value", cells.value(job)));
    JobStatus status = preview.before().getFirst();
    if (status.hasRecurrence()) {
      dialog.text(
          "It repeats at %s. %s"
              .formatted(
                  JobOutput.describe(status.getRecurrence()),
                  change == ScheduledJobAction.RUN ? "This adds one run." : "This ends all runs."));
    }
    return change.warn(dialog, ScheduleViews.require(request));
  }

  Response apply(Request request) {
    ScheduledJobAction.Outcome outcome = call(request, request.field(Dialog.TOPIC_ID), false);
    return outcome.changed() > 0
        ? new Response.Redirect(list(request), change.result("the job")).warning(outcome.warning())
        : new Response.Redirect(list(request), "")
            .warning(
                "Nothing was changed: the job " + JobOutput.describe(outcome.before().getFirst()));
  }

  private ScheduledJobAction.Outcome call(Request request, String topicId, boolean validateOnly) {
    var selection =
        JobSelection.newBuilder()
            .addVersions(version(request))
            .setEndOffset(Request.number("The offset", request.query(SETTLED)));
    return change.apply(
        ScheduleServiceGrpc.newBlockingStub(request.admin()),
        request.name(),
        topicId,
        selection.build(),
        validateOnly);
  }

  private static JobVersion version(Request request) {
    return JobVersion.newBuilder()
        .setOffset(Request.number("The offset", request.query(OFFSET)))
        .setDueTimeMs(Request.number("The due time", request.query(DUE)))
        .build();
  }

  /** The search and the page that led here. */
  private static Url list(Request request) {
    return ScheduledJobSearch.of(request).at("").with(OFFSET, "").with(DUE, "").with(SETTLED, "");
  }
}
