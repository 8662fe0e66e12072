package io.minikafka.log.segment;

import io.minikafka.log.file.DamageRange;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.file.OffsetRange;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds which bytes of a segment are valid. After a crash, a file may contain partial writes, zeros
 * or stale blocks, and its indexes may be wrong. The scan therefore reads the segment sequentially,
 * and rebuilds the offset and time indexes from the valid batches. It checks each batch in two
 * steps:
 *
 * <ol>
 *   <li>The batch header ("marker" in the code) must have a valid checksum, belong to this
 *       partition and start at the expected offset. The header also stores the log epoch, a counter
 *       that increases whenever the log is opened or truncated. A stale epoch is invalid: it
 *       reveals a batch that was removed by truncation but reappeared after a crash.
 *   <li>The batch's entries, such as native records or a whole Kafka batch, must fit in the file,
 *       have valid checksums and offsets, and match the hash in the header.
 * </ol>
 *
 * <p>If only step 2 fails, the header tells where the next batch starts. If step 1 fails, {@link
 * MarkerSearch} looks for the next batch. Either way the scan records the smallest possible invalid
 * range and continues. Between batches, the scan also accepts gap entries, which stand for offsets
 * that compaction or a repair removed.
 *
 * <p>The scan never writes. Recovery's {@code Verdict} decides whether an invalid range is a torn
 * write or corruption.
 *
 * <p>One thread calls {@link #next} until it returns {@link ScanItem.End} or {@link
 * ScanItem.NewerVersion}. An {@link IOException} ends the scan, and does not imply corruption.
 */
public final class SegmentScan {
  private final Window window;
  private final LogRules rules;
  private final long baseOffset;
  private final long nextBase;
  private final long limitOffset;
  private final EntriesCheck entries;
  private final MarkerSearch search;
  private final SegmentIndexes indexes;

  // The scan's progress.
  private int position;
  private long expected;
  private int lastEpoch;

  // The results so far.
  private final List<DamageRange> bad = new ArrayList<>();
  private final List<OffsetRange> lost = new ArrayList<>();
  private boolean endUnknown;
  private boolean done;
  private int lastGoodPosition = -1;
  private int lastMarkerCrc;

  /**
   * @param window a read buffer opened on the segment's file
   * @param limitOffset the next segment's base offset, or {@code Long.MAX_VALUE} if there is none
   * @param lastEpoch the highest log epoch before this segment, or 0 if unknown
   */
  public SegmentScan(
      Window window,
      LogRules rules,
      long baseOffset,
      long limitOffset,
      int lastEpoch,
      int indexIntervalBytes) {
    this.window = window;
    this.rules = rules;
    this.baseOffset = baseOffset;
    this.nextBase = limitOffset;
    // The indexes store offsets in 31 bits, relative to the base offset.
    long span = Math.min(limitOffset - baseOffset, 1L << 31);
    this.limitOffset = baseOffset + span;
    this.search = new MarkerSearch(window, rules, this.limitOffset);
    this.indexes = new SegmentIndexes(baseOffset, indexIntervalBytes);
    this.entries = new EntriesCheck(window, indexes);
    this.expected = baseOffset;
    this.lastEpoch = lastEpoch;
  }

  /** For a scan that knows no earlier epoch and needs no indexes. */
  public SegmentScan(Window window, LogRules rules, long baseOffset, long limitOffset) {
    this(window, rules, baseOffset, limitOffset, 0, Integer.MAX_VALUE);
  }

  /** Starts at a batch boundary instead of position 0. Call before the first step. */
  public void skipTo(int batchPosition, long batchOffset) {
    position = batchPosition;
    expected = batchOffset;
  }

  /** Like {@link #next}, but fails at a batch of a newer format. */
  public ScanItem step() throws IOException {
    ScanItem item = next();
    if (item instanceof ScanItem.NewerVersion newer) {
      throw new IOException(
          "%s holds a batch of version %d at position %d; this broker knows version %d"
              .formatted(
                  LogFiles.logName(baseOffset), newer.version(), position, BatchMarker.VERSION));
    }
    return item;
  }

  /** Scans to the end. */
  public SegmentScan run() throws IOException {
    while (!done) {
      step();
    }
    return this;
  }

  public boolean isDone() {
    return done;
  }

  public int position() {
    return position;
  }

  /** The offset after the last batch or gap whose end is known. */
  public long nextOffset() {
    return expected;
  }

  /**
   * The corrupt byte ranges so far. A range at the end of the file can have bytes but no offsets.
   */
  public List<DamageRange> bad() {
    return bad;
  }

  /**
   * Returns {@link #bad} plus, once the scan is done, any offsets missing before the next segment.
   */
  public List<DamageRange> problems() {
    if (!done || endUnknown || nextBase == Long.MAX_VALUE || expected >= nextBase) {
      return Collections.unmodifiableList(bad);
    }
    DamageRange missing = DamageRange.missingEnd(expected, nextBase, baseOffset, position);
    return Stream.concat(bad.stream(), Stream.of(missing)).toList();
  }

  /** The problems that make offsets unreadable. */
  public List<DamageRange> damage() {
    return problems().stream().filter(range -> range.to() > range.from()).toList();
  }

  /** The corrupt offsets that repairs have replaced with gaps. */
  public List<OffsetRange> lost() {
    return lost;
  }

  /** Where the last intact batch or gap begins; −1 if there is none. */
  public int lastGoodPosition() {
    return lastGoodPosition;
  }

  /** The header checksum of the last intact batch; 0 if there is none. */
  public int lastMarkerCrc() {
    return lastMarkerCrc;
  }

  /** The indexes of the intact batches so far. */
  public SegmentIndexes indexes() {
    return indexes;
  }

  /** The highest log epoch of any valid batch header so far. */
  public int lastEpoch() {
    return lastEpoch;
  }

  ScanItem next() throws IOException {
    int size = window.size();
    if (position == size) {
      done = true;
      return new ScanItem.End(expected);
    }
    int room = Math.min(size - position, BatchMarker.BYTES);
    int index = window.index(position, room);
    ByteBuffer in = window.buffer();
    return switch (BatchMarker.check(in, index, index + room)) {
      case GOOD -> batch(BatchMarker.read(in, index), Entry.crc(in, index));
      case UNKNOWN_VERSION ->
          new ScanItem.NewerVersion(
              expected, position, in.getShort(index + BatchMarker.VERSION_AT) & 0xffff);
      case BAD -> gapOrBad();
    };
  }

  private ScanItem batch(BatchMarker marker, int markerCrc) throws IOException {
    String objection = rules.violation(marker, lastEpoch, limitOffset);
    if (objection.isEmpty() && marker.baseOffset() != expected) {
      objection = "found offset %d, expected %d".formatted(marker.baseOffset(), expected);
    }
    if (!objection.isEmpty()) {
      return badRange("invalid batch header: " + objection);
    }
    lastEpoch = marker.logEpoch();
    int at = position;
    int room = window.size() - at - BatchMarker.BYTES;
    expected = marker.baseOffset() + marker.span();
    if (marker.bytes() > room) {
      position = window.size();
      return badBatch(
          marker,
          at,
          "its entries take %d bytes, the file ends after %d".formatted(marker.bytes(), room));
    }
    position = at + BatchMarker.BYTES + marker.bytes();
    String wrong =
        marker.offset() == marker.baseOffset()
            ? entries.check(marker, at)
            : "the batch header has offset %d but base offset %d"
                .formatted(marker.offset(), marker.baseOffset());
    if (!wrong.isEmpty()) {
      return badBatch(marker, at, wrong);
    }
    lastGoodPosition = at;
    lastMarkerCrc = markerCrc;
    return new ScanItem.Batch(marker, at, position - at, markerCrc);
  }

  private ScanItem badBatch(BatchMarker marker, int at, String what) {
    bad.add(new DamageRange(marker.baseOffset(), expected, baseOffset, at, position, what));
    return new ScanItem.BadBatch(marker, at, position, what);
  }

  private ScanItem gapOrBad() throws IOException {
    Optional<ScanItem.Gap> gap = GapEntry.at(window, position, expected, limitOffset);
    if (gap.isEmpty()) {
      return badRange("no valid batch header");
    }
    indexes.addEntry(expected, position);
    lastGoodPosition = position;
    if (gap.get().lost()) {
      lost.add(new OffsetRange(expected, expected + gap.get().span()));
    }
    position += gap.get().bytes();
    expected += gap.get().span();
    return gap.get();
  }

  /**
   * Records an invalid range, from the current position to where the log resumes or the file ends.
   */
  private ScanItem badRange(String what) throws IOException {
    int from = position;
    long fromOffset = expected;
    Optional<MarkerSearch.Place> place = search.after(from, expected, lastEpoch);
    endUnknown = place.isEmpty();
    position = place.map(MarkerSearch.Place::position).orElse(window.size());
    expected = place.map(MarkerSearch.Place::baseOffset).orElse(expected);
    long to = endUnknown && nextBase < Long.MAX_VALUE ? nextBase : expected;
    bad.add(new DamageRange(fromOffset, to, baseOffset, from, position, what));
    return new ScanItem.BadRange(
        fromOffset, endUnknown ? ScanItem.BadRange.UNKNOWN : to, from, position, what);
  }
}
