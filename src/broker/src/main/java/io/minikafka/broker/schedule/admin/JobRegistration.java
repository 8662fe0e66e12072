package io.minikafka.broker.schedule.admin;

import static io.minikafka.result.Futures.then;

import io.minikafka.broker.append.Destination;
import io.minikafka.broker.append.RecordAppender;
import io.minikafka.broker.data.Locator;
import io.minikafka.broker.schedule.Position;
import io.minikafka.broker.schedule.RecurringJob;
import io.minikafka.broker.schedule.Schedules;
import io.minikafka.caller.Caller;
import io.minikafka.directory.FormatVersion;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.security.acl.Operation;
import io.minikafka.security.acl.ResourceType;
import io.minikafka.topic.Topic;
import io.minikafka.topic.Topics;
import java.lang.foreign.Arena;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Checks recurring jobs as any other append, and registers them. Any thread; never blocks. */
public final class JobRegistration {
  public static final int MAX_JOBS = 1_000;

  private final Topics topics;
  private final Schedules schedules;
  private final Executor executor;

  JobRegistration(Topics topics, Schedules schedules, Executor executor) {
    this.topics = topics;
    this.schedules = schedules;
    this.executor = executor;
  }

  /**
   * Stores all of the jobs durably, or none if one fails a check. Keep their buffers until the
   * result completes, and do not cancel it.
   *
   * @param to names the schedule; its partition and keys are ignored
   * @return the due time and offset of each job's next run; empty for a validation
   */
  public CompletableFuture<Result<List<Position>>> register(
      Caller caller, Access access, Destination to, List<RecurringJob> jobs) {
    Optional<Refusal> error =
        access
            .check(Operation.WRITE, ResourceType.TOPIC, to.topic())
            .or(() -> countError(jobs.size()))
            .or(() ->
                FormatVersion.check(
                    "a recurring job", FormatVersion.QUEUE_TOPICS, topics.formatVersion()));
    if (error.isPresent()) {
      return Result.refusedFuture(error.get());
    }
    return then(
        CompletableFuture.supplyAsync(() -> check(caller, to, jobs), executor),
        schedule ->
            to.validateOnly()
                ? CompletableFuture.completedFuture(Result.done(List.of()))
                : schedules.register(schedule, jobs));
  }

  private static Optional<Refusal> countError(int jobs) {
    return jobs >= 1 && jobs <= MAX_JOBS
        ? Optional.empty()
        : Optional.of(
            Refusal.invalid(
                "jobs", "the request has %d jobs, must have 1 to %d".formatted(jobs, MAX_JOBS)));
  }

  /** Charges the quota, and returns the schedule. */
  private Result<Topic> check(Caller caller, Destination to, List<RecurringJob> jobs) {
    var trial = new Destination(to.topic(), to.partition(), to.keys(), true, to.quota());
    return RecordAppender.begin(new Locator(topics), caller, trial)
        .flatMap(appender -> {
          Optional<Refusal> error = jobError(appender, jobs);
          if (error.isEmpty() && !to.validateOnly()) {
            to.quota().charge(caller.principal(), appender.bytes());
          }
          return error.map(Result::<Topic>refused).orElse(Result.done(appender.topic()));
        });
  }

  private Optional<Refusal> jobError(RecordAppender trial, List<RecurringJob> jobs) {
    if (!trial.topic().entry().own().isSchedule()) {
      return Optional.of(
          Refusal.of(
              BrokerError.NOT_POSSIBLE,
              "topic '%s' is not a schedule, so it cannot repeat a job; see 'minikafka schedule list'"
                  .formatted(trial.topic().name())));
    }
    // The next 29 February can be later than a producer's due time may be.
    long nowMs = schedules.dueTimeMs();
    try (Arena arena = Arena.ofConfined()) {
      trial.using(arena);
      return jobs.stream().flatMap(job -> trial.add(0, job.dueAt(nowMs)).stream()).findFirst();
    }
  }
}
