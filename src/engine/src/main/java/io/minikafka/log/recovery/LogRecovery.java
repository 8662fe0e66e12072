package io.minikafka.log.recovery;

import io.minikafka.EngineObserver;
import io.minikafka.PartitionId;
import io.minikafka.StoredCopies;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFullException;
import io.minikafka.disk.OpenFileLimitException;
import io.minikafka.disk.Utf8Paths;
import io.minikafka.log.file.CheckpointEntry;
import io.minikafka.log.file.CompactionFile;
import io.minikafka.log.file.DamageFile;
import io.minikafka.log.file.DamageRange;
import io.minikafka.log.file.DamageRanges;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.file.PartitionListing;
import io.minikafka.log.file.Quarantine;
import io.minikafka.log.file.StorageMode;
import io.minikafka.log.file.UnrecognizedFiles;
import io.minikafka.log.remote.RemoteManifest;
import io.minikafka.log.remote.RemoteSegment;
import io.minikafka.log.segment.ClosingGap;
import io.minikafka.log.segment.GapEntry;
import io.minikafka.log.segment.LogRules;
import io.minikafka.log.segment.Window;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * Recovers a log at startup. After {@link SwapRecovery} has resolved any interrupted compaction,
 * {@link RecoveryScan} reads the files and {@link Verdict} decides what to keep. Only then does
 * {@link LogTruncator} change the files. See "Recovery" in docs/internals/storage-format.md.
 *
 * <p>Recovery raises the log epoch, a counter in batch headers. A log that cannot be read keeps its
 * old checkpoint entry, including the epoch.
 *
 * <p><b>The caller</b> must clear the checkpoint's clean-shutdown flag before recovering any log.
 * Before the first append, it must fsync a checkpoint with the new epoch. Logs opened together can
 * share that checkpoint.
 *
 * <p><b>Threads.</b> Different partitions may be recovered concurrently.
 *
 * <p><b>Errors.</b> {@link #recover} throws only if disk space or file descriptors run out. It
 * reports corruption and other I/O errors in its result. After a failed read, write or fsync, the
 * partition is offline. The recovery must not be retried before a restart, because a second fsync
 * can report success although pages were lost.
 */
public final class LogRecovery {
  private final Disk disk;
  private final StorageMode mode;
  private final Path data;
  private final EngineObserver observer;
  private final UnrecognizedFiles unrecognizedFiles;
  private final Quarantine quarantine;
  private final boolean startsAreExact;
  private final InstantSource wallClock;

  /**
   * @param startsAreExact whether the checkpoint is the newest ever written. If not, a log start
   *     may have advanced since, so missing leading segments count as deleted.
   * @param wallClock supplies the time that is recorded for newly found corruption
   */
  public LogRecovery(
      Disk disk,
      StorageMode mode,
      Path data,
      EngineObserver observer,
      UnrecognizedFiles unrecognizedFiles,
      Quarantine quarantine,
      boolean startsAreExact,
      InstantSource wallClock) {
    this.disk = disk;
    this.mode = mode;
    this.data = data;
    this.observer = observer;
    this.unrecognizedFiles = unrecognizedFiles;
    this.quarantine = quarantine;
    this.startsAreExact = startsAreExact;
    this.wallClock = wallClock;
  }

  /**
   * @param known the partition's entry in the newest valid checkpoint, if any
   * @param clean whether that checkpoint marks a clean shutdown
   */
  public RecoveredLog recover(
      PartitionId id, Optional<CheckpointEntry> known, boolean clean, int indexIntervalBytes)
      throws IOException {
    try (Window window = new Window()) {
      return new Attempt(id, known, window, indexIntervalBytes).run(clean);
    } catch (DiskFullException | OpenFileLimitException e) {
      throw e;
    } catch (IOException e) {
      return offline(id, known, "recovery failed: " + e.getMessage());
    }
  }

  /** A log that can be neither read nor written; its files are not touched. */
  public RecoveredLog offline(PartitionId id, Optional<CheckpointEntry> known, String reason) {
    if (!mode.hasEnded()) {
      observer.onOffline(id, reason);
    }
    return new RecoveredLog(
        id,
        List.of(),
        List.of(),
        Optional.empty(),
        known.map(CheckpointEntry::logEpoch).orElse(0),
        known.map(CheckpointEntry::start).orElse(0L),
        known.map(CheckpointEntry::end).orElse(0L),
        known.map(CheckpointEntry::lastMarkerCrc).orElse(0),
        Long.MIN_VALUE,
        DamageRanges.NONE,
        reason,
        false,
        0,
        0,
        /* cutWholeBatches= */ false);
  }

  /** One recovery of one log. */
  private final class Attempt {
    private final PartitionId id;
    private final Path directory;
    private final Optional<CheckpointEntry> known;
    private final RecoveryScan recoveryScan;
    private final SwapRecovery swapRecovery;

    /** The remote segments that reach above the log start. */
    private RemoteManifest remote = RemoteManifest.EMPTY;

    Attempt(
        PartitionId id, Optional<CheckpointEntry> known, Window window, int indexIntervalBytes) {
      this.id = id;
      this.directory = LogFiles.partition(data, id);
      this.known = known;
      LogRules rules =
          LogRules.of(
              id,
              known.map(CheckpointEntry::openOffset).orElse(0L),
              known.map(CheckpointEntry::logEpoch).orElse(0));
      this.recoveryScan =
          new RecoveryScan(disk, mode, directory, window, rules, indexIntervalBytes);
      this.swapRecovery = new SwapRecovery(disk, directory, window, rules, unrecognizedFiles);
    }

    RecoveredLog run(boolean clean) throws IOException {
      PartitionListing listing = PartitionListing.of(disk, directory);
      RemoteManifest stored = RemoteManifest.load(disk, directory);
      remote = stored.from(known.map(CheckpointEntry::start).orElse(0L));
      SwapRecovery.Settled settled = swapRecovery.settle(listing);
      if (!listing.leftovers().isEmpty()) {
        listing = PartitionListing.of(disk, directory);
      }
      List<Long> expired = expired(listing.baseOffsets());
      List<Long> bases =
          listing.baseOffsets().subList(expired.size(), listing.baseOffsets().size());
      Optional<DamageRanges> marked = DamageFile.load(disk, directory);
      if (marked.isEmpty()) {
        unrecognizedFiles.reportUnreadable(
            LogFiles.damage(directory), "scanning the whole log for corruption");
      }
      boolean believed = clean && !settled.swaps() && isAsLeft(bases, marked);
      if (!believed) {
        recoveryScan.run(bases, marked.map(known -> toScan(bases, known)).orElse(base -> true));
      }
      verifyLocalCopies();
      long scannedBytes = recoveryScan.scannedBytes();
      Verdict.Known knowledge = withLostBytes(knowledge(clean, marked));
      Verdict verdict = Verdict.of(recoveryScan.reports(), knowledge.durableTo(settled.durable()));
      // Until here, only SwapRecovery has changed segments.
      LogTruncator mend = new LogTruncator(disk, mode, id, directory, quarantine);
      long cutBytes = 0;
      List<SegmentReport> kept = recoveryScan.reports();
      if (verdict.cut().isPresent()) {
        List<SegmentReport> front = withoutTail(kept, verdict.cut().get(), verdict.end());
        Optional<ClosingGap> closing =
            front.isEmpty() ? Optional.empty() : recoveryScan.closing(front.getLast());
        cutBytes = mend.cut(kept, verdict.cut().get(), closing);
        kept = closing.isPresent() ? withClosedEnd(front, verdict.end()) : front;
      } else if (!verdict.refusal().isEmpty()) {
        kept = withoutOnlyNamed(kept, verdict.end());
      }
      finishRemoteChanges(stored, expired);
      mend.removeExpired(expired);
      DamageRanges before = marked.orElse(DamageRanges.NONE);
      DamageRanges damage = damage(verdict, kept, before).notedSince(before, wallClock.millis());
      if (listing.exists()) {
        if (isMended(kept, before, damage)) {
          // A corrupt segment is intact again. Compaction had skipped it, so make compaction start
          // over. Update the damage file (the list of corrupt ranges) only afterwards, or a crash
          // in between would leave no sign that compaction must start over.
          CompactionFile.delete(disk, directory);
        }
        if (!marked.equals(Optional.of(damage))) {
          DamageFile.save(disk, directory, damage);
        }
        if (!believed) {
          for (SegmentReport rewritten : mend.force(kept, knowledge.durable())) {
            // This segment's bytes were written again so that the fsync covers them. Scan again:
            // between the first scan and that rewrite, the kernel may have dropped cached pages
            // that never reached the disk.
            recoveryScan.checkUnchanged(rewritten);
          }
        }
      }
      tell(listing, damage.from(start(verdict), Long.MAX_VALUE), verdict.refusal());
      return recovered(verdict, kept, damage, scannedBytes, cutBytes);
    }

    /** Returns the log start, including remote segments, which the verdict does not cover. */
    private long start(Verdict verdict) {
      return remote.segments().isEmpty()
          ? verdict.start()
          : Math.max(
              remote.segments().getFirst().baseOffset(),
              known.map(CheckpointEntry::start).orElse(0L));
    }

    /** Completes an update of the remote manifest that retention or an offload left unfinished. */
    private void finishRemoteChanges(RemoteManifest stored, List<Long> expired) throws IOException {
      if (!remote.equals(stored)) {
        try {
          remote.write(disk, directory);
        } catch (DiskFullException e) {
          // The expired entries do no harm, and the next change removes them.
        }
      }
      if (!remote.equals(stored) || (remote.end() > 0 && !expired.isEmpty())) {
        // A killed process may not have fsynced the manifest's rename. Do so before deleting local
        // segments.
        Disk.forceNames(disk, directory);
      }
    }

    private void verifyLocalCopies() throws IOException {

      for (SegmentReport segment : recoveryScan.reports()) {
        if (!segment.bad().isEmpty()) {
          mode.verifyLocalCopy(LogFiles.log(directory, segment.baseOffset()));
        }
      }
    }

    /**
     * Prevents the truncation of segments whose bytes a cluster's storage nodes have lost. Those
     * bytes were acknowledged, so they are not a torn tail.
     */
    private Verdict.Known withLostBytes(Verdict.Known knowledge) {
      List<SegmentReport> segments = recoveryScan.reports();

      if (segments.stream().allMatch(s -> s.bad().isEmpty())) {
        return knowledge;
      }
      Set<StoredCopies.Segment> lost = mode.lostSegments();
      Verdict.Known result = knowledge;
      for (int i = 0; i < segments.size(); i++) {
        if (lost.contains(new StoredCopies.Segment(id, segments.get(i).baseOffset()))) {
          result =
              i + 1 < segments.size()
                  ? result.durableTo(segments.get(i + 1).baseOffset())
                  : result.withoutCut();
        }
      }
      return result;
    }

    /**
     * Whether a previously corrupt segment is now intact, for example because an operator restored
     * it.
     */
    private static boolean isMended(
        List<SegmentReport> kept, DamageRanges before, DamageRanges damage) {
      return kept.stream()
          .map(SegmentReport::baseOffset)
          .anyMatch(base -> !before.in(base).isEmpty() && damage.in(base).isEmpty());
    }

    /** Segments that lie wholly below the log start, or are in the bucket. */
    private List<Long> expired(List<Long> bases) throws IOException {
      long start = localStart();
      int count = 0;
      while (count + 1 < bases.size() && bases.get(count + 1) <= start) {
        count++;
      }
      if (count < bases.size() && bases.get(count) < remote.end()) {
        throw new IOException(
            "%s ends at offset %d, where no local segment begins"
                .formatted(LogFiles.remote(directory), remote.end()));
      }
      return bases.subList(0, count);
    }

    private long localStart() {
      return Math.max(remote.end(), known.map(CheckpointEntry::start).orElse(0L));
    }

    private boolean isAsLeft(List<Long> bases, Optional<DamageRanges> marked) throws IOException {
      return known.isPresent()
          && !bases.isEmpty()
          && marked.isPresent()
          && marked.get().in(bases.getLast()).isEmpty()
          && recoveryScan.runClean(bases, known.get(), marked.get());
    }

    /**
     * Selects the segments to scan fully: those from the durable offset on, and those that the
     * damage file lists as corrupt. That list may be outdated, because a repair can finish without
     * updating it.
     */
    private LongPredicate toScan(List<Long> bases, DamageRanges marked) {
      long scanFrom = scanFrom(bases);
      return base -> base >= scanFrom || !marked.in(base).isEmpty();
    }

    /** Base offset of the segment that holds the durable offset of the checkpoint. */
    private long scanFrom(List<Long> bases) {
      long durable = known.map(CheckpointEntry::durable).orElse(0L);
      long from = 0;
      for (long base : bases) {
        if (base <= durable) {
          from = base;
        }
      }
      return from;
    }

    private Verdict.Known knowledge(boolean clean, Optional<DamageRanges> marked) {
      long end = known.map(CheckpointEntry::end).orElse(0L);
      long durable = known.map(CheckpointEntry::durable).orElse(0L);
      return new Verdict.Known(
          localStart(),
          remote.end() > 0 || (startsAreExact && known.isPresent()),
          Math.max(recoveryScan.durable(), clean ? end : durable),
          end,
          !clean && marked.isPresent() && !marked.get().endRefused());
    }

    /** Excludes the segments that start after the log end. Their files stay on disk. */
    private List<SegmentReport> withoutOnlyNamed(List<SegmentReport> segments, long end)
        throws IOException {
      List<SegmentReport> kept =
          new ArrayList<>(segments.stream().filter(s -> s.baseOffset() <= end).toList());
      if (!kept.isEmpty() && kept.size() < segments.size()) {
        // This segment becomes the active one, so it needs indexes.
        SegmentReport last = kept.removeLast();
        kept.add(recoveryScan.scanFront(last.baseOffset(), last.bytes()));
      }
      return kept;
    }

    private List<SegmentReport> withoutTail(List<SegmentReport> segments, Verdict.Cut cut, long end)
        throws IOException {
      if (cut.ordinal() < 0) {
        return List.of();
      }
      List<SegmentReport> kept = new ArrayList<>(segments.subList(0, cut.ordinal()));
      SegmentReport last = segments.get(cut.ordinal());
      boolean indexed = last.indexes().isPresent() && last.lastGoodPosition() < cut.position();
      SegmentReport front =
          indexed ? last : recoveryScan.scanFront(last.baseOffset(), cut.position());
      kept.add(front.cutAt(cut.position(), end));
      return List.copyOf(kept);
    }

    /**
     * Rescans the last segment after truncation appended a {@link ClosingGap}, which covers final
     * offsets that compaction removed.
     */
    private List<SegmentReport> withClosedEnd(List<SegmentReport> segments, long end)
        throws IOException {
      List<SegmentReport> closed = new ArrayList<>(segments);
      SegmentReport last = closed.removeLast();
      int bytes = last.bytes() + GapEntry.BYTES;
      closed.add(recoveryScan.scanFront(last.baseOffset(), bytes).cutAt(bytes, end));
      return closed;
    }

    /**
     * Combines the corruption just found with the known corruption of segments that were not
     * scanned.
     */
    private DamageRanges damage(Verdict verdict, List<SegmentReport> kept, DamageRanges marked) {
      List<DamageRange> all = new ArrayList<>(verdict.damage());
      for (SegmentReport segment : kept) {
        if (!segment.scanned()) {
          // An earlier recovery may have recorded missing offsets after this segment's end. Drop
          // those ranges, because the next segment now starts right there.
          marked.in(segment.baseOffset()).stream()
              .filter(range -> range.from() < segment.endOffset())
              .forEach(all::add);
        }
      }
      long firstBase = kept.isEmpty() ? verdict.end() : kept.getFirst().baseOffset();
      for (RemoteSegment segment : remote.segments()) {
        // A missing file is recorded as a corrupt range of 0 bytes at position 0. Drop such a
        // range, because this segment exists in the bucket.
        marked.in(segment.baseOffset()).stream().filter(r -> r.toPosition() > 0).forEach(all::add);
        firstBase = Math.min(firstBase, segment.baseOffset());
      }
      return new DamageRanges(all, !verdict.refusal().isEmpty()).from(start(verdict), firstBase);
    }

    private void tell(PartitionListing listing, DamageRanges damage, String refusal)
        throws IOException {
      for (DamageRange range : damage.ranges()) {
        observer.onDamage(id, range.from(), range.to(), range.what());
      }
      if (!refusal.isEmpty()) {
        observer.onOffline(id, refusal);
      }
      for (PartitionListing.IndexFile orphan : listing.orphans()) {
        if (orphan.baseOffset() < localStart()) {
          // A power failure can keep the deletion of a segment, but undo that of its indexes.
          disk.delete(orphan.file());
        } else {
          unrecognizedFiles.setAside(orphan.file(), "an index without its segment");
        }
      }
      for (Path inTheWay : listing.inTheWay()) {
        unrecognizedFiles.setAside(inTheWay, "has a log file name but is not a regular file");
      }
      for (String name : listing.unrecognized()) {
        unrecognizedFiles.leave(Utf8Paths.resolve(directory, name), "is not a recognized log file");
      }
    }

    private RecoveredLog recovered(
        Verdict verdict,
        List<SegmentReport> kept,
        DamageRanges damage,
        long scannedBytes,
        long cutBytes) {
      List<RecoveredLog.Sealed> sealed = new ArrayList<>();
      for (int i = 0; i + 1 < kept.size(); i++) {
        SegmentReport segment = kept.get(i);
        long next = kept.get(i + 1).baseOffset();
        int bytes = segment.readableBytes(damage.in(segment.baseOffset()));
        sealed.add(new RecoveredLog.Sealed(segment.baseOffset(), next, bytes));
      }
      Optional<SegmentReport> last =
          kept.isEmpty() ? Optional.empty() : Optional.of(kept.getLast());
      int epoch =
          Math.max(known.map(CheckpointEntry::logEpoch).orElse(0), recoveryScan.highestEpoch());
      return new RecoveredLog(
          id,
          remote.segments(),
          sealed,
          last.map(segment ->
              new RecoveredLog.Active(
                  segment.baseOffset(),
                  segment.readableBytes(damage.in(segment.baseOffset())),
                  segment.indexes().orElseThrow())),
          Math.addExact(Math.max(epoch, remote.logEpoch()), 1),
          start(verdict),
          verdict.end(),
          last.map(SegmentReport::lastMarkerCrc).orElse(0),
          lastAppendTime(kept),
          damage,
          verdict.refusal(),
          true,
          scannedBytes,
          cutBytes,
          verdict.cut().filter(cut -> cut.removesWholeBatch(recoveryScan.reports())).isPresent());
    }

    private long lastAppendTime(List<SegmentReport> kept) {
      for (SegmentReport segment : kept.reversed()) {
        if (segment.lastAppendTime() != Long.MIN_VALUE) {
          return segment.lastAppendTime();
        }
      }
      return remote.segments().stream()
          .mapToLong(RemoteSegment::lastAppendTime)
          .max()
          .orElse(Long.MIN_VALUE);
    }
  }
}
