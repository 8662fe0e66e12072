package io.minikafka.broker;

import io.minikafka.Timers;
import io.minikafka.audit.Audit;
import io.minikafka.audit.AuditAction;
import io.minikafka.broker.api.ConnectionDescription;
import io.minikafka.broker.api.ConnectionPage;
import io.minikafka.broker.api.Connections;
import io.minikafka.broker.api.Paging;
import io.minikafka.caller.Caller;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.coordinator.Status;
import io.minikafka.directory.HeldDeletions;
import io.minikafka.directory.RetentionControl;
import io.minikafka.partition.Partition;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Everything an operator can ask about the broker itself and about who is connected to it, one
 * method each.
 *
 * <p><b>Threads.</b> Any, event loops too: what looks at the disk is done on the worker. Answers
 * come on any thread.
 *
 * <p><b>Trials.</b> With {@code validateOnly} the answer is the one the change would have had, and
 * nothing changes.
 */
public final class BrokerAdministration {

  /** Groups wait for the disk: a description is not to wait for them when that stands still. */
  static final long GROUPS_WAIT_MS = 1_000;

  private static final System.Logger LOG = System.getLogger(BrokerAdministration.class.getName());

  private final BrokerFacts facts;
  private final Topics topics;
  private final Coordinator coordinator;
  private final Connections connections;
  private final Dependencies dependencies;
  private final long madeNanos;

  /**
   * What it needs besides.
   *
   * @param disk measures; may block
   * @param http counts; at once
   */
  public record Dependencies(
      Supplier<DiskUse> disk,
      Supplier<HttpUse> http,
      BrokerHistory history,
      Supplier<Optional<Instant>> certificateExpiry,
      RetentionControl retention,
      Executor worker,
      Timers timers,
      Audit audit) {}

  /**
   * @param facts of a start that has just ended
   */
  public BrokerAdministration(
      BrokerFacts facts,
      Topics topics,
      Coordinator coordinator,
      Connections connections,
      Dependencies dependencies) {
    this.facts = facts;
    this.topics = topics;
    this.coordinator = coordinator;
    this.connections = connections;
    this.dependencies = dependencies;
    this.madeNanos = dependencies.timers.nanoTime();
  }

  public CompletableFuture<Result<BrokerDescription>> describe() {
    Status groups = coordinator.status();
    return groupCount(groups)
        .thenCombineAsync(
            CompletableFuture.supplyAsync(dependencies.disk, dependencies.worker),
            (count, disk) ->
                Result.done(
                    new BrokerDescription(
                        facts,
                        uptime(),
                        disk,
                        counts(count),
                        groups,
                        dependencies.history.samples(),
                        dependencies.certificateExpiry.get(),
                        dependencies.retention.held())),
            dependencies.worker);
  }

  /**
   * Ends every retention hold, and the pause after a restore. Returns what was held.
   *
   * @param previewed the reasons that the caller has seen; empty accepts any
   */
  public CompletableFuture<Result<Optional<HeldDeletions>>> resumeRetention(
      Caller caller, List<String> previewed, boolean validateOnly) {
    return dependencies.audit.change(
        caller,
        AuditAction.BROKER_RESUME_RETENTION,
        "",
        validateOnly,
        () ->
            CompletableFuture.<Result<Optional<HeldDeletions>>>supplyAsync(
                () -> {
                  if (!previewed.isEmpty() && isHeldForOtherReasons(previewed)) {
                    return Result.refused(
                        Refusal.sincePreview("retention was held for another reason"));
                  }
                  try {
                    Optional<HeldDeletions> held =
                        validateOnly
                            ? dependencies.retention.held()
                            : dependencies.retention.resume(
                                caller.principal() + " at " + caller.host());
                    return Result.done(held);
                  } catch (IOException e) {
                    return Result.refused(
                        BrokerError.STORAGE_FAILED, String.valueOf(e.getMessage()));
                  }
                },
                dependencies.worker),
        (event, held) ->
            held.ifPresent(
                due -> due.topics().forEach(event.detail("records", due.records())::topic)));
  }

  private boolean isHeldForOtherReasons(List<String> known) {
    return dependencies
        .retention
        .held()
        .filter(now -> !known.containsAll(now.reasons()))
        .isPresent();
  }

  private CompletableFuture<OptionalInt> groupCount(Status groups) {
    if (!(groups instanceof Status.Serving)) {
      return CompletableFuture.completedFuture(OptionalInt.empty());
    }
    CompletableFuture<OptionalInt> count = new CompletableFuture<>();
    Timers.Timer limit =
        dependencies.timers.after(
            TimeUnit.MILLISECONDS.toNanos(GROUPS_WAIT_MS),
            () -> count.complete(OptionalInt.empty()));
    coordinator
        .query(found -> OptionalInt.of(found.list().size()))
        .whenComplete((found, refused) -> {
          limit.cancel();
          count.complete(refused == null ? found : OptionalInt.empty());
        });
    return count;
  }

  /** By the monotonic clock: the other one may have been set since. */
  private Duration uptime() {
    return Duration.ofNanos(facts.startNanos() + dependencies.timers.nanoTime() - madeNanos);
  }

  private BrokerDescription.Counts counts(OptionalInt groups) {
    List<Topic> known = topics.topics();
    int partitions = 0;
    int offline = 0;
    for (Topic topic : known) {
      partitions += topic.partitions().size();
      for (Partition partition : topic.partitions()) {
        offline += partition.snapshot().isOffline() ? 1 : 0;
      }
    }
    return new BrokerDescription.Counts(
        known.size(),
        partitions,
        offline,
        groups,
        connections.count(),
        connections.limit(),
        dependencies.http.get());
  }

  /**
   * Connections by number.
   *
   * @param pageSize see {@link Paging#size}
   * @param after only those with a higher number
   */
  public CompletableFuture<Result<ConnectionPage>> connections(int pageSize, long after) {
    return Paging.size(pageSize).compose(size -> page(size, after));
  }

  private CompletableFuture<Result<ConnectionPage>> page(int size, long after) {
    return connections
        .list(after, size + 1)
        .thenApply(found ->
            Result.done(
                found.size() <= size
                    ? new ConnectionPage(found, OptionalLong.empty())
                    : new ConnectionPage(
                        found.subList(0, size), OptionalLong.of(found.get(size - 1).id()))));
  }

  /**
   * Ends a connection.
   *
   * @return how it was, or is
   */
  public CompletableFuture<Result<ConnectionDescription>> close(
      Caller caller, long id, boolean validateOnly) {
    return dependencies.audit.change(
        caller,
        AuditAction.BROKER_CLOSE_CONNECTION,
        Long.toString(id),
        validateOnly,
        () ->
            (validateOnly ? connections.describe(id) : connections.close(id))
                .thenApply(found -> {
                  if (!validateOnly) {
                    found.ifPresent(closed -> log(caller, closed));
                  }
                  return found.map(Result::done).orElseGet(() -> unknown(id));
                }),
        (event, closed) ->
            event.detail("client", closed.clientName()).detail("peer", closed.peer()));
  }

  private static Result<ConnectionDescription> unknown(long id) {
    return Result.refused(
        Refusal.of(
            BrokerError.UNKNOWN_CONNECTION,
            "Unknown connection %d; it may have closed".formatted(id)));
  }

  private static void log(Caller caller, ConnectionDescription closed) {
    LOG.log(
        System.Logger.Level.INFO,
        () ->
            "connection %d ('%s', from %s) was closed by %s at %s"
                .formatted(
                    closed.id(),
                    closed.clientName(),
                    closed.peer(),
                    caller.principal(),
                    caller.host()));
  }
}
