package io.minikafka.console.view;

import io.grpc.StatusRuntimeException;
import io.minikafka.Counted;
import io.minikafka.admin.v1.Group;
import io.minikafka.admin.v1.GroupServiceDescribeResponse;
import io.minikafka.admin.v1.GroupServiceListDeadLettersRequest;
import io.minikafka.admin.v1.PartitionLag;
import io.minikafka.admin.v1.QueueCounts;
import io.minikafka.admin.v1.QueueJob;
import io.minikafka.admin.v1.QueueJobState;
import io.minikafka.admin.v1.QueueServiceListJobsRequest;
import io.minikafka.admin.v1.QueueServiceListJobsResponse;
import io.minikafka.admin.v1.QueueStatus;
import io.minikafka.cli.group.QueueOutput;
import io.minikafka.cli.output.Formats;
import io.minikafka.console.http.Problem;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Facts;
import io.minikafka.console.ui.Field;
import io.minikafka.console.ui.Hidden;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Region;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Table;
import io.minikafka.console.ui.Tone;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** The page of a queue, which is a share group: its counts, and its jobs by state or key. */
public final class QueueViews {
  private static final int PAGE_JOBS = 50;

  /** The states that have a count. Their labels are also their names in a URL and the API. */
  private static final List<String> STATES = List.of("Waiting", "Running", "Retrying", "Failed");

  private QueueViews() {}

  record Search(String action, List<Block> fields) implements Block {
    @Override
    public String template() {
      return "queue-search";
    }
  }

  public static Response show(Request request) {
    String group = request.query("group");
    GroupServiceDescribeResponse described = GroupViews.describe(request);
    if (!described.getGroup().hasQueue()) {
      return new Response.Redirect(Urls.group(group, "lag"), "");
    }
    Field state = Field.select("state", "State").option("", "Any");
    STATES.forEach(label -> state.option(parameter(label), label));
    List<Block> fields =
        List.of(
            new Hidden("group", group),
            Field.text("key", "Key").suggesting("A whole key").filledWith(request.query("key")),
            state.filledWith(request.query("state")));
    var page =
        GroupViews.page(request, described)
            .add(addCounts(Facts.tiles(), described.getGroup()))
            .add(Region.stack("problems", problems(request, described)));
    return request.offers().allows(QueueServiceListJobsRequest.newBuilder().setGroup(group))
        ? page.add(new Search(request.url().path(), fields))
            .add(Region.stack("jobs", jobs(request, described)))
        : page.add(new Alert(Tone.NEUTRAL, "You need READ on this group to see its jobs."));
  }

  private static String parameter(String state) {
    return state.toLowerCase(Locale.ROOT);
  }

  static Cell state(QueueStatus queue) {
    if (queue.hasPausedAt()) {
      return Cell.badge("paused", Tone.WARNING);
    }
    if (!queue.getStoppedReason().isEmpty()) {
      return Cell.badge("stopped", Tone.BAD);
    }
    Tone idle = queue.getCounts().getWaiting() > 0 ? Tone.WARNING : Tone.NEUTRAL;
    return queue.getHasWorkers() ? Cell.badge("active", Tone.GOOD) : Cell.badge("no workers", idle);
  }

  private static Cell count(String group, QueueCounts counts, String state) {
    Cell count =
        switch (state) {
          case "Waiting" -> new RecordCount(counts.getWaiting(), !counts.getWaitingAtMost()).cell();
          case "Running" -> Cell.count(counts.getRunning());
          case "Retrying" -> Cell.count(counts.getRetrying());
          default ->
              Cell.count(counts.getFailed())
                  .toned(counts.getFailed() > 0 ? Tone.BAD : Tone.NEUTRAL);
        };
    return count.linkedTo(Urls.group(group, "jobs").with("state", parameter(state)));
  }

  static Facts addCounts(Facts facts, Group queue) {
    QueueCounts counts = queue.getQueue().getCounts();
    STATES.forEach(state -> facts.add(state, count(queue.getName(), counts, state)));
    return counts.hasDelayed()
        ? facts.add("Delayed", Cell.text(QueueOutput.delayed(counts)))
        : facts;
  }

  /** Adds a column for each count. They are empty for a consumer group. */
  static Table<Lag> addCounts(Table<Lag> table, Function<QueueStatus, QueueCounts> counts) {
    for (String state : STATES) {
      table.number(
          state,
          lag ->
              count(lag.name(), counts.apply(lag.group().getQueue()), state).when(lag.isQueue()));
    }
    return table;
  }

  private static List<Alert> problems(Request request, GroupServiceDescribeResponse described) {
    String group = described.getGroup().getName();
    QueueStatus queue = described.getGroup().getQueue();
    List<Alert> alerts = GroupViews.problems(described);
    if (queue.hasPausedAt()) {
      String since = "This queue has been paused since " + Formats.instant(queue.getPausedAt());
      alerts.add(new Alert(Tone.WARNING, since + ".", QueueActions.pauseOrResume(described)));
    } else if (!queue.getHasWorkers() && queue.getCounts().getWaiting() > 0) {
      alerts.add(new Alert(Tone.WARNING, "Jobs wait, but no worker is running."));
    }
    QueueOutput.problems(queue).forEach(text -> alerts.add(new Alert(Tone.WARNING, text)));
    long unwritten =
        described.getPartitionsList().stream().mapToLong(PartitionLag::getWaitingRecords).sum();
    if (unwritten > 0) {
      var list = GroupServiceListDeadLettersRequest.newBuilder().setGroup(group);
      boolean mayList =
          described.getActions().getListDeadLetters() && request.offers().allows(list);
      String why =
          mayList
              ? GroupViews.groups(request).listDeadLetters(list.build()).getBlockedReason()
              : "";
      alerts.add(
          Alert.warning(
              "This queue has %s waiting for the dead-letter topic%s"
                  .formatted(
                      Counted.grouped(unwritten, "failed job"), why.isEmpty() ? "" : ": " + why)));
    }
    return alerts;
  }

  /** The counts and actions must also appear while the jobs cannot be read. */
  private static List<Block> jobs(Request request, GroupServiceDescribeResponse described) {
    QueueServiceListJobsResponse found;
    try {
      found = QueueActions.queues(request).listJobs(query(request));
    } catch (StatusRuntimeException e) {
      return List.of(new Alert(Tone.BAD, Problem.of(e).message()));
    }
    List<Block> blocks = new ArrayList<>();
    found.getNotesList().forEach(note -> blocks.add(new Alert(Tone.NEUTRAL, note)));
    blocks.add(QueueActions.ofFailedJobs(described));
    boolean hasMore = !found.getNextPageToken().isEmpty();
    Table<QueueJob> table =
        new QueueJobs(described)
            .table(found.getJobsList())
            .ifEmpty(
                hasMore
                    ? "None so far. Press Next to search further."
                    : request.query("key").isEmpty()
                        ? "Search for a key to find a finished job."
                        : "");
    blocks.add(table.first(PAGE_JOBS));
    List<Link> pager = new ArrayList<>();
    if (!request.query("after").isEmpty()) {
      pager.add(Link.button("First page", request.url().with("after", "")));
    }
    if (hasMore) {
      pager.add(Link.button("Next", request.url().with("after", found.getNextPageToken())));
    }
    blocks.add(Cell.actions(pager.toArray(Link[]::new)));
    return List.copyOf(blocks);
  }

  private static QueueServiceListJobsRequest query(Request request) {
    var list =
        QueueServiceListJobsRequest.newBuilder()
            .setGroup(request.query("group"))
            .setKey(request.query("key"))
            .setPageSize(PAGE_JOBS)
            .setPageToken(request.query("after"));
    STATES.stream()
        .filter(state -> parameter(state).equals(request.query("state")))
        .map(state -> QueueJobState.valueOf("QUEUE_JOB_STATE_" + state.toUpperCase(Locale.ROOT)))
        .forEach(list::setState);
    return list.build();
  }
}
