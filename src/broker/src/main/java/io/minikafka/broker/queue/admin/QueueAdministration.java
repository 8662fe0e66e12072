package io.minikafka.broker.queue.admin;

import static io.minikafka.result.Futures.then;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.minikafka.Counted;
import io.minikafka.PartitionId;
import io.minikafka.Timers;
import io.minikafka.TopicPartition;
import io.minikafka.audit.Audit;
import io.minikafka.audit.AuditAction;
import io.minikafka.broker.deadletter.DeadLetterQueues;
import io.minikafka.broker.groups.GroupInspection;
import io.minikafka.broker.queue.JobErrors;
import io.minikafka.broker.records.RecordAccess;
import io.minikafka.caller.Caller;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.GroupRequest;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.share.JobCounts;
import io.minikafka.group.share.Pause;
import io.minikafka.group.share.Purge;
import io.minikafka.group.share.QueueStatus;
import io.minikafka.group.share.QueueView;
import io.minikafka.group.share.Queues;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Echo;
import io.minikafka.result.Futures;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.Security;
import io.minikafka.security.acl.Access;
import io.minikafka.security.acl.Operation;
import io.minikafka.text.Printable;
import io.minikafka.topic.Topics;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Shows, pauses and purges queues. The caller authorizes the group, and this class its topics. Any
 * thread; never blocks.
 *
 * @param executor reads the logs; not the one that appends need
 */
public record QueueAdministration(
    Topics topics,
    Coordinator coordinator,
    DeadLetterQueues deadLetters,
    RecordAccess records,
    JobErrors errors,
    Security security,
    Executor executor,
    Timers timers) {
  private static final System.Logger LOG = System.getLogger(QueueAdministration.class.getName());

  /**
   * @param changed false if the queue was in the requested state already
   */
  public record PauseOutcome(QueueStatus status, boolean changed) {}

  /**
   * @param token limits a later purge to the jobs of this one
   */
  public record Purged(long jobs, boolean isAtMost, long running, String token) {}

  /** The counts cover the topics that the caller may describe. */
  public CompletableFuture<Result<QueueStatus>> describe(Caller caller, String group) {
    Access access = security.access(caller);
    return query(group, QueueView::status)
        .thenApply(result -> result.map(status -> status.only(access::seesTopic)));
  }

  /** Leaves out the topics that the caller may not read. */
  public CompletableFuture<Result<QueuedJobPage>> listJobs(Caller caller, QueuedJobQuery query) {
    record Scope(NavigableMap<TopicPartition, PartitionId> partitions, boolean readsCommitted) {}
    Function<ListCursor, CompletableFuture<Result<QueuedJobPage>>> list =
        from ->
            then(
                query(query.group(), view -> new Scope(view.partitions(), view.readsCommitted())),
                scope ->
                    new QueuedJobListing(
                            this, caller, query, scope.partitions, scope.readsCommitted)
                        .run(from));
    return query
        .problem()
        .map(Result::<ListCursor>refused)
        .orElseGet(() -> ListCursor.of(query))
        .compose(from ->
            records.withMemory(caller, QueuedJobListing.HEAP_BYTES, () -> list.apply(from)));
  }

  public CompletableFuture<Result<PauseOutcome>> setPaused(
      Caller caller, String group, boolean paused, boolean validateOnly) {
    AuditAction action = paused ? AuditAction.GROUP_PAUSE : AuditAction.GROUP_RESUME;
    Function<Audit.Change, CompletableFuture<Result<PauseOutcome>>> body =
        change ->
            then(
                ask(group, new Pause(paused, validateOnly)),
                done -> {
                  boolean changed = ((Pause.Done) done).isChange();
                  if (changed && !validateOnly) {
                    change.applied(_ -> {});
                    log(caller, paused ? "paused" : "resumed", group);
                  }
                  return describe(caller, group)
                      .thenApply(now -> now.map(status -> new PauseOutcome(status, changed)));
                });
    return security.audit().change(caller, action, group, validateOnly, body);
  }

  /**
   * @param failed dismisses the failed jobs instead of the waiting and retrying ones
   * @param token that of a validation; empty for all jobs that exist now
   */
  public CompletableFuture<Result<Purged>> purge(
      Caller caller, String group, boolean failed, String token, boolean validateOnly) {
    Function<Audit.Change, CompletableFuture<Result<Purged>>> body =
        change ->
            then(
                readableTopics(caller, group),
                names ->
                    (failed
                            ? dismiss(caller, group, token, validateOnly)
                            : finishQueued(group, token, validateOnly))
                        .thenApply(result -> {
                          if (!validateOnly && result instanceof Result.Done<Purged>(var done)) {
                            report(caller, group, failed, names, done, change);
                          }
                          return result;
                        }));
    return security.audit().change(caller, AuditAction.GROUP_PURGE, group, validateOnly, body);
  }

  /** Refused unless the caller may read all the group's topics. */
  private CompletableFuture<Result<List<String>>> readableTopics(Caller caller, String group) {
    Access access = security.access(caller);
    return then(
        query(group, QueueView::partitions),
        partitions -> {
          var names = partitions.keySet().stream().map(TopicPartition::topic).distinct().toList();
          Optional<Refusal> denied =
              names.stream()
                  .flatMap(name -> access.checkResolvedTopic(Operation.READ, name).stream())
                  .findFirst();
          return completedFuture(
              denied.isPresent() ? Result.refused(denied.get()) : Result.done(names));
        });
  }

  private CompletableFuture<Result<Purged>> dismiss(
      Caller caller, String group, String token, boolean validateOnly) {
    var tokens = new PurgeToken(group, true);
    Access access = security.access(caller);
    return Futures.map(
        tokens
            .decodeFailed(token)
            .compose(scope -> deadLetters.dismiss(access, group, scope, validateOnly)),
        done -> new Purged(done.jobs(), false, 0, tokens.encode(done.scope())));
  }

  private CompletableFuture<Result<Purged>> finishQueued(
      String group, String token, boolean validateOnly) {
    var tokens = new PurgeToken(group, false);
    return tokens
        .decode(token)
        .compose(scope -> ask(group, new Purge(scope, coordinator::jobLog, validateOnly)))
        .thenApply(result ->
            result
                .map(Purge.Done.class::cast)
                .map(done ->
                    new Purged(
                        done.jobs(),
                        done.isAtMost(),
                        done.running(),
                        tokens.encode(done.scope()))));
  }

  private static void report(
      Caller caller,
      String group,
      boolean failed,
      List<String> topics,
      Purged done,
      Audit.Change change) {
    if (done.jobs + done.running > 0) {
      log(
          caller,
          "purged %s of".formatted(Counted.of(done.jobs, failed ? "failed job" : "job")),
          group);
      change.applied(event -> {
        topics.forEach(event::topic);
        event
            .detail(failed ? "failed" : "jobs", done.jobs)
            .detail("running", failed ? "" : done.running);
      });
    }
  }

  /** What deleting the group does to its jobs; empty if it has none, or is not a queue. */
  public CompletableFuture<Optional<String>> deletionWarning(Caller caller, String group) {
    return describe(caller, group)
        .thenApply(result ->
            result instanceof Result.Done<QueueStatus>(QueueStatus status)
                ? deletionWarning(status)
                : Optional.empty());
  }

  private static Optional<String> deletionWarning(QueueStatus status) {
    JobCounts counts = status.total();
    long unfinished = counts.waiting() + counts.running() + counts.retrying();
    String text = "";
    if (unfinished > 0) {
      text +=
          "The group forgets %s%s, with their attempts. The records stay in their topics. "
              .formatted(
                  counts.isWaitingAtMost() ? "at most " : "",
                  Counted.grouped(unfinished, "waiting or retrying job"));
    }
    if (counts.failed() > 0) {
      text +=
          "The group forgets %s; only dead letters, if it has any, remain. "
              .formatted(Counted.grouped(counts.failed(), "failed job"));
    }
    text += status.pausedAtMs().isPresent() ? "Its pause ends." : "";
    return Optional.of(text.strip()).filter(sentences -> !sentences.isEmpty());
  }

  private static void log(Caller caller, String what, String group) {
    LOG.log(
        System.Logger.Level.INFO,
        Printable.of(
            "%s group '%s', by %s at %s"
                .formatted(what, Echo.of(group), caller.principal(), caller.host())));
  }

  private CompletableFuture<Result<GroupResult>> ask(String group, GroupRequest request) {
    return coordinator.ask(ticket -> new GroupEvent.Request(ticket, group, request));
  }

  /** The reader runs on the coordinator's thread, so it must be fast. */
  <T> CompletableFuture<Result<T>> query(String group, Function<QueueView, T> reader) {
    return coordinator
        .queryQueues(queues -> find(queues, group).map(reader))
        .exceptionally(GroupInspection::refused);
  }

  private static Result<QueueView> find(Queues queues, String group) {
    Optional<QueueView> found = queues.find(group);
    if (found.isPresent()) {
      return Result.done(found.get());
    }
    return queues.groups().positions(group).isPresent()
        ? Result.refused(
            BrokerError.NOT_POSSIBLE,
            "group %s is not a share group, or has had no worker yet".formatted(Echo.of(group)))
        : Result.refused(
            BrokerError.UNKNOWN_GROUP, "there is no group '%s'".formatted(Echo.of(group)));
  }
}
