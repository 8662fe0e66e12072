package io.minikafka.log.recovery;

import io.minikafka.log.file.DamageRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether invalid bytes are a torn write, which recovery truncates, or corruption, which it
 * keeps and reports. The two look alike, but a crash can tear only data that was not yet fsynced.
 *
 * <p>The decision therefore depends on the durable offset D, below which every record is known to
 * have been fsynced. D is the highest value that the checkpoint, the journal or the log itself
 * proves: each batch header stores the durable offset at the time of its write. {@link #of}
 * examines the invalid or missing ranges in log order:
 *
 * <pre>{@code
 * The range starts  Meaning     Action
 * below D           corruption  Keep the bytes. Reads of these offsets fail.
 * at or above D     torn write  Truncate there, including any later valid batches.
 * }</pre>
 *
 * <p>Nothing is truncated if {@link Known#mayCut} is false, as after a clean shutdown. If the log
 * ends below D, or corruption hides where it ends, the partition refuses appends until it is
 * repaired. Appends could otherwise reuse acknowledged offsets.
 *
 * <p>For example, the checkpoint's durable offset is 100, and a crash leaves these batches:
 *
 * <pre>{@code
 * Offsets  Durable offset in header  Records  Outcome
 * 100-109  100                       invalid  kept, reported as corrupt
 * 110-119  110                       valid    kept
 * 120-129  110                       invalid  truncated
 * 130-139  110                       valid    truncated
 * }</pre>
 *
 * <p>The headers raise D to 110, so the first batch was fsynced and may have been acknowledged. The
 * third batch starts above D, so it is a torn write, and the log now ends at 120.
 *
 * <p>The decision is a pure function, and {@link LogTruncator} applies it. See "Recovery" in
 * docs/internals/storage-format.md.
 *
 * @param start the log start offset
 * @param end the log end offset, never below D
 * @param cut where to truncate; empty if there is no torn write
 * @param damage the corrupt or missing ranges that stay in the log
 * @param refusal why appends are refused; empty if they are allowed
 */
record Verdict(long start, long end, Optional<Cut> cut, List<DamageRange> damage, String refusal) {

  /**
   * The position from which recovery truncates the log.
   *
   * @param ordinal the list index of the segment to truncate. Later segments are deleted, so −1
   *     deletes all.
   * @param position that segment's new size, which may equal its current size
   * @param what a description of the problem there
   */
  record Cut(int ordinal, int position, String what) {
    boolean removesWholeBatch(List<SegmentReport> segments) {
      for (int i = Math.max(0, ordinal); i < segments.size(); i++) {
        if (segments.get(i).lastGoodPosition() >= (i == ordinal ? position : 0)) {
          return true;
        }
      }
      return false;
    }
  }

  /**
   * The inputs to the decision, apart from the segment reports.
   *
   * @param start the log start offset in the newest available checkpoint, or the end of the remote
   *     segments if higher
   * @param startIsExact false if a later, lost checkpoint may have raised {@code start}
   * @param durable the durable offset D
   * @param assigned the checkpoint's log end; all lower offsets may have been assigned
   * @param mayCut whether truncation is allowed. It is false after a clean shutdown, or if a
   *     cluster lost bytes of the last segment. It is also false if an earlier recovery refused
   *     appends, or if the {@code damage} file, which records such refusals, is invalid.
   */
  record Known(long start, boolean startIsExact, long durable, long assigned, boolean mayCut) {
    /** Returns a copy whose durable offset is at least {@code offset}. */
    Known durableTo(long offset) {
      return new Known(start, startIsExact, Math.max(durable, offset), assigned, mayCut);
    }

    Known withoutCut() {
      return new Known(start, startIsExact, durable, assigned, false);
    }
  }

  static Verdict of(List<SegmentReport> segments, Known known) {
    if (segments.isEmpty()) {
      return withoutSegments(known);
    }
    long first = segments.getFirst().baseOffset();
    List<DamageRange> damage = new ArrayList<>();
    boolean leadingGap = first > known.start && known.startIsExact;
    long start = leadingGap ? known.start : Math.max(first, known.start);
    if (leadingGap) {
      DamageRange gap = missing(start, first);
      if (isTail(gap, known)) {
        return new Verdict(start, start, Optional.of(new Cut(-1, 0, gap.what())), damage, "");
      }
      damage.add(gap);
    }
    for (int i = 0; i < segments.size(); i++) {
      if (isUnprovenSegment(segments, i, damage, known)) {
        return endBeforeUnprovenSegments(start, damage, known);
      }
      for (DamageRange bad : badIn(segments, i)) {
        if (isTail(bad, known)) {
          Cut cut = new Cut(i, bad.fromPosition(), bad.what());
          return new Verdict(start, bad.from(), Optional.of(cut), withoutEmptyRanges(damage), "");
        }
        damage.add(bad);
      }
    }
    return uncut(segments.getLast(), start, damage, known);
  }

  /**
   * Whether this segment's file name is the only evidence that the log reached its base offset.
   * That is so if a corrupt range ends at that offset, the offset is above both D and the
   * checkpoint's log end, and neither this segment nor a later one has a valid batch.
   */
  private static boolean isUnprovenSegment(
      List<SegmentReport> segments, int ordinal, List<DamageRange> damage, Known known) {
    long base = segments.get(ordinal).baseOffset();
    return base > Math.max(known.durable, known.assigned)
        && !damage.isEmpty()
        && damage.getLast().to() == base
        && damage.getLast().from() < base
        && segments.subList(ordinal, segments.size()).stream()
            .allMatch(segment -> segment.lastGoodPosition() < 0);
  }

  /** Ends the log with the last corrupt range. Later segment files are kept but not served. */
  private static Verdict endBeforeUnprovenSegments(
      long start, List<DamageRange> damage, Known known) {
    DamageRange gap = damage.removeLast();
    long end = Math.max(gap.from(), Math.max(known.durable, known.assigned));
    DamageRange tail = withEnd(gap, end);
    damage.add(tail);
    return new Verdict(start, end, Optional.empty(), withoutEmptyRanges(damage), refusal(tail));
  }

  /**
   * Returns the verdict when nothing is truncated. Appends are refused if the log ends below D or
   * inside corruption.
   */
  private static Verdict uncut(
      SegmentReport last, long start, List<DamageRange> damage, Known known) {
    long end = last.endOffset();
    if (!last.endUnknown() && end >= known.durable) {
      return new Verdict(start, end, Optional.empty(), withoutEmptyRanges(damage), "");
    }
    long assigned = Math.max(end, Math.max(known.durable, known.assigned));
    DamageRange tail;
    if (last.endUnknown()) {
      DamageRange bad = damage.removeLast();
      tail = withEnd(bad, assigned);
    } else {
      tail =
          new DamageRange(
              end, assigned, last.baseOffset(), last.bytes(), last.bytes(), "the log ends here");
    }
    damage.add(tail);
    return new Verdict(
        start, assigned, Optional.empty(), withoutEmptyRanges(damage), refusal(tail));
  }

  private static Verdict withoutSegments(Known known) {
    if (known.start >= known.durable) {
      return new Verdict(known.start, known.start, Optional.empty(), List.of(), "");
    }
    DamageRange all = missing(known.start, Math.max(known.durable, known.assigned));
    return new Verdict(known.start, all.to(), Optional.empty(), List.of(all), refusal(all));
  }

  /** Returns a segment's invalid ranges, and any offsets missing before the next segment. */
  private static List<DamageRange> badIn(List<SegmentReport> segments, int ordinal) {
    SegmentReport segment = segments.get(ordinal);
    if (ordinal == segments.size() - 1) {
      return segment.bad();
    }
    long next = segments.get(ordinal + 1).baseOffset();
    long end =
        segment.endUnknown() && !segment.bad().isEmpty()
            ? segment.bad().getLast().to()
            : segment.endOffset();
    if (end >= next) {
      return segment.bad();
    }
    List<DamageRange> bad = new ArrayList<>(segment.bad());
    bad.add(DamageRange.missingEnd(end, next, segment.baseOffset(), segment.bytes()));
    return bad;
  }

  private static boolean isTail(DamageRange bad, Known known) {
    return known.mayCut && bad.from() >= known.durable;
  }

  /**
   * Omits ranges that cover no offset, such as stray bytes after a sealed segment's last batch.
   * They affect no reader.
   */
  private static List<DamageRange> withoutEmptyRanges(List<DamageRange> damage) {
    return damage.stream().filter(range -> range.to() > range.from()).toList();
  }

  private static DamageRange missing(long from, long to) {
    return new DamageRange(from, to, from, 0, 0, "the file is missing");
  }

  private static DamageRange withEnd(DamageRange range, long to) {
    return new DamageRange(
        range.from(),
        to,
        range.segmentBase(),
        range.fromPosition(),
        range.toPosition(),
        range.what());
  }

  private static String refusal(DamageRange tail) {
    return "the end of the log is corrupt from offset %d to %d (%s); the partition stays"
        .formatted(tail.from(), tail.last(), tail.what())
        .concat(" closed for appends until it is repaired; no data was removed; the topic can be")
        .concat(" deleted");
  }
}
