package io.minikafka.log;

import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.segment.ActiveSegment;
import io.minikafka.log.segment.Padding;
import io.minikafka.log.state.OpenLog;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Fails the data directory, so that the broker exits, if only a restart can make a log writable
 * again. That has two causes:
 *
 * <ul>
 *   <li>The active segment's file handle is dead: writes through it fail, but a new handle works.
 *       This can happen after a volume reconnects. The broker must not continue with the new
 *       handle: writes through the old one may be lost, which only recovery can tell.
 *   <li>An I/O error has interrupted a change of the log's files, such as a rollback, and the
 *       volume works again. Only recovery can finish that change.
 * </ul>
 *
 * <p>Both need successful test writes, so a lasting fault causes no exit. A fault that the tests
 * miss causes no restart loop either, because a log whose recovery fails is not checked. The
 * journal and a cluster's cache need no check, because their first I/O error is fatal.
 *
 * <p>Any thread; blocks.
 */
final class RestartCheck {
  private static final System.Logger LOG = System.getLogger(RestartCheck.class.getName());

  /** The least time from the first error to the exit, which limits the rate of restarts. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final int TEST_BYTES = 4096;

  /** Its message is the reason for the exit. */
  static final class RestartNeededException extends IOException {
    private static final long serialVersionUID = 1;

    RestartNeededException(String reason) {
      super(reason);
    }
  }

  private RestartCheck() {}

  static void run(OpenLog log) {
    if (log.context().mode().evictsSegments() || log.context().failure().hasOccurred()) {
      return;
    }
    boolean needsRecovery = log.hasNeededRecoveryFor(TIMEOUT);
    ActiveSegment active = log.state().content().active();
    try {
      if (active != null && active.out().hasFailedFor(needsRecovery ? Duration.ZERO : TIMEOUT)) {
        testSegment(log, active);
      }
      if (needsRecovery) {
        testDirectory(log);
      }
    } catch (RestartNeededException e) {
      log.context().failure().report(log.id().toString(), e);
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "The log of {0} is still not writable: {1}", log.id(), e.getMessage());
    }
  }

  /**
   * Tests a new handle, and then the old one. In the opposite order, a fault that ended between the
   * tests would make the old handle look dead.
   */
  private static void testSegment(OpenLog log, ActiveSegment active) throws IOException {
    try (var _ = log.locks().changeEnd()) {
      if (log.isClosed() || log.state().content().active() != active) {
        return;
      }
      Path path = active.file().path();
      long size;
      // A network file system may report a failed write only when the file is closed.
      try (DiskFile reopened = log.disk().open(path, Disk.Mode.WRITE)) {
        // The file looks shorter than the log if its size is outdated, or writes were lost.
        size = Math.max(reopened.size(), log.state().content().endPosition());
        testWrite(active, reopened, size);
      }
      try {
        testWrite(active, active.out(), size);
      } catch (IOException e) {
        if (!active.out().hasFailedFor(TIMEOUT)) {
          throw e;
        }
        throw new RestartNeededException(
            "writes to %s have failed for %d s (%s), but the file works when reopened; its volume has probably reconnected"
                .formatted(path, TIMEOUT.toSeconds(), e.getMessage()));
      }
    }
  }

  /**
   * Adds one zero after the end of the file, and truncates it again. A read would prove nothing,
   * because the page cache still serves the reads of a dead handle.
   */
  private static void testWrite(ActiveSegment active, DiskFile handle, long size)
      throws IOException {
    Padding.write(handle, size, 1);
    // Record the zero as padding, so that its truncation is fsynced before the segment is sealed.
    active.setPaddedTo((int) Math.min(size + 1, Integer.MAX_VALUE));
    handle.truncate(size);
  }

  /**
   * Creates, writes, fsyncs, renames and deletes a file, as recovery may have to. The file is named
   * like a compaction's temporary file, so recovery deletes it after a crash. No segment has the
   * offsets in its two names.
   */
  private static void testDirectory(OpenLog log) throws IOException {
    Path created = LogFiles.cleaned(log.directory(), Long.MAX_VALUE - 1);
    Path renamed = LogFiles.cleaned(log.directory(), Long.MAX_VALUE);
    // The lock delays a close, after which the directory may be deleted.
    try (var _ = log.locks().changeSegments()) {
      if (log.isClosed()) {
        return;
      }
      log.context().freeSpace().claim(TEST_BYTES);
      log.disk().delete(created);
      log.disk().delete(renamed);
      try (DiskFile file = log.disk().open(created, Disk.Mode.CREATE)) {
        file.write(ByteBuffer.allocate(TEST_BYTES), 0);
        file.force();
      }
      log.disk().rename(created, renamed);
      log.disk().delete(renamed);
    }
    throw new RestartNeededException(
        "the log in %s is offline (%s), but its volume works again; a restart recovers it"
            .formatted(log.directory(), log.state().offline()));
  }
}
