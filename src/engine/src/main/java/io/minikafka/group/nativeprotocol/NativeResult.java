package io.minikafka.group.nativeprotocol;

import io.minikafka.PartitionId;
import io.minikafka.group.result.GroupResult;
import io.minikafka.result.BrokerError;
import java.util.List;
import java.util.Optional;

/** The response to a {@link NativeRequest}. Immutable. */
public sealed interface NativeResult extends GroupResult.ProtocolResult {
  /**
   * A completed join.
   *
   * @param assignment the number to send in the next heartbeat; 0 in version 0
   * @param pending the member has partitions left to receive or to release
   * @param maxHeartbeatWaitMs the longest that a heartbeat is parked
   */
  record Joined(
      String member,
      long generation,
      long assignment,
      boolean pending,
      int maxHeartbeatWaitMs,
      List<AssignedPartition> partitions)
      implements NativeResult {}

  /**
   * The response to a version 1 heartbeat. The member releases a partition that is missing here
   * with a heartbeat that names this {@code assignment} and does not list the partition.
   */
  record Assignment(
      long generation, long assignment, boolean pending, List<AssignedPartition> partitions)
      implements NativeResult {}

  /** The response to a version 1 commit. The message describes the first error, if any. */
  record Committed(List<PartOutcome> parts, String message) implements NativeResult {
    /** Either all parts were written or none. */
    public boolean written() {
      return parts.stream().allMatch(part -> part.error().isEmpty());
    }
  }

  /** The outcome for one partition of a commit, in request order. */
  record PartOutcome(PartitionId partition, Optional<BrokerError> error) {}
}
