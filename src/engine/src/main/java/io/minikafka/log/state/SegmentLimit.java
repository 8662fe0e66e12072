package io.minikafka.log.state;

import io.minikafka.disk.Replication;
import io.minikafka.log.file.StorageMode;
import io.minikafka.partition.Cleanup;
import io.minikafka.partition.StoreSettings;
import java.util.stream.Stream;

/**
 * Limits the number of sealed local segments, so that quiet partitions do not fill the heap with
 * small ones. At the limit, a segment rolls by age only if retention, compaction or the bucket
 * needs that. Rolls by size continue, so the limit never refuses a write. Any thread; never blocks.
 */
public final class SegmentLimit {
  /** The heap usage of a sealed local segment, without its indexes. */
  public static final int SEGMENT_BYTES = 200;

  /**
   * At the limit, a segment may still roll by age once its age reaches 1/STEPS of the retention
   * time. It may also roll once its size reaches 1/STEPS of the retention size, or of the bytes
   * that trigger compaction.
   */
  private static final int STEPS = 8;

  private static final int FILES_PER_SEGMENT = 3;

  private final long maxSegments;
  private volatile long segments;

  /**
   * A single broker derives the limit from {@code heapBytes}. A cluster refuses writes at its
   * maximum number of files, so its limit lets segments use half of those files.
   */
  public SegmentLimit(long heapBytes, StorageMode mode) {
    Replication cluster = mode.replication();
    maxSegments =
        cluster == null ? heapBytes / SEGMENT_BYTES : cluster.maxFiles() / FILES_PER_SEGMENT / 2;
  }

  public void recount(Stream<OpenLog> logs) {
    segments = logs.mapToLong(log -> log.state().content().local().size()).sum();
  }

  /** Returns the fraction of the limit in use at the last {@link #recount}. */
  public double usage() {
    return (double) segments / (double) maxSegments;
  }

  /** Whether an active segment that has reached {@link StoreSettings#rollMs} may roll. */
  public boolean allowsRoll(OpenLog log, long ageMs) {
    // During recovery, the count lacks the logs that are not open yet.
    return (segments < maxSegments && !log.context().holds().isRecovering())
        || needsRoll(log, ageMs);
  }

  private static boolean needsRoll(OpenLog log, long ageMs) {
    StoreSettings settings = log.settings();
    Cleanup cleanup = settings.cleanup();
    LogState.Content content = log.state().content();
    int bytes = content.endPosition();
    boolean forRetention =
        cleanup.deletes()
            && (isStepOf(settings.retentionMs(), ageMs)
                || isStepOf(cleanup.finishedMs(), ageMs)
                || isStepOf(settings.retentionBytes(), bytes));
    boolean forCompaction =
        cleanup.compacts()
            && (ageMs >= cleanup.maxLagMs()
                || isStepOf((long) (cleanup.minDirtyRatio() * (double) content.bytes()), bytes));
    // A rolled segment is offloaded and merged in the bucket, and then no longer counts toward the
    // limit. Allow that roll unless an earlier segment still awaits offload.
    boolean forOffload =
        log.context().bucket().isPresent() && settings.remoteStorage() && content.local().isEmpty();
    return forRetention || forCompaction || forOffload;
  }

  private static boolean isStepOf(long limit, long amount) {
    return limit >= 0 && amount >= limit / STEPS;
  }
}
