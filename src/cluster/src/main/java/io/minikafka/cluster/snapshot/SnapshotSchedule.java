package io.minikafka.cluster.snapshot;

import io.minikafka.cluster.disk.FileUsage;
import io.minikafka.cluster.format.Root;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a snapshot is worth its cost. It copies every unarchived byte, changed or not, and
 * in return frees space and shortens the replay of a starting broker. One thread.
 */
final class SnapshotSchedule {
  /** An idle cluster's log grows only by heartbeats, so its snapshots can be rare. */
  private static final long MAX_AGE_MS = TimeUnit.HOURS.toMillis(6);

  /** A snapshot that frees little is postponed for at most so many intervals. */
  private static final int MAX_POSTPONED_INTERVALS = 24;

  /** A copy of at most this fraction of {@code snapshotBytes} is never put off. */
  private static final int CHEAP_FRACTION = 128;

  /** With a bucket, a snapshot should copy at most this fraction of the log that it replaces. */
  private static final int BUCKET_FRACTION = 32;

  /** A merge frees nothing, so it must copy less than this fraction of what a snapshot would. */
  private static final int MERGE_FRACTION = 4;

  private final Maintenance.Settings settings;
  private final Maintenance.Parts parts;
  private final LogMerger merger;
  private final InstantSource wallClock;

  private long entriesAtRoll;
  private long deletedArchiveBytesAtCapture;

  SnapshotSchedule(
      Maintenance.Settings settings,
      Maintenance.Parts parts,
      LogMerger merger,
      InstantSource wallClock) {
    this.merger = merger;
    this.settings = settings;
    this.parts = parts;
    this.wallClock = wallClock;
  }

  void onRoll() {
    entriesAtRoll = parts.log().confirmedEntries();
  }

  void onCapture() {
    onRoll();
    deletedArchiveBytesAtCapture = parts.store().usage().deletedArchiveBytes();
  }

  /** Negative if the previous leader's clock was ahead. */
  long ageMs() {
    return wallClock.millis() - last().timeMs();
  }

  boolean isDue(boolean hasSparseArchives) {
    long ageMs = Math.abs(ageMs());
    return logBytes() >= settings.snapshotBytes()
        || (mayReplaySlowly() && !prefersMerge())
        || (ageMs >= settings.snapshotIntervalMs()
            && (hasSparseArchives
                || ageMs >= MAX_AGE_MS
                || (logBytes() > 0 && isWorthwhile(ageMs))));
  }

  private boolean isWorthwhile(long ageMs) {
    FileUsage usage = parts.store().usage();
    long deletedArchiveBytes = usage.deletedArchiveBytes() - deletedArchiveBytesAtCapture;
    long freedBytes = last().bytes() + logBytes() - usage.unarchivedBytes() + deletedArchiveBytes;
    return isCheap(usage.unarchivedBytes())
        || freedBytes >= usage.unarchivedBytes()
        || ageMs / MAX_POSTPONED_INTERVALS >= settings.snapshotIntervalMs();
  }

  boolean isMergeDue() {
    return mayReplaySlowly() && prefersMerge() && !merger.isWaiting();
  }

  private boolean mayReplaySlowly() {
    return hasManyEntries()
        || (merger.hasLeftovers()
            && logBytes() > 0
            && Math.abs(ageMs()) >= settings.snapshotIntervalMs());
  }

  /** Once the log is as large as a snapshot, that costs no more than what has changed. */
  private boolean prefersMerge() {
    long copyBytes = parts.store().usage().unarchivedBytes();
    return merger.isAvailable()
        && !isCheap(copyBytes)
        && logBytes() < copyBytes
        && merger.unmergedBytes() < copyBytes / MERGE_FRACTION;
  }

  /** Whether a snapshot frees more: the log, or what was deleted from the previous snapshot. */
  boolean freesMoreThan(long bytes) {
    long deletedBytes = last().bytes() - parts.store().usage().unarchivedBytes();
    return logBytes() > 0 && Math.max(logBytes(), deletedBytes) > bytes;
  }

  /** Whether a captured snapshot should wait for more of its segments to move to the bucket. */
  boolean waitsForBucket(Snapshotter.Pending pending) {
    long copyBytes = pending.capture().contentBytes();
    long replacedBytes = pending.capture().logPosition() - last().logPosition();
    return !isCheap(copyBytes)
        && copyBytes > replacedBytes / BUCKET_FRACTION
        && !isLate()
        && !hasManyEntries()
        && Math.abs(wallClock.millis() - pending.timeMs()) < settings.snapshotIntervalMs();
  }

  /** Whether the log is longer than a starting broker should have to replay. */
  boolean isLate() {
    long allowanceBytes = settings.snapshotBytes() / (settings.hasBucket() ? 1 : 4);
    return logBytes() - settings.snapshotBytes() >= allowanceBytes;
  }

  boolean hasManyEntries() {
    return parts.log().confirmedEntries() - entriesAtRoll
        >= parts.ledgers().profile().maxLogEntries();
  }

  private boolean isCheap(long copyBytes) {
    return copyBytes <= settings.snapshotBytes() / CHEAP_FRACTION;
  }

  private long logBytes() {
    return parts.log().end() - last().logPosition();
  }

  private Root.Snapshot last() {
    return parts.root().current().snapshot();
  }
}
