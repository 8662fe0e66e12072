package io.minikafka.broker.schedule;

import io.minikafka.Timers;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import io.minikafka.topic.Topics;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Delivers the jobs of all schedules. Without a schedule, it uses neither a timer nor a thread. Any
 * thread; never blocks.
 */
public final class Schedules {
  /** Each schedule can have this many jobs in memory, even if all of them need more. */
  private static final int MIN_WINDOW_JOBS = 48;

  private final Topics topics;
  private final Dependencies dependencies;
  private final Delivery.Dependencies shared;
  private final Map<UUID, ScheduleRunner> runners = new ConcurrentHashMap<>();

  /** The number of schedules that have a target. */
  private volatile int active;

  /** Guarded by this. */
  private boolean running;

  /**
   * @param dueClock the time in ms by which jobs are due; it ignores a suspicious jump of the clock
   * @param executor runs one task at a time
   */
  public record Dependencies(
      InstantSource wallClock, LongSupplier dueClock, Timers timers, Executor executor) {}

  /**
   * @param memoryBytes the heap for the windows of all schedules; read for every step
   */
  public Schedules(Topics topics, LongSupplier memoryBytes, Dependencies dependencies) {
    this.topics = topics;
    this.dependencies = dependencies;
    this.shared =
        new Delivery.Dependencies(
            new MarkLog(topics, dependencies.wallClock),
            dependencies.dueClock,
            dependencies.timers::nanoTime,
            dependencies.executor,
            new WindowMemory(memoryBytes),
            new CopyLimit());
  }

  /** How many schedules this much heap allows. */
  public static int limit(long memoryBytes) {
    return Math.clamp(memoryBytes / Window.JOB_BYTES / MIN_WINDOW_JOBS, 1, Integer.MAX_VALUE);
  }

  /** Whether the memory is in use. */
  public boolean isActive() {
    return active > 0;
  }

  /** Call once, when the broker serves clients. */
  public synchronized void start() {
    running = true;
    update();
  }

  /** Call after a topic was created, changed or deleted. */
  public void onChanged(Topic topic) {
    if (topic.entry().own().isSchedule()) {
      update();
    }
  }

  private synchronized void update() {
    if (!running) {
      return;
    }
    for (var entry : Map.copyOf(runners).entrySet()) {
      UUID id = entry.getKey();
      if (topics.topic(id).isEmpty()) {
        runners.remove(id);
        var _ = entry.getValue().stop().thenRun(() -> shared.markLog().delete(id));
      }
    }
    List<Topic> schedules = topics.schedules();
    active =
        (int)
            schedules.stream()
                .filter(one -> one.entry().own().scheduleTarget().isPresent())
                .count();
    for (Topic schedule : schedules) {
      if (!runners.containsKey(schedule.id())) {
        var runner = new ScheduleRunner(topics, schedule, dependencies, shared);
        runners.put(schedule.id(), runner);
        runner.start();
      }
    }
  }

  /** Empty unless the topic is a schedule. */
  public Optional<ScheduleStatus> status(UUID topic) {
    return Optional.ofNullable(runners.get(topic)).map(ScheduleRunner::status);
  }

  public Result<ScheduleStatus> statusOrError(Topic schedule) {
    return runner(schedule).map(ScheduleRunner::status);
  }

  /** The time by which jobs are due. */
  public long dueTimeMs() {
    return dependencies.dueClock.getAsLong();
  }

  /** The result waits for the running step, so it includes the copies that were in flight. */
  public CompletableFuture<Result<FinishedJobs>> finishedJobs(Topic schedule) {
    return runner(schedule).compose(ScheduleRunner::finishedJobs);
  }

  /**
   * Stops a schedule's delivery until {@code change} has completed. The delivery then reads the
   * records that are in the log before it copies another job.
   *
   * @param change starts on the thread of the schedules, and must not block
   */
  public <T> CompletableFuture<Result<T>> betweenSteps(
      Topic schedule, Function<FinishedJobs, CompletableFuture<Result<T>>> change) {
    return runner(schedule).compose(runner -> runner.betweenSteps(change));
  }

  /**
   * Stores jobs that have passed the checks of an append; see {@link RegistrationWrite}. Keep their
   * buffers until the result completes.
   */
  public CompletableFuture<Result<List<Position>>> register(Topic schedule, List<RawRecord> jobs) {
    return runner(schedule).compose(runner -> runner.register(jobs));
  }

  private Result<ScheduleRunner> runner(Topic schedule) {
    ScheduleRunner runner = runners.get(schedule.id());
    if (runner != null) {
      return Result.done(runner);
    }
    return topics.topic(schedule.id()).isEmpty()
        ? Result.refused(Refusal.unknownTopic(schedule.name()))
        : Result.refused(BrokerError.SHUTTING_DOWN, "the broker is starting or stopping");
  }

  /** Sorted by name. */
  public List<ScheduleStatus> statuses() {
    return runners.values().stream()
        .map(ScheduleRunner::status)
        .sorted(Comparator.comparing(ScheduleStatus::name))
        .toList();
  }

  /**
   * The highest {@link ScheduleStatus#lateSeconds}, also of paused schedules. Those without a
   * target are left out, because the jobs of a restored copy are not meant to run.
   */
  public long lateSeconds() {
    return statuses().stream()
        .filter(status -> !status.target().isEmpty())
        .mapToLong(ScheduleStatus::lateSeconds)
        .max()
        .orElse(0);
  }

  /** Wait for the result before closing the topics, or the next start repeats the last jobs. */
  public synchronized CompletableFuture<Void> stop() {
    running = false;
    return CompletableFuture.allOf(
        runners.values().stream().map(ScheduleRunner::stop).toArray(CompletableFuture<?>[]::new));
  }
}
