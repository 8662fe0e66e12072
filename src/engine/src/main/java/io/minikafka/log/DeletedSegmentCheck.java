package io.minikafka.log;

import io.minikafka.log.segment.SegmentFile;
import io.minikafka.log.state.LogState;
import io.minikafka.log.state.OpenLog;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Takes a log offline if another program has deleted a segment that the log writes to. Writes and
 * fsyncs of a deleted file succeed, so its records would be acknowledged and then lost at a
 * restart.
 *
 * <p>One thread at a time; blocks.
 */
final class DeletedSegmentCheck {
  private static final System.Logger LOG = System.getLogger(DeletedSegmentCheck.class.getName());

  private final OpenLog log;
  private long checkedEnd;

  DeletedSegmentCheck(OpenLog log) {
    this.log = log;
    this.checkedEnd = log.state().end();
  }

  /** Checks the segments that were written since the last check; false if there were none. */
  boolean run() {
    LogState state = log.state();
    // A cluster's files are only a cache of its records.
    if (state.end() == checkedEnd || state.isOffline() || log.context().mode().evictsSegments()) {
      return false;
    }
    try {
      if (findDeleted(state).isPresent()) {
        confirm();
      }
      checkedEnd = state.end();
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "Cannot check the segments of {0}: {1}", log.id(), e.getMessage());
    }
    return true;
  }

  /**
   * Repeats the check under the log's locks. The broker deletes and replaces segments too, but only
   * under these locks or after a close.
   */
  private void confirm() throws IOException {
    try (var _ = log.locks().changeSegments();
        var _ = log.locks().changeEnd()) {
      Optional<Path> deleted = log.isClosed() ? Optional.empty() : findDeleted(log.state());
      if (deleted.isPresent()) {
        log.goOffline(
            "its segment %s was deleted or replaced by another program; see docs/recover/corruption.md#a-partition-is-offline"
                .formatted(deleted.get().getFileName()));
      }
    }
  }

  private Optional<Path> findDeleted(LogState state) throws IOException {
    int firstLocal = state.content().remoteCount();
    for (int i = state.viewCount() - 1; i >= firstLocal; i--) {
      LogState.View view = state.view(i);
      if (isDeleted(view)) {
        return Optional.of(view.segment().file().path());
      }
      if (view.segment().baseOffset() <= checkedEnd) {
        break;
      }
    }
    return Optional.empty();
  }

  /**
   * Whether the file is missing or replaced. A tool such as logrotate puts an empty file in the
   * segment's place, and rsync puts a copy there.
   */
  private boolean isDeleted(LogState.View view) throws IOException {
    try {
      SegmentFile file = view.segment().file();
      return log.disk().size(file.path()) < view.bytes() || file.isReplaced();
    } catch (NoSuchFileException e) {
      return true;
    }
  }
}
