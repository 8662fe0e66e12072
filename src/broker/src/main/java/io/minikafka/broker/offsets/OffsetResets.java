package io.minikafka.broker.offsets;

import static io.minikafka.security.acl.Operation.READ;
import static io.minikafka.security.acl.ResourceType.GROUP;

import io.minikafka.PartitionId;
import io.minikafka.audit.Audit;
import io.minikafka.audit.AuditAction;
import io.minikafka.broker.groups.GroupInspection;
import io.minikafka.broker.offsets.PartitionReset.Clamp;
import io.minikafka.broker.share.ShareFetch;
import io.minikafka.caller.Caller;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.admin.AdminEvent;
import io.minikafka.group.admin.AdminEvent.OffsetChange;
import io.minikafka.group.config.GroupConfig.OffsetReset;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.result.GroupPositions;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.result.GroupResult.UndoneOffset;
import io.minikafka.group.share.StartQueue;
import io.minikafka.partition.Partition;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.topic.Topics;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Resets the committed offsets of groups. A wrong reset skips or repeats records, so it takes two
 * steps: {@link #plan} shows the effect and changes nothing, and {@link #apply} carries out exactly
 * that plan.
 *
 * <p>{@link ResetPlans} keeps the plans in memory for {@link ResetPlans#LIFETIME}, and limits their
 * number and size. A plan can be applied once. Applying it fails with {@link
 * BrokerError#UNKNOWN_PLAN} if the plan is no longer kept, and with {@link BrokerError#STATE_MOVED}
 * if it is outdated: the group's generation or an affected commit has changed, a topic was deleted,
 * or a new offset is now beyond the end of its log. An offset that has expired is raised to the log
 * start. A plan that was refused because the group is in use, or because the broker could not
 * write, can be applied again.
 *
 * <p>For example, a plan moves a partition from offset 500 back to 100. If a consumer commits 520
 * in the meantime, the plan is refused and the operator must plan again.
 *
 * <p>With {@code validateOnly}, the response is the same but nothing changes.
 *
 * <p>Any thread may call it, including event loops: the worker reads the logs, and changes are
 * queued for the coordinator. The futures may complete on any thread.
 */
public final class OffsetResets {

  private final Topics topics;
  private final Coordinator coordinator;
  private final Audit audit;
  private final Executor worker;
  private final ResetPlanner planner;
  private final ResetPlans plans;

  /**
   * @param tokens supplies a new, unguessable token for each plan
   */
  public OffsetResets(
      Topics topics,
      Coordinator coordinator,
      Audit audit,
      Executor worker,
      InstantSource clock,
      Supplier<String> tokens,
      long planBytes) {
    this.topics = topics;
    this.coordinator = coordinator;
    this.audit = audit;
    // A reset by time may wait for the bucket.
    this.worker = topics.coldReader().orElse(worker);
    this.planner = new ResetPlanner(topics, clock);
    this.plans = new ResetPlans(clock, tokens, planBytes);
  }

  /** What the coordinator reports about the group to reset and the group to copy offsets from. */
  private record GroupStates(
      Optional<String> nameError, Optional<GroupPositions> at, Optional<GroupPositions> from) {}

  /**
   * Computes what a reset would do, and keeps the plan for {@link #apply}.
   *
   * @param group the group to reset, which need not exist
   * @param partitions the partitions to reset; if empty, all that the group has committed or
   *     subscribed to
   */
  public CompletableFuture<Result<OffsetPlan>> plan(
      Access access, String group, List<PartitionSelection> partitions, ResetTarget target) {
    if (target instanceof ResetTarget.FromPlan(String token)) {
      return planAgain(access, group, token);
    }
    CompletableFuture<Result<OffsetPlan>> response = new CompletableFuture<>();
    coordinator
        .query(groups ->
            new GroupStates(
                groups.nameError(group),
                groups.positions(group),
                target instanceof ResetTarget.FromGroup(String other)
                    ? groups.positions(other)
                    : Optional.empty()))
        .thenApplyAsync(
            states ->
                states
                    .nameError()
                    .map(error -> Result.<ResetPlans.Draft>refused(Refusal.invalid("group", error)))
                    .orElseGet(() ->
                        planner.plan(
                            new ResetPlanner.Request(
                                group,
                                partitions,
                                target,
                                states.at(),
                                states.from(),
                                response::isCancelled),
                            access)),
            worker)
        .thenApply(planned -> planned.map(plans::keep))
        .exceptionally(GroupInspection::refused)
        .whenComplete((planned, failure) -> {
          if (failure == null) {
            response.complete(planned);
          } else {
            response.completeExceptionally(failure);
          }
        });
    return response;
  }

  /** The topics are checked last, so that the new plan cannot be for later ones of their names. */
  private CompletableFuture<Result<OffsetPlan>> planAgain(
      Access access, String group, String token) {
    Optional<OffsetPlan> found = plans.peek(token).filter(plan -> plan.group().equals(group));
    if (found.isEmpty()) {
      return Result.refusedFuture(unknownPlan());
    }
    OffsetPlan earlier = found.get();
    Optional<Refusal> denied = checkApply(access, token);
    if (denied.isPresent()) {
      return Result.refusedFuture(denied.get());
    }
    if (earlier.changes().isEmpty()) {
      return CompletableFuture.completedFuture(Result.done(earlier));
    }
    return plan(access, group, List.of(), earlier.newOffsets())
        .thenApply(
            planned -> checkTopicsExist(earlier).map(Result::<OffsetPlan>refused).orElse(planned));
  }

  /**
   * Applies a plan atomically.
   *
   * @param force whether to apply it even if the group has members; the owners of the partitions
   *     are then fenced
   */
  public CompletableFuture<Result<AppliedReset>> apply(
      Caller caller, String token, boolean force, boolean validateOnly) {
    String group = plans.peek(token).map(OffsetPlan::group).orElse("");
    return audit.change(
        caller,
        AuditAction.GROUP_RESET,
        group,
        validateOnly,
        change -> apply(caller, token, force, validateOnly, change));
  }

  private CompletableFuture<Result<AppliedReset>> apply(
      Caller caller, String token, boolean force, boolean validateOnly, Audit.Change change) {
    Optional<OffsetPlan> found = validateOnly ? plans.peek(token) : plans.take(token);
    if (found.isEmpty()) {
      return Result.refusedFuture(unknownPlan());
    }
    OffsetPlan plan = found.get().raisedTo(coordinator.logStarts());
    Optional<Refusal> deletedTopic = checkTopicsExist(plan);
    if (deletedTopic.isPresent()) {
      plans.drop(plan);
      return Result.refusedFuture(deletedTopic.get());
    }
    return coordinator
        .ask(ticket ->
            new AdminEvent.SetOffsets(
                ticket,
                plan.group(),
                plan.changes(),
                force,
                validateOnly,
                OptionalLong.of(plan.generation()),
                coordinator.logStarts(),
                coordinator.logEnds()))
        .thenApply(reply ->
            applied(
                caller, plan, validateOnly, reply.map(GroupResult.OffsetsSet.class::cast), change));
  }

  /**
   * Refuses a plan whose topic was deleted. This is checked before the coordinator gets the
   * request, because only the plan still has the topic's name for the message.
   */
  private Optional<Refusal> checkTopicsExist(OffsetPlan plan) {
    List<PartitionId> ids = plan.changes().stream().map(OffsetChange::partition).toList();
    return ids.stream()
        .filter(id -> topics.partition(id).isEmpty())
        .findFirst()
        .map(id ->
            Refusal.of(
                BrokerError.STATE_MOVED,
                "the topic of %s was deleted after planning; plan again".formatted(plan.name(id))));
  }

  private Result<AppliedReset> applied(
      Caller caller,
      OffsetPlan plan,
      boolean validateOnly,
      Result<GroupResult.OffsetsSet> result,
      Audit.Change change) {
    switch (result) {
      case Result.Done(GroupResult.OffsetsSet(long generation, var previous)) -> {
        if (!validateOnly) {
          plans.drop(plan);
          List<String> changed =
              plan.partitions().stream()
                  .filter(PartitionReset::isChange)
                  .map(GroupAudit::inWords)
                  .toList();
          GroupAudit.log(caller, "offsets of group '%s' were set".formatted(plan.group()), changed);
          change.applied(event -> GroupAudit.describe(event, plan.partitions()));
        }
        return Result.done(new AppliedReset(plan.group(), generation, plan.partitions()));
      }

      case Result.Refused(Refusal refusal) -> {
        if (isRetriable(refusal)) {
          plans.giveBack(plan);
        } else {
          plans.drop(plan);
        }
        return Result.refused(refusal);
      }
    }
  }

  /** Whether the plan remains valid after this refusal, so that the caller can retry it. */
  private static boolean isRetriable(Refusal refusal) {
    return switch (refusal.error()) {
      case GROUP_IN_USE,
          LIMIT_REACHED,
          DISK_FULL,
          SHUTTING_DOWN,
          COORDINATOR_LOADING,
          COORDINATOR_UNAVAILABLE ->
          true;
      default -> false;
    };
  }

  /**
   * Atomically restores the offsets that the group's last reset replaced.
   *
   * @param force whether to restore them even if the group has members, as for {@link #apply}
   */
  public CompletableFuture<Result<UndoneReset>> undo(
      Caller caller, String group, boolean force, boolean validateOnly) {
    return undo(caller, group, OptionalLong.empty(), force, validateOnly);
  }

  private CompletableFuture<Result<UndoneReset>> undo(
      Caller caller, String group, OptionalLong resetAtMs, boolean force, boolean validateOnly) {
    return audit.change(
        caller,
        AuditAction.GROUP_UNDO_RESET,
        group,
        validateOnly,
        change ->
            coordinator
                .ask(ticket ->
                    new AdminEvent.UndoReset(
                        ticket, group, force, validateOnly, coordinator.logEnds(), resetAtMs))
                .thenApply(reply ->
                    reply.map(done ->
                        undone(caller, group, validateOnly, (GroupResult.Undone) done, change))));
  }

  /**
   * Undoes the last reset if the caller may read all of its topics.
   *
   * @param resetAtMs the time of the reset that a preview showed; empty accepts any
   */
  public CompletableFuture<Result<UndoneReset>> undo(
      Access access,
      Caller caller,
      String group,
      OptionalLong resetAtMs,
      boolean force,
      boolean validateOnly) {
    if (access.isUnrestricted()) {
      return undo(caller, group, resetAtMs, force, validateOnly);
    }
    return undo(caller, group, resetAtMs, force, true)
        .thenApply(trial ->
            trial.flatMap(reset ->
                ResetPlanner.checkRead(
                        access, reset.partitions().stream().map(PartitionReset::topic))
                    .map(Result::<UndoneReset>refused)
                    .orElse(trial)))
        .thenCompose(allowed ->
            allowed.compose(reset ->
                undo(
                    caller,
                    group,
                    OptionalLong.of(reset.resetAt().toEpochMilli()),
                    force,
                    validateOnly)));
  }

  private UndoneReset undone(
      Caller caller,
      String group,
      boolean validateOnly,
      GroupResult.Undone undone,
      Audit.Change change) {
    List<PartitionReset> partitions =
        undone.offsets().stream().map(this::undone).sorted(PartitionReset.ORDER).toList();
    if (!validateOnly) {
      GroupAudit.log(
          caller,
          "a reset of group '%s' was undone".formatted(Echo.of(group)),
          partitions.stream().map(GroupAudit::inWords).toList());
    }
    change.applied(event -> GroupAudit.describe(event, partitions));
    return new UndoneReset(
        undone.generation(),
        Instant.ofEpochMilli(undone.resetAtMs()),
        partitions,
        undone.groupGone());
  }

  private PartitionReset undone(UndoneOffset one) {
    OptionalLong now =
        one.now().map(CommittedOffset::offset).map(OptionalLong::of).orElseGet(OptionalLong::empty);
    long to = now.orElse(one.reset());
    // Offsets below the log start have been deleted, so they count as neither replayed nor skipped.
    long start =
        topics
            .partition(one.partition())
            .map(Partition::snapshot)
            .map(log -> log.start())
            .orElse(0L);
    return new PartitionReset(
        topics.nameOf(one.partition().topicId()).orElse(one.partition().topicId().toString()),
        one.partition().partition(),
        OptionalLong.of(one.reset()),
        now,
        Math.max(0, one.reset() - Math.max(to, start)),
        Math.max(0, to - Math.max(one.reset(), start)),
        Clamp.NONE,
        now.isEmpty()
            ? List.of("no offset was committed before the reset; the commit is removed")
            : List.of());
  }

  /** Gives a share group its first offsets in a topic; see {@link StartQueue}. */
  public CompletableFuture<Result<StartQueue.Started>> startQueue(
      Caller caller,
      String group,
      String topic,
      Optional<OffsetReset> start,
      boolean validateOnly) {
    var request =
        new StartQueue(
            topic,
            start,
            id ->
                topics
                    .partition(id)
                    .filter(one -> one.snapshot().readable())
                    .map(ShareFetch::bounds),
            validateOnly);
    return audit.change(
        caller,
        AuditAction.GROUP_RESET,
        group,
        validateOnly,
        change ->
            coordinator
                .ask(ticket -> new GroupEvent.Request(ticket, group, request))
                .thenApply(reply ->
                    reply.map(done -> {
                      var started = (StartQueue.Started) done;
                      if (!validateOnly && started.start().isPresent()) {
                        GroupAudit.started(caller, group, topic, started.offsets(), change);
                      }
                      return started;
                    })));
  }

  /** Whether the caller may apply a plan now. Holding its token grants nothing. */
  public Optional<Refusal> checkApply(Access access, String token) {
    return plans
        .peek(token)
        .map(plan ->
            access
                .check(READ, GROUP, plan.group())
                .or(() -> ResetPlanner.checkRead(access, plan.topics().values().stream())))
        .orElseGet(() -> Optional.of(unknownPlan()));
  }

  private static Refusal unknownPlan() {
    return Refusal.of(
        BrokerError.UNKNOWN_PLAN,
        "Unknown plan: it expired after %d minutes, was applied, or was discarded"
                .formatted(ResetPlans.LIFETIME.toMinutes())
            + " for newer ones or at a restart; plan again");
  }
}
