package io.minikafka.log.recovery;

import io.minikafka.disk.AtomicFile;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.OpenFileLimitException;
import io.minikafka.log.file.CheckpointEntry;
import io.minikafka.log.file.DamageRanges;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.file.StorageMode;
import io.minikafka.log.segment.ClosingGap;
import io.minikafka.log.segment.FirstEntries;
import io.minikafka.log.segment.LogRules;
import io.minikafka.log.segment.OffsetIndex;
import io.minikafka.log.segment.ScanItem;
import io.minikafka.log.segment.SegmentIndexes;
import io.minikafka.log.segment.SegmentScan;
import io.minikafka.log.segment.TailCheck;
import io.minikafka.log.segment.TimeIndex;
import io.minikafka.log.segment.Window;
import io.minikafka.record.BatchMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongPredicate;

/**
 * Reads a log's files, without changing them, and produces a {@link SegmentReport} for each
 * segment. Segments that may be torn or corrupt are scanned fully. For the others, at most the
 * first and last entries are checked.
 *
 * <p>An entry is a batch header, a record, a Kafka batch or a gap. A gap stands for offsets that
 * compaction or a repair removed. The log epoch is a counter in batch headers that rises whenever
 * the log is opened or truncated.
 *
 * <p>Used once, by one thread. An {@link IOException} means a read error or a batch of a newer
 * format.
 */
final class RecoveryScan {
  /** How much of an index file's tail is read to find the segment's end. */
  private static final int INDEX_TAIL_BYTES = 512 * OffsetIndex.ENTRY_BYTES;

  private final Disk disk;
  private final StorageMode mode;
  private final Path directory;
  private final Window window;
  private final LogRules rules;
  private final int indexIntervalBytes;

  /** The parameters of each segment's latest scan, by base offset. */
  private final Map<Long, Scan> scans = new HashMap<>();

  private record Scan(long limitOffset, int lastEpoch) {}

  // The results.
  private final List<SegmentReport> reports = new ArrayList<>();
  private int highestEpoch;
  private long durable;
  private long scannedBytes;

  RecoveryScan(
      Disk disk,
      StorageMode mode,
      Path directory,
      Window window,
      LogRules rules,
      int indexIntervalBytes) {
    this.disk = disk;
    this.mode = mode;
    this.directory = directory;
    this.window = window;
    this.rules = rules;
    this.indexIntervalBytes = indexIntervalBytes;
  }

  List<SegmentReport> reports() {
    return reports;
  }

  /** The highest log epoch of any valid batch header scanned; 0 if there is none. */
  int highestEpoch() {
    return highestEpoch;
  }

  /**
   * The offset up to which the log was fsynced, according to the scanned batch headers and gaps.
   */
  long durable() {
    return durable;
  }

  long scannedBytes() {
    return scannedBytes;
  }

  /**
   * Examines all segments in order.
   *
   * @param toScan selects, by base offset, the segments that must be scanned fully
   */
  void run(List<Long> baseOffsets, LongPredicate toScan) throws IOException {
    for (int i = 0; i < baseOffsets.size(); i++) {
      boolean isLast = i == baseOffsets.size() - 1;
      long base = baseOffsets.get(i);
      long limit = isLast ? Long.MAX_VALUE : baseOffsets.get(i + 1);
      Optional<SegmentReport> unread = Optional.empty();
      if (!toScan.test(base) && !isLast) {
        unread = mode.evictsSegments() ? trust(base, limit) : lookAtEnd(base, limit);
      }
      SegmentReport report = unread.isPresent() ? unread.get() : scan(base, limit, highestEpoch);
      // Only the active segment needs its indexes now. The others load theirs on demand.
      reports.add(isLast ? report : report.withoutIndexes());
    }
    if (mode.evictsSegments()) {
      findLastAppendTime(baseOffsets);
    }
  }

  /**
   * Takes a sealed segment as complete without reading it, so that a cluster's failover stays fast.
   */
  private Optional<SegmentReport> trust(long base, long limit) throws IOException {
    Path path = LogFiles.log(directory, base);
    return Optional.of(SegmentReport.assumedIntact(base, sizeOf(path, disk.size(path)), limit));
  }

  /**
   * Checks only a sealed segment's tail. Returns a report only if the segment ends where the next
   * one begins.
   */
  private Optional<SegmentReport> lookAtEnd(long base, long limit) throws IOException {
    Optional<OffsetIndex> pairs = lastPairs(base, limit);
    if (pairs.isEmpty()) {
      return Optional.empty();
    }
    Path path = LogFiles.log(directory, base);
    try (DiskFile file = disk.open(path, Disk.Mode.READ)) {
      int bytes = sizeOf(path, file.size());
      OffsetIndex index = pairs.get();
      int last = index.positionOrZero(index.count() - 1);
      if (bytes == 0 || bytes - last > Window.MAX_BYTES + indexIntervalBytes) {
        return Optional.empty();
      }
      window.open(file, bytes);
      boolean isWhole = index.count() * OffsetIndex.ENTRY_BYTES < INDEX_TAIL_BYTES;
      return TailCheck.of(window, index, rules, base, isWhole)
          .filter(tail -> tail.endOffset() == limit)
          .map(tail -> SegmentReport.unread(base, bytes, tail));
    }
  }

  private Optional<OffsetIndex> lastPairs(long base, long limit) throws IOException {
    try (DiskFile file = disk.open(LogFiles.offsetIndex(directory, base), Disk.Mode.READ)) {
      long bytes = file.size();
      if (bytes % OffsetIndex.ENTRY_BYTES != 0) {
        return Optional.empty();
      }
      ByteBuffer tail = ByteBuffer.allocate((int) Math.min(bytes, INDEX_TAIL_BYTES));
      file.read(tail, bytes - tail.capacity());
      return OffsetIndex.decode(tail.flip(), base, limit, Integer.MAX_VALUE);
    } catch (OpenFileLimitException e) {
      throw e;
    } catch (IOException e) {
      // The index is only a cache, so a missing or unreadable file is not an error.
      return Optional.empty();
    }
  }

  /**
   * @param segmentBytes the segment's size, which a valid index never exceeds
   */
  private Optional<ByteBuffer> indexFile(Path file, int segmentBytes) throws IOException {
    try {
      return disk.size(file) <= segmentBytes ? AtomicFile.read(disk, file) : Optional.empty();
    } catch (OpenFileLimitException e) {
      throw e;
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /**
   * Checks a log after a clean shutdown. The last segment's end must match the checkpoint.
   *
   * <p>A sealed segment is accepted unchecked if it has known corruption, or in a cluster, where
   * reads may need the network. Any other sealed segment is scanned fully unless its first and last
   * entries show that it belongs to this log and ends where the next segment begins. If the segment
   * has no usable index, its end is checked on first use instead.
   *
   * @param marked the known corrupt ranges
   * @return false, with no reports, if the last segment disagrees with its indexes or the
   *     checkpoint
   */
  boolean runClean(List<Long> baseOffsets, CheckpointEntry left, DamageRanges marked)
      throws IOException {
    int last = baseOffsets.size() - 1;
    Optional<SegmentReport> end = checkAfterCleanShutdown(baseOffsets.get(last), left);
    if (end.isEmpty()) {
      return false;
    }
    for (int i = 0; i < last; i++) {
      long base = baseOffsets.get(i);
      long next = baseOffsets.get(i + 1);
      Optional<SegmentReport> asLeft = checkEnds(base, next, !marked.in(base).isEmpty());
      reports.add(asLeft.isPresent() ? asLeft.get() : scan(base, next, 0).withoutIndexes());
    }
    reports.add(end.get());
    findLastAppendTime(baseOffsets);
    return true;
  }

  /**
   * Finds the log's last append time. Reads the ends of unread segments, newest first, until one
   * has a batch.
   */
  private void findLastAppendTime(List<Long> baseOffsets) throws IOException {
    int last = baseOffsets.size() - 1;
    for (int i = last; i >= 0 && reports.get(i).lastAppendTime() == Long.MIN_VALUE; i--) {
      if (i < last && !reports.get(i).scanned()) {
        long next = baseOffsets.get(i + 1);
        Optional<SegmentReport> looked = lookAtEnd(baseOffsets.get(i), next);
        reports.set(i, looked.isPresent() ? looked.get() : scan(baseOffsets.get(i), next, 0));
      }
    }
  }

  /** Accepts a sealed segment without a full scan if its first and last entries are as expected. */
  private Optional<SegmentReport> checkEnds(long base, long limit, boolean isDamaged)
      throws IOException {
    Path path = LogFiles.log(directory, base);
    if (isDamaged || mode.evictsSegments()) {
      return trust(base, limit);
    }
    Optional<OffsetIndex> pairs = lastPairs(base, limit);
    try (DiskFile file = disk.open(path, Disk.Mode.READ)) {
      int bytes = sizeOf(path, file.size());
      window.open(file, bytes);
      // Without an index, the end is checked when the segment is first used.
      boolean asLeft =
          FirstEntries.belong(file, bytes, base, rules)
              && (pairs.isEmpty() || TailCheck.endsAt(window, pairs.get(), rules, base, limit));
      return asLeft
          ? Optional.of(SegmentReport.assumedIntact(base, bytes, limit))
          : Optional.empty();
    }
  }

  private Optional<SegmentReport> checkAfterCleanShutdown(long base, CheckpointEntry left)
      throws IOException {
    try (DiskFile file = disk.open(LogFiles.log(directory, base), Disk.Mode.READ)) {
      int bytes = sizeOf(LogFiles.log(directory, base), file.size());
      if (bytes != left.endPosition() || left.end() < base) {
        return Optional.empty();
      }
      if (bytes == 0) {
        return left.end() == base
            ? Optional.of(SegmentReport.empty(base, indexIntervalBytes))
            : Optional.empty();
      }
      Optional<OffsetIndex> offsets =
          indexFile(LogFiles.offsetIndex(directory, base), bytes)
              .flatMap(content -> OffsetIndex.decode(content, base, left.end(), bytes));
      Optional<TimeIndex> times =
          indexFile(LogFiles.timeIndex(directory, base), bytes)
              .flatMap(content -> TimeIndex.decode(content, base, left.end()));
      if (offsets.isEmpty() || times.isEmpty()) {
        return Optional.empty();
      }
      window.open(file, bytes);
      return TailCheck.of(window, offsets.get(), rules, base, true)
          .filter(tail -> tail.endOffset() == left.end())
          .filter(tail -> tail.lastMarkerCrc() == left.lastMarkerCrc())
          .filter(tail -> tail.isLastOf(times.get()))
          .map(tail ->
              SegmentReport.unread(base, bytes, tail)
                  .withIndexes(new SegmentIndexes(offsets.get(), times.get(), indexIntervalBytes)));
    }
  }

  /** Rescans the first {@code bytes} bytes of a segment as the new end of the log. */
  SegmentReport scanFront(long base, int bytes) throws IOException {
    return scan(base, Long.MAX_VALUE, 0, OptionalInt.of(bytes));
  }

  /**
   * Returns the gap to append if compaction removed the final records of the segment's last batch.
   * Without that gap, consumers would not reach the log end.
   */
  Optional<ClosingGap> closing(SegmentReport segment) throws IOException {
    if (segment.lastGoodPosition() < 0) {
      return Optional.empty();
    }
    try (DiskFile file = disk.open(LogFiles.log(directory, segment.baseOffset()), Disk.Mode.READ)) {
      window.open(file, segment.bytes());
      return ClosingGap.of(window, segment.lastGoodPosition());
    }
  }

  /**
   * Repeats a segment's scan with the same parameters.
   *
   * @throws IOException if its valid batches have changed
   */
  void checkUnchanged(SegmentReport before) throws IOException {
    long base = before.baseOffset();
    Scan scan = scans.getOrDefault(base, new Scan(Long.MAX_VALUE, 0));
    SegmentReport now =
        scan(base, scan.limitOffset, scan.lastEpoch, OptionalInt.of(before.bytes()));
    if (now.fingerprint() != before.fingerprint()) {
      throw new IOException(
          "%s changed during recovery: its contents differ after the fsync"
              .formatted(LogFiles.log(directory, base)));
    }
  }

  private SegmentReport scan(long base, long limit, int lastEpoch) throws IOException {
    return scan(base, limit, lastEpoch, OptionalInt.empty());
  }

  private SegmentReport scan(long base, long limit, int lastEpoch, OptionalInt upTo)
      throws IOException {
    Path path = LogFiles.log(directory, base);
    try (DiskFile file = disk.open(path, Disk.Mode.READ)) {
      window.open(file, upTo.orElse(sizeOf(path, file.size())));
      scannedBytes += window.size();
      scans.put(base, new Scan(limit, lastEpoch));
      SegmentScan scan = new SegmentScan(window, rules, base, limit, lastEpoch, indexIntervalBytes);
      SegmentReport report = report(scan, base);
      highestEpoch = Math.max(highestEpoch, scan.lastEpoch());
      return report;
    }
  }

  private SegmentReport report(SegmentScan scan, long base) throws IOException {
    boolean endUnknown = false;
    long lastTime = Long.MIN_VALUE;
    long fingerprint = 0;
    while (!scan.isDone()) {
      switch (scan.step()) {
        case ScanItem.Batch batch -> {
          lastTime = batch.marker().appendTime();
          fingerprint = 31 * (31 * fingerprint + batch.position()) + batch.markerCrc();
          raiseDurableOffset(batch.marker());
        }
        case ScanItem.Gap gap -> raiseDurableOffset(gap, scan.lastEpoch());
        case ScanItem.BadBatch batch -> {
          endUnknown =
              batch.marker().bytes() > batch.toPosition() - batch.position() - BatchMarker.BYTES;
          raiseDurableOffset(batch.marker());
        }
        case ScanItem.BadRange range -> endUnknown = range.to() == ScanItem.BadRange.UNKNOWN;
        case ScanItem.NewerVersion _, ScanItem.End _ -> {}
      }
    }
    return new SegmentReport(
        base,
        window.size(),
        scan.bad(),
        scan.nextOffset(),
        endUnknown,
        scan.lastGoodPosition(),
        scan.lastMarkerCrc(),
        lastTime,
        true,
        fingerprint,
        Optional.of(scan.indexes()));
  }

  private void raiseDurableOffset(BatchMarker marker) {
    if (marker.logEpoch() >= rules.leastEpoch()) {
      durable = Math.max(durable, marker.durableOffset());
      if (marker.isCompacted() && (marker.flags() & BatchMarker.FLAG_IMPORTED) == 0) {
        // Only durable batches are compacted, so this batch itself was durable.
        durable = Math.max(durable, marker.baseOffset() + marker.span());
      }
    }
  }

  /**
   * Raises the durable offset to a gap's end, unless the gap may be left over from a truncated
   * tail. A gap proves an fsync, because compaction and repairs work only on fsynced data.
   *
   * <p>A gap may be left over if its log epoch is older than the checkpoint's, yet it extends past
   * the offset where the checkpoint's epoch began.
   *
   * @param epoch the log epoch of the preceding batch, because a gap stores none
   */
  private void raiseDurableOffset(ScanItem.Gap gap, int epoch) {
    long end = gap.offset() + gap.span();
    if (end <= rules.openOffset() || epoch >= rules.leastEpoch()) {
      durable = Math.max(durable, end);
    }
  }

  private static int sizeOf(Path file, long bytes) throws IOException {
    if (bytes > Integer.MAX_VALUE) {
      throw new IOException("%s has %d bytes; a segment has at most 2^31-1".formatted(file, bytes));
    }
    return (int) bytes;
  }
}
