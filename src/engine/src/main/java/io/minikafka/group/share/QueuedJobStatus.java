package io.minikafka.group.share;

import io.minikafka.PartitionId;
import io.minikafka.group.record.DeliveredRange.Failure;

/**
 * The state of one offset in a share group. Times are on the wall clock, and 0 if there is none.
 *
 * @param attempts the deliveries so far, including a running one; 0 for a finished job
 * @param sinceMs when it started running, or its retry delay began
 * @param untilMs when its lock ends, or its retry is due
 * @param owner the member that runs it; otherwise empty
 */
public record QueuedJobStatus(
    PartitionId partition,
    long offset,
    State state,
    int attempts,
    long sinceMs,
    long untilMs,
    String owner,
    Failure failure) {
  /** The states of {@link JobState}. */
  public enum State {
    WAITING,
    RUNNING,
    RETRYING,
    /** Only until its dead letter is written, or its position is kept among the failed records. */
    FAILED,
    /** It is not delivered again. The failed records and the dead letters tell if it has failed. */
    FINISHED
  }
}
