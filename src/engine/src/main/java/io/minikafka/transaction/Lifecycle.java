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
 * Takes transactions to their end: commit, abort, timeout and recovery.
 *
 * <p>A commit flushes its partitions, stores the decision with its consumer offsets, and writes the
 * control batches. Completion needs no fsync: repeating the control batches after a restart is
 * harmless, because no batch of the next transaction becomes durable before its own record, which
 * replaces the decision.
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

  /** Expires idle ids, and stores completions so that a restart need not repeat them. */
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

  /** Frees up to this much memory for groups. */
  public void evictSurplus(long bytes) {
    evict(Math.min(bytes, table.surplusBytes()));
  }

  /**
   * Deletes finished ids until they have freed this much. As after expiry, their producers stay
   * fenced: an unknown id cannot write, and it registers with a new producer id.
   */
  void evict(long bytes) {
    for (long left = bytes; left > 0; ) {
      Transaction next = table.nextToEvict().orElseThrow();
      left -= next.heapBytes();
      context.evicted(next.id(), table.holderOfIds());
      context.delete(next.id());
    }
  }

  /** As in Kafka, a later commit or deletion outside the transaction replaces a pending offset. */
  public void dropOffsets(String group, Set<PartitionId> partitions) {
    for (Transaction open : table.ofGroup(group)) {
      if (open.offsets(group).partitions().anyMatch(partitions::contains)) {
        context.write(open.withOffsets(open.offsets(group).without(partitions)));
      }
    }
  }

  /**
   * After a restore, a surviving producer could commit the rest of a transaction whose start is
   * lost. It may hold any later epoch, so only the reserved one fences it. Call before {@link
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
        // Without a minimum, an abort that finds the disk full would reload the log in a loop.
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

  /** Aborts what is open in partitions but unknown here, as after a repair of either log. */
  public void abortOrphans(Map<ProducerEpoch, List<PartitionId>> openInPartitions) {
    Map<Long, List<PartitionId>> known = new HashMap<>();
    table.open().forEach(open -> known.put(open.writer().id(), open.partitions()));
    openInPartitions.forEach(
        (producer, partitions) -> {
          Set<PartitionId> owned = Set.copyOf(known.getOrDefault(producer.id(), List.of()));
          var orphans = partitions.stream().filter(one -> !owned.contains(one)).toList();
          if (!orphans.isEmpty()) {
            context.start(new PartitionTask("", Action.ABORT, producer, orphans));
            fenceOwner(producer);
          }
        });
  }

  /** The producer of aborted orphans must not commit the rest of its transaction. */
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
