package io.minikafka.partition;

import io.minikafka.kafkabatch.ControlBatch;
import io.minikafka.partition.AppendResult.Refused;
import io.minikafka.partition.admin.Repair;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.result.BrokerError;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A partition's side of the two-phase commit. This class is thread-safe and never blocks. {@link
 * #prepare} and {@link #complete} take effect in order with appends.
 */
public final class PartitionTransactions {
  private final Partition partition;
  private final AppendQueue queue;
  private final Admissions admissions;
  private final InstantSource clock;

  PartitionTransactions(Partition partition, AppendQueue queue, InstantSource clock) {
    this.partition = partition;
    this.queue = queue;
    this.admissions = queue.admissions();
    this.clock = clock;
  }

  /**
   * Allows a producer to write transactional batches in this epoch. Call after the producer's
   * previous transaction is complete. This permission is called an <em>admission</em>, and is not
   * persisted.
   */
  public void admit(long producerId, short epoch) {
    admissions.admit(producerId, epoch);
  }

  public boolean isAdmitted(long producerId, short epoch) {
    return admissions.isAdmitted(producerId, epoch);
  }

  /**
   * Ends the producer's admission and fsyncs its records. A result of false means that records may
   * be lost, so the transaction must not commit.
   */
  public CompletableFuture<Boolean> prepare(long producerId) {
    CompletableFuture<Long> end = new CompletableFuture<>();
    queue.barrier(() -> {
      admissions.prepare(producerId);
      end.complete(
          partition
              .transactionIndex()
              .open(producerId)
              .map(OpenTransaction::nextOffset)
              .orElse(0L));
    });
    return end.thenCompose(offset ->
        isDurable(producerId, offset)
            ? CompletableFuture.completedFuture(true)
            : partition.flush().thenApply(_ -> isDurable(producerId, offset)));
  }

  private boolean isDurable(long producerId, long end) {
    PartitionStore.Snapshot now = partition.snapshot();
    return now.durable() >= end && !now.isOffline() && !admissions.isIncomplete(producerId);
  }

  /**
   * Ends the admission and appends a control batch (a transaction marker). The batch is written
   * only if the producer has an admission or an open transaction, in this epoch or an earlier one.
   *
   * @param epoch the control batch's producer epoch, which fences earlier epochs
   * @return a future that yields true once the outcome is durable and visible, or the topic has
   *     been deleted. If it yields false, the caller must retry.
   */
  public CompletableFuture<Boolean> complete(long producerId, short epoch, boolean commit) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    append(
        producerId,
        epoch,
        commit && !admissions.isIncomplete(producerId),
        result -> {
          boolean completed =
              !(result instanceof Refused refused) || refused.error() == BrokerError.UNKNOWN_TOPIC;
          if (completed) {
            admissions.removeIncomplete(producerId);
          }
          done.complete(completed);
        });
    return done;
  }

  /**
   * Appends a control batch. It bypasses the topic's limits, which must not keep a transaction from
   * ending.
   */
  private void append(long producerId, short epoch, boolean commit, Consumer<AppendResult> done) {
    if (queue.offer(
        ControlBatch.stored(producerId, epoch, commit, clock.millis()), Durability.FLUSHED, done)) {
      queue.drain();
    }
  }

  /** Returns the open transactions, oldest first. */
  public List<OpenTransaction> open() {
    return partition.transactionIndex().open();
  }

  /**
   * Whether acknowledged batches may have been lost before the partition was opened. If so, the
   * transactions that were undecided at that time must abort.
   */
  public boolean mayHaveLostWrites() {
    return partition.transactionIndex().mayHaveLostWrites();
  }

  /** Aborts the transactions that may have lost records or their control batch. */
  void onRepaired(Repair repair) {
    boolean truncated = repair.action() == RepairAction.CUT;
    admissions.markIncomplete(_ -> truncated);
    for (OpenTransaction open : open()) {
      if (truncated || open.firstOffset() < repair.lostTo()) {
        admissions.markIncomplete(id -> id == open.producerId());
        append(
            open.producerId(),
            open.epoch(),
            false,
            result -> {
              if (result instanceof Refused refused) {
                System.getLogger(PartitionTransactions.class.getName())
                    .log(
                        System.Logger.Level.WARNING,
                        "Cannot abort a transaction in {0} after the repair; restart the broker: {1}",
                        partition.id(),
                        refused.message());
              }
            });
      }
    }
  }
}
