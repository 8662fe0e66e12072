package io.minikafka.partition;

import java.util.ArrayList;
import java.util.List;

/**
 * The retention that a topic's configs guarantee. This type alone decides whether a config change
 * can delete records.
 *
 * <p>{@code ms}, {@code bytes} and {@code finishedMs} are {@code Long.MAX_VALUE} if unlimited.
 * {@code deleteRetentionMs} and {@code minCompactionLagMs} are 0 if they are unknown or the topic
 * is not compacted.
 */
public record Retention(
    long ms,
    long bytes,
    boolean compacts,
    long deleteRetentionMs,
    long minCompactionLagMs,
    long finishedMs) {
  public static final Retention UNLIMITED = new Retention(Long.MAX_VALUE, Long.MAX_VALUE, false);

  public Retention(long ms, long bytes, boolean compacts) {
    this(ms, bytes, compacts, 0, 0, Long.MAX_VALUE);
  }

  public static Retention of(StoreSettings settings) {
    Cleanup cleanup = settings.cleanup();
    return of(
            cleanup.policy(),
            settings.retentionMs(),
            settings.retentionBytes(),
            cleanup.deleteRetentionMs(),
            cleanup.minLagMs())
        .withFinishedMs(cleanup.deletesFinished() ? cleanup.finishedMs() : -1);
  }

  /** Takes the configs' values, and ignores those that the policy does not use. */
  public static Retention of(
      CleanupPolicy policy, long ms, long bytes, long deleteRetentionMs, long minCompactionLagMs) {
    return new Retention(
        policy.deletes() && ms >= 0 ? ms : Long.MAX_VALUE,
        policy.deletes() && bytes >= 0 ? bytes : Long.MAX_VALUE,
        policy.compacts(),
        policy.compacts() ? deleteRetentionMs : 0,
        policy.compacts() ? minCompactionLagMs : 0,
        Long.MAX_VALUE);
  }

  /** Takes the value of {@code retention.finished.ms}. */
  public Retention withFinishedMs(long limitMs) {
    return new Retention(
        ms,
        bytes,
        compacts,
        deleteRetentionMs,
        minCompactionLagMs,
        limitMs < 0 ? Long.MAX_VALUE : limitMs);
  }

  /**
   * Returns a copy with only the fields that a recovery point's index stores: {@code ms}, {@code
   * bytes} and {@code compacts}.
   */
  public Retention asIndexed() {
    return new Retention(ms, bytes, compacts);
  }

  public boolean limitsBytes() {
    return bytes != Long.MAX_VALUE;
  }

  public boolean hasExpired(long appendMs, long nowMs) {
    return ms != Long.MAX_VALUE && appendMs < nowMs - ms;
  }

  public boolean isLowerThan(Retention other) {
    return !loweredConfigs(other).isEmpty();
  }

  /**
   * Returns the names of the topic configs that retain less here than in {@code before}, and so
   * allow more records to be deleted.
   */
  public List<String> loweredConfigs(Retention before) {
    List<String> keys = new ArrayList<>();
    if (compacts && !before.compacts) {
      keys.add("cleanup.policy");
    }
    if (compacts && deleteRetentionMs < before.deleteRetentionMs) {
      keys.add("delete.retention.ms");
    }
    if (compacts && minCompactionLagMs < before.minCompactionLagMs) {
      keys.add("min.compaction.lag.ms");
    }
    if (bytes < before.bytes) {
      keys.add("retention.bytes");
    }
    if (finishedMs < before.finishedMs) {
      keys.add("retention.finished.ms");
    }
    if (ms < before.ms) {
      keys.add("retention.ms");
    }
    return keys;
  }
}
