package io.minikafka.transaction;

import io.minikafka.PartitionId;
import java.util.List;

/**
 * An action that the coordinator runs on the partitions of a transaction. Tasks start in order,
 * once all records written to the offsets log so far are durable. The only exception is {@link
 * TransactionRequest.AddPartitions#beforeFsync}.
 *
 * <p>Tasks are compared by identity, so the result of a task that started before the coordinator
 * reloaded the log is ignored.
 */
public final class PartitionTask {
  /** What to do on each partition. */
  public enum Action {
    /** Accept the producer's batches. This is the only action without a result. */
    ADMIT,
    /** Refuse further batches and fsync the accepted ones. */
    FLUSH,
    COMMIT,
    ABORT
  }

  /** The transactional id, or empty if the task aborts records that no id owns. */
  final String id;

  public final Action action;
  public final ProducerEpoch producer;
  public final List<PartitionId> partitions;

  PartitionTask(String id, Action action, ProducerEpoch producer, List<PartitionId> partitions) {
    this.id = id;
    this.action = action;
    this.producer = producer;
    this.partitions = partitions;
  }
}
