package io.minikafka.log.state;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.minikafka.PartitionId;
import io.minikafka.Timers;
import io.minikafka.log.file.Hold;
import io.minikafka.log.file.Hold.Cause;
import io.minikafka.partition.Cleanup;
import io.minikafka.partition.CleanupPolicy;
import io.minikafka.partition.DefaultRetention;
import io.minikafka.partition.StoreSettings;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Delays the deletions that a lowered retention setting or a clock jump would cause. Such a delay
 * is a {@link Hold}, and gives an operator time to undo a mistake. While a hold lasts, deletion
 * follows the earlier setting or clock, so routine retention continues. Each hold counts down on
 * the monotonic clock.
 *
 * <p>Every reading of the time compares the wall clock with the monotonic clock, so no deletion can
 * act on a jump before its hold exists. Any thread; never blocks.
 */
public final class RetentionHolds {

  /**
   * The most that a hold counts down between two clock readings. A frozen process must not use up a
   * hold, because an operator cannot notice the hold meanwhile.
   */
  private static final long MAX_COUNTED_MS = 60_000;

  private final InstantSource wallClock;
  private final Timers timers;

  private volatile boolean recovering;
  private volatile List<Hold> holds = List.of();

  /** Null until {@link #start}. */
  private volatile @Nullable DefaultRetention topics;

  // Guarded by this.
  private long lastWallMs;
  private long lastMonotonicMs;
  private boolean historyMeasured;

  public RetentionHolds(InstantSource wallClock, Timers timers) {
    this.wallClock = wallClock;
    this.timers = timers;
  }

  /** Nothing expires until {@link #start}, because the holds depend on what recovery finds. */
  public void awaitStart() {
    recovering = true;
  }

  boolean isRecovering() {
    return recovering;
  }

  /**
   * @param wallMs the wall-clock time at which the initial holds were computed
   */
  public synchronized void start(List<Hold> initial, long wallMs, DefaultRetention defaults) {
    holds = List.copyOf(initial);
    lastWallMs = wallMs;
    lastMonotonicMs = NANOSECONDS.toMillis(timers.nanoTime());
    topics = defaults;
    recovering = false;
  }

  /** A reading of the wall clock, and the holds in effect at that reading. */
  public record Snapshot(long wallMs, List<Hold> holds) {
    public RetentionTime time() {
      return new RetentionTime(
          wallMs,
          holds.isEmpty()
              ? holds
              : holds.stream().filter(hold -> hold.cause() == Cause.CLOCK).toList());
    }
  }

  public synchronized Snapshot snapshot() {
    long wallMs = wallClock.millis();
    if (topics == null) {
      return new Snapshot(
          wallMs, recovering ? List.of(Hold.begin(Cause.CLOCK, wallMs, Long.MAX_VALUE)) : holds);
    }
    long elapsedMs = NANOSECONDS.toMillis(timers.nanoTime()) - lastMonotonicMs;
    if (!holds.isEmpty() && elapsedMs > 0) {
      countDown(Math.min(elapsedMs, MAX_COUNTED_MS));
    }
    holds =
        afterClockStep(
            holds, wallMs - lastWallMs - elapsedMs, wallMs, RetentionTime.MAX_CLOCK_STEP_MS);
    lastWallMs = wallMs;
    lastMonotonicMs += elapsedMs;
    return new Snapshot(wallMs, holds);
  }

  public RetentionTime time() {
    return snapshot().time();
  }

  private void countDown(long elapsedMs) {
    holds =
        holds.stream()
            .map(hold ->
                hold.cause() != Cause.HISTORY || historyMeasured ? hold.after(elapsedMs) : hold)
            .filter(hold -> hold.remainingMs() > 0)
            .toList();
  }

  /**
   * Returns the holds after a step of the wall clock. A step forward begins a hold. A step back is
   * subtracted from the forward jumps on hold, newest first.
   */
  public static List<Hold> afterClockStep(
      List<Hold> before, long stepMs, long wallMs, long toleranceMs) {
    if (stepMs > toleranceMs) {
      return with(before, Hold.begin(Cause.CLOCK, stepMs, wallMs));
    }
    if (stepMs >= -RetentionTime.MAX_CLOCK_STEP_MS) {
      return before;
    }
    List<Hold> after = new ArrayList<>();
    long backMs = -stepMs;
    for (Hold hold : before.reversed()) {
      if (hold.cause() != Cause.CLOCK || backMs <= 0) {
        after.add(hold);
        continue;
      }
      if (hold.value() - backMs > toleranceMs) {
        after.add(new Hold(Cause.CLOCK, hold.value() - backMs, wallMs, hold.remainingMs()));
      }
      backMs -= hold.value();
    }
    return List.copyOf(after.reversed());
  }

  private static List<Hold> with(List<Hold> before, Hold added) {
    return Stream.concat(before.stream(), Stream.of(added)).toList();
  }

  public synchronized void begin(Cause cause, long value) {
    Snapshot now = snapshot();
    holds = with(now.holds, Hold.begin(cause, value, now.wallMs));
  }

  public synchronized void end(Predicate<Hold> ended) {
    holds = snapshot().holds.stream().filter(ended.negate()).toList();
  }

  /**
   * Starts the countdown of the holds that keep old recovery points (backups) in the bucket. Called
   * once the broker has counted those points. The holds raise no alert before then, so a countdown
   * that began earlier could end without an operator noticing.
   */
  public synchronized void onHistoryMeasured() {
    var _ = snapshot();
    historyMeasured = true;
  }

  /**
   * Returns a setting's value from before it was lowered: the highest if it has several holds, or 0
   * if it has none.
   */
  public long earlier(Cause cause) {
    long value = 0;
    for (Hold hold : holds) {
      value = hold.cause() == cause ? Math.max(value, hold.value()) : value;
    }
    return value;
  }

  /**
   * Returns the settings that retention and compaction must use. If the log inherits a default that
   * was lowered and is on hold, the earlier default applies.
   */
  public StoreSettings apply(PartitionId id, StoreSettings settings) {
    if (recovering) {
      return keepingAll(settings);
    }
    DefaultRetention defaults = topics;
    if (holds.isEmpty()
        || defaults == null
        || holds.stream().noneMatch(hold -> hold.cause().isTopicDefault())) {
      return settings;
    }
    return defaults
        .settingsUnder(id.topicId(), this::heldDefaults)
        .map(held -> keepingAtLeast(settings, held))
        .orElseGet(() -> keepingAll(settings));
  }

  /** Returns the topic defaults, with each one that is on hold at its earlier value. */
  public StoreSettings heldDefaults(StoreSettings defaults) {
    Cleanup cleanup = defaults.cleanup();
    return defaults
        .withRetention(
            higher(earlier(Cause.RETENTION_MS), defaults.retentionMs()),
            higher(earlier(Cause.RETENTION_BYTES), defaults.retentionBytes()))
        .withCleanup(
            cleanup
                .withPolicy(
                    CleanupPolicy.of(
                        cleanup.deletes() && earlier(Cause.DELETE_POLICY) == 0,
                        cleanup.compacts() && earlier(Cause.COMPACT_POLICY) == 0))
                .keepingAtLeast(
                    earlier(Cause.MIN_COMPACTION_LAG), earlier(Cause.DELETE_RETENTION)));
  }

  private static StoreSettings keepingAll(StoreSettings settings) {
    return keepingAtLeast(
        settings, settings.withCleanup(settings.cleanup().withPolicy(CleanupPolicy.NONE)));
  }

  /**
   * Takes the higher of each pair of limits, because a topic's new settings reach its logs a moment
   * later. The policy stays: a part of it that {@code held} lacks gets limits that nothing reaches.
   */
  private static StoreSettings keepingAtLeast(StoreSettings settings, StoreSettings held) {
    Cleanup kept = held.cleanup();
    StoreSettings retained =
        kept.deletes()
            ? settings.withRetention(
                higher(held.retentionMs(), settings.retentionMs()),
                higher(held.retentionBytes(), settings.retentionBytes()))
            : settings.withRetention(-1, -1);
    long minLagMs = kept.compacts() ? kept.minLagMs() : Long.MAX_VALUE;
    Cleanup cleanup =
        kept.deletesFinished() ? settings.cleanup() : settings.cleanup().withFinishedMs(-1);
    return retained
        .withCleanup(cleanup.keepingAtLeast(minLagMs, kept.deleteRetentionMs()))
        .withTiering(settings.tiering());
  }

  private static long higher(long held, long current) {
    return held < 0 || held >= Hold.UNKNOWN || current < 0 ? -1 : Math.max(held, current);
  }
}
