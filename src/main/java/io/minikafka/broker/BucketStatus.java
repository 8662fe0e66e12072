package io.minikafka.broker;

import io.minikafka.Counted;
import io.minikafka.bucket.RequestCounters;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * The state of a broker's bucket.
 *
 * @param probeError why a request that was sent for this status failed; otherwise empty
 */
public record BucketStatus(
    String url,
    Ownership ownership,
    RecoveryPoint recoveryPoint,
    Offload offload,
    RequestCounters requests,
    String probeError) {
  private static final int MAX_AGE_INTERVALS = 3;
  private static final long AGE_MARGIN_MS = 10_000;
  private static final long MAX_OFFLOAD_LAG_MS = 300_000;

  /** Whether this broker may write to the bucket. */
  public enum Ownership {
    UNKNOWN,
    OWNER,
    NOT_OWNER
  }

  /**
   * The latest recovery point, and the attempts to write the next.
   *
   * @param timeMs wall clock; empty until this broker has confirmed one
   * @param ageMs without a recovery point, the time since the broker started
   * @param partitionProblems offline partitions and corrupt ranges in it
   * @param lostSegments remote segments that it lists and the bucket lacks
   * @param error why the last attempt failed, or why the broker is not the owner; otherwise empty
   */
  public record RecoveryPoint(
      OptionalLong timeMs,
      long ageMs,
      long intervalMs,
      long bytes,
      int partitionProblems,
      int lostSegments,
      String error,
      long failures) {}

  /**
   * The segments in the bucket, and those that wait to be moved there.
   *
   * @param error why an offload is failing; otherwise empty
   */
  public record Offload(
      long localBytes,
      long remoteBytes,
      int remoteSegments,
      int maxRemoteSegments,
      long cacheBytes,
      long lagBytes,
      long lagMs,
      long offloadedBytes,
      String error,
      long failures) {}

  /** Empty only if a lost disk would lose little, and the disk does not fill with old segments. */
  public List<String> problems() {
    List<String> found = new ArrayList<>();
    if (!probeError.isEmpty()) {
      found.add("the bucket cannot be used: " + probeError);
    }
    if (ownership == Ownership.NOT_OWNER) {
      // Every other problem follows from this one.
      found.add("no recovery points are written and nothing is offloaded: " + recoveryPoint.error);
      return found;
    }
    addRecoveryPointProblems(found);
    addOffloadProblems(found);
    return found;
  }

  private void addRecoveryPointProblems(List<String> found) {
    if (!recoveryPoint.error.isEmpty() && !recoveryPoint.error.equals(probeError)) {
      found.add("the last recovery point failed: " + recoveryPoint.error);
    }
    if (recoveryPoint.timeMs.isEmpty() || ownership == Ownership.UNKNOWN) {
      found.add("no recovery point has been confirmed since the broker started");
    } else if (recoveryPoint.ageMs > MAX_AGE_INTERVALS * recoveryPoint.intervalMs + AGE_MARGIN_MS) {
      found.add("the recovery point is %d s old".formatted(recoveryPoint.ageMs / 1000));
    }
    if (recoveryPoint.lostSegments > 0) {
      found.add(
          "the bucket has lost %s; check its lifecycle rules, and run 'minikafka log verify'"
              .formatted(Counted.of(recoveryPoint.lostSegments, "remote segment")));
    }
    if (recoveryPoint.partitionProblems > 0) {
      found.add(
          "the recovery point has %s with offline or corrupt partitions; run 'minikafka log verify'"
              .formatted(Counted.of(recoveryPoint.partitionProblems, "problem")));
    }
  }

  private void addOffloadProblems(List<String> found) {
    if (!offload.error.isEmpty() && !offload.error.equals(probeError)) {
      found.add("the offload is failing: " + offload.error);
    }
    if (offload.remoteSegments >= offload.maxRemoteSegments) {
      found.add(
          "the offload has stopped at the limit of %s; add memory or shorten retention"
              .formatted(Counted.of(offload.maxRemoteSegments, "remote segment")));
    }
    if (offload.lagMs > MAX_OFFLOAD_LAG_MS) {
      found.add("a segment has waited %d s to be offloaded".formatted(offload.lagMs / 1000));
    }
  }
}
