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
   * @param topics those whose partitions are all assigned; absent if the member already knows them
   */
  record Accepted(int epoch, int intervalMs, Optional<List<String>> topics)
      implements ShareResponse {}

  record Failed(CoordinatorError error, String message) implements ShareResponse {}

  /**
   * The response to a fetch.
   *
   * @param rejected why none of a partition's acknowledgements were applied
   */
  record Fetched(Map<PartitionId, String> rejected, Outcome outcome, GroupConfig config)
      implements ShareResponse {}

  /** The offsets that were acquired to complete a batch. */
  record Adjusted(Map<PartitionId, OffsetRange> acquired) implements ShareResponse {}

  /** What became of the {@link ShareRequest.Demand} of a fetch. */
  sealed interface Outcome {}

  /** The locked ranges, ascending, with this delivery counted. Empty if the wait has ended. */
  record Acquired(Map<PartitionId, List<DeliveredRange>> ranges) implements Outcome {
    static final Acquired NOTHING = new Acquired(Map.of());
  }

  /** These partitions start at a time. The caller looks up its offsets and fetches again. */
  record TimeLookup(List<PartitionId> partitions, long timestamp) implements Outcome {}

  /** Only members acquire records. The sender will learn from its heartbeat that it must join. */
  record NotMember() implements Outcome {}

  /** Nothing was acquired, because the groups have no memory left. */
  record LimitReached(String message) implements Outcome {}
}
