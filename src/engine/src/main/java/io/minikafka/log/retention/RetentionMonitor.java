package io.minikafka.log.retention;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.minikafka.Timers;
import io.minikafka.directory.HeldDeletions;
import io.minikafka.directory.MetaStore;
import io.minikafka.directory.RetentionControl;
import io.minikafka.log.file.AppendMark;
import io.minikafka.log.file.Hold;
import io.minikafka.log.file.Hold.Cause;
import io.minikafka.log.state.LogContext;
import io.minikafka.log.state.RetentionHolds;
import io.minikafka.log.state.RetentionHolds.Snapshot;
import io.minikafka.log.state.RetentionTime;
import io.minikafka.partition.Cleanup;
import io.minikafka.partition.DefaultRetention;
import io.minikafka.partition.Retention;
import io.minikafka.partition.StoreSettings;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Starts, stores, reports and ends the {@link RetentionHolds} of a data directory. Call {@link
 * #awaitStart} before the logs are opened, {@link #start} after that, and {@link #stop} before the
 * directory is closed. Any thread; the synchronized methods block.
 */
public final class RetentionMonitor implements RetentionControl, HistoryHold {
  private static final long CHECK_MS = 10_000;

  /** During a hold, the free space is checked this often. */
  private static final long DISK_CHECK_MS = 1_000;

  /** A stop over a long weekend is far more likely than a wrong clock. */
  private static final long MAX_ROUTINE_JUMP_MS = Duration.ofDays(3).toMillis();

  private static final System.Logger LOG = System.getLogger(RetentionMonitor.class.getName());

  private final LogContext context;
  private final RetentionHolds holds;
  private final MetaStore meta;
  private final Collection<? extends RetainedLog> logs;
  private final Runnable deleteSoon;

  private volatile int heldPoints;
  private volatile long heldOffsets;
  private volatile boolean resumed;
  private volatile boolean alerting;

  // Guarded by this.
  private RetentionLimits limits =
      new RetentionLimits(Hold.UNLIMITED, Hold.UNLIMITED, 0, Optional.empty());
  private Function<UUID, Optional<String>> names = _ -> Optional.empty();
  private Optional<HoldState> saved = Optional.empty();
  private List<String> loggedReasons = List.of();
  private Timers.Timer timer = () -> {};
  private long checkedNanos;
  private boolean defaultsLookUnchanged;
  private boolean running;
  private boolean saveFailed;

  /**
   * @param defaults of topics, from the startup settings
   * @param historyMs empty without a bucket
   */
  public record Settings(StoreSettings defaults, OptionalLong historyMs) {}

  /**
   * @param logs a live view
   */
  public RetentionMonitor(
      LogContext context,
      MetaStore meta,
      Collection<? extends RetainedLog> logs,
      Runnable deleteSoon) {
    this.context = context;
    this.holds = context.holds();
    this.meta = meta;
    this.logs = logs;
    this.deleteSoon = deleteSoon;
  }

  public void awaitStart() {
    holds.awaitStart();
  }

  public synchronized void start(
      Settings settings, DefaultRetention topics, Function<UUID, Optional<String>> topicNames) {
    // A topic with its own cleanup policy still inherits the limits.
    var defaults = Retention.of(settings.defaults.withCleanup(Cleanup.DEFAULT));
    limits =
        new RetentionLimits(
            defaults.ms(),
            defaults.bytes(),
            settings.historyMs.orElse(0),
            Optional.of(CleanupLimits.of(settings.defaults.cleanup())));
    names = topicNames;
    context.segmentLimit().recount(logs.stream().map(RetainedLog::openLog));
    saved = HoldState.load(meta);
    saved.ifPresent(this::restoreMarks);
    long wallMs = context.wallClock().millis();
    holds.start(HoldRules.atStart(saved, limits, lastAppendMs(wallMs), wallMs), wallMs, topics);
    if (settings.historyMs.isEmpty()) {
      holds.end(hold -> hold.cause() == Cause.HISTORY);
    }
    if (saved.filter(HoldState::hasCleanup).isEmpty() && !policyLooksChanged(wallMs)) {
      holds.end(hold -> hold.cause().isCleanup());
    }
    defaultsLookUnchanged = nothingWasDueBeforeUpgrade(holds.snapshot());
    running = true;
    // Before any append, which would hide a jump from the next start.
    saveIfDue();
    checkedNanos = context.timers().nanoTime() - MILLISECONDS.toNanos(CHECK_MS);
    timer = context.schedule(0, this::check);
    deleteSoon.run();
  }

  private void restoreMarks(HoldState state) {
    var marks = state.marks().stream().collect(Collectors.groupingBy(AppendMark::partition));
    for (RetainedLog log : logs) {
      log.openLog().setAppendMarks(marks.getOrDefault(log.openLog().id(), List.of()));
    }
  }

  private OptionalLong lastAppendMs(long wallMs) {
    return logs.stream()
        .mapToLong(log -> log.openLog().state().content().lastAppendTime())
        .filter(ms -> ms != Long.MIN_VALUE && ms <= wallMs)
        .max();
  }

  public synchronized void stop() {
    running = false;
    timer.cancel();
  }

  private synchronized void check() {
    if (!running || context.failure().hasOccurred()) {
      return;
    }
    Snapshot now = holds.snapshot();
    try {
      endIfDiskFills(now);
      if (NANOSECONDS.toMillis(context.timers().nanoTime() - checkedNanos) >= CHECK_MS) {
        checkedNanos = context.timers().nanoTime();
        markAppendTimes(now.time());
        saveIfDue();
        if (!now.holds().isEmpty() || !loggedReasons.isEmpty()) {
          var _ = held();
        }
      }
    } finally {
      timer = context.schedule(now.holds().isEmpty() ? CHECK_MS : DISK_CHECK_MS, this::check);
    }
  }

  /** What is only in the bucket stays on hold, because deleting it would free no space. */
  private void endIfDiskFills(Snapshot now) {
    Predicate<Hold> ofRecords = hold -> hold.cause() != Cause.HISTORY;
    if (now.holds().stream().anyMatch(ofRecords)
        && context.freeSpace().isFilling()
        && dueByTopic(now.time(), 0).values().stream().anyMatch(due -> due.localBytes() > 0)) {
      var _ = held();
      LOG.log(Level.WARNING, "Ending the retention hold early, because the disk is filling");
      end(ofRecords);
    }
  }

  private void end(Predicate<Hold> ended) {
    holds.end(ended);
    loggedReasons = List.of();
    var _ = held();
    deleteSoon.run();
    saveIfDue();
  }

  private void markAppendTimes(RetentionTime time) {
    for (RetainedLog log : logs) {
      try {
        FutureAppendTimes.mark(log, time);
      } catch (IOException e) {
        log.openLog().reportUpkeepFailure("retention", e);
      }
    }
  }

  /** A failure is safe: the next process would repeat a hold. The next check tries again. */
  private void saveIfDue() {
    Snapshot now = holds.snapshot();
    List<AppendMark> marks = new ArrayList<>();
    logs.forEach(log -> marks.addAll(log.openLog().appendMarks()));
    var state = new HoldState(now.wallMs(), limits, now.holds(), marks);
    if (!running || saved.filter(old -> !isOutdated(old, state)).isPresent()) {
      return;
    }
    try {
      state.save(meta, context);
      saved = Optional.of(state);
      saveFailed = false;
    } catch (IOException e) {
      if (!saveFailed) {
        LOG.log(Level.WARNING, "Cannot write {0}: {1}", meta.place(HoldState.NAME), e.getMessage());
      }
      saveFailed = true;
    }
  }

  private static boolean isOutdated(HoldState old, HoldState state) {
    boolean progressed = !old.holds().equals(state.holds()) || !old.marks().equals(state.marks());
    return !old.limits().equals(state.limits())
        || old.holds().size() != state.holds().size()
        || old.marks().size() > state.marks().size()
        || Math.abs(state.wallMs() - old.wallMs())
            >= (progressed ? HoldState.SAVE_MS : HoldState.REFRESH_MS);
  }

  @Override
  public Optional<HeldDeletions> held() {
    // Without a hold, a status must not wait for a write to a stalled disk.
    if (!alerting && holds.snapshot().holds().isEmpty() && !context.retentionPause().isPaused()) {
      return Optional.empty();
    }
    return report();
  }

  private synchronized Optional<HeldDeletions> report() {
    Optional<HeldDeletions> held = measure(holds.snapshot());
    Optional<HeldDeletions> due =
        held.filter(one -> one.deletesAnything() && one.remaining().isPresent());
    boolean wasAlerting = alerting;
    alerting = due.isPresent() && !due.get().routine();
    List<String> reasons = due.map(HeldDeletions::reasons).orElse(List.of());
    if (!loggedReasons.containsAll(reasons) || (alerting && !wasAlerting)) {
      LOG.log(
          alerting ? Level.WARNING : Level.INFO,
          "Retention is on hold: "
              + due.orElseThrow().summary()
              + (alerting
                  ? ". Correct that, or run 'minikafka broker resume-retention' to delete now"
                  : ""));
    } else if (due.isEmpty() && !loggedReasons.isEmpty()) {
      LOG.log(Level.INFO, "No deletions are on hold any more");
    }
    loggedReasons = reasons;
    return held;
  }

  private Optional<HeldDeletions> measure(Snapshot now) {
    boolean paused = context.retentionPause().isPaused();
    if (now.holds().isEmpty() && !paused) {
      return Optional.empty();
    }
    List<String> reasons =
        new ArrayList<>(paused ? List.of("a restore has paused retention") : List.of());
    now.holds().stream()
        .map(hold -> HoldRules.reason(hold, limits))
        .distinct()
        .forEach(reasons::add);
    long remainingMs = now.holds().stream().mapToLong(Hold::remainingMs).min().orElse(0);
    boolean routine = !paused && now.holds().stream().allMatch(hold -> isRoutine(hold, now));
    Map<UUID, DueRecords> byTopic =
        routine && jumpMs(now) == 0 ? Map.of() : dueByTopic(now.time(), paused ? 0 : remainingMs);
    DueRecords all = byTopic.values().stream().reduce(DueRecords.NONE, DueRecords::plus);
    long offsets = now.time().jumps().isEmpty() ? 0 : heldOffsets;
    int points = heldHistoryMs() > 0 ? heldPoints : 0;
    return Optional.of(
        new HeldDeletions(
            reasons,
            paused && offsets == 0 && points == 0
                ? Optional.empty()
                : Optional.of(Duration.ofMillis(remainingMs)),
            all.records(),
            all.bytes(),
            byTopic.entrySet().stream()
                .sorted(Comparator.comparingLong(topic -> -topic.getValue().records()))
                .flatMap(topic -> names.apply(topic.getKey()).stream())
                .toList(),
            offsets,
            points,
            routine));
  }

  /** The hold lasts anyway, but an alert would be noise. */
  private boolean isRoutine(Hold hold, Snapshot now) {
    return switch (hold.cause()) {
      case CLOCK -> jumpMs(now) <= MAX_ROUTINE_JUMP_MS;
      case RETENTION_MS ->
          isFromUpgrade(hold) && defaultsLookUnchanged && limits.retentionMs() > Hold.DURATION_MS;
      case RETENTION_BYTES -> isFromUpgrade(hold) && defaultsLookUnchanged;
      case HISTORY -> heldPoints == 0;
      case DELETE_POLICY, COMPACT_POLICY, MIN_COMPACTION_LAG, DELETE_RETENTION -> false;
    };
  }

  private static long jumpMs(Snapshot now) {
    return now.time().jumps().stream().mapToLong(Hold::value).sum();
  }

  private static boolean isFromUpgrade(Hold hold) {
    return hold.value() == Hold.UNKNOWN && hold.cause().isLimit();
  }

  /** A release that did not store its defaults, but had the same, has deleted all that was due. */
  private boolean nothingWasDueBeforeUpgrade(Snapshot now) {
    OptionalLong upgradeMs =
        now.holds().stream().filter(RetentionMonitor::isFromUpgrade).mapToLong(Hold::sinceMs).max();
    if (upgradeMs.isEmpty()) {
      return true;
    }
    long stopMs = upgradeMs.getAsLong() - jumpMs(now) - RetentionTime.MAX_CLOCK_STEP_MS;
    try {
      for (RetainedLog log : logs) {
        if (DueRecords.wereDueAtStop(log.openLog(), stopMs, upgradeMs.getAsLong())) {
          return false;
        }
      }
      return true;
    } catch (IOException unreadable) {
      return false;
    }
  }

  /**
   * For a release that did not store the default cleanup policy. Under today's policy, it would
   * have compacted the sealed segments, and deleted what was due when it last stored its state.
   */
  private boolean policyLooksChanged(long wallMs) {
    boolean mayDelete = holds.earlier(Cause.DELETE_POLICY) > 0;
    boolean mayCompact = holds.earlier(Cause.COMPACT_POLICY) > 0;
    long runMs = saved.map(HoldState::wallMs).orElse(wallMs) - RetentionTime.MAX_CLOCK_STEP_MS;
    try {
      for (RetainedLog log : logs) {
        // Retention in the bucket lags by design, and a compacted topic is not there by default.
        boolean isLocal = log.openLog().state().content().remoteCount() == 0;
        if ((mayDelete && isLocal && DueRecords.wereDueAtStop(log.openLog(), runMs, runMs))
            || (mayCompact && DueRecords.awaitFirstCompaction(log, wallMs))) {
          return true;
        }
      }
      return false;
    } catch (IOException unreadable) {
      return true;
    }
  }

  /** What is held now or so much later, whichever is more. */
  private Map<UUID, DueRecords> dueByTopic(RetentionTime time, long laterMs) {
    Map<UUID, DueRecords> byTopic = new HashMap<>();
    for (RetainedLog log : logs) {
      try {
        DueRecords due = DueRecords.held(log, time).max(DueRecords.held(log, time.plus(laterMs)));
        if (due.records() > 0) {
          byTopic.merge(log.openLog().id().topicId(), due, DueRecords::plus);
        }
      } catch (IOException e) {
        // A segment was just deleted, or retention cannot read it either.
        LOG.log(Level.DEBUG, "Cannot measure {0}: {1}", log.openLog().id(), e.getMessage());
      }
    }
    return byTopic;
  }

  @Override
  public synchronized Optional<HeldDeletions> resume(String by) throws IOException {
    Optional<HeldDeletions> held = held();
    if (held.isPresent()) {
      context.retentionPause().set(false);
      resumed |= heldHistoryMs() > 0;
      LOG.log(Level.INFO, "Retention was resumed by {0}; it deletes {1}", by, held.get().amount());
      end(_ -> true);
    }
    return held;
  }

  /** Whether the last check found a hold that deletes something when it ends. Never blocks. */
  public boolean isAlerting() {
    return alerting;
  }

  /** The wall clock without the jumps that are on hold. Never blocks. */
  public Instant heldTime() {
    return Instant.ofEpochMilli(holds.time().heldMs());
  }

  /** The wall clock in ms, without the jumps on hold that came after this time. Never blocks. */
  public long heldMsSince(long sinceMs) {
    return holds.time().nowFor(sinceMs);
  }

  /** See {@link RetentionHolds#heldDefaults}. */
  public StoreSettings heldDefaults(StoreSettings defaults) {
    return holds.heldDefaults(defaults);
  }

  public boolean holdsClock() {
    return !holds.time().jumps().isEmpty();
  }

  /** How many committed offsets only a hold of the clock keeps. */
  public void onOffsetsHeld(long offsets) {
    heldOffsets = offsets;
  }

  @Override
  public long heldHistoryMs() {
    return holds.earlier(Cause.HISTORY);
  }

  @Override
  public void onLongerHistory() {
    // An operator may have ended the hold before the bucket responded.
    if (!resumed) {
      holds.begin(Cause.HISTORY, Hold.UNKNOWN);
    }
  }

  @Override
  public void onPointsHeld(int points) {
    boolean first = heldPoints == 0 && points > 0;
    heldPoints = points;
    holds.onHistoryMeasured();
    if (first) {
      context.schedule(0, this::held);
    }
  }
}
