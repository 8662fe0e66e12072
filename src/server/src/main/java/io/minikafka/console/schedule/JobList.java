package io.minikafka.console.schedule;

import io.minikafka.admin.v1.Schedule;
import io.minikafka.admin.v1.ScheduleServiceGrpc;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.schedule.JobVersions;
import io.minikafka.console.http.Request;
import io.minikafka.console.records.RecordCells;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Facts;
import io.minikafka.console.ui.Hidden;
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

/**
 * The Jobs tab: the waiting jobs that match a search, and what has become of the job whose key is
 * the search text.
 */
final class JobList {
  private static final int PAGE_JOBS = 50;
  private static final Progress RESULTS = Progress.initial("job-results", "Reading the schedule…");

  private JobList() {}

  record Results(Url stream, String version, Block content) implements Block {
    @Override
    public String template() {
      return "job-list";
    }
  }

  static Page show(Request request) {
    ScheduledJobSearch query = ScheduledJobSearch.of(request);
    Schedule schedule = ScheduleViews.require(request);
    Page page = TopicViews.page(request);
    page.action(Link.action("Add job", Urls.topic(request.name(), "/records/produce")));
    return page.refreshing()
        .add(Region.stack("schedule", ScheduleViews.problems(schedule)))
        .add(ScheduleViews.describe(schedule, Facts.tiles()))
        .add(query.form())
        .add(new Results(query.at(""), version(request, schedule), RESULTS));
  }

  /** Changes when a job is added, replaced, cancelled or delivered. */
  private static String version(Request request, Schedule schedule) {
    long end = TopicViews.describe(request, request.name()).getPartitions(0).getHighWatermark();
    return end + " " + Formats.instant(schedule.getNextDueTime());
  }

  static Response stream(Request request) {
    ScheduledJobSearch query = ScheduledJobSearch.of(request);
    var list = query.request(PAGE_JOBS, RecordCells.PAYLOAD_BYTES);
    list.getSearchBuilder().addAllColumns(query.search().columns());
    Schedule schedule = ScheduleViews.require(request);
    String version = version(request, schedule);
    return new Response.Updates(page -> {
      var found = new FoundJobs();
      var responses = ScheduleServiceGrpc.newBlockingStub(request.admin()).listJobs(list.build());
      while (responses.hasNext()) {
        found.add(responses.next());
        // This keeps the connection open, and leaves an earlier list in place.
        page.send(Cell.NONE);
      }
      // A due job may be delivered before the schedule's state has ever included it.
      boolean isDelivering = schedule.getBlockedReason().isEmpty() && found.hasDueJob();
      List<Block> blocks = results(request, query, found);
      blocks.add(new Hidden("version", isDelivering ? "" : version));
      page.send(RESULTS.done(blocks));
    });
  }

  private static List<Block> results(Request request, ScheduledJobSearch query, FoundJobs found) {
    List<Block> blocks = new ArrayList<>(found.notes());
    Optional<Block> keyState =
        query
            .key()
            .filter(_ -> query.isFirstPage())
            .flatMap(key -> new KeyState(request, query).of(key, found));
    keyState.ifPresent(blocks::add);
    if (keyState.isPresent() && found.jobs().isEmpty()) {
      return blocks;
    }
    var table =
        found
            .table(query.hasConditions() ? "matching jobs" : "waiting jobs", query.search())
            .ifEmpty("Only jobs that wait are listed. Search for a whole key to see its state.");
    table.actions(job -> SingleJobAction.links(query, JobVersions.of(job), found.settledOffset()));
    if (query.hasConditions() && !found.jobs().isEmpty()) {
      blocks.add(ScheduledJobAction.links(change -> new MatchingJobsAction(change).link(query)));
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
}
