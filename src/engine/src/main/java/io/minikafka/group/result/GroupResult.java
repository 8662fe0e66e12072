package io.minikafka.group.result;

import io.minikafka.PartitionId;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.result.BrokerError;
import io.minikafka.result.CoordinatorError;
import io.minikafka.result.Refusal;
import io.minikafka.transaction.ProducerEpoch;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What a request is answered. Immutable. */
public sealed interface GroupResult {

  /** The request changed nothing, but perhaps refreshed a session. */
  record Refused(Refusal refusal) implements GroupResult, Refusal.Carrier {
    public Refused(BrokerError error, String message) {
      this(Refusal.of(error, message));
    }
  }

  /** The request was carried out and has no more to say. */
  record Done() implements GroupResult {}

  /** The configs after a change. */
  record Configured(GroupConfig config) implements GroupResult {}

  /** The response to a transaction request. The producer is NONE after an error. */
  record Transactional(CoordinatorError error, ProducerEpoch producer) implements GroupResult {}

  /**
   * Answers an offset fetch of either version.
   *
   * @param pending the group's partitions for which an open transaction holds an offset
   */
  record Offsets(List<FetchedOffset> offsets, Set<PartitionId> pending) implements GroupResult {
    public Offsets(List<FetchedOffset> offsets) {
      this(offsets, Set.of());
    }
  }

  /** One partition of an offset fetch; no commit: not found. */
  record FetchedOffset(PartitionId partition, Optional<CommittedOffset> commit) {}

  /**
   * The response to a reset, or to the deletion of offsets or a group.
   *
   * @param generation the group's, after the change
   * @param previous what was committed before
   */
  record OffsetsSet(long generation, List<FetchedOffset> previous) implements GroupResult {}

  /**
   * The response to undoing a reset.
   *
   * @param generation the group's, after the change
   * @param resetAtMs wall clock: when the reset was made that is undone now
   * @param groupGone whether nothing of the group is left
   */
  record Undone(long generation, long resetAtMs, List<UndoneOffset> offsets, boolean groupGone)
      implements GroupResult {}

  /**
   * One partition of an undone reset.
   *
   * @param reset what the reset had set
   * @param now what is committed now; empty: nothing
   */
  record UndoneOffset(PartitionId partition, long reset, Optional<CommittedOffset> now) {}

  /** The outcome of a Kafka request that returns nothing else, or its failure as a whole. */
  record Status(CoordinatorError error) implements GroupResult {}

  /** One outcome for each member or partition of a Kafka request, in request order. */
  record Statuses(List<CoordinatorError> errors) implements GroupResult {}

  /** A result that only one group protocol has. */
  non-sealed interface ProtocolResult extends GroupResult {}
}
