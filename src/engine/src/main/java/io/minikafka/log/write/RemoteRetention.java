package io.minikafka.log.write;

import io.minikafka.log.read.LogTimes;
import io.minikafka.log.remote.RemoteSegment;
import io.minikafka.log.segment.OffloadedSegment;
import io.minikafka.log.segment.SealedSegment;
import io.minikafka.log.segment.Section;
import io.minikafka.log.segment.SegmentRetiredException;
import io.minikafka.log.state.LogState;
import io.minikafka.log.state.OpenLog;
import io.minikafka.partition.AppendTimeLookup;
import io.minikafka.partition.StoreSettings;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Applies retention inside the oldest remote segment, which merges local segments and can hold a
 * gigabyte, or years of records. The log start advances by one {@link Section} at a time. A section
 * is a range about as large as one local segment. The objects stay in the bucket until {@link
 * LogTrimmer} removes the whole segment, so older recovery points (backups) can still use them.
 *
 * <p>Finding a section reads the segment's footer from the bucket, so the search runs on the upload
 * threads. The oldest retained section is remembered, and the bucket is not read again until that
 * section is due for deletion. Any thread.
 */
public final class RemoteRetention {
  /** The oldest retained section, and what it was derived from. */
  private record Oldest(
      RemoteSegment segment, StoreSettings settings, long start, Section section) {}

  private final OpenLog log;
  private final LogTrimmer trimmer;
  private final LogTimes times;
  private final AtomicBoolean running = new AtomicBoolean();
  private volatile @Nullable Oldest oldest;
  private volatile boolean failing;

  public RemoteRetention(OpenLog log, LogTrimmer trimmer, LogTimes times) {
    this.log = log;
    this.trimmer = trimmer;
    this.times = times;
  }

  /** Whether a remote segment is larger, or spans more time, than a local segment would. */
  public static boolean hasSections(OffloadedSegment segment, StoreSettings settings) {
    return segment.bytes() > settings.segmentBytes()
        || segment.lastAppendTime() - segment.firstAppendTime() >= settings.rollMs();
  }

  /** The bytes of the oldest remote segment that are known to lie below the log start. */
  public int deletedBytes(LogState state) {
    Oldest known = oldest;
    List<SealedSegment> sealed = state.content().sealed();
    return known != null && !sealed.isEmpty() && known.segment.equals(sealed.getFirst().remote())
        ? known.section.position()
        : 0;
  }

  /** Starts retention on an upload thread if a section may be due for deletion. Never blocks. */
  public void startIfDue() {
    if (dueSegment(log.state(), log.heldSettings()) != null && running.compareAndSet(false, true)) {
      try {
        log.context().bucket().orElseThrow().uploads().execute(this::run);
      } catch (RejectedExecutionException e) {
        // The broker is stopping.
        running.set(false);
      }
    }
  }

  private @Nullable OffloadedSegment dueSegment(LogState state, StoreSettings settings) {
    List<SealedSegment> sealed = state.content().sealed();
    if (sealed.isEmpty()
        || !(sealed.getFirst() instanceof OffloadedSegment segment)
        || state.start() < segment.baseOffset()
        || state.start() >= segment.nextOffset()
        || !hasSections(segment, settings)
        || !trimmer.mayDelete(state, settings)) {
      return null;
    }
    Oldest known = oldest;
    boolean due;
    if (known != null
        && known.segment.equals(segment.remote())
        && known.settings.equals(settings)
        && known.start == state.start()) {
      due =
          known.section.nextOffset() < segment.nextOffset()
              && (isSurplus(known.section.end(), state, settings)
                  || isExpired(known.section.minLastAppendMs(), settings));
    } else {
      due =
          state.start() > segment.baseOffset()
              || isSurplus(0, state, settings)
              || isExpired(segment.firstAppendTime(), settings);
    }
    return due ? segment : null;
  }

  private void run() {
    LogState state = log.state();
    StoreSettings settings = log.heldSettings();
    try {
      OffloadedSegment segment = dueSegment(state, settings);
      if (segment != null) {
        Oldest found = findOldest(segment, state, settings);
        if (trimmer.retainFrom(found.start, state, settings)) {
          oldest = found;
        }
      }
      failing = false;
    } catch (SegmentRetiredException _) {
      // The next retention check finds the segment's replacement.
    } catch (IOException e) {
      // The next roll or retention check tries again.
      if (!failing) {
        log.reportUpkeepFailure("retention", e);
      }
      failing = true;
    } finally {
      running.set(false);
    }
  }

  private Oldest findOldest(OffloadedSegment segment, LogState state, StoreSettings settings)
      throws IOException {
    long start = state.start();
    while (true) {
      Section section = segment.sectionFrom(start, settings.segmentBytes(), settings.rollMs());
      if (section.nextOffset() == segment.nextOffset()) {
        return new Oldest(segment.remote(), settings, start, section);
      }
      if (!isSurplus(section.end(), state, settings)) {
        section = withExactTimeIfNeeded(section, state, settings);
        if (!isExpired(section.maxLastAppendMs(), settings)) {
          return new Oldest(segment.remote(), settings, start, section);
        }
      }
      start = section.nextOffset();
    }
  }

  /**
   * Downloads the section's last object from the bucket if the sparse time index cannot tell
   * whether the section has expired.
   */
  private Section withExactTimeIfNeeded(Section section, LogState state, StoreSettings settings)
      throws IOException {
    if (isExpired(section.minLastAppendMs(), settings)
        == isExpired(section.maxLastAppendMs(), settings)) {
      return section;
    }
    return section.withLastAppendMs(
        times.appended(section.nextOffset() - 1, state.end()) instanceof AppendTimeLookup.Found last
            ? last.appendTime()
            : section.maxLastAppendMs());
  }

  private static boolean isSurplus(int oldestBytes, LogState state, StoreSettings settings) {
    return settings.retentionBytes() >= 0
        && state.content().bytes() - oldestBytes >= settings.retentionBytes();
  }

  private boolean isExpired(long appendMs, StoreSettings settings) {
    return log.context().holds().time().hasExpired(appendMs, settings.retentionMs());
  }
}
