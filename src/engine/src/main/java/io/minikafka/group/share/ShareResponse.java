package io.minikafka.group.share;

import io.minikafka.PartitionId;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.result.GroupResult;
import io.minikafka.result.CoordinatorError;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The response to a {@link ShareRequest}. Immutable. */
public sealed interface ShareResponse extends GroupResult.ProtocolResult {
  /**
   * A heartbeat or the creation of a group succeeded.
   *
   * @param topics the member's assignment, which is every partition of these topics; absent if the
   *     member already knows it
   */
  record Accepted(int epoch, int intervalMs, Optional<List<String>> topics)
      implements ShareResponse {}

  record Failed(CoordinatorError error, String message) implements ShareResponse {}

  /**
   * The response to a fetch.
   *
   * @param rejected the partitions in which none of the acknowledgements were applied, each with
   *     the reason
   */
  record Fetched(Map<PartitionId, String> rejected, Outcome outcome, GroupConfig config)
      implements ShareResponse {}

  /**
   * The response to {@link ShareRequest.Settle}.
   *
   * @param attempts for each settlement, the attempt that it has changed. It is 0 if the lock had
   *     ended, or if the settlement was refused.
   * @param refusal NOT_POSSIBLE if the group does not allow an action, or LIMIT_REACHED
   * @param lockMs the group's current lock duration
   */
  record Settled(
      List<Integer> attempts,
      Optional<GroupResult.Refused> refusal,
      Optional<Fetched> taken,
      int lockMs)
      implements ShareResponse {}

  /** The offsets that were acquired to complete a batch. */
  record Adjusted(Map<PartitionId, OffsetRange> acquired) implements ShareResponse {}

  /** The result of a fetch's {@link ShareRequest.Demand}. */
  sealed interface Outcome {}

  /**
   * The locked ranges in ascending order. Their counts include this delivery. The map is empty if
   * the fetch acquired nothing and waits no longer.
   */
  record Acquired(Map<PartitionId, List<DeliveredRange>> ranges) implements Outcome {
    static final Acquired NOTHING = new Acquired(Map.of());
  }

  /**
   * The group starts in these partitions at a timestamp. The caller looks up the offsets for that
   * timestamp, and fetches again with them.
   */
  record TimeLookup(List<PartitionId> partitions, long timestamp) implements Outcome {}

  /**
   * Nothing was acquired, because the sender is not a member. Its next heartbeat tells it to join.
   */
  record NotMember() implements Outcome {}

  /** Nothing was acquired, because the groups have no memory left. */
  record LimitReached(String message) implements Outcome {}
}
