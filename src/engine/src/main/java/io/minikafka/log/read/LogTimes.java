package io.minikafka.log.read;

import io.minikafka.log.segment.BadEntryException;
import io.minikafka.log.segment.OffloadedSegment;
import io.minikafka.log.segment.SealedSegment;
import io.minikafka.log.segment.TimeIndex;
import io.minikafka.log.state.LogState;
import io.minikafka.log.state.OpenLog;
import io.minikafka.log.state.OpenLog.StateTask;
import io.minikafka.partition.AppendTimeLookup;
import io.minikafka.partition.NonBlockingReader;
import io.minikafka.partition.TimeLookup;
import java.io.IOException;
import java.nio.file.NoSuchFileException;

/**
 * Performs a log's time lookups: when an offset was appended, and which record is the first at or
 * after a timestamp. Thread-safe; methods block.
 *
 * <p>For a timestamp, the time index narrows the search to part of a segment, batch headers narrow
 * it to a batch, and that batch is scanned. A remote segment's largest timestamp is known locally,
 * so a segment that is too old is skipped without a download.
 */
public final class LogTimes {
  private static final int ATTEMPTS = 4;

  private final OpenLog log;

  public LogTimes(OpenLog log) {
    this.log = log;
  }

  /** See {@link io.minikafka.partition.PartitionStore#offsetForTime}. */
  public TimeLookup firstAtOrAfter(long timestamp, long limitOffset) throws IOException {
    return retrying(state -> firstAtOrAfter(state, timestamp, limitOffset));
  }

  /** See {@link io.minikafka.partition.PartitionStore#latestTimestamp}. */
  public TimeLookup latest(long limitOffset) throws IOException {
    return retrying(state -> {
      long largest = Long.MIN_VALUE;
      for (int i = state.viewCount() - 1; i >= 0; i--) {
        LogState.View view = state.view(i);
        if (mayReach(view, largest)) {
          largest = Math.max(largest, largestIn(state, view, limitOffset));
        }
      }
      return largest == Long.MIN_VALUE
          ? TimeLookup.NONE
          : firstAtOrAfter(state, largest, limitOffset);
    });
  }

  /** See {@link io.minikafka.partition.PartitionStore#appendTime}. */
  public AppendTimeLookup appended(long offset, long limitOffset) throws IOException {
    return retrying(
        state -> appended(state, Math.max(offset, state.start()), limitOffset),
        new AppendTimeLookup.Unknown());
  }

  private AppendTimeLookup appended(LogState state, long offset, long limitOffset)
      throws IOException {
    AppendTimeLookup first = new AppendTimeLookup.None();
    for (int i = Math.max(0, state.ordinalOf(offset));
        i < state.viewCount() && first instanceof AppendTimeLookup.None;
        i++) {
      LogState.View view = state.view(i);
      if (isOutside(state, view, limitOffset) || view.nextOffset() <= offset) {
        continue;
      }
      if (view.segment() instanceof OffloadedSegment remote
          && NonBlockingReader.current().isPresent()) {
        long from = Math.max(offset, remote.baseOffset());
        if (remote.firstAppendTime() != SealedSegment.NO_BATCH) {
          first = new AppendTimeLookup.Found(from, remote.estimateAppendTime(from));
        }
      } else {
        TimeIndex times = view.segment().indexes().times();
        log.segments().used(view.segment());
        try (TimeScan scan = new TimeScan(log, state, view, times, times.floorByOffset(offset))) {
          first = scan.appended(offset, limitOffset);
        }
      }
    }
    long passed =
        first instanceof AppendTimeLookup.Found(long found, long time) ? found : limitOffset;
    boolean overDamage =
        state.damage().ranges().stream()
            .anyMatch(range -> range.from() < passed && range.to() > offset);
    return overDamage ? new AppendTimeLookup.Unknown() : first;
  }

  private TimeLookup retrying(StateTask<TimeLookup> lookup) throws IOException {
    return retrying(lookup, TimeLookup.NONE);
  }

  private <T> T retrying(StateTask<T> lookup, T unreadable) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return log.withCurrentState(state -> state.readable() ? lookup.run(state) : unreadable);
      } catch (NoSuchFileException | BadEntryException e) {
        // A file is missing, or an index was wrong and has been rebuilt.
        if (attempt == ATTEMPTS) {
          throw new IOException("lookup by time in %s: %s".formatted(log.id(), e.getMessage()), e);
        }
      }
    }
  }

  private TimeLookup firstAtOrAfter(LogState state, long timestamp, long limitOffset)
      throws IOException {
    for (int i = 0; i < state.viewCount(); i++) {
      LogState.View view = state.view(i);
      if (isOutside(state, view, limitOffset) || !mayReach(view, timestamp)) {
        continue;
      }
      TimeIndex times = view.segment().indexes().times();
      log.segments().used(view.segment());
      int reaching = times.firstReaching(timestamp);
      if (view.segment() instanceof SealedSegment sealed
          && sealed.remote() == null
          && reaching == times.count()) {
        continue;
      }
      // Start at the last index entry whose batch, like all earlier batches, is older than the
      // timestamp.
      int from = Math.max(reaching - 1, entryBeforeStart(state, view, times));
      try (TimeScan scan = new TimeScan(log, state, view, times, from)) {
        TimeLookup found = scan.first(timestamp, limitOffset);
        if (!found.equals(TimeLookup.NONE)) {
          return found;
        }
      }
    }
    return TimeLookup.NONE;
  }

  private long largestIn(LogState state, LogState.View view, long limitOffset) throws IOException {
    if (isOutside(state, view, limitOffset)) {
      return Long.MIN_VALUE;
    }
    long base = view.segment().baseOffset();
    if (view.segment() instanceof OffloadedSegment remote
        && view.nextOffset() <= limitOffset
        && state.damage().in(base).isEmpty()
        && hasLargestFrom(remote, state.start())) {
      return remote.remote().maxTimestamp();
    }
    TimeIndex times = view.segment().indexes().times();
    log.segments().used(view.segment());
    // Use the index's maximum only if the segment has no deleted or corrupt records, because the
    // index may still include their timestamps.
    boolean whole = base >= state.start() && state.damage().in(base).isEmpty();
    int last = whole ? times.floorByOffset(limitOffset - 1) : -1;
    long largest = last < 0 ? Long.MIN_VALUE : times.maxTimestamp(last);
    boolean all = view.segment() instanceof SealedSegment && last == times.count() - 1;
    if (whole && all) {
      return largest;
    }
    int from = Math.max(last, entryBeforeStart(state, view, times));
    try (TimeScan scan = new TimeScan(log, state, view, times, from)) {
      return Math.max(largest, scan.largest(limitOffset));
    }
  }

  /** False for a remote segment whose records are all older than the timestamp. */
  private static boolean mayReach(LogState.View view, long timestamp) {
    return !(view.segment() instanceof OffloadedSegment remote)
        || remote.remote().maxTimestamp() >= timestamp;
  }

  /**
   * Whether the segment's largest timestamp certainly belongs to a record at or after {@code
   * offset}.
   */
  private static boolean hasLargestFrom(OffloadedSegment segment, long offset) throws IOException {
    if (segment.baseOffset() >= offset) {
      return true;
    }
    TimeIndex times = segment.indexes().times();
    int before = times.firstReaching(segment.remote().maxTimestamp()) - 1;
    return before >= 0 && times.offset(before) >= offset;
  }

  /**
   * Returns the time index entry at or before the log start, so that a scan avoids downloading
   * deleted records. Returns −1 for a local segment.
   */
  private static int entryBeforeStart(LogState state, LogState.View view, TimeIndex times) {
    return view.segment() instanceof OffloadedSegment ? times.floorByOffset(state.start()) : -1;
  }

  private static boolean isOutside(LogState state, LogState.View view, long limitOffset) {
    return view.bytes() == 0
        || view.nextOffset() <= state.start()
        || view.segment().baseOffset() >= limitOffset;
  }
}
