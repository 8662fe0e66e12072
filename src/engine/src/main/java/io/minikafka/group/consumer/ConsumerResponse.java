package io.minikafka.group.consumer;

import io.minikafka.PartitionId;
import io.minikafka.group.result.GroupResult;
import io.minikafka.result.CoordinatorError;
import java.util.Optional;
import java.util.Set;

/** The response to a {@link ConsumerHeartbeat}. Immutable. */
public sealed interface ConsumerResponse extends GroupResult.ProtocolResult {
  /** The assignment is absent if the member already knows it. */
  record Accepted(int epoch, int intervalMs, Optional<Set<PartitionId>> assignment)
      implements ConsumerResponse {}

  record Failed(CoordinatorError error, String message) implements ConsumerResponse {}
}
