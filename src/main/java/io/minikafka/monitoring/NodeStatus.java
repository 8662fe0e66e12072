package io.minikafka.monitoring;

import io.minikafka.coordinator.Status;

/** The state that the health checks report. Any thread; never blocks. */
public interface NodeStatus {
  NodeState nodeState();

  /** The number of partitions that reject appends because of a storage failure or corruption. */
  int offlinePartitions();

  /** Whether consumer groups are available; loading until startup reaches the coordinator. */
  Status groups();
}
