package io.minikafka.log.retention;

import io.minikafka.log.file.Hold;
import java.util.Optional;
import java.util.function.Function;

/**
 * The broker's settings that cause a hold when lowered. Each number may be {@link Hold#UNLIMITED}.
 *
 * @param cleanup empty in a state that release 0.11.0 or an earlier one has stored
 */
record RetentionLimits(
    long retentionMs, long retentionBytes, long historyMs, Optional<CleanupLimits> cleanup) {
  /** A higher value keeps more. A policy that is off keeps everything, and one that is on is 0. */
  long of(Hold.Cause cause) {
    return switch (cause) {
      case RETENTION_MS -> retentionMs;
      case RETENTION_BYTES -> retentionBytes;
      case HISTORY -> historyMs;
      case CLOCK -> 0;
      case DELETE_POLICY -> ofCleanup(limits -> limits.deletes() ? 0 : Hold.UNLIMITED);
      case COMPACT_POLICY -> ofCleanup(limits -> limits.compacts() ? 0 : Hold.UNLIMITED);
      case MIN_COMPACTION_LAG -> ofCleanup(CleanupLimits::minLagMs);
      case DELETE_RETENTION -> ofCleanup(CleanupLimits::deleteRetentionMs);
    };
  }

  private long ofCleanup(Function<CleanupLimits, Long> value) {
    return cleanup.map(value).orElse(Hold.UNKNOWN);
  }
}
