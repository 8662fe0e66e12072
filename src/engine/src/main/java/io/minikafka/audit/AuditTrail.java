package io.minikafka.audit;

import io.minikafka.Timers;
import io.minikafka.caller.Caller;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.time.Instant;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Records events. Any thread; no method blocks.
 *
 * <ol>
 *   <li>A change is refused if its event could not be written.
 *   <li>The change is applied, and its events are queued.
 *   <li>The response waits for their fsync.
 * </ol>
 *
 * <p>A crash after step 2 can leave a change without an event, but never an acknowledged one. The
 * next start then finds no {@code audit.stop} at the end of the trail, and records a gap.
 *
 * <p>A user's events beyond a daily allowance go to {@link Category#ROUTINE}, so they cannot push
 * out those of other users. Refusing them would block deletions, and counting them would let a
 * flood hide what its user does next.
 */
public final class AuditTrail implements Audit {
  static final long SUMMARY_NANOS = TimeUnit.MINUTES.toNanos(1);
  static final long MAX_ACCESS_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Dependencies dependencies;
  private final Map<Category, EventQueue> queues = new EnumMap<>(Category.class);
  private final Summaries denials = new Summaries();
  private final Summaries routine = new Summaries();
  private final RecentRequests recent = new RecentRequests();
  private final Allowances allowances;
  private final AtomicBoolean summariesScheduled = new AtomicBoolean();
  private final AtomicInteger changesInFlight = new AtomicInteger();
  private volatile boolean stopped;

  /**
   * @param writer runs the writes, which wait for the engine's worker and so must not use it
   */
  public record Dependencies(InstantSource clock, Timers timers, Executor writer) {
    /** In milliseconds, like a record's timestamp. */
    Instant now() {
      return Instant.ofEpochMilli(clock.millis());
    }
  }

  /**
   * @param allowanceBytes what one user may add to one partition in a day
   */
  AuditTrail(EventLog log, long allowanceBytes, Dependencies dependencies) {
    this.allowances = new Allowances(allowanceBytes, dependencies.timers.nanoTime());
    this.dependencies = dependencies;
    for (Category category : Category.values()) {
      queues.put(category, new EventQueue(category, log, dependencies));
    }
  }

  @Override
  public boolean isEnabled() {
    return true;
  }

  @Override
  public Optional<String> writeError() {
    return queues.values().stream()
        .flatMap(queue -> queue.gapReason().stream())
        .findFirst()
        .map(EventDraft::text);
  }

  @Override
  public <T> CompletableFuture<Result<T>> change(
      Caller caller,
      AuditAction action,
      String resource,
      boolean validateOnly,
      Function<Change, CompletableFuture<Result<T>>> body) {
    if (validateOnly) {
      return body.apply(Change.IGNORED);
    }
    var change = new RecordedChange(caller, action, resource);
    changesInFlight.incrementAndGet();
    return CompletableFuture.completedFuture(checkWritable(action))
        .thenCompose(refusal ->
            refusal.isPresent() ? Result.<T>refusedFuture(refusal.get()) : body.apply(change))
        .whenComplete((result, failure) -> {
          changesInFlight.decrementAndGet();
          if (failure != null) {
            count(caller, action, resource, "", BrokerError.INTERNAL_ERROR);
          } else if (result instanceof Result.Refused<T>(Refusal why)) {
            count(caller, action, resource, "", why.error());
          }
        })
        .thenCompose(result -> change.written().thenApply(error -> acknowledge(result, error)))
        .copy();
  }

  private Optional<Refusal> checkWritable(AuditAction action) {
    if (stopped) {
      return Optional.of(Refusal.of(BrokerError.SHUTTING_DOWN, "the broker is stopping"));
    }
    if (action != AuditAction.TOPIC_DELETE
        && queue(Category.CHANGES).gapReason().equals(Optional.of(BrokerError.LIMIT_REACHED))) {
      return Optional.of(
          Refusal.of(
              BrokerError.LIMIT_REACHED,
              "nothing was changed, because the open file limit leaves no room for the audit trail's partitions; raise it (ulimit -n) or delete a topic"));
    }
    // The trail itself may be what needs the repair.
    return action == AuditAction.TOPIC_REPAIR
        ? Optional.empty()
        : queue(action.category).checkWritable();
  }

  private static <T> Result<T> acknowledge(Result<T> result, Optional<Refusal> error) {
    return result.flatMap(_ ->
        error.isEmpty()
            ? result
            : Result.refused(
                BrokerError.STORAGE_FAILED,
                "the change was applied, but its audit event could not be written: "
                    + error.get().message()));
  }

  private final class RecordedChange implements Change {
    private final Caller caller;
    private final AuditAction action;
    private final String resource;

    /** The first error of its events. Guarded by this. */
    private CompletableFuture<Optional<Refusal>> written =
        CompletableFuture.completedFuture(Optional.empty());

    RecordedChange(Caller caller, AuditAction action, String resource) {
      this.caller = caller;
      this.action = action;
      this.resource = resource;
    }

    @Override
    public boolean isRecorded() {
      return true;
    }

    @Override
    public synchronized void applied(Consumer<EventDraft> describe) {
      var draft = new EventDraft(caller, action, resource);
      describe.accept(draft);
      EventLog.Entry event = encode(draft);
      // Only deletions help against a full disk, so they must work.
      written =
          written.thenCombine(
              queueFor(caller, draft.category(), event).add(event),
              (earlier, error) ->
                  earlier.or(() -> error.filter(e -> e.error() != BrokerError.DISK_FULL)));
    }

    synchronized CompletableFuture<Optional<Refusal>> written() {
      return written;
    }
  }

  /** Charges the event to its user's allowance. */
  private EventQueue queueFor(Caller caller, Category category, EventLog.Entry event) {
    if (category == Category.ROUTINE) {
      return queue(category);
    }
    String user = EventDraft.clip(caller.principal());
    var verdict =
        allowances.charge(user, category, event.json().length, dependencies.timers.nanoTime());
    if (verdict == Allowances.Verdict.REACHED) {
      var overflow =
          new EventDraft(caller, AuditAction.AUDIT_OVERFLOW, "")
              .detail("partition", category.partition);
      AuditEvent notice = overflow.build(Instant.ofEpochMilli(event.timeMs()), BrokerError.NONE, 1);
      var _ = queue(category).add(EventLog.Entry.of(notice));
    }
    return queue(verdict == Allowances.Verdict.WITHIN ? category : Category.ROUTINE);
  }

  CompletableFuture<Optional<Refusal>> add(EventDraft draft) {
    return queue(draft.category()).add(encode(draft));
  }

  private EventLog.Entry encode(EventDraft draft) {
    return EventLog.Entry.of(draft.build(dependencies.now(), BrokerError.NONE, 1));
  }

  @Override
  public CompletableFuture<Void> access(
      Caller caller, AuditAction action, String resource, Consumer<EventDraft> describe) {
    var draft = new EventDraft(caller, action, resource);
    describe.accept(draft);
    EventLog.Entry event = encode(draft);
    return withTimeout(queueFor(caller, draft.category(), event).offer(event));
  }

  @Override
  public boolean isFirstOnConnection(Caller caller, AuditAction action, String resource) {
    return recent.add(caller, action, resource);
  }

  private CompletableFuture<Void> withTimeout(CompletableFuture<?> written) {
    var done = new CompletableFuture<Void>();
    Timers.Timer timeout =
        dependencies.timers.after(MAX_ACCESS_WAIT_NANOS, () -> done.complete(null));
    var _ =
        written.thenRun(() -> {
          timeout.cancel();
          done.complete(null);
        });
    return done;
  }

  @Override
  public void count(
      Caller caller, AuditAction action, String resource, String topic, BrokerError result) {
    (action.category == Category.DENIALS ? denials : routine)
        .add(dependencies.now(), caller, action, resource, topic, result);
    if (summariesScheduled.compareAndSet(false, true)) {
      dependencies.timers.after(
          SUMMARY_NANOS,
          () -> {
            summariesScheduled.set(false);
            var _ = writeSummaries();
          });
    }
  }

  @Override
  public CompletableFuture<Void> flush() {
    return withTimeout(writeSummaries());
  }

  /** Completes after an attempt to write all events so far. */
  private CompletableFuture<Void> writeSummaries() {
    for (AuditEvent summary : denials.drain()) {
      var _ = queue(Category.DENIALS).offer(EventLog.Entry.of(summary));
    }
    for (AuditEvent summary : routine.drain()) {
      var _ = queue(Category.ROUTINE).offer(EventLog.Entry.of(summary));
    }
    return CompletableFuture.allOf(
        queues.values().stream().map(EventQueue::attempted).toArray(CompletableFuture<?>[]::new));
  }

  /** Refuses further changes, and ends the trail with {@code audit.stop} if nothing is missing. */
  public CompletableFuture<Void> stop() {
    stopped = true;
    return writeSummaries()
        .thenCompose(_ ->
            isEnabled() && changesInFlight.get() == 0 && writeError().isEmpty()
                ? add(new EventDraft(Caller.BROKER, AuditAction.AUDIT_STOP, "")).thenAccept(_ -> {})
                : CompletableFuture.completedFuture(null));
  }

  private EventQueue queue(Category category) {
    return Objects.requireNonNull(queues.get(category));
  }
}
