package io.minikafka.broker.schedule.send;

import io.minikafka.broker.append.AppendedRecord;
import io.minikafka.broker.append.Destination;
import io.minikafka.broker.append.RecordAppender;
import io.minikafka.broker.data.Locator;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.schedule.Position;
import io.minikafka.broker.schedule.Schedules;
import io.minikafka.caller.Caller;
import io.minikafka.partition.Durability;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.RecordView;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.Topics;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Stores the jobs of one request where their {@link JobRouting} says. The caller authorizes the
 * topic that it names. Used once, by one thread at a time, in the steps of a {@link
 * RecordAppender}: {@link #begin}, {@link #add} for each job, and {@link #append}.
 *
 * <p>A request with a recurring job is only validated by the appender. The schedule then writes all
 * its jobs in their order, because it must look up their earlier runs.
 */
public final class JobSend {
  private final Schedules schedules;
  private final Caller caller;
  private final Destination to;
  private final JobRouting routing;
  private final RecordAppender appender;
  private final boolean registers;
  private final int formatVersion;
  private final List<RawRecord> toRegister = new ArrayList<>();
  private SegmentAllocator memory = (size, _) -> MemorySegment.ofArray(new byte[(int) size]);
  private volatile List<Position> runs = List.of();

  private JobSend(
      Topics topics,
      Schedules schedules,
      Caller caller,
      Destination to,
      JobRouting routing,
      RecordAppender appender,
      boolean registers) {
    this.schedules = schedules;
    this.caller = caller;
    this.to = to;
    this.routing = routing;
    this.appender = appender;
    this.registers = registers;
    this.formatVersion = topics.formatVersion();
  }

  /**
   * Checks the topic, the quota and the link to the schedule.
   *
   * @param jobs decide the routing, and are not kept
   */
  public static Result<JobSend> begin(
      Topics topics, Schedules schedules, Caller caller, Destination to, List<NewJob> jobs) {
    var locator = new Locator(topics);
    boolean isDelayed = !jobs.isEmpty() && jobs.getFirst().isDelayed();
    boolean registers = jobs.stream().anyMatch(job -> job.recurrence().isPresent());
    return locator
        .topic(to.topic())
        .flatMap(named -> JobRouting.of(topics, named, isDelayed))
        .flatMap(routing -> {
          boolean isTrial = to.validateOnly() || registers;
          var stored =
              new Destination(
                  routing.stored().name(), to.partition(), to.keys(), isTrial, to.quota());
          return RecordAppender.begin(locator, caller, stored)
              .flatMap(appender ->
                  appender.topic().id().equals(routing.stored().id())
                      ? Result.done(
                          new JobSend(topics, schedules, caller, to, routing, appender, registers))
                      : Result.refused(
                          BrokerError.STATE_MOVED, "the topic was replaced just now; retry"));
        });
  }

  public JobRouting routing() {
    return routing;
  }

  /** How much memory {@link #using} needs for these jobs. */
  public long memoryBytes(List<NewJob> jobs) {
    long bytes = jobs.stream().mapToLong(job -> BatchMarker.BYTES + stored(job).entryBytes()).sum();
    return jobs.size() > 1 || registers ? 2 * bytes : bytes;
  }

  /** Copies the jobs into this zeroed memory, which the caller keeps until the append ends. */
  public JobSend using(SegmentAllocator lent) {
    memory = lent;
    appender.using(lent);
    return this;
  }

  /** The first checks of {@link #add}, for a job whose value has not arrived yet. */
  public Optional<Refusal> check(NewJob job) {
    return routing.check(job, formatVersion);
  }

  /** Adds a job, or returns why it is left out. */
  public Optional<Refusal> add(NewJob job) {
    RawRecord record = stored(job);
    Optional<Refusal> error = check(job).or(() -> appender.add(record));
    if (registers && error.isEmpty()) {
      toRegister.add(RawRecord.of(new RecordView(record.toEntry(memory), 0)));
    }
    return error;
  }

  private RawRecord stored(NewJob job) {
    return routing.isScheduled() ? job.scheduled() : job.record();
  }

  /**
   * Charges the quota, and stores the jobs durably. Do not cancel the result.
   *
   * @return the outcome of each job, in the order in which they were added
   */
  public CompletableFuture<List<AppendedRecord>> append() {
    if (!registers || to.validateOnly()) {
      return appender.append(Durability.FLUSHED);
    }
    to.quota().charge(caller.principal(), appender.bytes());
    return schedules.register(routing.stored(), toRegister).thenApply(this::onRegistered);
  }

  private List<AppendedRecord> onRegistered(Result<List<Position>> result) {
    return switch (result) {
      case Result.Done<List<Position>>(List<Position> stored) -> {
        runs = stored;
        long nowMs = schedules.dueTimeMs();
        yield stored.stream()
            .<AppendedRecord>map(
                run -> new AppendedRecord.Done(0, run.offset(), nowMs, Durability.FLUSHED))
            .toList();
      }
      case Result.Refused<List<Position>>(Refusal why) ->
          toRegister.stream().<AppendedRecord>map(_ -> new AppendedRecord.Failed(0, why)).toList();
    };
  }

  /**
   * Takes all the steps after {@link #begin}. If one job fails a check, none is stored.
   *
   * @return the due time and offset of each job; empty for a validation
   */
  public CompletableFuture<Result<List<Position>>> appendAll(List<NewJob> jobs) {
    for (NewJob job : jobs) {
      Optional<Refusal> error = add(job);
      if (error.isPresent()) {
        return Result.refusedFuture(error.get());
      }
    }
    return append().thenApply(outcomes -> positions(jobs, outcomes));
  }

  private Result<List<Position>> positions(List<NewJob> jobs, List<AppendedRecord> outcomes) {
    List<Position> positions = new ArrayList<>();
    for (int i = 0; i < outcomes.size(); i++) {
      if (outcomes.get(i) instanceof AppendedRecord.Failed failed) {
        return Result.refused(failed.refusal());
      }
      if (outcomes.get(i) instanceof AppendedRecord.Done done) {
        positions.add(
            registers
                ? runs.get(i)
                : new Position(jobs.get(i).record().timestamp(), done.offset()));
      }
    }
    return Result.done(positions);
  }
}
