package io.minikafka.broker.schedule.admin;

import io.minikafka.broker.schedule.Position;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What has become of a job, as far as the log still shows it.
 *
 * @param job empty if the log no longer has it
 * @param cancelledMs when its cancellation was appended
 */
public record ScheduledJobStatus(State state, Optional<Position> job, OptionalLong cancelledMs) {
  static final ScheduledJobStatus NOT_FOUND =
      new ScheduledJobStatus(State.NOT_FOUND, Optional.empty(), OptionalLong.empty());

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
