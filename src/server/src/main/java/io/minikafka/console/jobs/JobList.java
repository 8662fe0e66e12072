package io.minikafka.console.jobs;

import com.google.protobuf.ByteString;
import io.minikafka.admin.v1.JobState;
import io.minikafka.admin.v1.JobStatus;
import io.minikafka.admin.v1.JobVersion;
import io.minikafka.admin.v1.Schedule;
import io.minikafka.admin.v1.ScheduleServiceDescribeJobsRequest;
import io.minikafka.admin.v1.ScheduleServiceGrpc;
import io.minikafka.cli.schedule.JobVersions;
import io.minikafka.console.http.Request;
import io.minikafka.console.records.DueTime;
import io.minikafka.console.records.RecordCells;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Facts;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Page;
import io.minikafka.console.ui.Region;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Url;
import io.minikafka.console.view.ScheduleViews;
import io.minikafka.console.view.TopicViews;
import io.minikafka.console.view.Urls;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The Jobs tab: the waiting jobs that match a search, and what has become of the job whose key is
 * the search text.
 */
final class JobList {
  private static final int PAGE_JOBS = 50;
  private static final int LOOKUP_MINUTES = 2;
  private static final Progress RESULTS = Progress.initial("job-results", "Reading the schedule…");

  private JobList() {}

  record Results(Url stream, Block content) implements Block {
    @Override
    public String template() {
      return "job-list";
    }
  }

  static Page show(Request request) {
    JobQuery query = JobQuery.of(request);
    Schedule schedule = ScheduleViews.require(request);
    Page page = TopicViews.page(request);
    page.action(Link.action("Add job", Urls.topic(request.name(), "/records/produce")));
    return page.refreshing()
        .add(Region.stack("schedule", ScheduleViews.problems(request, schedule)))
        .add(ScheduleViews.describe(schedule, Facts.tiles()))
        .add(query.form())
        .add(new Results(query.at(""), RESULTS));
  }

  static Response stream(Request request) {
    JobQuery query = JobQuery.of(request);
    var list = query.request(PAGE_JOBS, RecordCells.PAYLOAD_BYTES);
    list.getSearchBuilder().addAllColumns(query.search().columns());
    return new Response.Updates(page -> {
      var found = new FoundJobs();
      var responses = ScheduleServiceGrpc.newBlockingStub(request.admin()).listJobs(list.build());
      while (responses.hasNext()) {
        found.add(responses.next());
        page.send(RESULTS.running(RESULTS.status()));
      }
      page.send(RESULTS.done(results(request, query, found)));
    });
  }

  private static List<Block> results(Request request, JobQuery query, FoundJobs found) {
    List<Block> blocks = new ArrayList<>(found.notes());
    Optional<Block> keyState =
        query
            .key()
            .filter(_ -> query.isFirstPage())
            .flatMap(key -> keyState(request, query, key, found));
    keyState.ifPresent(blocks::add);
    if (keyState.isPresent() && found.jobs().isEmpty()) {
      return blocks;
    }
    var table =
        found
            .table(query.hasConditions() ? "matching jobs" : "waiting jobs", query.search())
            .ifEmpty("Only jobs that wait are listed. Search for a whole key to see its state.");
    table.actions(job -> actions(query, JobVersions.of(job), found.settledOffset()));
    if (query.hasConditions() && !found.jobs().isEmpty()) {
      blocks.add(links(change -> new MatchingJobsAction(change).link(query)));
    }
    blocks.add(table.first(PAGE_JOBS));
    List<Link> pager = new ArrayList<>();
    if (!query.isFirstPage()) {
      pager.add(Link.button("First page", query.firstPage("")));
    }
    if (found.hasMore() && !found.jobs().isEmpty()) {
      pager.add(Link.button("Next", query.pageAfter(found.jobs().getLast())));
    }
    blocks.add(Cell.actions(pager.toArray(Link[]::new)));
    return blocks;
  }

  private static Cell actions(JobQuery query, JobVersion job, long settledOffset) {
    return links(change -> new SingleJobAction(change).link(query, job, settledOffset));
  }

  private static Cell links(Function<JobChange, Link> link) {
    return Cell.actions(Stream.of(JobChange.values()).map(link).toArray(Link[]::new));
  }

  /** Empty if the text is just a part of the jobs that were found. */
  private static Optional<Block> keyState(
      Request request, JobQuery query, ByteString key, FoundJobs found) {
    var lookup = ScheduleServiceDescribeJobsRequest.newBuilder().setTopic(request.name());
    JobStatus job =
        ScheduleServiceGrpc.newBlockingStub(request.admin())
            .withDeadlineAfter(LOOKUP_MINUTES, TimeUnit.MINUTES)
            .describeJobs(lookup.addKeys(key).build())
            .getJobs(0);
    if (job.getState() == JobState.JOB_STATE_NOT_FOUND && !found.jobs().isEmpty()) {
      return Optional.empty();
    }
    Facts facts =
        Facts.list(found.jobs().isEmpty() ? "No waiting job matches" : "The job with this key")
            .add("Key", Cell.code(request.query("q")))
            .add("State", state(job.getState()));
    if (job.hasVersion()) {
      Url record = new RecordCells(query.search()).detail(job.getVersion().getOffset());
      facts
          .add("Due", DueTime.cell(job.getVersion().getDueTimeMs()))
          .add("Offset", Cell.id(job.getVersion().getOffset()).linkedTo(record));
    }
    if (job.hasCancelTime()) {
      facts.add("Cancelled", Cell.time(job.getCancelTime()));
    }
    if (job.getState() == JobState.JOB_STATE_WAITING
        && request.offers().includes(query.at("/run"))) {
      facts.add("Actions", actions(query, job.getVersion(), 0));
    }
    return Optional.of(facts);
  }

  private static Cell state(JobState state) {
    return Cell.text(
        switch (state) {
          case JOB_STATE_WAITING -> "Waiting";
          case JOB_STATE_DELIVERED -> "Delivered";
          case JOB_STATE_CANCELLED -> "Cancelled, and not delivered";
          case JOB_STATE_CANCELLED_OR_DELIVERED -> "Cancelled, but perhaps delivered before";
          case JOB_STATE_IN_TRANSACTION -> "Being changed by a transaction; search again later";
          default -> "Not in the log: it never existed, or it has finished and was compacted";
        });
  }
}
