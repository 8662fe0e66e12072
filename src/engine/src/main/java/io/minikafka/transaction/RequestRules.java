package io.minikafka.transaction;

import static io.minikafka.result.CoordinatorError.CONCURRENT_TRANSACTIONS;
import static io.minikafka.result.CoordinatorError.INVALID_PRODUCER_ID_MAPPING;
import static io.minikafka.result.CoordinatorError.INVALID_TRANSACTION_TIMEOUT;
import static io.minikafka.result.CoordinatorError.INVALID_TXN_STATE;
import static io.minikafka.result.CoordinatorError.NONE;
import static io.minikafka.result.CoordinatorError.PRODUCER_FENCED;
import static io.minikafka.result.CoordinatorError.TRANSACTIONAL_ID_NOT_FOUND;
import static io.minikafka.transaction.TransactionState.ONGOING;

import io.minikafka.result.CoordinatorError;
import io.minikafka.transaction.PartitionTask.Action;
import io.minikafka.transaction.TransactionTable.Entry;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;

/** Validates the requests of producers and operators, and recognizes their retries. */
public final class RequestRules {
  private final TransactionTable table;
  private final TransactionContext context;
  private final Lifecycle lifecycle;
  private final long ticket;
  private final String id;

  public RequestRules(TransactionTable table, TransactionContext context, long ticket, String id) {
    this.table = table;
    this.context = context;
    this.lifecycle = new Lifecycle(table, context);
    this.ticket = ticket;
    this.id = id;
  }

  public void on(TransactionRequest request) {
    switch (request) {
      case TransactionRequest.Init init -> init(init);
      case TransactionRequest.AddPartitions(var producer, var partitions, var _) -> {
        if (accepts(producer) && extend(open -> open.withPartitions(partitions))) {
          context.start(new PartitionTask(id, Action.ADMIT, producer, partitions));
          succeed();
        }
      }
      case TransactionRequest.AddOffsets(var producer, var group) -> {
        if (accepts(producer) && addOffsets(new PendingOffsets(group, List.of()))) {
          succeed();
        }
      }
      case TransactionRequest.End end -> end(end);
      case TransactionRequest.Abort(long startedMs) -> abort(startedMs);
    }
  }

  private void init(TransactionRequest.Init init) {
    Entry entry = table.entries.get(id);
    if (init.timeoutMs() <= 0 || init.timeoutMs() > table.limits.maxTimeoutMs()) {
      fail(INVALID_TRANSACTION_TIMEOUT);
    } else if (entry != null) {
      reinit(entry, init);
    } else if (withinLimit(table.checkNewId(id))) {
      lifecycle.evict(table.shortfallForId(id));
      register(new ProducerEpoch(init.spareId(), (short) 0), init);
    }
  }

  private void reinit(Entry entry, TransactionRequest.Init init) {
    Transaction old = entry.value;
    boolean retry = isRetry(old, init.current());
    if (!retry
        && !init.current().equals(ProducerEpoch.NONE)
        && !init.current().equals(old.producer())) {
      fail(PRODUCER_FENCED);
    } else if (old.state().isOpen()) {
      if (old.state() == ONGOING && entry.committing == null) {
        lifecycle.fence(entry, init.current());
      }
      fail(CONCURRENT_TRANSACTIONS);
    } else {
      register(
          retry && !old.producer().isReserved()
              ? old.producer()
              : old.producer().next(init.spareId()),
          init);
    }
  }

  private void register(ProducerEpoch producer, TransactionRequest.Init init) {
    context.write(
        new Transaction(
            id,
            producer,
            init.current(),
            TransactionState.EMPTY,
            init.timeoutMs(),
            -1,
            context.wallMs(),
            List.of(),
            List.of()));
    succeed();
  }

  /**
   * Returns whether the producer may extend or end its transaction. If not, this method has
   * responded with the error.
   */
  public boolean accepts(ProducerEpoch producer) {
    Entry entry = table.entries.get(id);
    if (entry == null || entry.value.producer().id() != producer.id()) {
      fail(INVALID_PRODUCER_ID_MAPPING);
    } else if (!entry.value.producer().equals(producer) || producer.isReserved()) {
      fail(PRODUCER_FENCED);
    } else if (entry.committing != null || entry.value.state().isCompleting()) {
      fail(CONCURRENT_TRANSACTIONS);
    } else {
      return true;
    }
    return false;
  }

  /**
   * Returns whether AddOffsetsToTxn added the group. If not, this method has responded with the
   * error.
   */
  public boolean includes(String group) {
    boolean added =
        table.entry(id).value.groups().stream().anyMatch(one -> one.group().equals(group));
    if (!added) {
      fail(INVALID_TXN_STATE);
    }
    return added;
  }

  /**
   * Adds the offsets to the transaction. Call {@link #accepts} first.
   *
   * @return false if they exceed a limit, in which case this method has responded with the error
   */
  public boolean addOffsets(PendingOffsets added) {
    return extend(open -> open.withOffsets(open.offsets(added.group()).with(added.offsets())));
  }

  private boolean extend(UnaryOperator<Transaction> change) {
    Entry entry = table.entry(id);
    Transaction before = entry.value;
    Transaction after = change.apply(before.ongoing(context.wallMs()));
    if (!withinLimit(table.checkGrowth(before, after))) {
      return false;
    }
    if (!after.equals(before)) {
      long shortfall = table.shortfall(after.heapBytes() - before.heapBytes());
      // Write before evicting, so that this id has an open transaction and cannot be evicted.
      context.write(after);
      lifecycle.evict(shortfall);
    }
    if (before.state() != ONGOING) {
      table.schedule(entry, context.nowMs() + after.timeoutMs());
    }
    return true;
  }

  private void end(TransactionRequest.End end) {
    Entry entry = table.entries.get(id);
    if (entry != null && end.bumpsEpoch() && isRetry(entry.value, end.producer())) {
      // A commit that finds its transaction aborted means that the broker fenced the producer.
      repeatEnd(
          entry.value,
          end,
          entry.value.state().isCommitted() ? INVALID_TXN_STATE : PRODUCER_FENCED);
    } else if (entry != null
        && !end.bumpsEpoch()
        && entry.value.state() != ONGOING
        && entry.value.producer().equals(end.producer())) {
      repeatEnd(entry.value, end, INVALID_TXN_STATE);
    } else if (accepts(end.producer())) {
      // A KIP-890 producer may abort without knowing whether its first write arrived.
      if (end.commit() && table.entry(id).value.state() != ONGOING) {
        fail(INVALID_TXN_STATE);
      } else {
        lifecycle.end(table.entry(id), ticket, end);
      }
    }
  }

  private void repeatEnd(Transaction ended, TransactionRequest.End end, CoordinatorError mismatch) {
    if (ended.state() == TransactionState.EMPTY || ended.state().isCommitted() != end.commit()) {
      fail(mismatch);
    } else if (ended.state().isCompleting()) {
      fail(CONCURRENT_TRANSACTIONS);
    } else {
      if (end.bumpsEpoch() && ended.producer().isReserved()) {
        context.write(ended.withProducer(ended.producer().next(end.spareId()), ended.previous()));
      }
      succeed();
    }
  }

  private void abort(long startedMs) {
    Entry entry = table.entries.get(id);
    if (entry == null) {
      fail(TRANSACTIONAL_ID_NOT_FOUND);
    } else if (entry.value.state() != ONGOING || entry.value.startedMs() != startedMs) {
      fail(INVALID_TXN_STATE);
    } else {
      lifecycle.abort(id, "requested by an operator");
      entry.waitingTicket = OptionalLong.of(ticket);
    }
  }

  private static boolean isRetry(Transaction current, ProducerEpoch sent) {
    return !sent.equals(ProducerEpoch.NONE) && sent.equals(current.previous());
  }

  private boolean withinLimit(Optional<String> exceeded) {
    if (exceeded.isPresent()) {
      context.refuseForLimit(ticket, exceeded.get());
      table.holderOfFullLimit().ifPresent(context::limitFull);
    }
    return exceeded.isEmpty();
  }

  private void succeed() {
    context.respond(ticket, NONE, table.entry(id).value.producer());
  }

  private void fail(CoordinatorError error) {
    context.respond(ticket, error, ProducerEpoch.NONE);
  }
}
