package io.minikafka.group;

import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.result.GroupNews;
import io.minikafka.group.result.GroupResult;
import io.minikafka.limit.Holder;
import io.minikafka.result.BrokerError;
import io.minikafka.result.CoordinatorError;
import io.minikafka.transaction.Lifecycle;
import io.minikafka.transaction.PartitionTask;
import io.minikafka.transaction.PendingOffsets;
import io.minikafka.transaction.ProducerEpoch;
import io.minikafka.transaction.RequestRules;
import io.minikafka.transaction.Transaction;
import io.minikafka.transaction.TransactionContext;
import java.util.Optional;

/** Connects the transaction state machine to the offsets log and to the offsets of groups. */
record TransactionRules(EventContext context) implements TransactionContext {
  Lifecycle lifecycle() {
    return new Lifecycle(context.table.transactions, this);
  }

  RequestRules request(long ticket, String id) {
    return new RequestRules(context.table.transactions, this, ticket, id);
  }

  void on(GroupEvent.TransactionalCommit event) {
    RequestRules request = request(event.ticket(), event.id());
    if (request.accepts(event.producer())
        && (event.addsGroup() || request.includes(event.group()))) {
      new KafkaCommits(context, event.ticket(), event.group())
          .stage(
              event.commit(),
              offsets -> request.addOffsets(new PendingOffsets(event.group(), offsets)));
    }
  }

  /** Refuses a change of offsets that an open transaction could overwrite. */
  Optional<GroupResult.Refused> checkNonePending(String group) {
    return context.table.transactions.ofGroup(group).stream()
        .findFirst()
        .flatMap(open ->
            Checks.refuse(
                BrokerError.GROUP_IN_USE,
                "group %s has pending offsets in transaction '%s'".formatted(group, open.id())));
  }

  void abortPending(String group) {
    context
        .table
        .transactions
        .ofGroup(group)
        .forEach(open -> lifecycle().abort(open.id(), "the offsets of its group were reset"));
  }

  @Override
  public long nowMs() {
    return context.nowMs;
  }

  @Override
  public long wallMs() {
    return context.wallMs;
  }

  @Override
  public void write(Transaction transaction) {
    context.write(new GroupRecord.Transactional(transaction));
  }

  @Override
  public void delete(String id) {
    context.delete(new GroupRecord.TransactionKey(id));
  }

  @Override
  public void evicted(String id, Holder holder) {
    context.tell(new GroupNews.TransactionalIdEvicted(id, holder));
  }

  @Override
  public void commitOffsets(PendingOffsets pending) {
    var offsets =
        pending.offsets().stream()
            .filter(one -> context.table.topics.hasPartition(one.partition()))
            .toList();
    if (!offsets.isEmpty()) {
      new KafkaCommits(context, 0, pending.group()).store(offsets);
    }
  }

  @Override
  public void start(PartitionTask task) {
    context.tasks.add(task);
  }

  @Override
  public void respond(long ticket, CoordinatorError error, ProducerEpoch producer) {
    context.answer(ticket, new GroupResult.Transactional(error, producer));
  }

  @Override
  public void refuseForLimit(long ticket, String message) {
    context.refuse(ticket, BrokerError.LIMIT_REACHED, message);
  }

  @Override
  public void limitFull(Holder holder) {
    context.tell(new GroupNews.RefusedAtLimit(holder));
  }

  @Override
  public void aborted(String id, String reason) {
    context.tell(new GroupNews.TransactionAborted(id, reason));
  }
}
