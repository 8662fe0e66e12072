package io.minikafka.log.write;

import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.state.OpenLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The empty file that becomes a log's next segment. The worker creates it in advance, so that a
 * roll is only a rename. The spare stays closed, so a log needs only one file descriptor.
 *
 * <p>Thread-safe. The caller of {@link #take} holds the end lock, which serializes appends.
 */
final class SpareSegment {
  private enum Phase {
    NONE,
    BEING_MADE,
    READY
  }

  private final OpenLog log;
  private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.NONE);

  // Guarded by this.
  private boolean stopped;

  SpareSegment(OpenLog log) {
    this.log = log;
  }

  boolean isReady() {
    return phase.get() == Phase.READY;
  }

  /** Creates the file on the worker, unless it is ready or being created. */
  void makeSoon() {
    if (phase.get() == Phase.NONE) {
      log.context().worker().execute(this::make);
    }
  }

  /**
   * Creates the file, unless it is ready or being created. Blocks. After a failure, the roll
   * creates its own file.
   */
  synchronized void make() {
    if (stopped || !phase.compareAndSet(Phase.NONE, Phase.BEING_MADE)) {
      return;
    }
    Phase reached = Phase.NONE;
    try {
      Path file = LogFiles.spare(log.directory());
      if (log.disk().exists(file) && !log.disk().isRegularFile(file)) {
        throw new IOException(file + " is not a regular file");
      }
      log.disk().delete(file);
      log.disk().open(file, Disk.Mode.CREATE).close();
      reached = Phase.READY;
    } catch (IOException e) {
      System.getLogger(SpareSegment.class.getName())
          .log(
              System.Logger.Level.DEBUG,
              "Cannot create a spare segment for {0}: {1}",
              log.id(),
              e.getMessage());
    } finally {
      phase.set(reached);
    }
  }

  /** Waits for a running {@link #make} and prevents more, because the directory may be deleted. */
  synchronized void stop() {
    stopped = true;
  }

  /**
   * Opens a new segment's file by renaming the spare. Without a spare, it creates the file, which
   * blocks.
   */
  DiskFile take(Path file) throws IOException {
    try {
      if (phase.compareAndSet(Phase.READY, Phase.BEING_MADE)) {
        try {
          log.disk().rename(LogFiles.spare(log.directory()), file);
          return openOrRemove(file);
        } finally {
          phase.set(Phase.NONE);
        }
      }
      return log.disk().open(file, Disk.Mode.CREATE);
    } finally {
      log.sync().directoryChanged();
    }
  }

  /** Deletes the file if it cannot be opened, because recovery would mistake it for a segment. */
  private DiskFile openOrRemove(Path file) throws IOException {
    try {
      return log.disk().open(file, Disk.Mode.WRITE);
    } catch (IOException e) {
      try {
        log.disk().delete(file);
      } catch (IOException second) {
        log.goOfflineUntilRecovery(
            "a new segment could neither be opened nor removed: " + second.getMessage());
      }
      throw e;
    }
  }
}
