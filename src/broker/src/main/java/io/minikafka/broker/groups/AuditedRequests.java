package io.minikafka.broker.groups;

import io.minikafka.PartitionId;
import io.minikafka.audit.Audit;
import io.minikafka.audit.AuditAction;
import io.minikafka.audit.EventDraft;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.caller.Caller;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.coordinator.Coordinator.Observed;
import io.minikafka.group.Group;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.Groups;
import io.minikafka.group.result.GroupResult;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.topic.Topics;
import io.minikafka.transaction.Transaction;
import io.minikafka.transaction.TransactionState;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * Adds audit events to the coordinator requests that both admin tools and applications send. Any
 * thread may call it, and it never blocks.
 *
 * <p>The client ID cannot tell the two apart, because a client chooses its own. The effect of a
 * request therefore decides whether it gets an event. A request that applications repeat routinely
 * gets an event only the first time on a connection, and is only counted after that. The default ID
 * of Kafka's admin client only makes the rules stricter.
 */
public final class AuditedRequests {
  private final Topics topics;
  private final Coordinator coordinator;
  private final Audit audit;

  /** Returns the event for a request that has changed the state, or empty if it is only counted. */
  private interface Rule<T> {
    Optional<Consumer<EventDraft>> event(T before, T after);
  }

  public AuditedRequests(DataPlane data) {
    this.topics = data.topics();
    this.coordinator = data.coordinator();
    this.audit = data.security().audit();
  }

  public boolean isEnabled() {
    return audit.isEnabled();
  }

  /**
   * Sends an offset commit that does not come from a member of the group.
   *
   * @param transactionalId empty outside a transaction
   */
  public CompletableFuture<Result<GroupResult>> commit(
      Caller caller,
      String group,
      List<PartitionId> partitions,
      String transactionalId,
      LongFunction<GroupEvent> request) {
    return send(
        caller,
        AuditAction.GROUP_RESET,
        group,
        request,
        groups -> offsets(groups, group, partitions, transactionalId),
        (before, after) -> {
          boolean rewinds =
              before.entrySet().stream()
                  .anyMatch(old -> after.getOrDefault(old.getKey(), -1L) < old.getValue());
          if (!rewinds && isRepeated(caller, AuditAction.GROUP_COMMIT, group)) {
            return Optional.empty();
          }
          return Optional.of(
              event -> describe(event, before, after).detail("transaction", transactionalId));
        });
  }

  public CompletableFuture<Result<GroupResult>> deleteOffsets(
      Caller caller, String group, List<PartitionId> partitions, LongFunction<GroupEvent> request) {
    return send(
        caller,
        AuditAction.GROUP_DELETE_OFFSETS,
        group,
        request,
        groups -> offsets(groups, group, partitions, ""),
        (before, after) -> Optional.of(event -> describe(event, before, after)));
  }

  /** The committed offsets, or those that the transaction would commit. */
  private static Map<PartitionId, Long> offsets(
      Groups groups, String group, List<PartitionId> partitions, String transactionalId) {
    Map<PartitionId, Long> offsets = new HashMap<>();
    Optional<Group> found = groups.find(group, Group.class);
    for (PartitionId id : partitions) {
      found.flatMap(one -> one.offsets.get(id)).ifPresent(old -> offsets.put(id, old.offset()));
    }
    groups
        .transactions()
        .find(transactionalId)
        .map(transaction -> transaction.offsets(group).offsets())
        .orElse(List.of())
        .forEach(pending -> offsets.put(pending.partition(), pending.offset()));
    return offsets;
  }

  private EventDraft describe(
      EventDraft event, Map<PartitionId, Long> before, Map<PartitionId, Long> after) {
    return event.difference(named(event, before), named(event, after));
  }

  private Map<String, Long> named(EventDraft event, Map<PartitionId, Long> offsets) {
    Map<String, Long> named = new HashMap<>();
    offsets.forEach((id, offset) -> {
      String topic = topics.nameOf(id.topicId()).orElse("");
      event.topic(topic);
      named.put(topic + "-" + id.partition(), offset);
    });
    return named;
  }

  /** Sends a LeaveGroup that names members other than the connection's own. */
  public CompletableFuture<Result<GroupResult>> removeMembers(
      Caller caller, String group, LongFunction<GroupEvent> request) {
    return send(
        caller,
        AuditAction.GROUP_REMOVE_MEMBERS,
        group,
        request,
        groups -> groups.instancesByMember(group),
        (before, after) -> Optional.of(event -> event.difference(before, after)));
  }

  /** Sends the InitProducerId of a new producer, which fences the previous one. */
  public CompletableFuture<Result<GroupResult>> initProducer(
      Caller caller, String id, LongFunction<GroupEvent> request) {
    return send(
        caller,
        AuditAction.TRANSACTION_FENCE,
        id,
        request,
        groups -> groups.transactions().find(id),
        (before, after) ->
            before.flatMap(old -> after.flatMap(next -> fenceEvent(caller, old, next))));
  }

  private Optional<Consumer<EventDraft>> fenceEvent(
      Caller caller, Transaction before, Transaction after) {
    boolean aborts = before.state() == TransactionState.ONGOING;
    if (!aborts && isRepeated(caller, AuditAction.TRANSACTION_FENCE, before.id())) {
      return Optional.empty();
    }
    return Optional.of(event ->
        event
            .before("epoch", before.producer().epoch())
            .after("epoch", after.producer().epoch())
            .detail("aborted", aborts ? Instant.ofEpochMilli(before.startedMs()) : ""));
  }

  /** Whether the request is a routine repetition that gets no event. If so, this counts it. */
  private boolean isRepeated(Caller caller, AuditAction action, String resource) {
    if (caller.hasAdminClientId() || audit.isFirstOnConnection(caller, action, resource)) {
      return false;
    }
    audit.count(caller, action, resource, "", BrokerError.NONE);
    return true;
  }

  /**
   * Sends the request and records its event. If the request may come from an application, a failure
   * to write the event does not fail it.
   */
  private <T> CompletableFuture<Result<GroupResult>> send(
      Caller caller,
      AuditAction action,
      String resource,
      LongFunction<GroupEvent> request,
      Function<Groups, T> state,
      Rule<T> rule) {
    if (!isEnabled()) {
      return coordinator.ask(request);
    }
    if (caller.hasAdminClientId() || action == AuditAction.GROUP_DELETE_OFFSETS) {
      return audit.change(
          caller,
          action,
          resource,
          false,
          change ->
              coordinator
                  .observe(request, state)
                  .thenApply(reply -> {
                    event(reply, rule).ifPresent(change::applied);
                    return reply.map(Observed::result);
                  }));
    }
    return coordinator
        .observe(request, state)
        .thenCompose(reply ->
            event(reply, rule)
                .map(describe -> audit.access(caller, action, resource, describe))
                .orElseGet(() -> CompletableFuture.completedFuture(null))
                .thenApply(_ -> reply.map(Observed::result)));
  }

  private static <T> Optional<Consumer<EventDraft>> event(Result<Observed<T>> reply, Rule<T> rule) {
    return reply instanceof Result.Done<Observed<T>>(Observed<T> observed) && observed.isChange()
        ? rule.event(observed.before(), observed.after())
        : Optional.empty();
  }
}
