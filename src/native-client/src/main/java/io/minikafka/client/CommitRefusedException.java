package io.minikafka.client;

import io.minikafka.protocol.ErrorCode;

/**
 * A commit was rejected. The client itself rejects a commit if its session has expired or it does
 * not own one of the partitions. No offset was stored.
 *
 * <p>Usually the partitions have moved to another member, which reads the uncommitted records
 * again. The next {@code poll} then calls {@link RebalanceListener#onLost}.
 */
public final class CommitRefusedException extends MinikafkaException {
  private static final long serialVersionUID = 1;
  private final ErrorCode error;

  CommitRefusedException(ErrorCode error, String message) {
    super(message, null);
    this.error = error;
  }

  /**
   * Returns the reason. The usual ones are:
   *
   * <ul>
   *   <li>{@link ErrorCode#UNKNOWN_MEMBER}: the consumer is no longer a member.
   *   <li>{@link ErrorCode#NOT_OWNER}: it does not own the partition.
   *   <li>{@link ErrorCode#ILLEGAL_GENERATION}: the partition has since been revoked and assigned
   *       again.
   *   <li>{@link ErrorCode#OFFSET_OUT_OF_RANGE}: the offset is beyond the log end.
   * </ul>
   */
  public ErrorCode error() {
    return error;
  }

  /** Whether this member has lost the partitions, so that a retry cannot succeed. */
  boolean isLost() {
    return switch (error) {
      case UNKNOWN_TOPIC,
          UNKNOWN_MEMBER,
          NOT_OWNER,
          ILLEGAL_GENERATION,
          REBALANCE_IN_PROGRESS,
          FENCED_INSTANCE ->
          true;
      default -> false;
    };
  }
}
