package io.minikafka.coordinator;

import io.minikafka.PartitionId;
import io.minikafka.group.GroupChoice;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.GroupEvent.LogEnds;
import io.minikafka.group.GroupEvent.LogStarts;
import io.minikafka.group.Groups;
import io.minikafka.group.NeededOffsets.Need;
import io.minikafka.group.NeededOffsets.Reason;
import io.minikafka.group.result.GroupDescription;
import io.minikafka.group.result.GroupNews;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.result.GroupsPart;
import io.minikafka.group.share.JobLog;
import io.minikafka.group.share.Queues;
import io.minikafka.limit.LimitUse;
import io.minikafka.partition.Partition;
import io.minikafka.partition.TransactionIndex;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Futures;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * The coordinator of groups and transactions. It runs events, such as requests, through the group
 * and transaction state machines, and appends the changes to the offsets log ({@code
 * __consumer_offsets}). A response waits until the state it depends on is durable, except as {@link
 * EarlyResponses} allows.
 *
 * <p><b>Lifecycle.</b> {@link #start} loads the offsets log, lowers any committed offset that lies
 * beyond its partition's end after recovery, and then serves requests. {@link #stop} fails pending
 * requests and reassigns no partition. Call each method once.
 *
 * <p><b>Failures.</b> {@link DiskFullBackoff} handles a full disk. If an append or a read fails for
 * another reason, the coordinator fails pending requests and refuses new ones until it has reloaded
 * the offsets log.
 *
 * <p><b>Threads.</b> Events are queued for a worker thread, which handles them in batches called
 * <em>rounds</em>. A round's records form one append. The next round waits for that write but not
 * for its fsync, so many rounds share an fsync. Responses arrive on any thread. All methods are
 * thread-safe, and do not block unless the worker has shut down.
 *
 * <p><b>Limits.</b> {@link io.minikafka.group.GroupLimits} applies. Requests are refused while the
 * event queue is full.
 */
public final class Coordinator {
  private static final System.Logger LOG = System.getLogger(Coordinator.class.getName());

  /** The queued events that all pipelining connections share. */
  private static final int MAX_PIPELINED = 512;

  // Constant after construction.
  private final Dependencies dependencies;
  private final Runner runner;
  private final Mailbox<CoordinatorEvent> mailbox;
  private final PauseDetector pauses;
  private final long originNanos;
  private final long maxQueued;

  private final AtomicLong lastTicket = new AtomicLong();
  private final CompletableFuture<Void> started = new CompletableFuture<>();

  private volatile Consumer<GroupNews> listener = _ -> {};

  /** See {@link #beginDeletion}. */
  private volatile Map<PartitionId, Long> comingStarts = Map.of();

  /** The coordinator refused a query of the groups. */
  public static final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient GroupReply.Failed failed;

    RefusedException(GroupReply.Failed failed) {
      super(failed.message(), null, false, false);
      this.failed = failed;
    }

    /**
     * Returns why {@link #query} was refused, unwrapping the exception if necessary.
     *
     * @throws CompletionException for any other failure
     */
    public static Refusal refusal(Throwable failure) {
      if (Futures.cause(failure) instanceof RefusedException refused) {
        return Refusal.of(refused.failed.error(), refused.failed.message());
      }
      throw new CompletionException(Futures.cause(failure));
    }
  }

  public Coordinator(CoordinatorSettings settings, Dependencies dependencies) {
    this.dependencies = dependencies;
    // The queue holds one request per KiB of the groups' memory limit. The requests' sizes are not
    // counted here, because the network layer accounts for them.
    this.maxQueued = Math.max(2 * MAX_PIPELINED, settings.limits().maxBytes() / 1024);
    this.originNanos = dependencies.timers().nanoTime();
    this.runner = new Runner(settings, dependencies, new Outbox(), this::toMs);
    this.mailbox = new Mailbox<>(dependencies.worker(), dependencies.timers()::nanoTime, runner);
    this.pauses = new PauseDetector(dependencies.timers(), this::nowMs, this::stalled);
  }

  /**
   * Starts loading the offsets log. The future completes after the first attempt; {@link #status}
   * gives the outcome.
   */
  public CompletableFuture<Void> start() {
    mailbox.post(new CoordinatorEvent.Load());
    return started.copy();
  }

  /**
   * Sets the receiver that is notified of group changes once they are durable. The receiver must
   * not block.
   */
  public void listen(Consumer<GroupNews> receiver) {
    listener = receiver;
  }

  public Status status() {
    return runner.status();
  }

  /**
   * Whether the offsets log has ever finished loading. If recovery aborts transactions, loading
   * finishes only once those aborts are persisted.
   */
  public boolean hasServed() {
    return runner.hasServed();
  }

  /** Returns the number of events queued or being handled. */
  public int mailboxDepth() {
    return mailbox.depth();
  }

  /**
   * Whether connections should stop pipelining. A request then waits behind {@link #MAX_PIPELINED}
   * events and about one for each connection, and none has to be refused. Commits that only wait
   * for their fsync do not count, because they delay no other.
   */
  public boolean isCongested() {
    return mailbox.depth() >= MAX_PIPELINED;
  }

  /**
   * Submits a request to the state machines.
   *
   * @param connection the requester's connection, or 0 for none
   * @param event creates the event from its ticket, a unique request ID
   * @param done called once, on any thread, unless {@link #disconnected} drops the request first
   */
  public void ask(long connection, LongFunction<GroupEvent> event, Consumer<GroupReply> done) {
    ask(connection, event, _ -> {}, done);
  }

  private void ask(
      long connection,
      LongFunction<GroupEvent> event,
      Consumer<Groups> observer,
      Consumer<GroupReply> done) {
    if (mailbox.depth() >= maxQueued) {
      done.accept(
          new GroupReply.Failed(
              BrokerError.COORDINATOR_LOADING, "the group coordinator is overloaded; retry"));
      return;
    }
    long ticket = lastTicket.incrementAndGet();
    post(new CoordinatorEvent.Ask(ticket, connection, event.apply(ticket), observer, done));
  }

  /** Sends a request that belongs to no connection. The future completes on any thread. */
  public CompletableFuture<Result<GroupResult>> ask(LongFunction<GroupEvent> event) {
    var result = new CompletableFuture<Result<GroupResult>>();
    ask(0, event, reply -> result.complete(reply.toResult()));
    return result;
  }

  /** A request's result, with the observed group state from right before and after the request. */
  public record Observed<T>(GroupResult result, T before, T after) {
    public boolean isChange() {
      return !before.equals(after);
    }
  }

  /**
   * Like {@link #ask(LongFunction)}, but also shows what the request changed, by calling {@code
   * state} right before and after the request. With a separate {@link #query}, other events could
   * run in between.
   *
   * @param state copies the group state of interest; must be fast
   */
  public <T> CompletableFuture<Result<Observed<T>>> observe(
      LongFunction<GroupEvent> event, Function<Groups, T> state) {
    var result = new CompletableFuture<Result<Observed<T>>>();
    List<T> states = new ArrayList<>(2);
    ask(
        0,
        event,
        groups -> states.add(state.apply(groups)),
        reply ->
            result.complete(
                reply
                    .toResult()
                    .map(done -> new Observed<>(done, states.getFirst(), states.getLast()))));
    return result;
  }

  /** Reports that topics were created, changed or deleted. */
  public void topicsChanged() {
    runner.topicsChanged();
  }

  /**
   * Lowers committed offsets that lie beyond the new end of a partition that was truncated while
   * open.
   *
   * @return a future that completes when the change is durable. It also completes if the
   *     coordinator is unavailable; the next load then lowers the offsets.
   */
  public CompletableFuture<Void> partitionCut(PartitionId partition, long end) {
    post(new CoordinatorEvent.Tell(new GroupEvent.PartitionTruncated(partition)));
    // Fence the members first, so that none raises a lowered offset again.
    post(new CoordinatorEvent.Tell(new GroupEvent.RecordsLost(Set.of(partition))));
    post(new CoordinatorEvent.Tell(new GroupEvent.PartitionOpened(partition, epoch -> end)));
    return query(groups -> groups).handle((done, notServed) -> null);
  }

  /**
   * Fences the groups that read these partitions, so that their members resume at the committed
   * offsets. The future completes when the fencing is durable, or has failed.
   */
  public CompletableFuture<Void> recordsLost(Set<PartitionId> partitions) {
    post(new CoordinatorEvent.Tell(new GroupEvent.RecordsLost(partitions)));
    return query(groups -> groups).handle((_, _) -> null);
  }

  /** Reports that a requester's connection has closed. */
  public void disconnected(long connection) {
    post(new CoordinatorEvent.Tell(new GroupEvent.Disconnected(connection)));
  }

  /** Reports that the broker has paused or resumed reading from a requester's connection. */
  public void held(long connection, boolean held) {
    post(
        new CoordinatorEvent.Tell(
            held
                ? new GroupEvent.ConnectionHeld(connection)
                : new GroupEvent.ConnectionFreed(connection)));
  }

  /**
   * Queries the groups after all earlier events. The result is delivered once that state is
   * durable.
   *
   * @param reader must be fast, because all other events wait for it
   * @return a future that fails with {@link RefusedException} if the coordinator is unavailable
   */
  public <T> CompletableFuture<T> query(Function<Groups, T> reader) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    post(
        new CoordinatorEvent.Query(
            groups -> {
              try {
                T result = reader.apply(groups);
                return () -> answer.complete(result);
              } catch (RuntimeException e) {
                return () -> answer.completeExceptionally(e);
              }
            },
            failed -> answer.completeExceptionally(new RefusedException(failed))));
    return answer;
  }

  /** Describes one group through {@link #query}; empty if it does not exist. */
  public CompletableFuture<Optional<GroupDescription>> describe(String group) {
    return query(groups -> groups.describe(group, nowMs()));
  }

  /** Reads the jobs of share groups through {@link #query}. The reader must not keep a view. */
  public <T> CompletableFuture<T> queryQueues(Function<Queues, T> reader) {
    return query(groups ->
        reader.apply(new Queues(groups, this::jobLog, nowMs(), dependencies.wallClock().millis())));
  }

  /** Empty if the partition does not exist or cannot be read. */
  public Optional<JobLog> jobLog(PartitionId id) {
    return dependencies
        .topics()
        .partition(id)
        .filter(log -> log.snapshot().readable())
        .map(log -> {
          TransactionIndex transactions = log.transactionIndex();
          boolean isSparse = transactions.inUse() || log.settings().store().cleanup().compacts();
          return new JobLog(
              log.snapshot().start(),
              log.highWatermark(),
              transactions.committedRecordsEnd(),
              isSparse ? Long.MAX_VALUE : log.writtenGapEnd());
        });
  }

  /**
   * Finds through {@link #query} what {@code retention.finished.ms} must keep.
   *
   * @param finishedMs every partition of some topics, with that config
   */
  public CompletableFuture<List<Need>> neededOffsets(Map<PartitionId, Long> finishedMs) {
    return query(groups -> needs(groups, finishedMs));
  }

  /**
   * Like {@link #neededOffsets}, and treats the logs as if they began at {@code starts} until
   * {@link #endDeletion}. No reset can then return to a job that is being deleted. One at a time.
   */
  public CompletableFuture<List<Need>> beginDeletion(
      Map<PartitionId, Long> finishedMs, Map<PartitionId, Long> starts) {
    return query(groups -> {
      List<Need> needs = needs(groups, finishedMs);
      Map<PartitionId, Long> unneeded = new HashMap<>(starts);
      needs.forEach(need ->
          unneeded.computeIfPresent(
              need.partition(), (_, start) -> Math.min(start, need.offset())));
      comingStarts = unneeded;
      return needs;
    });
  }

  public void endDeletion() {
    comingStarts = Map.of();
  }

  private List<Need> needs(Groups groups, Map<PartitionId, Long> finishedMs) {
    return status() instanceof Status.Serving(var loaded) && !loaded.missing().isEmpty()
        ? finishedMs.keySet().stream().map(id -> Need.ofAll(id, Reason.CORRUPT_OFFSETS)).toList()
        : groups.neededOffsets(
            finishedMs, dependencies::logStart, dependencies.expiryClock().millis());
  }

  public CompletableFuture<Double> usage() {
    return query(groups -> groups.usage(dependencies.expiryClock().millis()));
  }

  /** See {@link Groups#highLimits}. */
  public CompletableFuture<List<LimitUse>> highLimits() {
    return query(groups -> groups.highLimits(dependencies.expiryClock().millis()));
  }

  /**
   * Counts the committed offsets that have expired by the wall clock, but are still kept. Expiry
   * uses its own clock, which follows a wall-clock jump only after a delay.
   */
  public CompletableFuture<Long> heldOffsets() {
    var sweep = new GroupEvent.Sweep(dependencies::logStart, dependencies::highWatermark);
    return query(groups ->
        groups.expiredOffsets(sweep, dependencies.wallClock().millis())
            - groups.expiredOffsets(sweep, dependencies.expiryClock().millis()));
  }

  /** Returns a live view of the log start offsets. */
  public LogStarts logStarts() {
    return id -> {
      // Read in this order, because a deletion ends after it has moved the log start.
      long coming = comingStarts.getOrDefault(id, 0L);
      OptionalLong start = dependencies.logStart(id);
      return start.isPresent() && coming > start.getAsLong() ? OptionalLong.of(coming) : start;
    };
  }

  public CompletableFuture<GroupsPart> describe(GroupChoice choice) {
    return query(groups -> groups.describe(choice, nowMs()));
  }

  /** Returns a live view of the high watermarks. */
  public LogEnds logEnds() {
    return new LogEnds() {
      @Override
      public OptionalLong end(PartitionId partition) {
        return dependencies.highWatermark(partition);
      }

      @Override
      public long resumeOffset(PartitionId partition) {
        return dependencies.topics().partition(partition).map(Partition::resumeOffset).orElse(0L);
      }

      @Override
      public Optional<String> failure(PartitionId partition) {
        return dependencies
            .topics()
            .partition(partition)
            .map(Partition::snapshot)
            .filter(log -> !log.readable())
            .map(log -> log.offline());
      }
    };
  }

  /**
   * Fails pending requests and refuses new ones, without changing group membership. From now on,
   * closing the offsets log does not count as a failure.
   *
   * @return a future that completes after the last append
   */
  public CompletableFuture<Void> stop() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    runner.stopping();
    mailbox.post(new CoordinatorEvent.Stop(done));
    return done;
  }

  private void post(CoordinatorEvent event) {
    pauses.check();
    mailbox.post(event);
  }

  private void stalled(long ms) {
    // Short stalls are routine in a pod with a CPU limit.
    LOG.log(
        ms < 1000 ? Level.DEBUG : Level.WARNING,
        "Broker stalled for {0} ms; extending group sessions",
        ms);
    dependencies.observer().onGroupsStalled(ms);
    mailbox.post(new CoordinatorEvent.Tell(new GroupEvent.Stalled(ms)));
  }

  /** Reads the state machines' monotonic clock. */
  public long nowMs() {
    return toMs(dependencies.timers().nanoTime());
  }

  private long toMs(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(nanos - originNanos);
  }

  private final class Outbox implements Runner.Outbox {
    @Override
    public void post(CoordinatorEvent event) {
      Coordinator.this.post(event);
    }

    @Override
    public void onFlushed() {
      pauses.check();
      mailbox.handleOrPost(new CoordinatorEvent.Flushed(), runner::onlyWorkersWait);
    }

    @Override
    public void publish(GroupNews news) {
      listener.accept(news);
    }

    @Override
    public void attempted() {
      started.complete(null);
    }

    @Override
    public void waitsForTime(boolean on) {
      pauses.watch(on);
    }
  }
}
