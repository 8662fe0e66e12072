package io.minikafka.broker.groups;

import static io.minikafka.security.acl.Operation.DESCRIBE;
import static io.minikafka.security.acl.ResourceType.TRANSACTIONAL_ID;

import io.minikafka.TopicPartition;
import io.minikafka.audit.Audit;
import io.minikafka.audit.AuditAction;
import io.minikafka.broker.api.Paging;
import io.minikafka.caller.Caller;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.result.GroupResult;
import io.minikafka.result.BrokerError;
import io.minikafka.result.CoordinatorError;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.topic.Topics;
import io.minikafka.transaction.PendingOffsets;
import io.minikafka.transaction.Transaction;
import io.minikafka.transaction.TransactionRequest;
import io.minikafka.transaction.TransactionState;
import io.minikafka.transaction.TransactionTable;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/** Lists, describes and aborts transactions for operators. Any thread; never blocks. */
public record TransactionAdministration(
    Topics topics, Coordinator coordinator, InstantSource clock, Audit audit) {
  private static final System.Logger LOG =
      System.getLogger(TransactionAdministration.class.getName());

  /**
   * Limits the total length of a page's ids. One id can be 32 KiB long, and a page must fit in one
   * gRPC message.
   */
  private static final int PAGE_CHARS = 128 << 10;

  /** {@code next} is the id to continue after, or empty on the last page. */
  public record Page(List<Transaction> transactions, String next, long nowMs) {}

  /** A transaction, with only those of its partitions and groups that the caller may see. */
  public record Description(
      Transaction transaction, List<TopicPartition> partitions, List<String> groups, long nowMs) {}

  public CompletableFuture<Result<Page>> list(
      Access access, boolean openOnly, int pageSize, String after) {
    Predicate<Transaction> wanted =
        one ->
            (!openOnly || one.state().isOpen())
                && access.allows(DESCRIBE, TRANSACTIONAL_ID, one.id());
    return Paging.size(pageSize)
        .compose(size ->
            read(table -> Result.done(page(table.after(after).filter(wanted).iterator(), size))));
  }

  private Page page(Iterator<Transaction> remaining, int size) {
    List<Transaction> page = new ArrayList<>();
    int chars = 0;
    while (remaining.hasNext() && page.size() < size && chars < PAGE_CHARS) {
      page.add(remaining.next());
      chars += page.getLast().id().length();
    }
    return new Page(page, remaining.hasNext() ? page.getLast().id() : "", clock.millis());
  }

  public CompletableFuture<Result<Description>> describe(Access access, String id) {
    return read(table ->
        table
            .find(id)
            .map(found -> Result.done(description(access, found)))
            .orElseGet(() ->
                Result.refused(
                    Refusal.of(
                        BrokerError.UNKNOWN_TRANSACTIONAL_ID,
                        "unknown transactional id '%s'".formatted(Echo.of(id))))));
  }

  private Description description(Access access, Transaction transaction) {
    var partitions =
        transaction.partitions().stream()
            .flatMap(id ->
                topics
                    .topic(id.topicId())
                    .map(topic -> new TopicPartition(topic.name(), id.partition()))
                    .stream())
            .filter(partition -> access.seesTopic(partition.topic()))
            .sorted()
            .toList();
    var groups =
        transaction.groups().stream()
            .map(PendingOffsets::group)
            .filter(access::seesGroup)
            .sorted()
            .toList();
    return new Description(transaction, partitions, groups, clock.millis());
  }

  /**
   * Aborts the ongoing transaction of an id. If {@code startedMs} is given, it must match, so that
   * a later transaction of the same id is not aborted by mistake.
   */
  public CompletableFuture<Result<Description>> abort(
      Caller caller, String id, OptionalLong startedMs, boolean validateOnly) {
    return audit.change(
        caller,
        AuditAction.TRANSACTION_ABORT,
        id,
        validateOnly,
        change ->
            describe(Access.UNRESTRICTED, id)
                .thenCompose(result ->
                    result.compose(found -> {
                      Transaction current = found.transaction();
                      if (current.state() != TransactionState.ONGOING) {
                        return CompletableFuture.completedFuture(notOngoing(id));
                      }
                      if (startedMs.orElse(current.startedMs()) != current.startedMs()) {
                        String what = "'%s' has begun another transaction".formatted(Echo.of(id));
                        return Result.refusedFuture(
                            Refusal.of(
                                BrokerError.TRANSACTION_NOT_ONGOING,
                                Refusal.sincePreview(what).message()));
                      }
                      return validateOnly
                          ? CompletableFuture.completedFuture(result)
                          : abort(caller, found, change);
                    })));
  }

  private CompletableFuture<Result<Description>> abort(
      Caller caller, Description found, Audit.Change change) {
    String id = found.transaction().id();
    var abort = new TransactionRequest.Abort(found.transaction().startedMs());
    return coordinator
        .ask(ticket -> new GroupEvent.Transactional(ticket, id, abort))
        .thenApply(reply -> reply.flatMap(result -> aborted(caller, found, result, change)));
  }

  private static Result<Description> aborted(
      Caller caller, Description found, GroupResult result, Audit.Change change) {
    String id = found.transaction().id();
    if (((GroupResult.Transactional) result).error() != CoordinatorError.NONE) {
      return notOngoing(id);
    }
    LOG.log(
        Level.INFO,
        "Transaction '%s' was aborted by %s at %s"
            .formatted(Echo.of(id), Echo.of(caller.principal()), caller.host()));
    change.applied(
        event -> event.detail("started", Instant.ofEpochMilli(found.transaction().startedMs())));
    return Result.done(found);
  }

  private static Result<Description> notOngoing(String id) {
    return Result.refused(
        Refusal.of(
            BrokerError.TRANSACTION_NOT_ONGOING,
            "nothing to abort: the transaction of '%s' is not ongoing".formatted(Echo.of(id))));
  }

  private <T> CompletableFuture<Result<T>> read(Function<TransactionTable, Result<T>> query) {
    return coordinator
        .query(groups -> query.apply(groups.transactions()))
        .exceptionally(failure -> Result.refused(Coordinator.RefusedException.refusal(failure)));
  }
}
