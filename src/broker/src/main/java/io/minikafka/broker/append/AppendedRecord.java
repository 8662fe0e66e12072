package io.minikafka.broker.append;

import io.minikafka.partition.Durability;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;

/** The outcome of one record's append. */
public sealed interface AppendedRecord {
  int partition();

  default Result<AppendedRecord> toResult() {
    return this instanceof Failed failed ? Result.refused(failed.refusal()) : Result.done(this);
  }

  /** The record was only validated. */
  record Checked(int partition) implements AppendedRecord {}

  /**
   * @param appendTime the broker's clock, ms
   */
  record Done(int partition, long offset, long appendTime, Durability reached)
      implements AppendedRecord {}

  /** The record's batch was refused. */
  record Failed(int partition, Refusal refusal) implements AppendedRecord {}
}
