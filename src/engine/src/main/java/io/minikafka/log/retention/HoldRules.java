package io.minikafka.log.retention;

import io.minikafka.log.file.Hold;
import io.minikafka.log.file.Hold.Cause;
import io.minikafka.log.state.RetentionHolds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Decides which holds a process starts with, and words their reasons. */
final class HoldRules {
  /** A longer stop cannot be told from a jump of the clock. */
  private static final long MAX_STOP_MS = 3_600_000;

  private HoldRules() {}

  /**
   * @param lastAppendMs the newest append time that is not in the future
   */
  static List<Hold> atStart(
      Optional<HoldState> stored, RetentionLimits limits, OptionalLong lastAppendMs, long wallMs) {
    long appendMs = lastAppendMs.orElse(Long.MIN_VALUE);
    // Then a release without holds has written the logs, under settings that it did not store.
    boolean outdated =
        stored.map(state -> appendMs > state.replacedByMs()).orElse(lastAppendMs.isPresent());
    // Appends just after a jump look the same, so they must not vouch for the clock.
    long lastRunMs =
        stored
            .map(state -> outdated ? state.wallMs() : Math.max(state.wallMs(), appendMs))
            .orElse(lastAppendMs.orElse(wallMs));
    List<Hold> holds =
        new ArrayList<>(
            RetentionHolds.afterClockStep(
                stored.map(HoldState::holds).orElse(List.of()),
                wallMs - lastRunMs,
                wallMs,
                MAX_STOP_MS));
    for (Cause cause : List.of(Cause.RETENTION_MS, Cause.RETENTION_BYTES, Cause.HISTORY)) {
      long now = limits.of(cause);
      long before = stored.map(state -> state.limits().of(cause)).orElse(now);
      if (cause == Cause.HISTORY && now > before) {
        // The first round begins it again if the history is still too short for its points.
        holds.removeIf(hold -> hold.cause() == cause && hold.value() == Hold.UNKNOWN);
      }
      holds.add(Hold.begin(cause, outdated && cause.isLimit() ? Hold.UNKNOWN : before, wallMs));
    }
    Predicate<Hold> notLowered = hold -> hold.value() <= limits.of(hold.cause());
    // Putting the earlier policy back looks like another change, but must end the hold.
    boolean policyRestored =
        holds.stream().filter(notLowered).anyMatch(hold -> hold.cause().isPolicy());
    holds.removeIf(notLowered);
    if (stored.filter(HoldState::hasCleanup).isPresent()) {
      Stream.of(Cause.values())
          .filter(cause -> cause.isCleanup() && !(cause.isPolicy() && policyRestored))
          .forEach(cause -> holds.add(Hold.begin(cause, stored.get().limits().of(cause), wallMs)));
    } else if (lastAppendMs.isPresent()) {
      // The earlier policy is unknown. The monitor ends these holds if the logs show no change.
      holds.add(Hold.begin(Cause.COMPACT_POLICY, Hold.UNKNOWN, wallMs));
      // A lowered limit would explain overdue records just as well, and holds them already.
      if (stored.isPresent() && holds.stream().noneMatch(hold -> hold.cause().isLimit())) {
        holds.add(Hold.begin(Cause.DELETE_POLICY, Hold.UNKNOWN, wallMs));
      }
    }
    holds.removeIf(notLowered);
    return holds;
  }

  static String reason(Hold hold, RetentionLimits limits) {
    long now = limits.of(hold.cause());
    return switch (hold.cause()) {
      case CLOCK ->
          "the clock jumped forward by %s, or the broker did not run for that long"
              .formatted(roughly(hold.value()));
      case RETENTION_MS -> lowered("minikafka.log.retention-ms", hold.value(), now, " ms");
      case RETENTION_BYTES -> lowered("minikafka.log.retention-bytes", hold.value(), now, " bytes");
      case HISTORY -> lowered("minikafka.bucket.history-ms", hold.value(), now, " ms");
      case DELETE_POLICY -> policyGained("delete", hold);
      case COMPACT_POLICY -> policyGained("compact", hold);
      case MIN_COMPACTION_LAG ->
          lowered("the default min.compaction.lag.ms", hold.value(), now, " ms");
      case DELETE_RETENTION -> lowered("the default delete.retention.ms", hold.value(), now, " ms");
    };
  }

  private static String policyGained(String word, Hold hold) {
    return "the default cleanup.policy %s changed to include %s"
        .formatted(hold.value() == Hold.UNKNOWN ? "may have been" : "was", word);
  }

  private static String lowered(String setting, long before, long now, String unit) {
    return before == Hold.UNKNOWN
        ? "%s is %s and may have been higher".formatted(setting, now + unit)
        : "%s was lowered from %s to %s"
            .formatted(setting, before == Hold.UNLIMITED ? "unlimited" : before + unit, now + unit);
  }

  private static String roughly(long ms) {
    long minutes = Math.round(ms / 60_000.0);
    if (minutes < 120) {
      return minutes + " minutes";
    }
    return minutes < 48 * 60 ? minutes / 60 + " hours" : minutes / (24 * 60) + " days";
  }
}
