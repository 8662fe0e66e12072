package io.minikafka.log.write;

import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.segment.ActiveSegment;
import io.minikafka.log.segment.SegmentIndexes;
import io.minikafka.log.state.OpenLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to give a log its first segment, in steps that many logs can take together:
 *
 * <ol>
 *   <li>{@link #createDirectory} durably stores the log's epoch (a counter in batch headers) and
 *       the data directory's format version. It then creates the directories and the {@link
 *       KafkaBatchFlag} file, if needed.
 *   <li>{@link #createFile} creates the empty segment.
 *   <li>The caller fsyncs the {@link #directories}.
 *   <li>{@link #publish} makes the segment active. Its name is durable, so even its first batch can
 *       go through the journal.
 * </ol>
 *
 * <p>A crash may leave any of these directories and files, but no batch. Recovery then finds an
 * empty log, and makes the surviving names durable.
 *
 * <p>One thread; blocks. No lock is held between the steps, so the caller must keep appends and
 * repairs waiting.
 */
final class FirstSegment implements AutoCloseable {
  private final OpenLog log;
  private final KafkaBatchFlag flag;
  private final boolean needsFlag;

  /** Null before it is created and after it is published. */
  private @Nullable ActiveSegment segment;

  FirstSegment(OpenLog log, KafkaBatchFlag flag, boolean needsFlag) {
    this.log = log;
    this.flag = flag;
    this.needsFlag = needsFlag;
  }

  OpenLog log() {
    return log;
  }

  /** Takes all steps for this log alone. */
  void createAlone() throws IOException {
    try (this) {
      createDirectory();
      createFile();
      for (Path directory : directories()) {
        log.context().orderNames(directory, log.id().toString());
      }
      publish();
    }
  }

  void createDirectory() throws IOException {
    log.requireWritable();
    log.checkpoint().makeEpochDurable();
    log.context().createPartitionDirectory(log.directory(), log.id().toString());
    if (needsFlag) {
      flag.create();
    }
  }

  void createFile() throws IOException {
    log.requireWritable();
    long base = log.state().end();
    DiskFile file = log.disk().open(LogFiles.log(log.directory(), base), Disk.Mode.CREATE);
    var indexes = new SegmentIndexes(base, log.settings().indexIntervalBytes());
    segment = log.segments().active(base, file, indexes);
  }

  /**
   * Returns the directories to fsync. They include parents that already existed, because their
   * creator may not have fsynced them.
   */
  List<Path> directories() {
    Path data = log.context().data();
    // In a cluster, the fsync of any directory covers all earlier changes.
    return log.disk().replication().isPresent()
        ? List.of(data)
        : List.of(log.directory(), LogFiles.topic(data, log.id().topicId()), data);
  }

  /**
   * Fsyncs the empty segment, only to wait for the disk's queued writes. Durability does not need
   * this fsync, but a failure is still fatal.
   */
  void fsyncFile() throws IOException {
    try {
      log.sync().force(Objects.requireNonNull(segment).file());
    } catch (IOException e) {
      log.fsyncFailed(e);
      throw e;
    }
  }

  void publish() throws IOException {
    try (var _ = log.locks().changeEnd()) {
      log.requireWritable();
      if (needsFlag) {
        flag.onDurable();
      }
      log.setFirstSegment(Objects.requireNonNull(segment));
      segment = null;
    }
  }

  /**
   * Deletes the segment unless it was published. Its file name may not be durable, but a startup
   * after a clean shutdown would assume that it is.
   */
  @Override
  public void close() {
    if (segment != null) {
      segment.file().retire();
      try {
        log.disk().delete(segment.file().path());
      } catch (IOException e) {
        log.goOfflineUntilRecovery("cannot delete an unused segment: " + e.getMessage());
      }
    }
  }
}
