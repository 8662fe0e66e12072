package io.minikafka.transaction;

import io.minikafka.limit.Holder;
import io.minikafka.result.CoordinatorError;

/**
 * Gives the state machine the time, storage and responses for one event. All writes of the event
 * form one atomic batch.
 */
public interface TransactionContext {
  /** The time on a monotonic clock. */
  long nowMs();

  long wallMs();

  /** Writes the record and applies it to the table. */
  void write(Transaction transaction);

  void delete(String id);

  void commitOffsets(PendingOffsets offsets);

  void start(PartitionTask task);

  void respond(long ticket, CoordinatorError error, ProducerEpoch producer);

  void refuseForLimit(long ticket, String message);

  /** Reports an id that was deleted before it expired. */
  void evicted(String id, Holder holder);

  /** Reports that open transactions leave no space for a request. */
  void limitFull(Holder holder);

  /** Reports an abort that the producer did not request. */
  void aborted(String id, String reason);
}
