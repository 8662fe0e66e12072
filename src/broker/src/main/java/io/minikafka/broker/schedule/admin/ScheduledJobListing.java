package io.minikafka.broker.schedule.admin;

import io.minikafka.Timers;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.RecordScan;
import io.minikafka.broker.records.search.RecordMatcher;
import io.minikafka.broker.records.search.RecordPreview;
import io.minikafka.broker.records.search.SteppedFeed;
import io.minikafka.broker.schedule.FinishedJobs;
import io.minikafka.broker.schedule.Position;
import io.minikafka.broker.schedule.Schedules;
import io.minikafka.broker.schedule.Window;
import io.minikafka.broker.schedule.cron.Recurrence;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lists the waiting jobs of a schedule in limited memory, the earliest first. A <em>pass</em> has
 * these steps:
 *
 * <ol>
 *   <li>Ask the delivery which jobs are finished, and then read the high watermark.
 *   <li>Apply every record below it to a {@link Window}. The conditions are tested only for a job
 *       that would enter the window, but every record removes an earlier job with its key.
 *   <li>Read the window's jobs again, page by page. A job that compaction has removed meanwhile is
 *       left out, because step 2 may have missed its cancellation.
 * </ol>
 *
 * <p>If the window has overflowed and the caller wants more, the next pass starts at its horizon.
 */
final class ScheduledJobListing extends SteppedFeed<ScheduledJobPage> {
  /** The previews of a page use this much heap, or those of one job. */
  static final int PAGE_BYTES = 64 << 10;

  private static final int PAGE_JOBS = 500;
  private static final long KEEP_ALIVE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Target schedule;
  private final ScheduledJobQuery query;
  private final RecordMatcher matcher;
  private final Dependencies dependencies;
  private final RecordScan scan;
  private final Window window = new Window();

  /** The pass collects the jobs from this position on. */
  private Position from;

  private long remaining;
  private @Nullable Pass pass;
  private @Nullable Page page;
  private boolean transactionOpen;
  private boolean ended;
  private long sentNanos;

  record Dependencies(Schedules schedules, Executor executor, Timers timers, int windowJobs) {}

  private static final class Pass {
    final FinishedJobs finished;
    final long endOffset;
    boolean isScanned;

    Pass(FinishedJobs finished, long endOffset) {
      this.finished = finished;
      this.endOffset = endOffset;
    }
  }

  /** It outlives a step, because a preview can have to wait for a schema. */
  private static final class Page {
    final List<Window.Job> jobs;
    final NavigableSet<Long> unread = new TreeSet<>();
    final NavigableMap<Position, RecordPreview> previews = new TreeMap<>();
    final Map<Long, Recurrence> recurrences = new HashMap<>();
    int bytes;

    /** The jobs from this position on did not fit, and stay in the window. */
    Position end = Position.END;

    Page(List<Window.Job> jobs) {
      this.jobs = jobs;
      jobs.forEach(job -> unread.add(job.position().offset()));
    }
  }

  ScheduledJobListing(
      Target schedule,
      ScheduledJobQuery query,
      RecordMatcher matcher,
      Dependencies dependencies,
      Runnable onClose) {
    super(dependencies.executor, onClose);
    this.schedule = schedule;
    this.query = query;
    this.matcher = matcher;
    this.dependencies = dependencies;
    this.scan = new RecordScan(schedule, dependencies.timers::nanoTime);
    this.from = query.after().map(Position::next).orElse(Position.START);
    this.remaining = query.search().limits().records();
    this.sentNanos = dependencies.timers.nanoTime();
    window.setCapacity(dependencies.windowJobs);
  }

  @Override
  protected void step(CompletableFuture<Result<Optional<ScheduledJobPage>>> response) {
    Pass current = pass;
    if (ended) {
      response.complete(Result.done(Optional.empty()));
    } else if (current == null) {
      beginPass(response);
    } else if (current.isScanned) {
      sendPage(current, response);
    } else {
      scanMore(current, response);
    }
  }

  private void beginPass(CompletableFuture<Result<Optional<ScheduledJobPage>>> response) {
    var _ =
        dependencies
            .schedules
            .finishedJobs(schedule.topic())
            .whenComplete((result, failure) -> {
              switch (result) {
                case null -> response.completeExceptionally(Objects.requireNonNull(failure));
                case Result.Refused<FinishedJobs>(Refusal why) ->
                    response.complete(Result.refused(why));
                case Result.Done<FinishedJobs>(FinishedJobs finished) -> {
                  pass = new Pass(finished, schedule.partition().highWatermark());
                  window.clear();
                  scan.seek(0);
                  resume(response);
                }
              }
            });
  }

  private void scanMore(
      Pass current, CompletableFuture<Result<Optional<ScheduledJobPage>>> response) {
    Optional<Refusal> error =
        scan.position() < current.endOffset
            ? scan.step(current.endOffset, record -> apply(current, record))
            : Optional.empty();
    current.isScanned = scan.position() >= current.endOffset;
    if (error.isPresent()) {
      response.complete(Result.refused(error.get()));
    } else if (dependencies.timers.nanoTime() - sentNanos > KEEP_ALIVE_NANOS) {
      send(current, new Page(List.of()), response);
    } else {
      resume(response);
    }
  }

  private void apply(Pass current, RecordScan.Current record) {
    if (record.isPending()) {
      transactionOpen = true;
      return;
    }
    var position = new Position(record.timestamp(), record.offset());
    boolean enters =
        !record.isTombstone()
            && window.admits(position)
            && !position.isBefore(from)
            && record.offset() < query.beforeOffset()
            && !current.finished.contains(record.offset(), record.timestamp())
            && matcher.matches(record);
    if (enters || !window.isEmpty()) {
      window.apply(record.offset(), record.raw(), enters);
    }
  }

  private void sendPage(
      Pass current, CompletableFuture<Result<Optional<ScheduledJobPage>>> response) {
    Page next =
        page != null
            ? page
            : new Page(
                window.firstJobs(Position.END, (int) Math.min(remaining, PAGE_JOBS), PAGE_BYTES));
    page = next;
    Optional<Refusal> error = scan.pick(next.unread, record -> addPreview(next, record));
    if (error.isPresent()) {
      response.complete(Result.refused(error.get()));
      return;
    }
    page = null;
    next.jobs.stream().filter(job -> job.position().isBefore(next.end)).forEach(window::remove);
    remaining -= next.previews.size();
    ended = remaining == 0 || window.first().equals(Position.END);
    if (window.needsRefill()) {
      from = window.first();
      pass = null;
    }
    send(current, next, response);
  }

  /** The log has the jobs in another order, so an earlier one can push later ones off the page. */
  private void addPreview(Page to, RecordScan.Current record) {
    var position = new Position(record.timestamp(), record.offset());
    if (position.isBefore(to.end)) {
      RecordPreview preview = matcher.preview(record);
      to.previews.put(position, preview);
      Recurrence.of(record.raw()).ifPresent(found -> to.recurrences.put(record.offset(), found));
      to.bytes += preview.heapBytes();
    }
    while (to.bytes > PAGE_BYTES && to.previews.size() > 1) {
      var last = to.previews.pollLastEntry();
      to.bytes -= last.getValue().heapBytes();
      to.end = last.getKey();
      to.recurrences.remove(to.end.offset());
    }
  }

  private void send(
      Pass current, Page jobs, CompletableFuture<Result<Optional<ScheduledJobPage>>> response) {
    sentNanos = dependencies.timers.nanoTime();
    boolean more = ended && !window.first().equals(Position.END);
    var sent =
        new ScheduledJobPage(
            List.copyOf(jobs.previews.values()),
            jobs.recurrences,
            current.endOffset,
            more,
            transactionOpen,
            matcher.unevaluated());
    response.complete(Result.done(Optional.of(sent)));
  }
}
