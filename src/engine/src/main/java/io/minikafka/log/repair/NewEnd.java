package io.minikafka.log.repair;

import io.minikafka.directory.EpochStore;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.DiskFullException;
import io.minikafka.disk.OpenFileLimitException;
import io.minikafka.log.file.CheckpointEntry;
import io.minikafka.log.file.DamageFile;
import io.minikafka.log.file.DamageRange;
import io.minikafka.log.file.DamageRanges;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.file.OffsetRange;
import io.minikafka.log.segment.ActiveSegment;
import io.minikafka.log.segment.LogSegment;
import io.minikafka.log.segment.SealedSegment;
import io.minikafka.log.segment.SegmentScan;
import io.minikafka.log.segment.Window;
import io.minikafka.log.state.LogState;
import io.minikafka.log.state.OpenLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Replaces the tail of a log for a repair. The corrupt segment is copied up to the corruption, and
 * the rest of the log is deleted. The copy is written as a {@code .cleaned} file and then renamed
 * over the old segment. Recovery deletes any leftover {@code .cleaned} file.
 *
 * <p>There are two kinds of repair. For both, a crash before the commit leaves the old state.
 *
 * <ul>
 *   <li>A skip keeps the log end offset. It adds a gap entry to the copy, which marks the corrupt
 *       offsets as having no records. The rename commits a skip.
 *   <li>A truncation ends the log where the corruption begins. It commits before the rename, by
 *       checkpointing the new end and a higher log epoch (a counter in batch headers). Batches
 *       after that end carry an older epoch, so after a crash recovery truncates them as a torn
 *       tail.
 * </ul>
 *
 * <p>Each instance is used once. The caller holds all three locks of {@code LogLocks}: segments,
 * end and flush.
 */
final class NewEnd {
  private final OpenLog log;
  private final Window window;
  private final RepairPlan plan;
  private final Path cleaned;

  NewEnd(OpenLog log, Window window, RepairPlan plan) {
    this.log = log;
    this.window = window;
    this.plan = plan;
    this.cleaned = LogFiles.cleaned(log.directory(), plan.rewrittenBase());
  }

  /** The new last segment, if the repair writes one. */
  private record Last(DiskFile file, int bytes, SegmentScan check, List<DamageRange> left) {}

  boolean make() throws IOException {
    log.forcing(() -> log.sync().fenceJournal(Long.MAX_VALUE));
    Optional<Last> last = Optional.empty();
    boolean published = false;
    try {
      last = plan.rewrites() ? Optional.of(write()) : Optional.empty();
      if (plan.cuts()) {
        announceInNewLeaderEpoch(last);
      }
      LogState before = log.state();
      LogState after = publish(last);
      published = true;
      giveUp(before, after);
      try {
        changeFiles();
        log.sync().directoryChanged();
        log.damage().saveIfPossible();
      } catch (IOException e) {
        log.goOfflineUntilRecovery(
            "restart the broker to finish a failed repair: " + e.getMessage());
        throw e;
      }
      return true;
    } finally {
      log.checkpoint().override(Optional.empty());
      if (!published) {
        if (last.isPresent()) {
          last.get().file.close();
        }
        log.disk().delete(cleaned);
      }
    }
  }

  private Last write() throws IOException {
    log.disk().delete(cleaned);
    DiskFile out = log.disk().open(cleaned, Disk.Mode.CREATE);
    boolean written = false;
    try {
      RepairedSegment fresh = new RepairedSegment(log, window, plan.range(), out);
      if (plan.segment().isPresent()) {
        LogSegment segment = plan.segment().get();
        try (var lease = segment.file().use()) {
          fresh.copy(lease.file(), 0, plan.frontBytes());
        }
      }
      if (!plan.cuts()) {
        fresh.gap();
      }
      SegmentScan check = fresh.checked(new OffsetRange(plan.rewrittenBase(), plan.end()), true);
      written = true;
      return new Last(out, fresh.bytes(), check, fresh.left(check));
    } finally {
      if (!written) {
        out.close();
      }
    }
  }

  /**
   * Commits a truncation by checkpointing the new end. Before that, it clears the {@code
   * endRefused} flag in the {@link DamageFile}, because that flag marks the tail as corrupt and
   * would keep recovery from completing the truncation. The file keeps its list of corrupt ranges
   * until their bytes are deleted.
   */
  private void announce(Optional<Last> last) throws IOException {
    DamageRanges before = log.state().damage();
    if (before.endRefused()) {
      save(new DamageRanges(before.ranges(), false));
    }
    log.checkpoint().include();
    log.checkpoint()
        .override(
            Optional.of(
                new CheckpointEntry(
                    log.id(),
                    log.state().epoch().number() + 1,
                    log.checkpoint().pendingStart(),
                    plan.end(),
                    plan.end(),
                    plan.end(),
                    last.map(Last::bytes).orElse(0),
                    last.map(l -> l.check.lastMarkerCrc()).orElse(0))));
    try {
      log.context().checkpoints().writeDurably();
    } catch (DiskFullException | OpenFileLimitException e) {
      log.checkpoint().override(Optional.empty());
      if (before.endRefused()) {
        save(before);
      }
      throw e;
    }
  }

  private void announceInNewLeaderEpoch(Optional<Last> last) throws IOException {
    long oldEnd = Math.max(plan.lostTo(), log.state().end());
    var _ = log.context().resumeOffsets().raise(Map.of(log.id(), oldEnd));
    var loss = new EpochStore.Loss(plan.end(), log.state().epoch().number() + 1);
    log.context().epochs().startWithLoss(Map.of(log.id(), loss), () -> announce(last));
  }

  private void save(DamageRanges ranges) throws IOException {
    log.forcing(() -> DamageFile.save(log.disk(), log.directory(), ranges));
  }

  private DamageRanges damage(LogState now, Optional<Last> last) {
    DamageRanges front = now.damage().endingBelow(plan.range().from());
    return last.map(l -> front.replacing(plan.rewrittenBase(), l.left)).orElse(front);
  }

  private LogState publish(Optional<Last> last) {
    Optional<ActiveSegment> active =
        last.map(l -> {
          ActiveSegment made =
              log.segments().active(plan.rewrittenBase(), l.file, l.check.indexes());
          made.hotBlocks().touch(0, l.bytes);
          return made;
        });
    LogState now = log.state();
    List<SealedSegment> sealed =
        now.content().sealed().stream()
            .filter(segment -> segment.baseOffset() < plan.rewrittenBase())
            .toList();
    LogState.Content content =
        LogState.Content.of(
            sealed,
            active.orElse(null),
            last.map(Last::bytes).orElse(0),
            plan.end(),
            last.map(l -> l.check.lastMarkerCrc()).orElse(0),
            now.content().lastAppendTime());
    LogState.Epoch epoch =
        plan.cuts() ? new LogState.Epoch(now.epoch().number() + 1, plan.end()) : now.epoch();
    return log.replaceEnd(content, epoch, current -> damage(current, last), this::offlineStill);
  }

  /**
   * Returns why the log stays offline, or an empty string. The repair does not clear a failure that
   * occurred after the repair was planned.
   */
  private String offlineStill(LogState now) {
    if (!now.offline().equals(plan.offline())) {
      return now.offline();
    }
    // Stay offline after a failed fsync, which a repair cannot fix. The log keeps only its first
    // offline reason, so that reason may not mention the fsync.
    return log.context().failure().hasOccurred() ? now.offline() : "";
  }

  /** Retires the replaced segments. Reads in flight can still finish. */
  private void giveUp(LogState before, LogState after) {
    for (SealedSegment segment : before.content().sealed()) {
      if (!after.content().sealed().contains(segment)) {
        log.segments().retire(segment);
      }
    }
    ActiveSegment active = before.content().active();
    if (active != null) {
      active.file().retire();
    }
  }

  private void changeFiles() throws IOException {
    List<Long> highestFirst = new ArrayList<>(plan.deletedSegments()).reversed();
    for (long base : highestFirst) {
      LogFiles.deleteIndexes(log.disk(), log.directory(), base);
      log.disk().delete(LogFiles.log(log.directory(), base));
    }
    LogFiles.deleteIndexes(log.disk(), log.directory(), plan.rewrittenBase());
    log.forcing(() -> log.disk().forceDirectory(log.directory()));
    if (plan.rewrites()) {
      log.disk().rename(cleaned, LogFiles.log(log.directory(), plan.rewrittenBase()));
      log.forcing(() -> log.disk().forceDirectory(log.directory()));
    }
  }
}
