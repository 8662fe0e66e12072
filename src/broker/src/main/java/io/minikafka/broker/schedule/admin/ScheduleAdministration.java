package io.minikafka.broker.schedule.admin;

import static io.minikafka.result.Futures.then;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.minikafka.Timers;
import io.minikafka.audit.Audit;
import io.minikafka.audit.AuditAction;
import io.minikafka.broker.api.Feed;
import io.minikafka.broker.append.Destination;
import io.minikafka.broker.data.Locator;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.RecordAccess;
import io.minikafka.broker.records.resend.JobCopyRules;
import io.minikafka.broker.records.resend.JobCopyRules.Original;
import io.minikafka.broker.schedule.JobLookup;
import io.minikafka.broker.schedule.JobSelection;
import io.minikafka.broker.schedule.Position;
import io.minikafka.broker.schedule.RecentWrites;
import io.minikafka.broker.schedule.ScheduleStatus;
import io.minikafka.broker.schedule.ScheduledJobStatus;
import io.minikafka.broker.schedule.Schedules;
import io.minikafka.broker.schedule.WaitingCount;
import io.minikafka.broker.schedule.Window;
import io.minikafka.broker.schedule.send.JobRouting;
import io.minikafka.broker.schedule.send.JobSend;
import io.minikafka.broker.schedule.send.NewJob;
import io.minikafka.caller.Caller;
import io.minikafka.group.share.QueueStatus;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.topic.ScheduleLink;
import io.minikafka.topic.TopicEntry;
import io.minikafka.topic.TopicPrecondition;
import io.minikafka.topic.Topics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/** Shows and changes schedules and their jobs. The caller authorizes. Any thread; never blocks. */
public final class ScheduleAdministration {
  private static final System.Logger LOG = System.getLogger(ScheduleAdministration.class.getName());

  private static final int MAX_SELECTED = JobCopyRules.WaitingJobs.MAX_RECORDS;

  private static final int MAX_SENT = 1_000;

  /** A listing's window takes this part of the memory for searches. */
  private static final int WINDOW_DIVISOR = 4;

  private final Topics topics;
  private final Schedules schedules;
  private final RecordAccess searches;
  private final Dependencies dependencies;
  private final RecentWrites writes = new RecentWrites();

  /**
   * @param executor reads the logs; not the thread of the schedules
   */
  public record Dependencies(Executor executor, Timers timers, Audit audit) {}

  /**
   * @param changed false if the schedule was in the requested state already
   */
  public record PauseOutcome(ScheduleStatus status, boolean changed) {}

  public ScheduleAdministration(
      Topics topics, Schedules schedules, RecordAccess searches, Dependencies dependencies) {
    this.topics = topics;
    this.schedules = schedules;
    this.searches = searches;
    this.dependencies = dependencies;
  }

  /** For applications, whose sends are not audited. See {@link JobSend#begin}. */
  public Result<JobSend> beginSend(Caller caller, Destination to, List<NewJob> jobs) {
    return JobSend.begin(topics, schedules, caller, to, jobs);
  }

  /** See {@link JobSend#appendAll}. It is audited as an operator's append. */
  public CompletableFuture<Result<List<Position>>> sendJobs(
      Caller caller, Destination to, List<NewJob> jobs) {
    if (jobs.isEmpty() || jobs.size() > MAX_SENT) {
      String message =
          "the request has %d jobs, must have 1 to %d".formatted(jobs.size(), MAX_SENT);
      return Result.refusedFuture(Refusal.invalid("jobs", message));
    }
    return dependencies.audit.change(
        caller,
        AuditAction.RECORDS_APPEND,
        to.topic(),
        to.validateOnly(),
        audited ->
            completedFuture(to)
                .thenComposeAsync(
                    _ -> beginSend(caller, to, jobs).compose(send -> send.appendAll(jobs)),
                    dependencies.executor)
                .whenComplete((result, _) -> {
                  if (result instanceof Result.Done<?> && !to.validateOnly()) {
                    audited.applied(event -> event.detail("records", jobs.size()));
                  }
                }));
  }

  /** The time by which jobs are due. */
  public long nowMs() {
    return schedules.dueTimeMs();
  }

  public List<ScheduleStatus> list(Access access) {
    return schedules.statuses().stream().filter(one -> access.seesTopic(one.name())).toList();
  }

  /** By name, the delayed jobs of those of a queue's topics that have a working schedule. */
  public Map<String, WaitingCount> delayedJobs(QueueStatus queue) {
    Map<String, WaitingCount> counts = new HashMap<>();
    for (QueueStatus.Topic topic : queue.topics()) {
      if (locateThroughQueue(topic.name(), TopicPrecondition.NONE)
              instanceof Result.Done<Target>(Target found)
          && !found.topic().name().equals(topic.name())) {
        schedules
            .status(found.topic().id())
            .ifPresent(now -> counts.put(topic.name(), now.waiting()));
      }
    }
    return counts;
  }

  public Result<ScheduleStatus> status(String name) {
    return locate(name, TopicPrecondition.NONE)
        .flatMap(schedule -> schedules.statusOrError(schedule.topic()));
  }

  public Result<Feed<ScheduledJobPage>> listJobs(
      Caller caller, ScheduledJobQuery query, TopicPrecondition expected) {
    int windowJobs =
        Math.clamp(searches.memoryBytes() / WINDOW_DIVISOR / Window.JOB_BYTES, 1, 100_000);
    var listing =
        new ScheduledJobListing.Dependencies(
            schedules, dependencies.executor, dependencies.timers, windowJobs);
    long bytes = (long) windowJobs * Window.JOB_BYTES + 2 * ScheduledJobListing.PAGE_BYTES;
    return locate(query.search().topic(), expected)
        .flatMap(schedule ->
            searches.scan(
                caller,
                query.search(),
                bytes,
                (matcher, release) ->
                    new ScheduledJobListing(schedule, query, matcher, listing, release)));
  }

  public CompletableFuture<Result<List<ScheduledJobStatus>>> describeJobs(
      Caller caller, String name, JobSelection selection) {
    return withLookup(caller, locate(name, TopicPrecondition.NONE), selection, this::describe);
  }

  /** See {@link JobCopyRules.WaitingJobs}. */
  public CompletableFuture<Result<List<Original>>> waitingAmong(
      Caller caller, String name, List<Original> records) {
    var versions = records.stream().map(one -> new Position(one.timestamp(), one.offset()));
    var selection = new JobSelection.Versions(versions.toList(), 0);
    return withLookup(
            caller, locate(name, TopicPrecondition.NONE), selection, this::describeForCopy)
        .thenApply(result ->
            result.map(statuses ->
                IntStream.range(0, records.size())
                    .filter(i -> statuses.get(i).state() == ScheduledJobStatus.State.WAITING)
                    .mapToObj(records::get)
                    .toList()));
  }

  /** Each run replaces a recurring job, so a copy that began earlier would leave the job out. */
  private CompletableFuture<Result<List<ScheduledJobStatus>>> describeForCopy(
      Target schedule, JobLookup lookup) {
    return then(
        describe(schedule, lookup),
        statuses ->
            schedule.topic().entry().own().deliversJobs() && lookup.missesNextRun()
                ? Result.refusedFuture(
                    BrokerError.STATE_MOVED,
                    "a recurring job of schedule '%s' has run or changed; pause that schedule, and select its jobs again"
                        .formatted(schedule.topic().name()))
                : completedFuture(Result.done(statuses)));
  }

  private CompletableFuture<Result<List<ScheduledJobStatus>>> describe(
      Target schedule, JobLookup lookup) {
    return then(
        schedules.finishedJobs(schedule.topic()),
        finished ->
            lookup
                .catchUp()
                .thenApplyAsync(
                    read -> read.flatMap(_ -> lookup.statuses(finished, _ -> {})),
                    dependencies.executor));
  }

  /**
   * Cancels the selected jobs that wait, and returns the states from before.
   *
   * @param name a schedule, or a queue that has one
   */
  public CompletableFuture<Result<List<ScheduledJobStatus>>> cancelJobs(
      Caller caller,
      String name,
      TopicPrecondition expected,
      JobSelection selection,
      boolean validateOnly) {
    return change(caller, name, expected, selection, JobChange.Action.CANCEL, validateOnly);
  }

  /** Makes the selected jobs that wait due now, and returns the states from before. */
  public CompletableFuture<Result<List<ScheduledJobStatus>>> runJobs(
      Caller caller,
      String name,
      TopicPrecondition expected,
      JobSelection selection,
      boolean validateOnly) {
    return change(caller, name, expected, selection, JobChange.Action.RUN, validateOnly);
  }

  private CompletableFuture<Result<List<ScheduledJobStatus>>> change(
      Caller caller,
      String name,
      TopicPrecondition expected,
      JobSelection selection,
      JobChange.Action action,
      boolean validateOnly) {
    Result<Target> located =
        action == JobChange.Action.CANCEL
            ? locateThroughQueue(name, expected)
            : locate(name, expected);
    if (validateOnly) {
      return withLookup(caller, located, selection, this::describe);
    }
    return dependencies.audit.change(
        caller,
        action == JobChange.Action.CANCEL ? AuditAction.SCHEDULE_CANCEL : AuditAction.SCHEDULE_RUN,
        name,
        false,
        audited ->
            withLookup(
                caller,
                located,
                selection,
                (schedule, lookup) -> {
                  var change = new JobChange(schedule, schedules, writes, lookup, action);
                  return change.run().whenComplete((_, _) -> report(change, audited));
                }));
  }

  private static void report(JobChange change, Audit.Change audited) {
    if (change.changedJobs() > 0) {
      audited.applied(event -> event.detail("jobs", change.changedJobs()));
    }
  }

  /** Reserves the memory of a lookup, and calls {@code use} when it has read the log. */
  private CompletableFuture<Result<List<ScheduledJobStatus>>> withLookup(
      Caller caller,
      Result<Target> located,
      JobSelection selection,
      BiFunction<Target, JobLookup, CompletableFuture<Result<List<ScheduledJobStatus>>>> use) {
    if (selection.size() < 1 || selection.size() > MAX_SELECTED) {
      String message =
          "%d jobs are selected, must be 1 to %d".formatted(selection.size(), MAX_SELECTED);
      return completedFuture(Result.refused(Refusal.invalid("selection", message)));
    }
    return located.compose(schedule -> {
      var lookup =
          new JobLookup(
              schedule, writes, selection, dependencies.executor, dependencies.timers::nanoTime);
      return searches.withMemory(
          caller,
          (long) selection.size() * JobLookup.JOB_BYTES,
          () -> then(lookup.start(), _ -> use.apply(schedule, lookup)));
    });
  }

  /** After a pause, the result waits for the copies that are in flight. */
  public CompletableFuture<Result<PauseOutcome>> setPaused(
      Caller caller,
      String name,
      TopicPrecondition expected,
      boolean paused,
      boolean validateOnly) {
    return dependencies.audit.change(
        caller,
        paused ? AuditAction.SCHEDULE_PAUSE : AuditAction.SCHEDULE_RESUME,
        name,
        validateOnly,
        audited ->
            locate(name, expected)
                .compose(schedule -> setPaused(caller, schedule, paused, validateOnly, audited)));
  }

  private CompletableFuture<Result<PauseOutcome>> setPaused(
      Caller caller, Target schedule, boolean paused, boolean validateOnly, Audit.Change audited) {
    TopicEntry entry = schedule.topic().entry();
    if (!paused && !entry.own().isPaused() && entry.own().scheduleTarget().isEmpty()) {
      return Result.refusedFuture(
          BrokerError.NOT_POSSIBLE,
          "schedule '%1$s' has no target; run 'minikafka topic alter %1$s --config schedule.target.topic=%2$s'"
              .formatted(entry.name(), entry.own().lastScheduleTarget().orElse("TOPIC")));
    }
    var changed = new AtomicBoolean();
    return then(
        topics.setPaused(
            entry.name(),
            TopicPrecondition.ofId(entry.id().toString()),
            paused,
            validateOnly,
            old -> changed.set(old.own().isPaused() != paused)),
        _ -> {
          if (changed.get() && !validateOnly) {
            audited.applied(_ -> {});
            LOG.log(
                System.Logger.Level.INFO,
                "schedule '%s' was %s by %s at %s"
                    .formatted(
                        entry.name(),
                        paused ? "paused" : "resumed",
                        caller.principal(),
                        caller.host()));
          }
          return schedules
              .finishedJobs(schedule.topic())
              .thenApply(
                  _ -> status(entry.name()).map(now -> new PauseOutcome(now, changed.get())));
        });
  }

  /** Like {@link #locate}, but it follows a queue's link to its schedule. */
  private Result<Target> locateThroughQueue(String name, TopicPrecondition expected) {
    return new Locator(topics)
        .locate(name, expected, 0)
        .flatMap(found -> JobRouting.of(topics, found.topic(), true))
        .flatMap(routing -> Locator.in(routing.stored(), 0))
        .flatMap(ScheduleAdministration::requireSchedule);
  }

  private Result<Target> locate(String name, TopicPrecondition expected) {
    return new Locator(topics)
        .locate(name, expected, 0)
        .flatMap(ScheduleAdministration::requireSchedule);
  }

  private static Result<Target> requireSchedule(Target found) {
    TopicEntry entry = found.topic().entry();
    if (entry.own().isSchedule()) {
      return Result.done(found);
    }
    String advice =
        ScheduleLink.of(entry)
            .map(link -> "name '%s', which holds its delayed jobs".formatted(link.schedule()))
            .orElse("see 'minikafka schedule list'");
    return Result.refused(
        BrokerError.NOT_POSSIBLE,
        "topic '%s' is not a schedule; %s".formatted(entry.name(), advice));
  }
}
