package io.minikafka.log.write;

import io.minikafka.log.segment.ActiveSegment;
import io.minikafka.log.segment.Padding;
import io.minikafka.log.state.LogState;
import io.minikafka.log.state.OpenLog;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.StorageExhaustedException;
import java.io.IOException;

/**
 * Extends a busy segment by whole blocks of zeros, called padding, which appends then overwrite.
 * Linux caches files in groups of pages, called folios, and a larger write creates a larger folio.
 * Large folios make both appends and fsyncs cheaper.
 *
 * <p>Only the active segment may end in padding, because recovery assumes that a durable sealed
 * segment's data ends where its file ends. The padding is therefore truncated and the file is
 * fsynced before the next segment is created. A roll by size rarely needs this truncation, because
 * the last blocks of a full segment are not padded.
 *
 * <p>The caller holds the end lock, which serializes appends.
 */
final class PaddingWriter {
  /**
   * A write of this many blocks or more is not padded, because it creates large folios by itself.
   */
  private static final int MAX_WRITE_BLOCKS = 4;

  /**
   * Writes below an eighth of a block are not padded. Such writes tend to be fsynced one by one,
   * and the zeros would only add work.
   */
  private static final int MAX_WRITES_PER_BLOCK = 8;

  private final OpenLog log;
  private final int blockBytes;

  PaddingWriter(OpenLog log) {
    this.log = log;
    // A cluster uses no padding, because it would replicate the zeros.
    this.blockBytes =
        log.context().mode().requiresFsync() ? 0 : log.context().settings().paddingBytes();
  }

  /** Call before the bytes from {@code from} up to {@code to} are written. */
  void prepare(ActiveSegment segment, int from, int to) throws IOException {
    if (to <= segment.paddedTo() || !pays(from, to)) {
      return;
    }
    int end = Math.ceilDiv(to, blockBytes) * blockBytes;
    try {
      log.context().freeSpace().claim(end - to);
    } catch (StorageExhaustedException e) {
      return;
    }
    int start = Math.max(from, end - blockBytes);
    segment.setPaddedTo(end);
    Padding.write(segment.out(), start, end - start);
  }

  private boolean pays(int from, int to) {
    return to - from < MAX_WRITE_BLOCKS * blockBytes
        && to - from >= blockBytes / MAX_WRITES_PER_BLOCK
        && from >= blockBytes
        && log.settings().segmentBytes() - to >= (MAX_WRITE_BLOCKS + 1) * blockBytes
        && log.settings().flushPolicy() == FlushPolicy.COMMIT;
  }

  /** Any thread. */
  static boolean isPadded(LogState.Content content) {
    ActiveSegment active = content.active();
    return active != null && active.paddedTo() > content.endPosition();
  }

  /** Durably truncates the padding, if there is any. A failure takes the log offline. */
  void remove() throws IOException {
    LogState.Content content = log.state().content();
    ActiveSegment active = content.active();
    if (active == null || !isPadded(content)) {
      return;
    }
    try {
      active.out().truncate(content.endPosition());
    } catch (IOException e) {
      log.goOfflineUntilRecovery("cannot truncate the active segment: " + e.getMessage());
      throw e;
    }
    try {
      log.sync().force(active.file());
    } catch (IOException e) {
      log.fsyncFailed(e);
      throw e;
    }
    active.setPaddedTo(0);
  }
}
