package io.minikafka.monitoring;

import io.minikafka.coordinator.Status;
import java.util.Optional;

/** The state that the health checks report. Any thread; never blocks. */
public interface NodeStatus {
  NodeState nodeState();

  /** Why a running broker takes no writes: it has lost a bucket that it must own. */
  default Optional<String> whyFenced() {
    return Optional.empty();
  }

  /** The number of partitions that reject appends because of a storage failure or corruption. */
  int offlinePartitions();

  /** Whether consumer groups are available; loading until startup reaches the coordinator. */
  Status groups();
}
