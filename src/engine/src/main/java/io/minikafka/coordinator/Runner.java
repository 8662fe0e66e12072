package io.minikafka.coordinator;

import io.minikafka.coordinator.GroupReply.Failed;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.Groups;
import io.minikafka.group.codec.GroupRecordCodec;
import io.minikafka.group.codec.NegativeCommits;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.result.Answer;
import io.minikafka.group.result.GroupNews;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.result.Step;
import io.minikafka.partition.Partition;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Futures;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the coordinator's events through the state machines of groups and transactions, and appends
 * the resulting records to the offsets log.
 *
 * <p>The {@link Mailbox} delivers events in rounds, one round at a time. A round starts on the
 * coordinator's thread and may end on any thread. Its records become one append. The next round can
 * begin once that append is written, before its fsync.
 *
 * <p>A round's responses, notifications, tasks and query results wait in a {@link Round}. Rounds
 * are released in order, each when its own and all earlier records are durable. So, apart from
 * {@link EarlyResponses}, no client sees state that a crash could lose.
 *
 * <p>If an append fails or a state machine throws, the runner discards its state, fails pending
 * requests and reloads the offsets log.
 */
final class Runner implements Mailbox.Handler<CoordinatorEvent> {

  /** The retry delay after a failed load or a full disk. */
  static final long RETRY_MS = 2_000;

  private static final System.Logger LOG = System.getLogger(Runner.class.getName());
  private static final Failed LOADING =
      new Failed(BrokerError.COORDINATOR_LOADING, "the group coordinator is loading; retry");
  private static final Failed STOPPED =
      new Failed(BrokerError.SHUTTING_DOWN, "the broker is shutting down");
  private static final Failed BUG =
      new Failed(BrokerError.INTERNAL_ERROR, "internal error; see the broker log");

  // Constant after construction.
  private final CoordinatorSettings settings;
  private final Dependencies dependencies;
  private final Outbox outbox;
  private final LongUnaryOperator toMs;
  private final GroupEventReporter reporter;
  private final TransactionPartitions partitions;
  private final DeadlineTimer deadline;
  private final DeadlineTimer sweep;
  private final PendingRequests waiting = new PendingRequests();
  private final DiskFullBackoff diskFull = new DiskFullBackoff();
  private final PendingRounds pending = new PendingRounds();
  private final EarlyResponses early;

  /** The connections from which the broker has paused reading. */
  private final Set<Long> held = new HashSet<>();

  // Only the current round accesses these fields.
  private Groups groups;
  private @Nullable OffsetsLog log;
  private Failed refusal = LOADING;
  private long lastMs;

  /** Written only by the current round. */
  private volatile Status status = new Status.Loading();

  private volatile boolean hasServed;
  private final AtomicBoolean topicsChangeQueued = new AtomicBoolean();

  /** Set by any thread when shutdown begins. A closed offsets log is then not a failure. */
  private volatile boolean stopping;

  /** Receives the runner's follow-up events and progress reports. */
  interface Outbox {
    void post(CoordinatorEvent event);

    /** Starts a round that releases the durable rounds, possibly on this thread. */
    void onFlushed();

    void publish(GroupNews news);

    /** Reports that a load attempt has ended, successfully or not. */
    void attempted();

    /**
     * Reports whether a deadline, such as a session timeout, is pending. The coordinator extends
     * sessions after the broker process stalls, and needs to detect stalls only while a deadline is
     * pending.
     */
    void waitsForTime(boolean on);
  }

  /**
   * @param toMs converts monotonic nanoseconds to the state machines' milliseconds
   */
  Runner(
      CoordinatorSettings settings,
      Dependencies dependencies,
      Outbox outbox,
      LongUnaryOperator toMs) {
    this.settings = settings;
    this.dependencies = dependencies;
    this.outbox = outbox;
    this.toMs = toMs;
    this.early = new EarlyResponses(dependencies::logStart);
    this.partitions = new TransactionPartitions(dependencies.topics());
    this.reporter = new GroupEventReporter(dependencies.observer(), dependencies.timers());
    this.deadline =
        new DeadlineTimer(dependencies.timers(), () -> outbox.post(new CoordinatorEvent.Due()));
    this.sweep =
        new DeadlineTimer(dependencies.timers(), () -> outbox.post(new CoordinatorEvent.Sweep()));
    this.groups = new Groups(GroupProtocols.ALL, settings.limits(), settings.transactions());
  }

  Status status() {
    return status;
  }

  /** Posts a topic change, unless a queued event already covers it. Thread-safe. */
  void topicsChanged() {
    if (!topicsChangeQueued.getAndSet(true)) {
      outbox.post(new CoordinatorEvent.TopicsChanged());
    }
  }

  /**
   * Whether releasing the pending rounds only responds to share groups' workers, which is quick
   * enough for a flush thread. No other round may be running.
   */
  boolean onlyWorkersWait() {
    return pending.all(Round::onlyAnswersWorkers);
  }

  /** Must be called before the stop event is posted and before the offsets log is closed. */
  void stopping() {
    stopping = true;
  }

  @Override
  public void handle(Mailbox.Events<CoordinatorEvent> events, Runnable ended) {
    Round round = new Round();
    try {
      releaseFlushed();
      for (var next = events.next(); next != null; next = isFull(round) ? null : events.next()) {
        take(next.event(), next.atNanos(), round);
      }
    } catch (RuntimeException | Error bug) {
      discard(round, () -> onBug(bug), ended);
      return;
    }
    CoordinatorEvent.Stop stop = round.stop;
    if (stop == null) {
      finish(round, ended);
    } else {
      discard(round, () -> stop(stop), ended);
    }
  }

  /**
   * Abandons this round and discards the state. The earlier rounds complete first, because a reload
   * reads only durable records.
   */
  private void discard(Round round, Runnable dropState, Runnable ended) {
    afterPending(
        () -> {
          dropState.run();
          refuseLooks(round);
        },
        ended);
  }

  private void onBug(Throwable bug) {
    if (status instanceof Status.Serving) {
      LOG.log(Level.ERROR, "Group coordinator failed; reloading __consumer_offsets", bug);
      failAndReload(BUG);
    } else {
      LOG.log(Level.ERROR, "Group coordinator failed to load __consumer_offsets", bug);
      // An immediate retry would fail in the same way.
      fail(BUG);
      unavailable(String.valueOf(bug));
    }
  }

  private boolean isFull(Round round) {
    return round.loaded != null
        || round.stop != null
        || round.fetchedOffsets >= PendingRounds.MAX_OFFSETS
        || (log != null && log.gatheredBytes() >= PendingRounds.MAX_BYTES);
  }

  private boolean isServing() {
    return log != null;
  }

  private void take(CoordinatorEvent event, long atNanos, Round round) {
    switch (event) {
      case CoordinatorEvent.Ask ask -> {
        if (!diskFull.tryDefer(ask)) {
          ask(ask, atNanos, round);
        }
      }
      case CoordinatorEvent.Tell(GroupEvent groupEvent) -> {
        note(groupEvent);
        if (isServing()) {
          step(groupEvent, atNanos, round);
        }
      }
      case CoordinatorEvent.TopicsChanged _ -> {
        topicsChangeQueued.set(false);
        take(
            new CoordinatorEvent.Tell(new GroupEvent.TopicsChanged(dependencies.topics().view())),
            atNanos,
            round);
      }
      case CoordinatorEvent.Due due -> {
        if (isServing()) {
          deadline.markFired();
          step(new GroupEvent.Tick(), atNanos, round);
        }
      }
      case CoordinatorEvent.Query query -> {
        if (diskFull.tryDefer(query)) {
          return;
        }
        if (isServing() || diskFull.isReadable()) {
          round.queries.add(query);
        } else {
          query.refused().accept(refusal);
        }
      }
      case CoordinatorEvent.Sweep due -> {
        if (isServing()) {
          sweep.markFired();
          step(
              new GroupEvent.Sweep(dependencies::logStart, dependencies::highWatermark),
              atNanos,
              round);
          step(partitions.findOpen(), atNanos, round);
          sweepLater();
        }
      }
      case CoordinatorEvent.Load load -> open();
      case CoordinatorEvent.Opened(Partition offsetsLog) -> load(offsetsLog, round);
      case CoordinatorEvent.NotOpened(Throwable cause) ->
          unavailable(String.valueOf(cause.getMessage()));
      case CoordinatorEvent.Flushed _ -> {}
      case CoordinatorEvent.Stop stop -> round.stop = stop;
    }
  }

  private void ask(CoordinatorEvent.Ask ask, long atNanos, Round round) {
    Optional<Failed> refused =
        isServing()
            ? diskFull.refuses(ask.event(), dependencies.timers().nanoTime())
            : Optional.of(refusal).filter(failed -> !diskFull.serves(ask.event()));
    if (refused.isPresent()) {
      PendingRequests.tell(ask.done(), refused.get());
    } else {
      waiting.enter(ask);
      round.asked.add(ask.ticket());
      ask.observer().accept(groups);
      step(ask.event(), atNanos, round);
      ask.observer().accept(groups);
    }
  }

  /** Tracks connection state, even while the coordinator is not serving. */
  private void note(GroupEvent groupEvent) {
    if (groupEvent instanceof GroupEvent.ConnectionHeld(long connection)) {
      held.add(connection);
    } else if (groupEvent instanceof GroupEvent.ConnectionFreed(long connection)) {
      held.remove(connection);
    } else if (groupEvent instanceof GroupEvent.Disconnected(long connection)) {
      held.remove(connection);
      diskFull.forget(connection);
      waiting.forget(connection);
    }
  }

  private void step(GroupEvent groupEvent, long atNanos, Round round) {
    lastMs = Math.max(lastMs, toMs.applyAsLong(atNanos));
    long expiryMs = dependencies.expiryClock().millis();
    long wallMs =
        groupEvent instanceof GroupEvent.Sweep ? expiryMs : dependencies.wallClock().millis();
    Optional<String> writtenCommit = early.writtenCommit(groupEvent, groups);
    groups.useFormat(dependencies.topics().formatVersion());
    Step step = groups.on(groupEvent, lastMs, wallMs, expiryMs);
    addToRound(step, groupEvent.effect() == GroupEvent.Effect.ATOMIC_WRITE, round);
    boolean isEarlyRequest =
        early.add(step, writtenCommit, round) || EarlyResponses.admitEarly(groupEvent, step, round);
    for (Answer answer : step.answers()) {
      boolean isEarly =
          waiting
              .request(answer.ticket())
              .filter(request ->
                  (isEarlyRequest && request.equals(groupEvent))
                      || early.isIndependentHeartbeat(request))
              .isPresent();
      (isEarly ? round.early : round.answers).add(early.withinLog(answer, groupEvent, groups));
      if (answer.result() instanceof GroupResult.Offsets fetched) {
        round.fetchedOffsets += fetched.offsets().size();
      }
    }
  }

  private void addToRound(Step step, boolean isAllOrNothing, Round round) {
    Map<GroupRecord.Key, List<GroupRecord>> units = new LinkedHashMap<>();
    for (GroupRecord record : step.records()) {
      // A commit and its pages must reach the same batch, even if that is an overflow batch.
      GroupRecord.Key unit =
          record.key() instanceof GroupRecord.DeliveryPageKey page ? page.commit() : record.key();
      units.computeIfAbsent(unit, _ -> new ArrayList<>(1)).add(NegativeCommits.toStored(record));
    }
    units.forEach((key, records) -> {
      boolean isCommit = key instanceof GroupRecord.CommitKey;
      boolean isIndependent =
          isCommit
              || key instanceof GroupRecord.ResetKey
              || key instanceof GroupRecord.TransactionKey;
      gather(records, isIndependent && !isAllOrNothing);
      if (isCommit && !(records.getFirst() instanceof GroupRecord.Tombstone)) {
        round.commits++;
      }
    });
    round.news.addAll(step.news());
    round.tasks.addAll(step.tasks());
    round.nextDeadlineMs = step.nextDeadlineMs();
    round.stepped = true;
  }

  private void gather(List<GroupRecord> unit, boolean standsAlone) {
    for (int i = 0; i < unit.size(); i++) {
      GroupRecord record = unit.get(i);
      ByteBuffer key = GroupRecordCodec.key(record);
      ByteBuffer value = GroupRecordCodec.value(record).orElse(null);
      if (i == 0) {
        openLog().gather(key, value, GroupRecordCodec.headers(record), standsAlone);
      } else {
        openLog().gatherInSameBatch(key, value, GroupRecordCodec.headers(record));
      }
    }
  }

  private OffsetsLog openLog() {
    if (log == null) {
      throw new IllegalStateException("the offsets log is not open");
    }
    return log;
  }

  private void finish(Round round, Runnable ended) {
    if (round.stepped && isServing()) {
      setDeadline(round.nextDeadlineMs);
    }
    if (log == null || log.gatheredRecords() == 0) {
      round.flushed.complete(Optional.empty());
      written(round, ended);
    } else {
      round.bytes = log.gatheredBytes();
      var _ = openLog().append(round.flushed::complete).thenRun(() -> written(round, ended));
    }
  }

  private void written(Round round, Runnable ended) {
    if (!round.hasFailed()) {
      round.earlyTasks.forEach(task -> partitions.start(task, _ -> {}));
      round.early.forEach(waiting::answer);
    }
    boolean isDurable = pending.isEmpty() && round.flushed.isDone();
    if (!round.isEmpty()) {
      pending.add(round);
    }
    // For safety, the next round must wait in two cases. After a refused append, nothing more may
    // be appended. Loading can itself append records, and nothing may be served until they are
    // durable.
    if (isDurable || round.hasFailed() || round.loaded != null || pending.isFull()) {
      afterPending(() -> {}, ended);
      return;
    }
    try {
      if (round.bytes > 0) {
        var _ = round.flushed.thenRun(outbox::onFlushed);
      }
      round.queries.replaceAll(query -> query.evaluated(groups));
    } finally {
      ended.run();
    }
  }

  /** Lets the next round begin only when every round has been released. */
  private void afterPending(Runnable then, Runnable ended) {
    var _ =
        pending
            .allFlushed()
            .thenRun(() -> {
              try {
                releaseFlushed();
                then.run();
              } catch (RuntimeException | Error bug) {
                onBug(bug);
              } finally {
                ended.run();
              }
            });
  }

  private void releaseFlushed() {
    for (Round round = pending.pollFlushed(); round != null; round = pending.pollFlushed()) {
      Optional<Failed> failure = round.flushed.resultNow();
      if (failure.isPresent()) {
        notDurable(failure.get(), round);
      } else {
        release(round);
      }
    }
  }

  private void release(Round round) {
    early.flushed(round);
    for (var task : round.tasks) {
      partitions.start(task, result -> outbox.post(new CoordinatorEvent.Tell(result)));
    }
    if (round.loaded != null) {
      serve(round.loaded);
    }
    if (round.commits > 0) {
      dependencies.observer().onCommits(round.commits);
    }
    round.answers.forEach(waiting::answer);
    round.news.forEach(reporter::publish);
    round.news.forEach(outbox::publish);
    round.queries.forEach(query -> query.reader().apply(groups).run());
  }

  private void notDurable(Failed failed, Round round) {
    String message = "the offsets log could not be written: " + failed.message();
    if (stopping && failed.error() == BrokerError.SHUTTING_DOWN) {
      LOG.log(Level.DEBUG, message);
    } else {
      LOG.log(Level.WARNING, message);
      dependencies.observer().onGroupsFailed();
    }
    Failed reply = new Failed(failed.error(), message);
    if (reply.error() == BrokerError.DISK_FULL) {
      onDiskFull(reply, round);
      return;
    }
    if (round.loaded != null) {
      fail(reply);
      unavailable(message);
    } else {
      failAndReload(reply);
    }
    refuseLooks(round);
  }

  private void refuseLooks(Round round) {
    round.queries.forEach(query -> query.refused().accept(refusal));
  }

  private void onDiskFull(Failed failed, Round round) {
    if (round.loaded != null) {
      readOnly(failed, round);
      return;
    }
    List<CoordinatorEvent> again = new ArrayList<>(round.queries);
    again.addAll(waiting.takeOut(ask -> DiskFullBackoff.isBystander(ask, round.asked)));
    Groups.Run run = groups.run();
    failAndReload(failed);
    diskFull.refused(failed, run, again, dependencies.timers().nanoTime());
  }

  /**
   * Switches to serving only reads. Loading the groups produced records to append, but the disk is
   * full. The load is retried until those records fit, and each attempt restarts the members'
   * session timeouts.
   */
  private void readOnly(Failed failed, Round round) {
    openLog().drop();
    log = null;
    early.clear();
    diskFull.readOnly();
    setDeadline(Long.MAX_VALUE);
    round.answers.forEach(waiting::answer);
    round.queries.forEach(query -> query.reader().apply(groups).run());
    unavailable(failed.message(), failed);
  }

  private void failAndReload(Failed failed) {
    fail(failed);
    outbox.post(new CoordinatorEvent.Load());
  }

  /** Discards the in-memory state and fails pending requests. */
  private void fail(Failed failed) {
    if (log != null) {
      log.drop();
    }
    log = null;
    groups = new Groups(GroupProtocols.ALL, settings.limits(), settings.transactions());
    refusal = failed;
    diskFull.forgetRun();
    status = new Status.Loading();
    setDeadline(Long.MAX_VALUE);
    waiting.failAll(failed);
    pending.removeAll(this::refuseLooks);
    early.clear();
  }

  // Loading the offsets log.

  private void open() {
    if (status instanceof Status.Stopped || isServing()) {
      return;
    }
    dependencies
        .topics()
        .offsetsLog()
        .whenComplete((partition, failure) ->
            outbox.post(
                failure == null
                    ? new CoordinatorEvent.Opened(partition)
                    : new CoordinatorEvent.NotOpened(Futures.cause(failure))));
  }

  private void load(Partition partition, Round round) {
    if (status instanceof Status.Stopped || isServing()) {
      return;
    }
    LoadedGroups loadedGroups;
    try {
      loadedGroups = LoadedGroups.of(partition, settings, dependencies, diskFull.run(), toMs);
    } catch (IOException e) {
      unavailable(String.valueOf(e.getMessage()));
      return;
    } catch (RuntimeException e) {
      LOG.log(Level.ERROR, "the offsets log is inconsistent", e);
      unavailable("the offsets log is inconsistent (" + e + ")");
      return;
    }
    log = new OffsetsLog(partition, dependencies.wallClock());
    groups = loadedGroups.groups();
    lastMs = Math.max(lastMs, loadedGroups.nowMs());
    loadedGroups.steps().forEach(step -> addToRound(step, false, round));
    for (long connection : held) {
      step(new GroupEvent.ConnectionHeld(connection), dependencies.timers().nanoTime(), round);
    }
    // The offsets log is always fsynced, so only a restore from a backup makes it lose writes.
    if (!hasServed && partition.transactions().mayHaveLostWrites()) {
      step(new GroupEvent.Restored(), dependencies.timers().nanoTime(), round);
    }
    step(
        new GroupEvent.RecoverTransactions(partitions::mayHaveLostWrites),
        dependencies.timers().nanoTime(),
        round);
    step(partitions.findOpen(), dependencies.timers().nanoTime(), round);
    round.loaded = loadedGroups.loaded();
  }

  boolean hasServed() {
    return hasServed;
  }

  private void serve(Status.Loaded loaded) {
    diskFull.served();
    hasServed = true;
    status = new Status.Serving(loaded);
    dependencies.observer().onGroupsLoaded(loaded.records(), loaded.bytes(), loaded.nanos());
    LOG.log(Level.DEBUG, loaded::inWords);
    if (groups.memoryBytes() > settings.limits().maxBytes()) {
      LOG.log(
          Level.WARNING,
          "Groups use {0} bytes, above their limit of {1}. New groups and offsets are refused until groups expire or are deleted, or the heap is increased",
          groups.memoryBytes(),
          settings.limits().maxBytes());
    }
    sweepLater();
    attempted();
  }

  private void attempted() {
    diskFull.ended().forEach(outbox::post);
    outbox.attempted();
  }

  private void unavailable(String reason) {
    diskFull.forgetRun();
    unavailable(
        reason,
        new Failed(
            BrokerError.COORDINATOR_UNAVAILABLE,
            "the group coordinator is unavailable: " + reason));
  }

  private void unavailable(String reason, Failed failed) {
    if (status instanceof Status.Stopped) {
      return;
    }
    refusal = failed;
    status = new Status.Unavailable(reason);
    if (stopping) {
      LOG.log(Level.DEBUG, failed.message());
    } else {
      LOG.log(Level.ERROR, () -> "%s. Retrying in %d ms".formatted(failed.message(), RETRY_MS));
      dependencies
          .timers()
          .after(
              TimeUnit.MILLISECONDS.toNanos(RETRY_MS),
              () -> outbox.post(new CoordinatorEvent.Load()));
    }
    attempted();
  }

  // Timers.

  private void setDeadline(long atMs) {
    outbox.waitsForTime(atMs != Long.MAX_VALUE);
    deadline.set(atMs, toMs.applyAsLong(dependencies.timers().nanoTime()));
  }

  private void sweepLater() {
    long now = toMs.applyAsLong(dependencies.timers().nanoTime());
    sweep.set(now + settings.sweepIntervalMs(), now);
  }

  private void stop(CoordinatorEvent.Stop request) {
    fail(STOPPED);
    sweep.set(Long.MAX_VALUE, 0);
    status = new Status.Stopped();
    attempted();
    request.done().complete(null);
  }
}
