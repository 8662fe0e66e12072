package io.minikafka.partition.admin;

import io.minikafka.result.BrokerError;

/** The answer to {@code PartitionStore.repair}. */
public sealed interface RepairResult {
  /** It was done, or would be. */
  record Done(Repair repair) implements RepairResult {}

  /** Nothing was changed. */
  record Refused(BrokerError error, String message) implements RepairResult {}
}
