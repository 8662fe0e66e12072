package io.minikafka.transaction;

import io.minikafka.PartitionId;
import java.util.List;

/**
 * A request for one transactional id. A {@code spareId} is an unused producer id, allocated in
 * advance because the state machine cannot wait for one.
 */
public sealed interface TransactionRequest {
  /** InitProducerId. A new producer instance sends NONE as {@code current}. */
  record Init(ProducerEpoch current, int timeoutMs, long spareId) implements TransactionRequest {}

  /**
   * Adds partitions to the transaction, and admits the producer to them.
   *
   * @param beforeFsync whether to admit the producer and respond as soon as the record is written,
   *     so that the first batches share its fsync. This is safe only if the disk makes writes
   *     durable in order, and the caller acknowledges nothing to the client except those batches.
   */
  record AddPartitions(ProducerEpoch producer, List<PartitionId> partitions, boolean beforeFsync)
      implements TransactionRequest {
    public AddPartitions(ProducerEpoch producer, List<PartitionId> partitions) {
      this(producer, partitions, false);
    }
  }

  record AddOffsets(ProducerEpoch producer, String group) implements TransactionRequest {}

  /** EndTxn. With {@code bumpsEpoch} (KIP-890) the next transaction gets its own epoch. */
  record End(ProducerEpoch producer, boolean commit, boolean bumpsEpoch, long spareId)
      implements TransactionRequest {}

  /** An operator's abort of the transaction that started at this time. */
  record Abort(long startedMs) implements TransactionRequest {}
}
