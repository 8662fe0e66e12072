package io.minikafka.partition.admin;

import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;

/** The answer to {@code PartitionStore.repair}. */
public sealed interface RepairResult {
  /** It was done, or would be. */
  record Done(Repair repair) implements RepairResult {}

  /** Nothing was changed. */
  record Refused(Refusal refusal) implements RepairResult, Refusal.Carrier {
    public Refused(BrokerError error, String message) {
      this(Refusal.of(error, message));
    }
  }
}
