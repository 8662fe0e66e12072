package io.minikafka.transaction;

import static io.minikafka.result.CoordinatorError.NONE;
import static io.minikafka.result.CoordinatorError.PRODUCER_FENCED;
import static io.minikafka.transaction.TransactionState.ONGOING;

import io.minikafka.PartitionId;
import io.minikafka.result.CoordinatorError;
import io.minikafka.transaction.PartitionTask.Action;
import io.minikafka.transaction.TransactionTable.Entry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Ends transactions: it commits them, aborts them, times them out, and resumes them after a
 * restart.
 *
 * <p>A commit first flushes the transaction's partitions. It then stores the decision together with
 * the consumer offsets, and finally writes the control batches.
 *
 * <p>The completion needs no fsync of its own. If a restart finds only the decision, it writes the
 * control batches again. They cannot end the producer's next transaction by mistake: the record
 * that begins that transaction replaces the decision, and none of its batches becomes durable
 * before that record.
 */
public final class Lifecycle {
  private static final long RETRY_MS = 1_000;

  /** Keeps the records of one sweep within one batch of the offsets log. */
  private static final long SWEEP_BYTES = 8 << 20;

  private final TransactionTable table;
  private final TransactionContext context;

  public Lifecycle(TransactionTable table, TransactionContext context) {
    this.table = table;
    this.context = context;
  }

  void end(Entry entry, long ticket, TransactionRequest.End end) {
    entry.waitingTicket = OptionalLong.of(ticket);
    if (end.commit()) {
      entry.committing = end;
      run(entry, Action.FLUSH);
    } else {
      decide(entry, end);
    }
  }

  private void decide(Entry entry, TransactionRequest.End end) {
    Transaction open = entry.value.ongoing(context.wallMs());
    decide(
        entry,
        end.bumpsEpoch()
            ? open.withProducer(open.producer().next(end.spareId()), open.producer())
            : open,
        end.commit());
  }

  private void decide(Entry entry, Transaction open, boolean commit) {
    entry.committing = null;
    table.cancel(entry);
    context.write(open.decided(commit, context.wallMs()));
    if (commit) {
      open.groups().forEach(context::commitOffsets);
    }
    writeControlBatches(entry);
  }

  /** Aborts an ongoing transaction. Its producer can continue only by obtaining the new epoch. */
  public void abort(String id, String reason) {
    Entry entry = table.entry(id);
    fence(entry, entry.value.producer());
    context.aborted(id, reason);
  }

  /**
   * Aborts the transaction and raises the epoch.
   *
   * @param mayResume becomes {@link Transaction#previous}, so that a producer with this epoch can
   *     still obtain the new one
   */
  void fence(Entry entry, ProducerEpoch mayResume) {
    respond(entry, PRODUCER_FENCED, ProducerEpoch.NONE);
    decide(entry, entry.value.withProducer(entry.value.producer().bumped(), mayResume), false);
  }

  private void writeControlBatches(Entry entry) {
    run(entry, entry.value.state().isCommitted() ? Action.COMMIT : Action.ABORT);
  }

  private void run(Entry entry, Action action) {
    Transaction value = entry.value;
    entry.running = new PartitionTask(value.id(), action, value.writer(), value.partitions());
    context.start(entry.running);
  }

  public void finished(PartitionTask task, boolean succeeded) {
    Entry entry = table.entries.get(task.id);
    if (entry == null || !task.equals(entry.running)) {
      return;
    }
    entry.running = null;
    if (entry.committing != null) {
      if (succeeded) {
        decide(entry, entry.committing);
      } else {
        abort(task.id, "a partition could not make its records durable");
      }
      return;
    }
    // The decision is durable, so the response does not wait for an offline partition.
    respond(entry, NONE, entry.value.producer());
    if (succeeded) {
      table.put(entry.value.completed());
      entry.unsaved = true;
    } else {
      table.schedule(entry, context.nowMs() + RETRY_MS);
    }
  }

  private void respond(Entry entry, CoordinatorError error, ProducerEpoch producer) {
    entry.waitingTicket.ifPresent(ticket -> context.respond(ticket, error, producer));
    entry.waitingTicket = OptionalLong.empty();
  }

  public void tick() {
    while (table.nextDeadlineMs() <= context.nowMs()) {
      Entry entry = table.takeNextDue();
      if (entry.value.state() == ONGOING) {
        abort(
            entry.value.id(),
            "it exceeded its timeout of %d ms. If its producer is only slow, raise transaction.timeout.ms; see docs/develop/transactions.md#guarantees"
                .formatted(entry.value.timeoutMs()));
      } else {
        writeControlBatches(entry);
      }
    }
  }

  /**
   * Deletes expired ids, and stores the completed transactions so that a restart need not write
   * their control batches again.
   */
  public void sweep() {
    long budget = SWEEP_BYTES;
    for (Entry entry : List.copyOf(table.entries.values())) {
      Transaction value = entry.value;
      boolean expired =
          !value.state().isOpen()
              && context.wallMs() - value.updatedMs() >= table.limits.idExpirationMs();
      if (budget > 0 && (expired || entry.unsaved)) {
        budget -= value.heapBytes();
        if (expired) {
          context.delete(value.id());
        } else {
          context.write(value);
        }
      }
    }
  }

  /**
   * Evicts finished ids to free memory for groups. The amount is capped at {@link
   * TransactionTable#surplusBytes}.
   */
  public void evictSurplus(long bytes) {
    evict(Math.min(bytes, table.surplusBytes()));
  }

  /**
   * Deletes finished ids until at least {@code bytes} are freed. Their producers stay fenced, as
   * they do after expiry: a producer cannot write under an unknown id, and gets a new producer id
   * when it registers again.
   */
  void evict(long bytes) {
    for (long left = bytes; left > 0; ) {
      Transaction next = table.nextToEvict().orElseThrow();
      left -= next.heapBytes();
      context.evicted(next.id(), table.holderOfIds());
      context.delete(next.id());
    }
  }

  /**
   * Removes the group's pending offsets for these partitions from all transactions. As in Kafka, a
   * later commit or deletion outside a transaction overrides a pending offset.
   */
  public void dropOffsets(String group, Set<PartitionId> partitions) {
    for (Transaction open : table.ofGroup(group)) {
      if (open.offsets(group).partitions().anyMatch(partitions::contains)) {
        context.write(open.withOffsets(open.offsets(group).without(partitions)));
      }
    }
  }

  /**
   * Fences every producer after a restore. A producer that is still running could otherwise commit
   * the rest of a transaction whose start was lost. Its epoch may be any amount above the restored
   * one, so only the reserved, highest epoch is certain to fence it. Call this before {@link
   * #recover}.
   */
  public void fenceAll() {
    for (Transaction old : table.after("").toList()) {
      if (!old.producer().isReserved() || !old.previous().equals(ProducerEpoch.NONE)) {
        long id = (old.state().isOpen() ? old.writer() : old.producer()).id();
        Transaction fenced =
            old.withProducer(new ProducerEpoch(id, Short.MAX_VALUE), ProducerEpoch.NONE);
        context.write(old.state() == ONGOING ? fenced.decided(false, context.wallMs()) : fenced);
      }
    }
  }

  /** Resumes the transactions that were loaded from the log. */
  public void recover(Predicate<PartitionId> mayHaveLostWrites) {
    for (Transaction open : table.open()) {
      Entry entry = table.entry(open.id());
      if (open.state().isCompleting()) {
        writeControlBatches(entry);
      } else if (open.inputsAndOutputs().anyMatch(mayHaveLostWrites)) {
        abort(open.id(), "records may have been lost before the restart");
      } else {
        context.start(
            new PartitionTask(open.id(), Action.ADMIT, open.producer(), open.partitions()));
        long leftMs = open.timeoutMs() - Math.max(0, context.wallMs() - open.startedMs());
        // Even an overdue transaction waits RETRY_MS. If the disk is full, its abort cannot be
        // stored, and the coordinator reloads the log and gets here again. Without the delay, that
        // would be a tight loop.
        table.schedule(entry, context.nowMs() + Math.max(RETRY_MS, leftMs));
      }
    }
  }

  public void prepareRepair(PartitionId partition) {
    abortIf(
        open -> open.partitions().contains(partition),
        "one of its partitions is being repaired or replaced");
  }

  public void truncated(PartitionId partition) {
    abortIf(
        open -> open.inputsAndOutputs().anyMatch(partition::equals),
        "a repair truncated one of its partitions");
  }

  private void abortIf(Predicate<Transaction> affected, String reason) {
    for (Transaction open : table.open()) {
      if (open.state() == ONGOING && affected.test(open)) {
        abort(open.id(), reason);
      }
    }
  }

  /**
   * Aborts orphans: transactions that are open in a partition although the coordinator has no
   * record of that. A repair of the partition or of the offsets log can leave them.
   */
  public void abortOrphans(Map<ProducerEpoch, List<PartitionId>> openInPartitions) {
    Map<Long, List<PartitionId>> known = new HashMap<>();
    table.open().forEach(open -> known.put(open.writer().id(), open.partitions()));
    openInPartitions.forEach((producer, partitions) -> {
      Set<PartitionId> owned = Set.copyOf(known.getOrDefault(producer.id(), List.of()));
      var orphans = partitions.stream().filter(one -> !owned.contains(one)).toList();
      if (!orphans.isEmpty()) {
        context.start(new PartitionTask("", Action.ABORT, producer, orphans));
        fenceOwner(producer);
      }
    });
  }

  /** Fences the producer of an orphan, so that it cannot commit the rest of its transaction. */
  private void fenceOwner(ProducerEpoch producer) {
    for (Entry entry : table.entries.values()) {
      Transaction value = entry.value;
      if (value.producer().equals(producer) && !producer.isReserved()) {
        if (value.state() == ONGOING) {
          abort(value.id(), "its state is incomplete");
        } else {
          context.write(value.withProducer(producer.bumped(), ProducerEpoch.NONE));
        }
      }
    }
  }
}
