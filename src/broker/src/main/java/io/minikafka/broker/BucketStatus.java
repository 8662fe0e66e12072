package io.minikafka.broker;

import io.minikafka.Counted;
import io.minikafka.bucket.RequestCounters;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.regex.Pattern;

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
    Parts parts,
    BucketHistory.Status history,
    boolean retentionPaused,
    RequestCounters requests,
    String probeError) {
  private static final int MAX_AGE_INTERVALS = 3;
  private static final long AGE_MARGIN_MS = 10_000;
  private static final long MAX_OFFLOAD_LAG_MS = 300_000;
  private static final int MAX_NAMED_RANGES = 20;

  /** How every problem names a partition. Some of these texts are stored in recovery points. */
  private static final Pattern PARTITION = Pattern.compile("([\\w.-]+)-\\d+: ");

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
   * @param error why the last attempt failed, or why the broker is not the owner; otherwise empty
   */
  public record RecoveryPoint(
      OptionalLong timeMs,
      long ageMs,
      long intervalMs,
      long bytes,
      int partitionProblems,
      String firstProblem,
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

  /**
   * The last check of the objects of remote segments.
   *
   * @param error why it is out of date; otherwise empty
   */
  public record Parts(List<MissingRange> missing, String error) {
    public long missingOffsets() {
      return missing.stream().mapToLong(range -> range.to - range.from).sum();
    }
  }

  /** Offsets that the bucket has lost; {@code to} is exclusive. */
  public record MissingRange(String topic, int partition, long from, long to) {}

  /** Empty only if a lost disk would lose little, and the disk does not fill with old segments. */
  public List<String> problems() {
    List<String> found = new ArrayList<>();
    if (!probeError.isEmpty()) {
      found.add("the bucket cannot be used: " + probeError);
    }
    addMissingRanges(found);
    if (retentionPaused) {
      found.add(
          "a restore has paused retention; check the clock and the topics' limits, then run 'minikafka broker resume-retention'");
    }
    if (ownership == Ownership.NOT_OWNER) {
      // Every other problem follows from this one.
      found.add("no recovery points are written and nothing is offloaded: " + recoveryPoint.error);
      return found;
    }
    addRecoveryPointProblems(found);
    for (String loss : history.losses()) {
      found.add(
          loss
              + "; see 'minikafka bucket points', restore what you need, and then run 'minikafka bucket accept-loss'");
    }
    addOffloadProblems(found);
    if (!parts.error.isEmpty() && probeError.isEmpty()) {
      found.add("the remote segments have not been checked: " + parts.error);
    }
    return found;
  }

  /** With the names of only those topics that the caller may see. */
  public List<String> problems(Predicate<String> visible) {
    return problems().stream()
        .map(text ->
            PARTITION
                .matcher(text)
                .replaceAll(found -> visible.test(found.group(1)) ? "$0" : "a hidden topic: "))
        .toList();
  }

  public boolean hasRecentRecoveryPoint() {
    return ownership == Ownership.OWNER
        && recoveryPoint.timeMs.isPresent()
        && recoveryPoint.ageMs <= MAX_AGE_INTERVALS * recoveryPoint.intervalMs + AGE_MARGIN_MS;
  }

  private void addMissingRanges(List<String> found) {
    for (MissingRange range : parts.missing.stream().limit(MAX_NAMED_RANGES).toList()) {
      found.add(
          "%s-%d: offsets %d to %d are missing from the bucket; check its lifecycle rules"
              .formatted(range.topic, range.partition, range.from, range.to - 1));
    }
    if (parts.missing.size() > MAX_NAMED_RANGES) {
      found.add(
          "the bucket lacks %s of offsets"
              .formatted(Counted.of(parts.missing.size() - MAX_NAMED_RANGES, "more range")));
    }
  }

  private void addRecoveryPointProblems(List<String> found) {
    if (!recoveryPoint.error.isEmpty() && !recoveryPoint.error.equals(probeError)) {
      found.add("the last recovery point failed: " + recoveryPoint.error);
    }
    if (recoveryPoint.timeMs.isEmpty() || ownership == Ownership.UNKNOWN) {
      found.add("no recovery point has been confirmed since the broker started");
    } else if (!hasRecentRecoveryPoint()) {
      found.add("the recovery point is %d s old".formatted(recoveryPoint.ageMs / 1000));
    }

    if (recoveryPoint.partitionProblems > 0) {
      found.add(
          "the recovery point has %s, starting with %s; 'minikafka log verify' lists corrupt records"
              .formatted(
                  Counted.of(recoveryPoint.partitionProblems, "problem"),
                  recoveryPoint.firstProblem));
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
