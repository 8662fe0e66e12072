package io.minikafka.broker.schedule.send;

import io.minikafka.directory.FormatVersion;
import io.minikafka.record.BatchMarker;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.ScheduleLink;
import io.minikafka.topic.ScheduleRules;
import io.minikafka.topic.Topic;
import io.minikafka.topic.Topics;
import java.util.Optional;

/**
 * Decides which topic stores the jobs of a request, and which jobs it takes. Immutable.
 *
 * <p>A queue's delayed jobs go to its schedule, and the sender needs rights only on the queue. That
 * is safe only if the schedule delivers to this queue, so every request checks it. The jobs then go
 * to the very topic that was checked, and never to another one that has taken its name. A change of
 * the target during the request affects them like all the jobs that waited before it.
 *
 * @param named the topic that the sender has named
 * @param stored the topic that stores the jobs
 */
public record JobRouting(Topic named, Topic stored) {
  /**
   * @param isDelayed whether the request's first job is
   */
  public static Result<JobRouting> of(Topics topics, Topic named, boolean isDelayed) {
    Optional<ScheduleLink> link = ScheduleLink.of(named.entry());
    if (!isDelayed || link.isEmpty() || named.entry().own().isSchedule()) {
      return Result.done(new JobRouting(named, named));
    }
    Optional<Topic> schedule = topics.topic(link.get().schedule());
    return link.get()
        .problem(_ -> schedule)
        .or(() -> ScheduleRules.targetError(named.entry()))
        .map(problem ->
            Result.<JobRouting>refused(
                BrokerError.NOT_POSSIBLE,
                "queue '%s' cannot delay jobs, because %s; 'minikafka doctor' shows the fix"
                    .formatted(named.name(), problem)))
        .orElseGet(() -> Result.done(new JobRouting(named, schedule.orElseThrow())));
  }

  /** Whether the jobs go from a queue to its schedule. */
  public boolean isForwarded() {
    return !stored.id().equals(named.id());
  }

  public boolean isScheduled() {
    return stored.entry().own().isSchedule();
  }

  /** Why the job cannot be part of the request. The append has further checks. */
  Optional<Refusal> check(NewJob job, int formatVersion) {
    Optional<Refusal> error = job.problem().or(() -> timingError(job));
    if (error.isPresent()) {
      return error;
    }
    if (!isScheduled()) {
      return ScheduleLink.of(named.entry()).flatMap(_ -> job.immediateProblem());
    }
    return (isForwarded() ? job.queueProblem().or(() -> sizeError(job)) : Optional.<Refusal>empty())
        .or(job::scheduleProblem)
        .or(() ->
            job.recurrence()
                .flatMap(_ ->
                    FormatVersion.check(
                        "a recurring job", FormatVersion.QUEUE_TOPICS, formatVersion)));
  }

  private Optional<Refusal> timingError(NewJob job) {
    if (named.entry().own().isSchedule() || job.isDelayed() == isForwarded()) {
      return Optional.empty();
    }
    String message =
        ScheduleLink.of(named.entry()).isPresent()
            ? "a batch for a queue must have only delayed jobs, or only immediate ones; split it"
            : "topic '%s' is not a schedule and has none, so it delivers every job at once; 'at', 'cron' and cancellations need a queue from 'minikafka topic create NAME --queue'"
                .formatted(named.name());
    return Optional.of(Refusal.invalid("topic", message));
  }

  /** Delivery ignores the queue's limit, because it could no longer tell the sender. */
  private Optional<Refusal> sizeError(NewJob job) {
    long bytes = BatchMarker.BYTES + job.delivered().entryBytes();
    int limit = named.partitions().getFirst().settings().maxMessageBytes();
    return bytes <= limit || job.record().value() == null
        ? Optional.empty()
        : Optional.of(
            Refusal.of(
                BrokerError.MESSAGE_TOO_LARGE,
                "%s: job of %d bytes; max.message.bytes is %d"
                    .formatted(named.name(), bytes, limit)));
  }
}
