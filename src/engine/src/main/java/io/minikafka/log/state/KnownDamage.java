package io.minikafka.log.state;

import io.minikafka.disk.DiskFullException;
import io.minikafka.disk.OpenFileLimitException;
import io.minikafka.log.file.DamageFile;
import io.minikafka.log.file.DamageRange;
import io.minikafka.log.file.DamageRanges;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.segment.ActiveSegment;
import io.minikafka.log.segment.IndexFiles;
import io.minikafka.log.segment.LogSegment;
import io.minikafka.log.segment.OffloadedSegment;
import io.minikafka.log.segment.SealedSegment;
import io.minikafka.log.segment.SegmentScan;
import io.minikafka.log.segment.Window;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Finds a log's corrupt ranges, adds them to the log's state, reports them and saves them. Methods
 * are thread-safe and may block.
 */
public final class KnownDamage {
  private static final System.Logger LOG = System.getLogger(KnownDamage.class.getName());

  private final OpenLog log;
  private final Object verifyLock = new Object();

  /** Guarded by this. */
  private boolean ended;

  KnownDamage(OpenLog log) {
    this.log = log;
  }

  /**
   * Call when an index disagrees with its segment. Rebuilds the indexes, and records any corruption
   * found.
   */
  public void rebuildIndexes(LogState.View view) throws IOException {
    switch (view.segment()) {
      case SealedSegment sealed -> sealed.rebuildIndexes();
      case ActiveSegment active -> {
        // Scan twice. The first scan finds the corrupt ranges, which is slow, without blocking
        // appends. The second blocks appends, but can skip those ranges.
        IndexFiles files = log.segments().indexFiles();
        files.walk(active, view.nextOffset(), view.bytes());
        try (var _ = log.locks().changeEnd()) {
          LogState.Content now = log.state().content();
          if (now.active() == active) {
            active.replaceIndexes(files.walk(active, now.end(), now.endPosition()).indexes());
          }
        }
      }
    }
  }

  /**
   * Scans a segment after a read found corruption at {@code offset}. Concurrent callers share one
   * scan.
   */
  public void verifySegment(LogState.View view, long offset) throws IOException {
    if (view.segment() instanceof OffloadedSegment remote) {
      // Skip verifyLock: holding it would make readers of local segments wait for the bucket.
      remote.verify(() -> verifyUnlessKnown(view, offset));
    } else {
      synchronized (verifyLock) {
        verifyUnlessKnown(view, offset);
      }
    }
  }

  private void verifyUnlessKnown(LogState.View view, long offset) throws IOException {
    if (log.state().damage().at(offset).isEmpty()) {
      try (Window window = new Window()) {
        SegmentScan scan = scan(view, window);
        addAll(view.segment(), scan.damage(), scan.position());
      }
    }
  }

  /** Verifies every byte of a segment, without updating the known corrupt ranges. */
  public SegmentScan scan(LogState.View view, Window window) throws IOException {
    try (var lease = view.segment().file().use()) {
      window.open(lease.file(), view.bytes());
      return new SegmentScan(window, log.rules(), view.segment().baseOffset(), view.nextOffset())
          .run();
    }
  }

  public void add(List<DamageRange> found) {
    note(now -> true, found, now -> now);
  }

  /** Has no effect if the segment has left the log. */
  public void add(LogSegment segment, List<DamageRange> found) {
    note(now -> now.holds(segment.file()), found, now -> now);
  }

  /**
   * Adds the corrupt ranges that a full scan up to {@code toPosition} found. A known range shrinks
   * if the scan found it to be shorter. Has no effect if the segment has left the log.
   */
  public ScanResult addAll(LogSegment segment, List<DamageRange> found, int toPosition) {
    return note(now -> now.holds(segment.file()), found, now -> now.narrowed(found, toPosition));
  }

  /** The result of a full scan: the new ranges, and whether a known one became smaller. */
  public record ScanResult(List<DamageRange> fresh, boolean narrowed) {}

  private ScanResult note(
      Predicate<LogState> counts, List<DamageRange> found, UnaryOperator<DamageRanges> narrowing) {
    long nowMs = log.context().wallClock().millis();
    if (!isInEveryCopy(found, nowMs)) {
      return new ScanResult(List.of(), false);
    }
    List<DamageRange> fresh = new ArrayList<>();
    AtomicBoolean narrowed = new AtomicBoolean();
    log.changeDamage(now -> {
      fresh.clear();
      narrowed.set(false);
      if (!counts.test(now)) {
        return now.damage();
      }
      DamageRanges left = narrowing.apply(now.damage());
      narrowed.set(left != now.damage());
      for (DamageRange range : found) {
        if (now.damage().widened(List.of(range), nowMs) != now.damage()) {
          fresh.add(range);
        }
      }
      return left.widened(found, nowMs);
    });
    for (DamageRange range : fresh) {
      log.context().observer().onDamage(log.id(), range.from(), range.to(), range.what());
    }
    if (narrowed.get() || !fresh.isEmpty()) {
      save();
    }
    return new ScanResult(fresh, narrowed.get());
  }

  /** False if new corruption may be only in this broker's copy of a replicated segment. */
  private boolean isInEveryCopy(List<DamageRange> found, long nowMs) {

    DamageRanges known = log.state().damage();
    if (known.widened(found, nowMs).equals(known)) {
      return true;
    }
    try {
      for (long base : found.stream().map(DamageRange::segmentBase).distinct().toList()) {
        log.context().mode().verifyLocalCopy(LogFiles.log(log.directory(), base));
      }
      return true;
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "Cannot confirm the corrupt ranges", e);
      return false;
    }
  }

  private void save() {
    try {
      // Write the checkpoint before saving the corrupt ranges. Only the checkpoint proves to
      // recovery that the records after a corrupt range were durable.
      log.context().checkpoints().writeDurably();
      saveIfPossible();
    } catch (DiskFullException | OpenFileLimitException e) {
      warnNotSaved(e);
    } catch (IOException e) {
      // Fatal, and already reported.
      LOG.log(System.Logger.Level.DEBUG, "Cannot save the corrupt ranges", e);
    }
  }

  /**
   * Saves the corrupt ranges to their file. A failure is fatal, except for a lack of space or
   * descriptors.
   */
  public synchronized void saveIfPossible() throws IOException {
    try {
      if (!ended) {
        log.forcing(() -> DamageFile.save(log.disk(), log.directory(), log.state().damage()));
      }
    } catch (DiskFullException | OpenFileLimitException e) {
      warnNotSaved(e);
    }
  }

  /** Saves all corrupt ranges except those of a segment that is about to be repaired. */
  public synchronized void saveWithout(long segmentBase) throws IOException {
    DamageRanges others = log.state().damage().replacing(segmentBase, List.of());
    log.forcing(() -> DamageFile.save(log.disk(), log.directory(), others));
  }

  private void warnNotSaved(IOException e) {
    String message = "Cannot save the corrupt ranges of {0}; a later scan will update them: {1}";
    LOG.log(System.Logger.Level.WARNING, message, log.id(), e.getMessage());
  }

  /** Nothing is saved after this, because the directory may be deleted. */
  public synchronized void end() {
    ended = true;
  }
}
