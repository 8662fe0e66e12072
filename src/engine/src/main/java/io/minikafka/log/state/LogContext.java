package io.minikafka.log.state;

import io.minikafka.EngineObserver;
import io.minikafka.Timers;
import io.minikafka.directory.EpochStore;
import io.minikafka.directory.ResumeOffsets;
import io.minikafka.disk.Disk;
import io.minikafka.disk.FsyncFailedException;
import io.minikafka.log.file.DirectorySettings;
import io.minikafka.log.file.FreeSpace;
import io.minikafka.log.file.FsyncFailure;
import io.minikafka.log.file.Quarantine;
import io.minikafka.log.file.Reserve;
import io.minikafka.log.file.RetentionPause;
import io.minikafka.log.file.StorageMode;
import io.minikafka.log.producer.ProducerRegistry;
import io.minikafka.log.segment.AccessedBytesCounter;
import io.minikafka.log.segment.ActiveIndexes;
import io.minikafka.log.segment.OpenSegments;
import io.minikafka.log.segment.Pins;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The services and limits that the logs of one data directory share.
 *
 * @param worker runs blocking tasks
 * @param quarantine keeps the bytes that repairs remove
 * @param reserve disk space and a descriptor for essential writes
 */
public record LogContext(
    Path data,
    Disk disk,
    StorageMode mode,
    InstantSource wallClock,
    Timers timers,
    Executor worker,
    EngineObserver observer,
    DirectorySettings settings,
    FsyncFailure failure,
    Checkpoints checkpoints,
    Reserve reserve,
    FreeSpace freeSpace,
    ActiveIndexes activeIndexes,
    OpenSegments openSegments,
    SegmentLimit segmentLimit,
    BatchWriter batchWriter,
    AccessedBytesCounter accessedBytes,
    Pins pins,
    Quarantine quarantine,
    ProducerRegistry producers,
    RetentionPause retentionPause,
    RetentionHolds holds,
    EpochStore epochs,
    ResumeOffsets resumeOffsets,
    Optional<BucketAccess> bucket) {

  /**
   * Fsyncs a directory, which makes its file names durable. A failed fsync is fatal for the data
   * directory. Retry only if no fsync was attempted (see {@link Disk#forceNames}).
   *
   * @param what describes the directory in error messages
   */
  public void forceDirectory(Path directory, String what) throws IOException {
    try {
      reserve.run(() -> Disk.forceNames(disk, directory));
    } catch (FsyncFailedException e) {
      throw failed(what, e);
    }
  }

  /**
   * Ensures that the directory's current file names become durable before any later change to this
   * disk does. Calls {@link #forceDirectory}, unless the disk keeps that order anyway.
   */
  public void orderNames(Path directory, String what) throws IOException {
    if (!disk.omitsOrderingFsyncs()) {
      forceDirectory(directory, what);
    }
  }

  /**
   * Like {@link Disk#createDirectoriesIn}, with the durability of {@link #orderNames}. A failed
   * fsync or a missing data directory is fatal.
   */
  public void createDirectories(Path directory, String what) throws IOException {
    try {
      if (disk.omitsOrderingFsyncs() && disk.isDirectory(directory.resolveSibling(""))) {
        disk.createDirectory(directory);
      } else {
        Disk.createDirectoriesIn(disk, data, directory);
      }
    } catch (NoSuchFileException e) {
      failure.report(what, e);
      throw e;
    } catch (FsyncFailedException e) {
      throw failed(what, e);
    }
  }

  /**
   * Creates the directories of a partition and its topic, without an fsync. A missing data
   * directory is fatal.
   */
  public void createPartitionDirectory(Path directory, String what) throws IOException {
    try {
      disk.createDirectory(directory.resolveSibling(""));
      disk.createDirectory(directory);
    } catch (NoSuchFileException e) {
      failure.report(what, e);
      throw e;
    } catch (FsyncFailedException e) {
      throw failed(what, e);
    }
  }

  /** Runs work on the worker after a delay. */
  public Timers.Timer schedule(long delayMs, Runnable work) {
    return timers.after(delayMs * 1_000_000, () -> worker.execute(work));
  }

  /**
   * Reports a failed fsync. Returns an exception that callers cannot mistake for a retriable lack
   * of space.
   */
  private IOException failed(String what, IOException cause) {
    failure.report(what, cause);
    return new FsyncFailedException(
        "fsync of %s failed: %s".formatted(what, cause.getMessage()), cause);
  }

  /** Writes checkpoints of the whole data directory. Any thread. */
  public interface Checkpoints {
    /**
     * Schedules a checkpoint within the checkpoint interval, because a log has changed. A cluster
     * may delay it further. Never blocks.
     */
    void soon();

    /**
     * Durably writes a checkpoint that covers every state published before the call.
     *
     * @throws IOException if the write fails; it may be retried if the disk was full
     */
    void writeDurably() throws IOException;

    /**
     * Writes a checkpoint with the log's epoch (a counter in batch headers), which must be stored
     * before the log's next write. The checkpoint also covers the topic's other open partitions.
     * Every checkpoint rewrites the entries of all logs, so one checkpoint per partition would take
     * quadratic time.
     */
    void writeWithTopic(OpenLog log) throws IOException;
  }
}
