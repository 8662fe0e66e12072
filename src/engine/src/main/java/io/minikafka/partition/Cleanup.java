package io.minikafka.partition;

/**
 * A store's cleanup policy and compaction settings.
 *
 * @param deleteRetentionMs how long a tombstone stays after the compaction that first saw it
 * @param minDirtyRatio compaction runs once this fraction of the eligible bytes is uncompacted; 0
 *     to 1
 * @param minLagMs a segment is not compacted until its newest batch is this old
 * @param maxLagMs a record this old makes its segment roll and be compacted, whatever the dirty
 *     ratio; {@code Long.MAX_VALUE} for no limit
 * @param finishedMs the age at which a queue's finished jobs are deleted; −1 for never
 */
public record Cleanup(
    CleanupPolicy policy,
    long deleteRetentionMs,
    double minDirtyRatio,
    long minLagMs,
    long maxLagMs,
    long finishedMs) {
  /** The settings of a topic without overrides. */
  public static final Cleanup DEFAULT =
      new Cleanup(CleanupPolicy.DELETE, 24 * 60 * 60 * 1000L, 0.5, 0);

  /** Keeps finished jobs. */
  public Cleanup(
      CleanupPolicy policy,
      long deleteRetentionMs,
      double minDirtyRatio,
      long minLagMs,
      long maxLagMs) {
    this(policy, deleteRetentionMs, minDirtyRatio, minLagMs, maxLagMs, -1);
  }

  /** Sets no maximum compaction lag. */
  public Cleanup(
      CleanupPolicy policy, long deleteRetentionMs, double minDirtyRatio, long minLagMs) {
    this(policy, deleteRetentionMs, minDirtyRatio, minLagMs, Long.MAX_VALUE);
  }

  public Cleanup withPolicy(CleanupPolicy changed) {
    return new Cleanup(changed, deleteRetentionMs, minDirtyRatio, minLagMs, maxLagMs, finishedMs);
  }

  public Cleanup withFinishedMs(long changed) {
    return new Cleanup(policy, deleteRetentionMs, minDirtyRatio, minLagMs, maxLagMs, changed);
  }

  /** Returns a copy whose compaction spares records and tombstones for at least these times. */
  public Cleanup keepingAtLeast(long recordsMs, long tombstonesMs) {
    return new Cleanup(
        policy,
        Math.max(deleteRetentionMs, tombstonesMs),
        minDirtyRatio,
        Math.max(minLagMs, recordsMs),
        maxLagMs,
        finishedMs);
  }

  /** Whether {@link #finishedMs} applies, which it does only under the policy {@code delete}. */
  public boolean deletesFinished() {
    return finishedMs >= 0 && policy == CleanupPolicy.DELETE;
  }

  public boolean deletes() {
    return policy.deletes();
  }

  public boolean compacts() {
    return policy.compacts();
  }
}
