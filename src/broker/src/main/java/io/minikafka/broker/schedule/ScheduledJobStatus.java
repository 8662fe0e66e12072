package io.minikafka.broker.schedule;

import io.minikafka.broker.schedule.cron.Recurrence;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What has become of a job, as far as the log still shows it.
 *
 * @param job empty if the log no longer has it
 * @param cancelledMs when its cancellation was appended
 * @param recurrence empty if the job runs once
 */
public record ScheduledJobStatus(
    State state,
    Optional<Position> job,
    OptionalLong cancelledMs,
    Optional<Recurrence> recurrence) {
  static final ScheduledJobStatus NOT_FOUND =
      new ScheduledJobStatus(
          State.NOT_FOUND, Optional.empty(), OptionalLong.empty(), Optional.empty());

  /** The enum {@code JobState} of the gRPC API describes them. */
  public enum State {
    WAITING,
    DELIVERED,
    CANCELLED,
    CANCELLED_OR_DELIVERED,
    REPLACED,
    IN_TRANSACTION,
    NOT_FOUND
  }
}
