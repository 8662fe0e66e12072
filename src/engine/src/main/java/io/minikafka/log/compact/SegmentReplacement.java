package io.minikafka.log.compact;

import io.minikafka.disk.DiskFile;
import io.minikafka.log.file.DamageRange;
import io.minikafka.log.file.OffsetRange;
import io.minikafka.log.file.SegmentSwap;
import io.minikafka.log.remote.RemoteSegment;
import io.minikafka.log.remote.offload.RemoteSegmentWriter;
import io.minikafka.log.remote.offload.RemoteUpload;
import io.minikafka.log.segment.SealedSegment;
import io.minikafka.log.state.LogState;
import io.minikafka.log.state.OpenLog;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Replaces segments of an open log with a compacted or repaired segment, on disk and in the
 * published state. Readers that are using the original segments can finish. Later readers get the
 * new segment, whose file is already open, so renaming it does not affect them.
 *
 * <p>A failure before {@link SegmentSwap#commit} completes leaves the log unchanged. After the
 * commit, the new segment is authoritative: a failure takes the log offline, and a restart
 * completes the swap. A failed fsync is fatal for the data directory.
 */
public final class SegmentReplacement {
  private final OpenLog log;
  private final List<SealedSegment> originals;
  private final OffsetRange range;
  private final Optional<List<DamageRange>> left;
  private final SegmentSwap swap;

  /** For a compaction. */
  public SegmentReplacement(OpenLog log, List<SealedSegment> originals) {
    this(
        log,
        originals,
        new OffsetRange(originals.getFirst().baseOffset(), originals.getLast().nextOffset()),
        Optional.empty());
  }

  /**
   * @param originals the segments to replace; empty if the new segment fills in for a missing file
   *     that preceded the first local segment
   * @param left for a repair, the corrupt ranges that remain in the new segment; absent for a
   *     compaction, which never replaces corrupt originals
   */
  public SegmentReplacement(
      OpenLog log,
      List<SealedSegment> originals,
      OffsetRange range,
      Optional<List<DamageRange>> left) {
    this.log = log;
    this.originals = originals;
    this.range = range;
    this.left = left;
    this.swap =
        new SegmentSwap(
            log.disk(),
            log.directory(),
            range,
            directory -> log.forcing(() -> log.disk().forceDirectory(directory)));
  }

  SegmentSwap swap() {
    return swap;
  }

  /**
   * Replaces the originals. Returns false, and changes nothing, if the log is closed or no longer
   * holds them. A compaction is also refused if the log is offline or an original is corrupt.
   */
  public boolean putInPlace(GroupCleaning.Result.Written written) throws IOException {
    if (!originals.isEmpty() && originals.getFirst().remote() != null) {
      return upload(written);
    }
    DiskFile file = written.file();
    boolean given = false;
    try {
      log.forcing(file::force);
      log.forcing(() -> log.sync().fenceJournal(range.to()));
      try (var _ = log.locks().changeSegments()) {
        if (!mayReplace()) {
          return false;
        }
        commit();
        given = true;
        SealedSegment fresh = publish(written);
        finish();
        fresh.saveIndexes();
        log.segments().used(fresh);
        return true;
      }
    } finally {
      if (!given) {
        file.close();
        swap.abort();
      }
    }
  }

  /**
   * Replaces segments in the bucket. The new segment gets a new ID, so it does not overwrite the
   * originals, which recovery points may need.
   */
  private boolean upload(GroupCleaning.Result.Written written) throws IOException {
    try (DiskFile file = written.file();
        var upload = new RemoteUpload(log, null)) {
      List<DamageRange> corrupt = left.orElse(List.of());
      var source =
          new RemoteSegmentWriter.Source(file, null, range.from(), range.to(), written.bytes());
      RemoteSegment uploaded = upload.upload(List.of(source), !corrupt.isEmpty());
      try (var _ = log.locks().changeSegments()) {
        if (!mayReplace()) {
          return false;
        }
        if (left.isPresent()) {
          // Forget the segment's saved corrupt ranges first. Recovery does not read remote
          // segments, so it would trust an outdated range. Forgetting is safe, because a reader
          // finds remaining corruption again.
          log.damage().saveWithout(range.from());
        }
        upload.commit(originals, uploaded, corrupt);
        return true;
      }
    } finally {
      swap.abort();
    }
  }

  private boolean mayReplace() {
    LogState now = log.state();
    if (left.isPresent()) {
      int firstLocal = now.content().remoteCount();
      boolean isFree =
          !originals.isEmpty()
              || (now.viewCount() > firstLocal
                  && now.view(firstLocal).segment().baseOffset() == range.to());
      return !log.isClosed() && isFree && now.content().sealed().containsAll(originals);
    }
    return !log.isClosed()
        && !now.isOffline()
        && now.content().sealed().containsAll(originals)
        && originals.stream().allMatch(s -> now.damage().in(s.baseOffset()).isEmpty());
  }

  private void commit() throws IOException {
    try {
      swap.commit();
    } catch (IOException e) {
      if (!log.context().failure().hasOccurred()) {
        takeBack(e);
      }
      throw e;
    }
  }

  private void takeBack(IOException cause) {
    try {
      swap.rollBack();
    } catch (IOException e) {
      log.goOfflineUntilRecovery(
          "a segment swap failed (%s) and could not be rolled back: %s"
              .formatted(cause.getMessage(), e.getMessage()));
    }
  }

  private SealedSegment publish(GroupCleaning.Result.Written written) {
    SealedSegment fresh =
        log.segments().sealed(range, written.bytes(), written.file(), written.indexes());
    fresh.hotBlocks().touch(0, written.bytes());
    log.replaceSegments(
        originals,
        fresh,
        known -> left.map(damage -> known.replacing(range.from(), damage)).orElse(known));
    originals.forEach(log.segments()::retire);
    return fresh;
  }

  private void finish() throws IOException {
    try {
      Set<Long> bases = new HashSet<>(Set.of(range.from()));
      originals.forEach(original -> bases.add(original.baseOffset()));
      swap.finish(bases);
    } catch (IOException e) {
      log.goOfflineUntilRecovery(
          "restart the broker to finish a failed segment swap: " + e.getMessage());
      throw e;
    }
  }
}
