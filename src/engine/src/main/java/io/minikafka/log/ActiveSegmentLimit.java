package io.minikafka.log;

import io.minikafka.Timers;
import io.minikafka.disk.Replication;
import io.minikafka.log.state.LogContext;
import io.minikafka.log.state.OpenLog;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Rolls the largest active segments while together they exceed a limit. This shortens a standby's
 * takeover of a cluster, which scans the active segments. It also shortens a restore from a bucket.
 * Runs on the worker, once a second.
 *
 * <p>A cluster's snapshots copy every active segment. To keep snapshots small, this class also
 * rolls a segment early if it can be offloaded to a bucket at once. These small segments are merged
 * in the bucket, so the broker needs no extra memory to track them.
 */
final class ActiveSegmentLimit {
  private static final long INTERVAL_MS = 1000;
  private static final int EARLY_ROLL_BYTES = 8 << 20;

  /**
   * Segments below this size are rolled only to meet the limit for all active segments, because
   * each rolled segment costs a PUT to the bucket.
   */
  private static final int LARGE_BYTES = 1 << 20;

  /**
   * Outside a cluster, the limit on the total size of large active segments. Active segments cannot
   * be offloaded, and a restore from the bucket must download them.
   */
  private static final long MAX_RESTORED_BYTES = 256 << 20;

  /**
   * @param allBytes the limit for all active segments together
   * @param largeBytes the limit for the active segments of at least 1 MiB together
   */
  record Limits(long allBytes, long largeBytes) {
    static Limits ofCluster(long bytes) {
      return new Limits(bytes, bytes);
    }

    static Limits ofVolume(long volumeBytes) {
      return new Limits(volumeBytes / 8, MAX_RESTORED_BYTES);
    }

    /** How many bytes must be rolled, largest segments first. */
    long excess(int[] sizes) {
      long all = Arrays.stream(sizes).asLongStream().sum();
      long large = Arrays.stream(sizes).filter(size -> size >= LARGE_BYTES).asLongStream().sum();
      return Math.max(all - allBytes, large - largeBytes);
    }
  }

  private record Active(PartitionLog log, int bytes) {}

  private final LogContext context;
  private final Supplier<Collection<PartitionLog>> logs;
  private final Limits limits;

  // Guarded by this.
  private boolean ended;
  private Timers.Timer timer = () -> {};

  ActiveSegmentLimit(LogContext context, Supplier<Collection<PartitionLog>> logs, Limits limits) {
    this.context = context;
    this.logs = logs;
    this.limits = limits;
  }

  /** Limits all logs of a cluster, or the offloaded logs of a single broker with a bucket. */
  static Optional<ActiveSegmentLimit> ifNeeded(
      LogContext context, Supplier<Collection<PartitionLog>> logs) throws IOException {
    Replication replication = context.mode().replication();
    if (replication != null) {
      return Optional.of(
          new ActiveSegmentLimit(context, logs, Limits.ofCluster(replication.maxActiveBytes())));
    }
    if (context.bucket().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new ActiveSegmentLimit(
            context,
            () ->
                logs.get().stream()
                    .filter(log -> log.openLog().settings().remoteStorage())
                    .toList(),
            Limits.ofVolume(context.disk().totalBytes(context.data()))));
  }

  synchronized void start() {
    if (!ended) {
      timer = context.schedule(INTERVAL_MS, this::enforceAndRepeat);
    }
  }

  synchronized void end() {
    ended = true;
    timer.cancel();
  }

  private void enforceAndRepeat() {
    try {
      enforce();
    } finally {
      start();
    }
  }

  private void enforce() {
    List<Active> largestFirst =
        logs.get().stream()
            .map(log -> new Active(log, log.openLog().state().content().endPosition()))
            .sorted(Comparator.comparingInt(Active::bytes).reversed())
            .toList();
    long excess = limits.excess(largestFirst.stream().mapToInt(Active::bytes).toArray());
    for (Active active : largestFirst) {
      if (excess <= 0 && !rollsEarly(active)) {
        continue;
      }
      excess -= active.bytes;
      try {
        active.log.roll();
      } catch (IOException e) {
        active.log.openLog().reportUpkeepFailure("housekeeping", e);
      }
    }
  }

  /**
   * Whether to roll a segment early, so that it can be offloaded. That is useless while local
   * retention or a slow bucket still keeps an older segment local.
   */
  private boolean rollsEarly(Active active) {
    OpenLog log = active.log.openLog();
    return active.bytes >= EARLY_ROLL_BYTES
        && context.mode().evictsSegments()
        && context.bucket().isPresent()
        && log.settings().remoteStorage()
        && !log.settings().cleanup().compacts()
        && log.state().content().local().isEmpty();
  }
}
